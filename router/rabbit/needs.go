package rabbit

import (
	"context"
	"slices"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// repairTimeout limits the declaring of what was deleted.
const repairTimeout = 30 * time.Second

// needs is what one consumer needs on the broker besides its queue, see upkeep.
type needs struct {
	until    context.Context // ends with the consumer
	queue    string
	bindings []wire.Route // without those whose exchange was never seen

	// Only with a Topology:
	queues  []string // for its dead letters
	declare func(ctx context.Context) error

	unknownBindings bool // the application declares them
}

// needs returns those of a subscription that was prepared.
func (s *subscription) needs(ctx context.Context) (n *needs, err error) {
	l, topics, t := s.owner.conn.consume, s.owner.config.Topics, s.owner.config.Topology
	n = &needs{until: s.stopping, queue: s.queue}
	if t == nil {
		n.bindings = l.findExchanges(ctx, topics, s.topic)
		if s.dropin != nil {
			n.declare = func(ctx context.Context) error { return l.declareBy(ctx, s.dropin.Declare, s.topic) }
			n.unknownBindings = true
		}
		return n, nil
	}

	n.queues = slices.DeleteFunc(t.letterQueues(s.queue), s.owner.conn.refusedQueues.has)
	n.declare = func(ctx context.Context) error { return t.declare(ctx, l, topics, s.topic) }
	n.bindings, err = l.declareExchanges(ctx, topics, s.topic)

	return n, err
}

// findExchanges returns the exchanges of a subscription, as bindings without keys. It leaves out a missing one, because
// operators have then bound the queue elsewhere.
func (l *link) findExchanges(ctx context.Context, topics Topics, subscription string) (found []wire.Route) {
	asked := make(map[string]bool)
	for _, topic := range l.owner.boundTo(subscription) {
		exchange := topics.Exchange(topic)
		if exchange != "" && !asked[exchange] && l.findExchange(ctx, exchange) == nil {
			found = append(found, wire.Route{Exchange: exchange})
		}
		asked[exchange] = true
	}

	return found
}

// deleted names something that Topology has declared and is gone, or returns "". AMQP cannot ask for a binding, so
// that is always declared again.
func (n *needs) deleted(in *inspection) string {
	for _, name := range n.queues {
		if in.lacksQueue(name) {
			return name
		}
	}

	for _, b := range n.bindings {
		ask := func(ch *amqp.Channel) error { return ch.QueueBind(n.queue, b.Key, b.Exchange, false, nil) }
		if n.unknownBindings {
			ask = func(ch *amqp.Channel) error { return lookForExchange(ch, b.Exchange) }
		}
		if n.until.Err() != nil || !in.notFound(ask) {
			continue
		}

		if in.lacksQueue(n.queue) { // the subscription declares it when it opens its consumer again
			return ""
		}
		return b.Exchange
	}

	return ""
}

// inspection asks one connection for queues and exchanges, on one channel as long as all exist.
type inspection struct {
	conn    *amqp.Connection
	ch      *amqp.Channel
	present map[string]bool // queues
}

// notFound reports whether the broker answers that something does not exist. Other failures prove nothing.
func (in *inspection) notFound(ask func(ch *amqp.Channel) error) bool {
	if in.ch == nil {
		var err error
		if in.ch, err = in.conn.Channel(); err != nil {
			return false
		}
	}

	err := ask(in.ch)
	if err != nil {
		in.close()
	}
	return isCode(err, amqp.NotFound) && !nodeIsDown(err)
}

func (in *inspection) lacksQueue(name string) bool {
	in.present[name] = in.present[name] || !in.notFound(func(ch *amqp.Channel) error {
		_, err := ch.QueueDeclarePassive(name, true, false, false, false, nil)
		return err
	})
	return !in.present[name]
}

func (in *inspection) close() {
	if in.ch != nil {
		_ = in.ch.Close()
		in.ch = nil
	}
}
