package inbox

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/sekali-mq/sekali/internal/base/stall"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// stalls watches the progress of each consumer.
type stalls struct {
	mu     sync.Mutex
	meters map[string]*stall.Meter
}

func (s *stalls) meter(consumer string) *stall.Meter {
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

	return m
}

// watch returns a doFunc that calls do, and tells the consumer's meter whether it has made progress.
func (s *stalls) watch(consumer string, do doFunc) doFunc {
	meter := s.meter(consumer)

	return func(a *attempt, fn handler) (out Outcome, err error) {
		work := meter.Start(a.givenKey, a.began)
		defer func() {
			effect := out == Processed || out == Unclaimed && a.keyless
			work.End(progress(effect, err))
		}()

		return do(a, fn)
	}
}

func (s *stalls) all() map[string]*stall.Meter {
	s.mu.Lock()
	defer s.mu.Unlock()

	return maps.Clone(s.meters)
}

// checkStalls returns the consumers that have stalled. It allows more time if a long Deadline says that handlers are slow.
func (b *Inbox) checkStalls() iter.Seq2[string, error] {
	meters, limit := b.stalls.all(), max(stall.After, b.config.Deadline/5)
	return func(yield func(string, error) bool) {
		for _, name := range slices.Sorted(maps.Keys(meters)) {
			if meters[name].Check(limit, "", "") == nil {
				continue
			}
			err := meters[name].Check(limit, fmt.Sprintf("consumer %q", name), b.hanging(name))
			if err != nil && !yield(name, err) {
				return
			}
		}
	}
}

// hanging describes the handlers of a consumer that do not return.
func (b *Inbox) hanging(consumer string) string {
	const guess = "handlers wait for the database, a lock or another service; " +
		"if they are this slow by design, set Deadline to five times their duration"

	n, key, since := b.stalls.meter(consumer).Oldest()
	if key == "" {
		return fmt.Sprintf("%d running, the oldest for %s: %s", n, time.Since(since).Round(time.Second), guess)
	}
	return fmt.Sprintf("%d running, the oldest for %s with key %.200q: %s", n, time.Since(since).Round(time.Second), key, guess)
}

// stalled is checkStalls for the history. It adds the handlers that hang while others work, which leave the process ready.
func (b *Inbox) stalled() (all []history.Stall) {
	causes := maps.Collect(b.checkStalls())
	overdue := max(stall.After, 2*b.config.Deadline) // it may have waited for a connection first
	for consumer, meter := range b.stalls.all() {
		n, key, began := meter.Oldest()
		if age := time.Since(began); causes[consumer] == nil && n > 0 && age > overdue {
			causes[consumer] = fmt.Errorf("consumer %q: the handler of key %.200q has run for %s, past its Deadline: "+
				"restart the instance, and let the handler obey its context, or raise Deadline", consumer, key, age.Round(time.Second))
		}
		all = append(all, history.Stalled(history.Handlers, consumer, causes[consumer])...)
	}
	return all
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
