// Package stall tells work that makes no progress from having no work, for readiness probes.
package stall

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"
)

const (
	// After is how long work may stand still. An ordinary failover is shorter.
	After = 12 * time.Second
	// retryGap is how long failed work counts as pending. It exceeds the longest backoff of the callers.
	retryGap = 6 * time.Second
)

// ErrNeutral ends an attempt that is neither progress nor a failure, such as a wait for another copy of a message.
var ErrNeutral = errors.New("neither progress nor a failure")

// ErrNoEffect ends an attempt that needed none of the locks that others may wait for, such as a duplicate. It is
// progress, unless an attempt has just ended with a BlockedError.
var ErrNoEffect = errors.New("done without an effect")

// BlockedError is the failure of an attempt that did not get a lock.
type BlockedError struct{ Err error }

func (e BlockedError) Error() string { return e.Err.Error() }
func (e BlockedError) Unwrap() error { return e.Err }

// Meter watches one kind of work. The zero value is idle. It is safe for concurrent use.
type Meter struct {
	mu       sync.Mutex
	active   int
	since    time.Time // the last success, or the end of idleness
	cause    error     // the last failure since then
	failedAt time.Time
	named    []Work // see Start
	started  uint64
}

// Begin starts an attempt. Call End after it.
func (m *Meter) Begin() {
	m.mu.Lock()
	defer m.mu.Unlock()

	m.begin(time.Now())
}

func (m *Meter) begin(now time.Time) {
	if !m.pending() {
		m.since, m.cause = now, nil
	}
	m.active++
}

// Work is an attempt with a name.
type Work struct {
	meter *Meter
	id    uint64
	name  string
	began time.Time
}

// Start is Begin for an attempt that Oldest can name. Call End of the result.
func (m *Meter) Start(name string, now time.Time) Work {
	m.mu.Lock()
	defer m.mu.Unlock()

	m.begin(now)
	m.started++
	w := Work{m, m.started, name, now}
	m.named = append(m.named, w)

	return w
}

// End is Meter.End.
func (w Work) End(err error) {
	m := w.meter
	m.mu.Lock()
	defer m.mu.Unlock()

	i := slices.IndexFunc(m.named, func(other Work) bool { return other.id == w.id })
	m.named = slices.Delete(m.named, i, i+1)
	m.active--
	m.note(err)
}

// Oldest returns how many attempts of Start are running, and the name and the start of the oldest.
func (m *Meter) Oldest() (running int, name string, began time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()

	if len(m.named) == 0 {
		return 0, "", m.since
	}
	return len(m.named), m.named[0].name, m.named[0].began
}

// End ends an attempt. A nil error is progress.
func (m *Meter) End(err error) {
	m.mu.Lock()
	defer m.mu.Unlock()

	m.active--
	m.note(err)
}

// Note records progress or a failure of an attempt that goes on.
func (m *Meter) Note(err error) {
	m.mu.Lock()
	defer m.mu.Unlock()

	m.note(err)
}

func (m *Meter) note(err error) {
	if errors.Is(err, ErrNeutral) {
		return
	}
	if errors.Is(err, ErrNoEffect) {
		if _, blocked := errors.AsType[BlockedError](m.cause); blocked && time.Since(m.failedAt) < retryGap {
			return
		}
		err = nil
	}
	if m.cause = err; err == nil {
		m.since = time.Now()
	} else {
		m.failedAt = time.Now()
	}
}

func (m *Meter) pending() bool {
	return m.active > 0 || m.cause != nil && time.Since(m.failedAt) < retryGap
}

// Check returns an error if pending work has made no progress within limit. The error begins with what. It ends with
// the last failure, or with guess if no attempt has returned.
func (m *Meter) Check(limit time.Duration, what, guess string) error {
	m.mu.Lock()
	defer m.mu.Unlock()

	switch age := time.Since(m.since); {
	case !m.pending() || age < limit:
		return nil
	case m.cause != nil:
		return fmt.Errorf("%s: stalled for %s: %w", what, age.Round(time.Second), m.cause)
	default:
		return fmt.Errorf("%s: stalled for %s: %s", what, age.Round(time.Second), guess)
	}
}
