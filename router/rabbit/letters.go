package rabbit

import (
	"context"
	"errors"
	"maps"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/core/message/copyid"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// isLetter reports whether a message is a retry, dead letter or redrive. A wrapper may have replaced one context.
func (p *Publisher) isLetter(ctx context.Context, topic string, msg *message.Message) bool {
	if p.isDropin() {
		return false
	}
	return p.queues || letter.IsQueue(ctx, topic) || letter.IsQueue(msg.Context(), topic)
}

// isRedrive reports whether a letter is redriven or was held. It tries its queue before Topics, where a wildcard binding of
// another queue could take it.
func isRedrive(msg *message.Message) bool {
	return msg.Metadata[wire.HeaderRedrive] != "" && msg.Metadata[wire.HeaderAttempt] == "" ||
		letter.ResendOf(msg.Context()).Released || isDirect(msg)
}

// isDirect reports whether a letter has no second route.
func isDirect(msg *message.Message) bool { return letter.ResendOf(msg.Context()).Direct }

// noRoute reports whether it is certain that no queue has the message.
func noRoute(err error) bool { return errors.Is(err, broker.ErrNoRoute) }

// reroute sends the letters that reached no queue by their second route, and updates errs.
func (p *Publisher) reroute(ctx context.Context, topics []string, msgs []*message.Message, errs []error) {
	second := resender{publisher: p, topics: topics, msgs: msgs}
	for i, msg := range msgs {
		if p.queues || !noRoute(errs[i]) || !p.isLetter(ctx, topics[i], msg) || isDirect(msg) {
			continue
		}
		if err := second.send(ctx, i, true); !noRoute(err) {
			errs[i] = err
		}
	}
}

// resender sends the letters of one call singly, and stops at a broken connection to keep their order.
type resender struct {
	publisher *Publisher
	topics    []string
	msgs      []*message.Message
	last      error
}

func (r *resender) send(ctx context.Context, i int, fallback bool) error {
	if letter.HoldsTopic(r.last) {
		held := letter.HoldsTopicError{Err: notSentAfter(r.last)}
		return &PublishError{Topic: r.topics[i], MessageUUID: r.msgs[i].UUID, Err: held}
	}
	r.last = r.publisher.send(ctx, r.topics[i:i+1], r.msgs[i:i+1], fallback)[0]

	return r.last
}

// marshalLetter keeps our headers.
func (p *Publisher) marshalLetter(topic string, direct bool, msg *message.Message) (outgoing, error) {
	msg = p.withFirstRoute(copyid.Plain(msg))
	exchange, key := "", topic
	if !direct {
		exchange, key = p.config.Topics.Exchange(topic), p.config.Topics.RoutingKey(topic)
	}

	_, standard := p.config.Marshaler.(DefaultMarshaler)
	switch d, received := inbound.AMQPOf(msg.Context()); {
	case received && (p.queues || standard || isRedrive(msg)):
		return prepareMessage(exchange, key, again(d, msg.Metadata))
	case p.queues || standard:
		return prepareMessage(exchange, key, marshal(msg, true))
	}

	// Its reader expects the format of the user's Marshaler.
	out, err := p.marshal(recipient{topic: topic}, destination{direct: direct}, msg)
	if err != nil {
		return out, err
	}

	headers := make(amqp.Table)
	maps.Copy(headers, out.Headers)
	for name, value := range msg.Metadata {
		if wire.Ours(name) {
			headers[name] = value
		}
	}
	if out.Headers = headers; isDirect(msg) {
		out.Expiration = ""
	}
	return prepareMessage(exchange, key, out.Publishing)
}

// withFirstRoute gives a replayed message the route of its topic. Until then, it has the topic in place of a routing key.
func (p *Publisher) withFirstRoute(msg *message.Message) *message.Message {
	topic, known := msg.Metadata[wire.HeaderRoutingKey]
	if _, routed := msg.Metadata[wire.HeaderExchange]; routed || !known || msg.Metadata[wire.HeaderReplay] == "" {
		return msg
	}

	msg = msg.CopyWithContext()
	topics := Publisher{config: p.config}
	msg.Metadata[wire.HeaderExchange], msg.Metadata[wire.HeaderRoutingKey] = topics.Route(topic)
	return msg
}
