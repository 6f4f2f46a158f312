package artemis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/Azure/go-amqp"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/base/once"
	"github.com/sekali-mq/sekali/internal/transport/pump"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/internal/redial"
)

// lookAgain is the pause between two looks for a dead letter queue that the broker has not created yet.
const lookAgain = 15 * time.Second

// subscription reads one queue, through one session after the other.
type subscription struct {
	source

	broker *transport
	feed   *pump.Feed
	fault  redial.Fault
	// prefetch limits the unsettled messages. Their credit is renewed in steps of creditStep.
	prefetch, creditStep uint32
	// inDoubt is the number of next messages that may have been delivered before. A broker that is killed forgets that.
	inDoubt uint32
	// risk is the last warning of noteGroupRisk, so that a new session does not repeat it.
	risk string

	warned once.Set[string]

	// Only the subscription of a topic notes where it has read.
	visits   visits
	previous nodeName // of the last session
	// leftMessages says that the last session ended with unsettled messages, so the queue was not empty.
	leftMessages bool
}

// subscribe is a pump.Source.
func (b *transport) subscribe(ctx context.Context, name string, c broker.SubscriberConfig, f *pump.Feed) (func(), error) {
	from, err := b.sourceOfTopic(name)
	if c.Queues {
		from, err = sourceOfQueue(name)
	}
	if err != nil {
		return nil, err
	}
	if c.Selector != "" && from.routing == multicast {
		return nil, errors.New("a selector would leave the other events in this service's queue forever: remove it, " +
			"and set IgnoreOtherTypes, or give the queue a filter on the broker")
	}
	if from.selector != "" && c.Selector != "" {
		from.selector += " AND (" + c.Selector + ")"
	}
	from.selector = cmp.Or(from.selector, c.Selector)

	s := &subscription{source: from, broker: b, feed: f}
	s.prefetch, s.creditStep = creditFor(c)
	s.fault = redial.Fault{Of: b.faults, What: fmt.Sprintf("reading %q", from.name), Minor: c.Queues}

	var first *session
	err = persist(ctx, func() (err error) {
		if first, err = s.open(ctx); err != nil && !needsOperator(err) && ctx.Err() == nil {
			s.fault.Set(err)
		}
		return err
	})
	if err == nil || s.awaitsQueue(err) {
		return func() { s.run(first, err) }, nil
	}

	s.fault.Tell("")
	if c.Queues && errors.Is(err, errNoQueue) { // such as a DeadLetterTopic, which is in the database
		err = fmt.Errorf("%w: %w", errors.ErrUnsupported, err)
	}

	return nil, err
}

// creditFor takes more messages than can run, because the messages of a group wait for each other.
func creditFor(c broker.SubscriberConfig) (prefetch, step uint32) {
	concurrency := max(1, c.Concurrency)
	if c.Prefetch < concurrency {
		c.Prefetch = max(4*concurrency, 32)
	}
	ahead := min(c.Prefetch, 1<<20)

	return uint32(ahead), uint32(max(1, (ahead-concurrency)/3)) //nolint:gosec // both are from 1 to 1<<20
}

// awaitsQueue reports whether err is about a dead letter queue that the broker may create later.
func (s *subscription) awaitsQueue(err error) bool {
	return s.diedIn != "" && errors.Is(err, errNoQueue)
}

// run reconnects until the feed stops. It begins with a result of open.
func (s *subscription) run(current *session, err error) {
	defer s.fault.Tell("")

	stopping, waits := s.feed.Stopping, backoff.New(redial.FirstWait, redial.LongestWait)
	for {
		if err == nil {
			s.fault.Recovered()
			began := time.Now()
			if err = current.run(); err != nil {
				s.inDoubt = s.prefetch
			}
			s.leftMessages = current.unsettled.Load() > 0
			if time.Since(began) > redial.LongestWait {
				waits.Reset()
			}
		}
		if stopping.Err() != nil {
			return
		}

		if hasCondition(err, amqp.ErrCondResourceDeleted) {
			if _, visited := s.visits.take(s.previous); visited {
				s.reportLoss()
			}
		}
		s.pause(err, waits)

		current, err = s.open(stopping)
	}
}

// pause records why a session has ended or could not begin, and waits before the next try.
func (s *subscription) pause(err error, waits *backoff.Backoff) {
	switch {
	case s.awaitsQueue(err):
		if !strings.Contains(s.broker.dlq, "*") { // the broker creates the queue of an address with its first letter
			s.fault.Set(err)
		}
		_ = backoff.Sleep(s.feed.Stopping, lookAgain)
	case err != nil:
		s.fault.Set(err)
		_ = backoff.Sleep(s.feed.Stopping, waits.Next())
	}
}
