package activemq

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/linger"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/internal/transport/stomp"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// checkGrace lets committed messages be checked after a blocked topic has used up the time of their page.
const checkGrace = time.Second

// page is one publish on one connection. A message whose entry in errs is nil has not failed so far.
type page struct {
	publisher publisher
	client    *client
	topics    []string
	frames    []stomp.Frame
	errs      []error
}

// publish sends messages in order. Messages of different topics share transactions.
func (p publisher) publish(ctx context.Context, topics []string, msgs []*message.Message) []error {
	c, err := p.link.Get(ctx)
	pg := page{publisher: p, client: c, topics: topics, frames: make([]stomp.Frame, len(msgs)), errs: make([]error, len(msgs))}
	for i, msg := range msgs {
		pg.errs[i] = err
		if err == nil {
			pg.frames[i], pg.errs[i] = p.frame(ctx, c, topics[i], msg)
		}
		if unanswered(pg.errs[i]) {
			err = pg.errs[i]
		}
	}

	// A virtual topic confirms what it drops, so its queues are read before and after.
	before := make(map[string][]statistics)
	pg.checkVirtualTopics(func(queues string) (err error) {
		before[queues], err = c.findQueues(ctx, queues)
		return err
	})
	pg.send(ctx)
	checking, cancel := linger.Context(ctx, checkGrace)
	defer cancel()
	pg.checkVirtualTopics(func(queues string) error { return c.checkGrowth(checking, queues, before[queues]) })

	return pg.results()
}

// checkVirtualTopics calls check with the queue pattern of each virtual topic. An error fails the topic's messages.
func (pg page) checkVirtualTopics(check func(queues string) error) {
	results := make(map[string]error)
	for i, topic := range pg.topics {
		virtual := pg.publisher.broker.virtual(topic)
		if pg.errs[i] != nil || virtual == "" || pg.publisher.sendsCopies() || isAddress(topic) {
			continue
		}
		if _, checked := results[virtual]; !checked {
			results[virtual] = check("Consumer.*." + virtual)
		}
		pg.errs[i] = results[virtual]
	}
}

func (pg page) send(ctx context.Context) {
	var frames []stomp.Frame
	var indexes []int // of the frames' messages
	for i, f := range pg.frames {
		if pg.errs[i] == nil {
			frames = append(frames, f)
			indexes = append(indexes, i)
		}
	}

	results := pg.publisher.broker.send(ctx, pg.client, frames)
	for n, err := range results {
		pg.errs[indexes[n]] = err
	}

	// Nothing was committed with or after a message that flow control has held back. Only its topic must wait.
	blocked := slices.IndexFunc(results, func(err error) bool { return errors.Is(err, errFlowControl) })
	if blocked < 0 || ctx.Err() == nil {
		return
	}
	for _, i := range indexes {
		if unanswered(pg.errs[i]) && pg.topics[i] != pg.topics[indexes[blocked]] {
			pg.errs[i] = port.NotBegun(ctx)
		}
	}
}

func (pg page) results() []error {
	errs := make([]error, len(pg.errs))
	for i, err := range pg.errs {
		if unanswered(err) {
			err = letter.HoldsTopicError{Err: err}
		}
		if err != nil && !requesterLeft(pg.topics[i], err) {
			errs[i] = fmt.Errorf("publish to %q: %w", pg.topics[i], err)
		}
	}

	return errs
}

// findQueues returns broker.ErrNoRoute unless a queue matches the pattern.
func (c *client) findQueues(ctx context.Context, queues string) ([]statistics, error) {
	found, err := c.statistics(ctx, queues)
	switch {
	case errors.Is(err, errors.ErrUnsupported):
		return nil, fmt.Errorf("%w: %w", letter.ErrRouteUnknown, err)
	case err != nil:
		return nil, unsent(err)
	case len(found) == 0:
		return nil, fmt.Errorf("%w: start a service that reads it, or create a queue named %s", broker.ErrNoRoute, queues)
	}

	return found, nil
}

// checkGrowth returns broker.ErrNoRoute unless a queue that matches the pattern has got a message since before.
func (c *client) checkGrowth(ctx context.Context, queues string, before []statistics) error {
	after, err := c.statistics(ctx, queues)
	if err != nil {
		return broker.Unknown.Errorf("check that it has arrived: %w", err)
	}
	if !slices.ContainsFunc(after, func(s statistics) bool { return grew(before, s) }) {
		return fmt.Errorf("%w: the broker did not pass it to %s: define virtual topics with that prefix, "+
			"and without selectorAware", broker.ErrNoRoute, queues)
	}

	return nil
}
