package drain_test

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/transport/drain"
)

// slowQueue gives all its messages to a consumer at once, and does not count them while they are on their way.
type slowQueue struct {
	latency time.Duration
	ready   atomic.Int64
}

func (q *slowQueue) Subscribe(ctx context.Context, _ string) (<-chan *message.Message, error) {
	out, unacked := make(chan *message.Message), q.ready.Swap(0)
	go func() {
		defer close(out)
		for n := unacked; n > 0 && backoff.Sleep(ctx, q.latency) == nil; n-- {
			msg := message.NewMessage("", nil)
			out <- msg
			select {
			case <-msg.Acked():
				unacked--
			case <-msg.Nacked():
			}
		}

		<-ctx.Done()
		q.ready.Add(unacked)
	}()
	return out, nil
}

func (*slowQueue) Close() error { return nil }

// collect drains 11 messages, and returns how often Store was called and how many are left.
func collect(t *testing.T, latency time.Duration, result error) (calls, left int64) {
	t.Helper()
	q := &slowQueue{latency: latency}
	q.ready.Store(11)

	err := drain.Run(t.Context(), q, "q", drain.Config{
		Store: drain.OneByOne(func(*message.Message) error { calls++; return result }),
		Empty: func(context.Context) (bool, error) { return q.ready.Load() == 0, nil },
	})
	if err != nil {
		t.Fatal(err)
	}
	return calls, q.ready.Load()
}

func TestMessagesOnTheirWayAreNotLeftBehind(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for latency := time.Millisecond; latency < time.Minute; latency *= 2 {
			if calls, left := collect(t, latency, nil); calls != 11 || left != 0 {
				t.Errorf("latency %s: %d stored, %d left", latency, calls, left)
			}
		}
	})
}

func TestAFailureOfStoreEndsTheLoop(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		if calls, left := collect(t, time.Second, errors.New("disk full")); calls != 1 || left != 11 {
			t.Errorf("%d tried, %d left", calls, left)
		}
	})
}

func TestALoopEndsWithoutAQuietTimeAfterTheExpectedMessages(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		took := make(map[int64]time.Duration)
		for _, expected := range []int64{0, 3, 11, 12} {
			for latency := time.Minute; latency > 0; latency /= 4 {
				q := &slowQueue{latency: latency}
				q.ready.Store(11)
				began := time.Now()
				stored := 0

				err := drain.Run(t.Context(), q, "q", drain.Config{
					Store: drain.OneByOne(func(*message.Message) error { stored++; return nil }), Expected: expected,
					Empty: func(context.Context) (bool, error) { return q.ready.Load() == 0, nil },
				})
				if err != nil || stored != 11 || q.ready.Load() != 0 {
					t.Errorf("expecting %d, with latency %s: %d stored, %d left: %v", expected, latency, stored, q.ready.Load(), err)
				}
				took[expected] = time.Since(began)
			}
		}

		if took[11] >= took[0] || took[12] != took[0] {
			t.Errorf("by the number of expected messages, it took %v", took)
		}
	})
}
