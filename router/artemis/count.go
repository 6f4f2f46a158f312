package artemis

import (
	"cmp"
	"context"
	"slices"

	"github.com/sekali-mq/sekali/middleware/broker"
)

// Count implements broker.Counter, for the node that is connected. It includes delivered and scheduled messages.
// Without the right manage, its error is errors.ErrUnsupported.
func (b *Broker) Count(ctx context.Context, queue string) (broker.Count, error) {
	if inDatabase(queue) {
		return broker.Count{Missing: true}, nil
	}
	s, err := sourceOfQueue(queue)
	if err != nil {
		return broker.Count{}, err
	}
	c, err := b.shared.Get(ctx)
	if err != nil {
		return broker.Count{}, err
	}

	var count broker.Count
	queues, err := c.manager.queues(ctx, s.address)
	switch i := slices.IndexFunc(queues, s.isQueue); {
	case err != nil:
	case i < 0:
		count.Missing = s.diedIn == "" // the broker may create its own when it needs it
	case s.diedIn == "":
		count.Waiting, count.Consumers = queues[i].Messages, queues[i].Consumers
	case queues[i].Messages > 0:
		err = c.manager.call(ctx, &count.Waiting, "queue."+s.queue, "countMessages", s.selector)
	}

	return count, err
}

// unreadProbe implements unread.Probe.
type unreadProbe struct{ broker *Broker }

func (p unreadProbe) Pattern(topic string) string {
	d := p.broker.destinationOf(topic)
	if checkName(d.String()) != nil {
		return ""
	}
	d.queue = cmp.Or(d.queue, "*")

	return d.String()
}

func (p unreadProbe) Count(ctx context.Context, pattern string) (map[string]broker.Count, error) {
	c, err := p.broker.shared.Get(ctx)
	if err != nil {
		return nil, err
	}

	d, counts := queueNamed(pattern), make(map[string]broker.Count)
	queues, err := c.manager.queues(ctx, d.address)
	for _, q := range queues {
		switch count := (broker.Count{Waiting: q.Messages, Consumers: q.Consumers}); {
		case d.isQueue(q):
			counts[pattern] = count
		case q.Routing == d.routing, q.Routing == multicast && d.queue == "*":
			counts[d.address+"::"+q.Name] = count
		}
	}

	return counts, err
}
