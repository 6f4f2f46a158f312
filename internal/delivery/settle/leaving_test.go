package settle

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// The events that can happen to a traced delivery.
const (
	copied   = "copied" // the broker has confirmed a retry or a dead letter
	acked    = "acked"
	returned = "returned"
)

// traced is a delivery that records its events in their order.
type traced struct {
	delivered

	events []string
}

// newTraced returns a delivery whose retries and dead letters get the results of publish.
func newTraced(before wire.Facts, publish func() error) *traced {
	m := &traced{}
	m.before = before
	m.dead = func() error {
		err := publish()
		if err == nil {
			m.events = append(m.events, copied)
		}
		return err
	}
	m.delay = func(time.Duration) error { return m.dead() }

	return m
}

func (m *traced) Settle(ack bool) {
	if ack {
		m.events = append(m.events, acked)
	} else {
		m.events = append(m.events, returned)
	}
}

func (m *traced) expect(t *testing.T, when string, want ...string) {
	t.Helper()
	if !slices.Equal(m.events, want) {
		t.Errorf("%s: the message was %v, want %v", when, m.events, want)
	}
}

// failingTurn is the place of an ordered message that cannot run.
type failingTurn struct{ err error }

func (failingTurn) Describe(reason error) error { return reason }

func (f failingTurn) Run(context.Context, Attempt, Handler) (inbox.Outcome, error) {
	return inbox.Failed, f.err
}

// earlyRetry describes a retry that comes back a day before the time that its handler asked for.
func earlyRetry() wire.Facts {
	return wire.Facts{Attempts: 1, NotBefore: time.Now().Add(24 * time.Hour)}
}

// departure is one reason to replace a delivery by a retry or a dead letter.
type departure struct {
	policy Policy
	err    error // of each run
	early  bool  // see earlyRetry
	exits  bool  // the handler calls runtime.Goexit
	turn   Turn  // nil unless the message is ordered
}

// settle returns when the delivery is settled.
func (d departure) settle(ctx context.Context, publish func() error) *traced {
	m := newTraced(wire.Facts{}, publish)
	if d.early {
		m.before = earlyRetry()
	}
	s := newSettler(d.policy, nil, func(int) (inbox.Outcome, error) { return inbox.Failed, d.err })
	delivery := s.Delivery(ctx, "c", inbound.From(ctx), m, func(context.Context) error {
		if d.exits {
			runtime.Goexit()
		}
		return nil
	})

	done := make(chan struct{})
	go func() {
		defer close(done)
		delivery.SettleInTurn(d.turn)
	}()
	<-done

	return m
}

// A message that one queue does not accept tries another one, so each ack at the end of that chain needs its own proof.
// The test lets the first n publishes fail, for each n up to the end of the longest chain. Then either the broker
// recovers, or the consumer shuts down.
func TestOnlyAConfirmedCopyReplacesADeliveryHoweverManyPublishesFail(t *testing.T) {
	const longestChain = 4*publishTries + 1
	failures := []error{
		broker.Refused.Errorf("queue is full"), broker.Unknown.Errorf("no confirm"), broker.NotSent.Errorf("no connection"),
	}

	for name, d := range map[string]departure{
		"retry":                               {policy: delays(), err: errBroken},
		"dead letter":                         {policy: delays(), err: inbox.Permanent(errBroken)},
		"retry that came back early":          {policy: delays(), err: errBroken, early: true},
		"handler that ends its goroutine":     {policy: delays(), err: errBroken, exits: true},
		"repeated deadlocks":                  {policy: delays(), err: errUndone},
		"message that cannot be put in order": {policy: delays(), turn: failingTurn{ErrUnordered}},
		"early message that cannot be stored": {policy: delays(), turn: failingTurn{errBroken}},
		"too many held messages":              {policy: delays(), turn: failingTurn{ErrHeldLimit}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				for _, failure := range failures {
					for n := 1; n <= longestChain; n++ {
						when := fmt.Sprintf("after %d times %q", n, failure)

						recovered := d.settle(t.Context(), failFirst(n, failure))
						recovered.expect(t, when+" and a confirm", copied, acked)

						ctx, shutDown := context.WithCancel(t.Context())
						stopped := d.settle(ctx, failAndStopAt(n, failure, shutDown))
						stopped.expect(t, when+" and a shutdown", returned)
					}
				}
			})
		})
	}
}

// failFirst returns a func whose first n calls fail.
func failFirst(n int, failure error) func() error {
	calls := 0
	return func() error {
		calls++
		if calls <= n {
			return failure
		}
		return nil
	}
}

