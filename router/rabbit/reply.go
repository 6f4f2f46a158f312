package rabbit

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/core/message/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// recipient is what a sender names: a topic, which may be the reply address of a request.
type recipient struct {
	topic string
	reply bool
}

func recipientOf(topic string, msg *message.Message) recipient {
	marked := topic != "" && msg.Metadata.Get(wire.HeaderReply) == topic
	return recipient{topic, marked || letter.IsReply(msg.Context(), topic)}
}

// destination is how an address is reached, or why it cannot be.
type destination struct {
	direct bool // the topic is a queue, whatever Topics says
	err    error
}

// serverNamed reports whether the broker made up this address for one client. No one can declare it.
func serverNamed(topic string) bool {
	return strings.HasPrefix(topic, "amq.gen-") || strings.HasPrefix(topic, "amq.rabbitmq.reply-to.")
}

// resolve prepares an address. A reply address belongs to the requester, so nothing is declared for it. It is a
// queue if one has that name, and otherwise a topic.
func (f *confirmer) resolve(ctx context.Context, a recipient) destination {
	topics := f.config.Topics
	switch {
	case serverNamed(a.topic):
		return destination{direct: true}
	case !a.reply:
		return destination{err: f.prepare(ctx, a.topic, f.config.Topology)}
	case topics.Exchange(a.topic) == "" && topics.RoutingKey(a.topic) == a.topic:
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
	return destination{err: f.prepare(ctx, a.topic, nil)}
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

// declareMissing declares what a publisher needs for a topic. A queue that exists gets no dead letter queue and no
// retry queues: it may be another client's temporary one.
func (f *confirmer) declareMissing(ctx context.Context, topic string, t *Topology) error {
	topics := f.config.Topics
	if topics.Exchange(topic) == "" {
		if found, err := f.hasQueue(ctx, topics.Queue(topic)); found || err != nil {
			return err
		}
	}
	return t.declare(ctx, f.conn.publish, topics, topic, false)
}
