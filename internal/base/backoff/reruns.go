package backoff

import "time"

// RerunWindow is how long a transaction may lose conflicts, however many they are.
const RerunWindow = 10 * time.Second

// maxRuns limits other failures, and the conflicts of a transaction that outlasts RerunWindow.
const maxRuns = 20

// Reruns paces the repeats of a rolled-back transaction whose caller waits, and so has no retry queue. It is not safe
// for concurrent use.
type Reruns struct {
	conflicts, failures int
	waits               *Backoff
}

// Next counts a failed run, and returns the wait before the next run, or false if there is none. conflict reports a
// deadlock or serialization failure. elapsed is the time since the first run began.
//
// Busy consumers win most conflicts on a hot row, and a long wait does not improve the odds. Many runs do.
func (r *Reruns) Next(conflict bool, elapsed time.Duration) (wait time.Duration, again bool) {
	const atOnce, conflictDivisor = 10, 10

	if r.waits == nil {
		r.waits = New(5*time.Millisecond, 500*time.Millisecond)
	}
	if !conflict {
		r.failures++
		return r.waits.Next(), r.failures < maxRuns
	}

	if r.conflicts++; r.conflicts <= atOnce { // the inbox lets fewer transactions begin now
		return 0, true
	}
	return r.waits.Next() / conflictDivisor, r.conflicts < maxRuns || elapsed < RerunWindow
}
