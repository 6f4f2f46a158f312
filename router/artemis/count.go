package artemis

import (
	"cmp"
	"context"

	"github.com/sekali-mq/sekali/middleware/broker"
)

// Count implements broker.Counter, for all active nodes of the URL. Waiting includes delivered messages.
// Without the right manage, its error is errors.ErrUnsupported.
func (b *transport) Count(ctx context.Context, queue string) (broker.Count, error) {
	if inDatabase(queue) {
		return broker.Count{Missing: true}, nil
	}
	s, err := sourceOfQueue(queue)
	if err != nil {
		return broker.Count{}, err
	}
	all, err := b.survey(ctx, s.address)
	if err != nil {
		return broker.Count{}, err
	}

	total := broker.Count{Missing: true}
	for _, on := range all {
		count, err := on.count(ctx, s)
		if err != nil {
			return broker.Count{}, err
		}
		total = sum(total, count)
	}
	if total.Consumers > 0 {
		total.Stranded = countStranded(ctx, all, s)
	}

	return total, nil
}

func (on nodeQueues) count(ctx context.Context, s source) (count broker.Count, err error) {
	switch q, exists := s.among(on.queues); {
	case !exists:
		count.Missing = s.diedIn == "" // the broker may create its own when it needs it
	case s.diedIn == "":
		count = q.count()
	case q.Messages > 0:
		err = on.conn.manager.call(ctx, &count.Waiting, "queue."+s.queue, "countMessages", s.selector)
	}

	return count, err
}

func (q queueInfo) count() broker.Count {
	return broker.Count{Waiting: q.due(), Scheduled: q.Scheduled, Consumers: q.Consumers}
}

func sum(a, b broker.Count) broker.Count {
	return broker.Count{
		Waiting:   a.Waiting + b.Waiting,
		Scheduled: a.Scheduled + b.Scheduled,
		Consumers: a.Consumers + b.Consumers,
		Missing:   a.Missing && b.Missing,
	}
}

// countStranded counts the messages on nodes that have no consumer, and are not known to redistribute.
func countStranded(ctx context.Context, all []nodeQueues, s source) (n int) {
	for _, on := range all {
		q, _ := s.among(on.queues)
		if q.Consumers > 0 || q.due() == 0 {
			continue
		}
		if found, _ := on.conn.manager.addressSettings(ctx, s.address); found.RedistributionDelay < 0 {
			n += q.due()
		}
	}

	return n
}

// unreadProbe implements unread.Probe.
type unreadProbe struct{ broker *transport }

func (p unreadProbe) Pattern(topic string) string {
	d := p.broker.destinationOf(topic)
	if checkName(d.String()) != nil {
		return ""
	}
	d.queue = cmp.Or(d.queue, "*")

	return d.String()
}

func (p unreadProbe) Count(ctx context.Context, pattern string) (map[string]broker.Count, error) {
	d := queueNamed(pattern)
	all, err := p.broker.survey(ctx, d.address)
	if err != nil {
		return nil, err
	}

	counts := make(map[string]broker.Count)
	for _, on := range all {
		for _, q := range on.queues {
			switch name := d.address + "::" + q.Name; {
			case d.isQueue(q):
				counts[pattern] = sum(counts[pattern], q.count())
			case q.Routing == d.routing, q.Routing == multicast && d.queue == "*":
				counts[name] = sum(counts[name], q.count())
			}
		}
	}

	return counts, nil
}
