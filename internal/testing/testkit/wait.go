package testkit

import (
	"testing"
	"time"
)

// Until waits for a condition that has no signal, such as a row in a table. It ends a test that hangs.
func Until(t testing.TB, what string, condition func() bool) {
	t.Helper()
	if !Poll(patience, condition) {
		t.Fatalf("waited %s for: %s", patience, what)
	}
}

// Poll reports whether a condition came true within limit. A costly one is checked less often, so that it leaves the
// processors to the work that it waits for.
func Poll(limit time.Duration, condition func() bool) bool {
	const shortest, longest = 10 * time.Millisecond, 500 * time.Millisecond

	for end := time.Now().Add(limit); ; {
		began := time.Now()
		if condition() {
			return true
		}
		if began.After(end) {
			return false
		}
		time.Sleep(min(shortest+5*time.Since(began), longest))
	}
}
