package testkit

import "testing"

var heavySlots = make(chan struct{}, 4)

// Heavy is t.Parallel for a test that runs whole services as processes. Only a few such tests of a package run at once,
// whatever -parallel allows: more would use up the database's connections. Its subtests must not be parallel.
func Heavy(t *testing.T) {
	t.Helper()
	t.Parallel()

	heavySlots <- struct{}{}
	t.Cleanup(func() { <-heavySlots })
}
