package activemq

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/transport/pump"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/router/internal/redial"
)

// maxPrefetch is the most that ActiveMQ takes.
const maxPrefetch = 32766

// subscription reads one queue, through one session after the other.
type subscription struct {
	source

	broker   *transport
	feed     *pump.Feed
	prefetch int
	selector string // the user's
	reads    []stream
	fault    redial.Fault
	// gathersAcks saves the broker work. It needs enough prefetched messages to keep the handlers busy meanwhile.
	gathersAcks bool
	// hasStatistics says that the broker has answered a question about the queue of a topic.
	hasStatistics atomic.Bool

	// A session changes these for the next one.
	transforms bool     // the broker is asked to write maps as XML, see session.content
	passedOver []string // IDs of messages that stay in the queue, see session.giveBack
}

// subscribe is a pump.Source.
func (b *transport) subscribe(ctx context.Context, name string, c broker.SubscriberConfig, feed *pump.Feed) (func(), error) {
	from, err := b.sourceOfTopic(name)
	if c.Queues {
		from, err = sourceOfQueue(name)
	}
	if err != nil {
		return nil, err
	}

	concurrency := max(1, c.Concurrency)
	if c.Prefetch < concurrency {
		c.Prefetch = 2 * concurrency
	}
	s := &subscription{source: from, broker: b, feed: feed, prefetch: min(c.Prefetch, maxPrefetch)}
	s.selector = c.Selector
	if err := s.checkSelector(); err != nil {
		return nil, err
	}
	s.reads = s.streams(concurrency)
	s.gathersAcks = s.prefetch-concurrency >= 16
	s.fault = redial.Fault{Of: b.faults, What: fmt.Sprintf("reading %q", from.name), Minor: c.Queues}

	first, err := s.start(ctx)
	if err != nil {
		s.fault.Tell("")
		return nil, err
	}

	return func() { s.run(first) }, nil
}

// start tries until ctx ends, unless the broker refuses.
func (s *subscription) start(ctx context.Context) (first *session, err error) {
	err = backoff.Retry(ctx, redial.FirstWait, redial.LongestWait, func() error {
		err := s.checkPubSub(ctx)
		if err == nil {
			first, err = s.open(ctx)
		}

		switch {
		case err == nil || ctx.Err() != nil:
			return err
		case forbidden(err) && s.topic == "":
			return backoff.Permanent(
				fmt.Errorf("%w: grant that; the URL's parameter dlq names the broker's dead letter queue, or none", err))
		case forbidden(err):
			return backoff.Permanent(withGrant(err))
		case refusal(err) != nil:
			return backoff.Permanent(refusal(err))
		}
		s.fault.Set(err)

		return err
	})

	return first, err
}

// checkPubSub refuses at start what would otherwise show only with the first event.
func (s *subscription) checkPubSub(ctx context.Context) error {
	if !s.broker.config.PubSub || s.topic == "" {
		return nil
	}

	c, err := s.broker.topics.Get(ctx)
	if err == nil {
		_, err = c.statistics(ctx, s.queue)
	}
	if errors.Is(err, errors.ErrUnsupported) {
		return fmt.Errorf("PubSub could lose events: %w; if this service only consumes, remove PubSub, and name the topic %q",
			errNoStatistics, s.broker.virtual(s.topic))
	}

	return err
}

// run reconnects until the feed stops.
func (s *subscription) run(current *session) {
	defer s.fault.Tell("")

	waits := backoff.New(redial.FirstWait, redial.LongestWait)
	for {
		s.fault.Recovered()
		began := time.Now()
		err := current.wait()
		if time.Since(began) > redial.LongestWait {
			waits.Reset()
		}

		for current = nil; current == nil; {
			if s.feed.Stopping.Err() != nil {
				return
			}
			if err != nil {
				s.fault.Set(err)
				_ = backoff.Sleep(s.feed.Stopping, waits.Next())
			}
			current, err = s.open(s.feed.Stopping)
		}
	}
}
