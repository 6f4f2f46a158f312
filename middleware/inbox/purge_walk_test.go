package inbox

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// loadedStore has young claims, and takes a given time for each step. It notes sizes and pauses.
type loadedStore struct {
	driver.Store
	millis, sizes, pauses []int
	answered              time.Time
}

func (*loadedStore) Clock(context.Context) (time.Time, error) { return time.Now(), nil }

func (*loadedStore) Consumer(_ context.Context, name string) (driver.Consumer, bool, error) {
	return driver.Consumer{Name: name}, true, nil
}

func (*loadedStore) PurgeStep(context.Context, driver.PurgeStep) (driver.PurgeResult, error) {
	return driver.PurgeResult{}, nil
}

func (s *loadedStore) PurgeWindow(ctx context.Context, w driver.PurgeWindow) ([]driver.PurgeCandidate, error) {
	step := len(s.sizes)
	s.sizes = append(s.sizes, w.Limit)
	if step > 0 {
		s.pauses = append(s.pauses, int(time.Since(s.answered).Milliseconds()))
	}
	if step == len(s.millis) {
		return nil, nil
	}

	err := pause(ctx, time.Duration(s.millis[step])*time.Millisecond)
	s.answered = time.Now()
	return make([]driver.PurgeCandidate, w.Limit), err
}

func TestPurgeFollowsTheLoadUnlessItsPaceIsGiven(t *testing.T) {
	millis := []int{1, 2, 150, 4, 8, 300, 900, 30_000, 400, 5}
	rests := []int{1, 2, 150, 4, 8, 300, 900, 5000, 400, 5}
	adapted := []int{1000, 2000, 4000, 4000, 8000, 8000, 4000, 2000, 1000, 1000, 2000}
	always := func(value, n int) []int { return slices.Repeat([]int{value}, n) }

	for name, c := range map[string]struct {
		options       PurgeOptions
		sizes, pauses []int
	}{
		"default":  {PurgeOptions{}, adapted, rests},
		"no pause": {PurgeOptions{Pause: -1}, adapted, always(0, 10)},
		"batch":    {PurgeOptions{Batch: 7}, always(7, 11), rests},
		"pause":    {PurgeOptions{Pause: time.Second}, always(1000, 11), always(1000, 10)},
		"both":     {PurgeOptions{Batch: 9000, Pause: time.Minute}, always(9000, 11), always(60_000, 10)},
	} {
		synctest.Test(t, func(t *testing.T) {
			store := &loadedStore{millis: millis}
			c.options.Keep = time.Hour

			_, err := (&Inbox{store: store}).Purge(t.Context(), "c", c.options)
			if err != nil || !slices.Equal(store.sizes, c.sizes) || !slices.Equal(store.pauses, c.pauses) {
				t.Errorf("%s: steps of %v, pauses of %v ms, %v", name, store.sizes, store.pauses, err)
			}
		})
	}
}

// interruptedStore commits each step, but the purge's context ends before the first answer.
type interruptedStore struct {
	loadedStore
	interrupt func()
	leased    bool
}

func (*interruptedStore) Class(error) driver.Class { return driver.Cancelled }

func (s *interruptedStore) PurgeStep(ctx context.Context, step driver.PurgeStep) (driver.PurgeResult, error) {
	s.leased = !step.Last
	s.interrupt()

	return driver.PurgeResult{}, ctx.Err()
}

func TestAPurgeThatEndsDuringItsFirstCommitReturnsItsLease(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	store := &interruptedStore{interrupt: cancel}

	_, err := (&Inbox{store: store}).Purge(ctx, "c", PurgeOptions{Keep: time.Hour})
	if err == nil || store.leased {
		t.Errorf("the lease is held: %t, error %v", store.leased, err)
	}
}
