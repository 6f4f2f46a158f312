package jobs

import (
	"log/slog"
	"sync"
	"sync/atomic"
	"time"
)

// Shutdown is the deadline of one stop. A stop has many steps, and each has a time limit of its own for a server that has
// fallen silent. Together they would outlast the time after which the process is killed. So after the deadline, the stop
// waits for no step, and leaves it running. That is as safe as a crash: a lease expires, and messages are delivered again.
type Shutdown struct {
	limit time.Duration
	log   *slog.Logger

	begin    sync.Once
	deadline time.Time
	overran  atomic.Bool
}

// NewShutdown returns a Shutdown whose deadline comes limit after its beginning.
func NewShutdown(limit time.Duration, log *slog.Logger) *Shutdown {
	return &Shutdown{limit: limit, log: log}
}

// Begin starts the time, unless that has been done, and returns the deadline. Waiting for a step begins it, too.
func (s *Shutdown) Begin() time.Time {
	s.begin.Do(func() { s.deadline = time.Now().Add(s.limit) })
	return s.deadline
}

// Afterwards returns the Shutdown of a Close that follows this stop. It shares the deadline, except for a moment that it
// always gets. A Close that comes after the deadline of an orderly stop is a stop of its own, and gets the whole limit.
func (s *Shutdown) Afterwards() *Shutdown {
	const moment = 200 * time.Millisecond

	next := NewShutdown(s.limit, s.log)
	if left := time.Until(s.Begin()); left > 0 || s.Overran() {
		next.limit = max(left, moment)
		next.overran.Store(s.Overran())
	}

	return next
}

// Overran reports whether the stop has given up on a step.
func (s *Shutdown) Overran() bool { return s.overran.Load() }

// Do runs a step of the stop, and returns its error. It returns nil if the deadline comes first.
func (s *Shutdown) Do(name string, step func() error) error {
	var err error
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		err = step()
	}()

	if !s.await(name, ended, untilDeadline) {
		return nil
	}

	return err
}

// Finish is Do for a step without an error.
func (s *Shutdown) Finish(name string, step func()) {
	_ = s.Do(name, func() error {
		step()
		return nil
	})
}

// await waits for at most patience, and reports whether the step has ended. The log names the first step that misses the
// deadline, because later ones have had no time.
func (s *Shutdown) await(name string, ended <-chan struct{}, patience time.Duration) bool {
	wait := patience
	if s != nil {
		wait = min(patience, time.Until(s.Begin()))
	}

	select {
	case <-ended:
	case <-time.After(wait):
	}
	select {
	case <-ended:
		return true
	default:
	}

	if wait < patience && !s.overran.Swap(true) {
		s.log.Warn("the stop has run out of time, probably because the database or the broker does not answer: "+
			"other instances take over what is left", "waiting_for", name)
	}

	return false
}
