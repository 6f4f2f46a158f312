package rabbit

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// recipient is what a sender names: a topic, which may be the reply address of a request.
type recipient struct {
	topic            string
	reply            bool
	consumerDeclares bool
}

func (p *Publisher) recipientOf(topic string, msg *message.Message) recipient {
	if p.isDropin() {
		return recipient{topic: topic}
	}

	marked := topic != "" && msg.Metadata.Get(wire.HeaderReply) == topic
	return recipient{
		topic: topic, reply: marked || letter.IsReply(msg.Context(), topic),
		consumerDeclares: topic != "" && msg.Metadata.Get(wire.HeaderConsumerDeclares) == topic,
	}
}

// replyCorrelation returns the correlation ID of a reply. Without an outbox, the request is still in its context.
func replyCorrelation(reply *message.Message) string {
	if id, set := reply.Metadata[wire.MetadataCorrelation]; set {
		return id
	}
	return letter.ReplyHeaders(reply.Context())[wire.MetadataCorrelation]
}

// destination is how an address is reached, or why it cannot be.
type destination struct {
	direct bool        // the topic is a queue, whatever Topics says
	route  *replyRoute // replaces Topics, unless it is nil
	err    error
}

// replyRoute is a reply address in the form of Spring AMQP: "exchange/routingKey".
type replyRoute struct{ exchange, key string }

// serverNamed reports whether the broker made up this address for one client. No one can declare it.
func serverNamed(topic string) bool {
	return strings.HasPrefix(topic, "amq.gen-") || strings.HasPrefix(topic, "amq.rabbitmq.reply-to.")
}

// resolve prepares an address. A reply address belongs to the requester, so nothing is declared for it. It is a
// queue if one has that name, then a replyRoute, and otherwise a topic.
func (f *confirmer) resolve(ctx context.Context, a recipient) destination {
	topics := f.config.Topics
	switch {
	case serverNamed(a.topic):
		return destination{direct: true}
	case !a.reply && a.consumerDeclares:
		return destination{err: f.prepare(ctx, a.topic, nil)}
	case !a.reply:
		return destination{err: f.prepare(ctx, a.topic, f.config.Topology)}
	case topics.Exchange(a.topic) == "" && topics.RoutingKey(a.topic) == a.topic && !strings.Contains(a.topic, "/"):
		return destination{direct: true}
	}

	ctx, cancel := context.WithTimeout(ctx, f.config.Timeout)
	defer cancel()

	switch found, err := f.hasQueue(ctx, a.topic); {
	case err != nil:
		return destination{err: fmt.Errorf("%w: %w", ErrNotSent, err)}
	case found:
		return destination{direct: true}
	}

	switch route, err := f.findReplyRoute(ctx, a.topic); {
	case err != nil:
		return destination{err: fmt.Errorf("%w: %w", ErrNotSent, err)}
	case route != nil:
		return destination{route: route}
	}
	return destination{err: f.prepare(ctx, a.topic, nil)}
}

// findReplyRoute returns nil unless an address names an exchange that exists, or a queue behind the default exchange.
func (f *confirmer) findReplyRoute(ctx context.Context, address string) (*replyRoute, error) {
	exchange, key, ok := strings.Cut(address, "/")
	if !ok || len(address) > maxShort {
		return nil, nil
	}
	if isTopic, err := f.hasExchange(ctx, address); isTopic || err != nil { // a topic of PubSub may have a slash
		return nil, err
	}

	has, name := f.hasExchange, exchange
	if exchange == "" {
		has, name = f.hasQueue, key
	}
	if found, err := has(ctx, name); !found {
		return nil, err
	}
	return &replyRoute{exchange, key}, nil
}

// hasExchange reports whether this user can see an exchange.
func (f *confirmer) hasExchange(ctx context.Context, name string) (bool, error) {
	err := f.conn.publish.findExchange(ctx, name)
	if isCode(err, amqp.NotFound) || isCode(err, amqp.AccessRefused) {
		return false, nil
	}
	return err == nil, err
}

// hasQueue reports whether this user can see a queue. That includes exclusive queues of other connections.
func (f *confirmer) hasQueue(ctx context.Context, name string) (bool, error) {
	if name == "" || len(name) > maxShort {
		return false, nil
	}

	switch err := f.conn.publish.find(ctx, name); {
	case err == nil, isCode(err, amqp.ResourceLocked):
		return true, nil
	case errors.Is(err, ErrNoQueue), isCode(err, amqp.AccessRefused):
		return false, nil
	default:
		return false, err
	}
}

// declareMissing declares what a publisher needs for a topic. A queue that exists gets no dead letter queue: it
// may be another client's temporary one.
func (f *confirmer) declareMissing(ctx context.Context, topic string, t *Topology) error {
	topics := f.config.Topics
	if topics.Exchange(topic) == "" {
		if found, err := f.hasQueue(ctx, topics.Queue(topic)); found || err != nil {
			return err
		}
	}
	return t.declareTarget(ctx, f.conn.publish, topics, topic)
}