// failAndStopAt returns a func that always fails. Its n-th call also calls stop.
func failAndStopAt(n int, failure error, stop func()) func() error {
	calls := 0
	return func() error {
		calls++
		if calls == n {
			stop()
		}
		return failure
	}
}

func TestAPanicOfAPublishReturnsTheDeliveryOnce(t *testing.T) {
	for name, d := range map[string]departure{
		"retry":                      {policy: delays(), err: errBroken},
		"dead letter":                {policy: delays(), err: inbox.Permanent(errBroken)},
		"retry that came back early": {policy: delays(), err: errBroken, early: true},
	} {
		synctest.Test(t, func(t *testing.T) {
			m := d.settle(t.Context(), func() error { panic("in a publisher of the user") })
			m.expect(t, name, returned)
		})
	}
}

func TestAnEarlyRetryRunsIfItCannotBeDelayedAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		runs := 0
		s := newSettler(delays(), nil, func(int) (inbox.Outcome, error) {
			runs++
			return inbox.Processed, nil
		})
		m := newTraced(earlyRetry(), func() error { return broker.Refused.Errorf("queue is full") })

		s.Delivery(t.Context(), "c", new(inbound.Delivery), m, func(context.Context) error { return nil }).Settle()

		m.expect(t, "after the refusal", acked)
		if runs != 1 {
			t.Errorf("the handler ran %d times, want 1", runs)
		}
	})
}

// A batch whose handler returned inbox.RetryAfter publishes the retries of its messages without another run.
func TestTheRetryOfABatchReplacesADeliveryOnlyIfItIsConfirmed(t *testing.T) {
	full := broker.Refused.Errorf("queue is full")
	for name, c := range map[string]struct {
		wait     time.Duration
		failures int
		stops    bool
		want     []string // nil: the message must run alone
	}{
		"confirmed":                   {wait: time.Hour, failures: publishTries - 1, want: []string{copied, acked}},
		"refused":                     {wait: time.Hour, failures: publishTries},
		"shutdown during the publish": {wait: time.Hour, failures: 1, stops: true, want: []string{returned}},
		"short wait":                  {wait: briefHint},
		"shutdown during a wait":      {wait: briefHint, stops: true, want: []string{returned}},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, shutDown := context.WithCancel(t.Context())
			defer shutDown()
			if c.stops {
				shutDown()
			}

			m := newTraced(wire.Facts{}, failFirst(c.failures, full))
			asked := &inbox.Error{Class: driver.Plain, Claimed: true, Err: inbox.RetryAfter(errBroken, c.wait)}
			settled := newSettler(delays(), nil, nil).Delivery(ctx, "c", inbound.From(ctx), m, nil).waitAfterBatch(asked)

			m.expect(t, name, c.want...)
			if settled != (c.want != nil) {
				t.Errorf("%s: the batch takes the message for settled: %t", name, settled)
			}
		})
	}
}

// openCall is a request to another service whose outcome is known only when it is concluded.
type openCall struct{ conclusion error }

func (openCall) Result() txn.CallResult { return txn.CallResult{} }
func (openCall) ClaimedAt() time.Time   { return time.Time{} }
func (c openCall) Conclude(error) error { return c.conclusion }

func (openCall) Instead(Handler) (bool, error) { return false, errors.ErrUnsupported }

func TestAnOpenCallIsConcludedBeforeItsMessageBecomesADeadLetter(t *testing.T) {
	uncertain := errors.New("the call may have taken effect")
	for name, c := range map[string]struct {
		action     action
		conclusion error
		want       []string
	}{
		"last attempt, answer found":      {deadLetter, nil, []string{acked}},
		"last attempt, no answer":         {deadLetter, uncertain, []string{copied, acked}},
		"retry is refused, answer found":  {delay, nil, []string{acked}},
		"retry is refused, and no answer": {delay, uncertain, []string{copied, acked}},
	} {
		synctest.Test(t, func(t *testing.T) {
			m := newTraced(wire.Facts{}, func() error { return nil })
			m.delay = func(time.Duration) error { return broker.Refused.Errorf("queue is full") }
			d := newSettler(delays(), nil, nil).Delivery(t.Context(), "c", new(inbound.Delivery), m, nil)
			d.call = openCall{c.conclusion}
			d.leaveAs(decision{action: c.action, reason: errBroken})

			m.expect(t, name, c.want...)
			if !errors.Is(m.letter.Reason, c.conclusion) {
				t.Errorf("%s: the reason of the dead letter is %v, want %v", name, m.letter.Reason, c.conclusion)
			}
		})
	}
}
