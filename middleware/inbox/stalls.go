package inbox

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/sekali-mq/sekali/internal/stall"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// stalls watches the progress of each consumer.
type stalls struct {
	mu     sync.Mutex
	meters map[string]*stall.Meter
}

func (s *stalls) begin(consumer string) *stall.Meter {
	s.mu.Lock()
	defer s.mu.Unlock()

	m := s.meters[consumer]
	if m == nil {
		if s.meters == nil {
			s.meters = make(map[string]*stall.Meter)
		}
		m = new(stall.Meter)
		s.meters[consumer] = m
	}
	m.Begin()

	return m
}

// check allows more time if a long Deadline says that handlers are slow.
func (s *stalls) check(deadline time.Duration) (errs []error) {
	const guess = "handlers wait for the database, a lock or another service; " +
		"if they are this slow by design, set Deadline to five times their duration"

	s.mu.Lock()
	defer s.mu.Unlock()

	for _, name := range slices.Sorted(maps.Keys(s.meters)) {
		errs = append(errs, s.meters[name].Check(max(stall.After, deadline/5), fmt.Sprintf("consumer %q", name), guess))
	}

	return errs
}

// progress is stalling for an attempt that may have ended without an effect.
func progress(effect bool, err error) error {
	if cause := stalling(err); cause != nil || effect || errors.Is(err, ErrPaused) {
		return cause
	}
	return stall.ErrNoEffect
}

// stalling returns err if it means that no message can be handled. The failure of one message is progress.
func stalling(err error) error {
	e, ok := errors.AsType[*Error](err)
	if !ok || errors.Is(err, ErrPaused) {
		return nil
	}
	if errors.Is(err, driver.ErrBusy) {
		return stall.ErrNeutral
	}
	if e.Class == driver.Transient && e.Claimed { // a lock timeout, as behind a frozen instance
		return stall.BlockedError{Err: err}
	}
	if e.Class == driver.Down || e.Class == driver.Unknown || errors.Is(e, context.DeadlineExceeded) {
		return err
	}

	return nil
}
