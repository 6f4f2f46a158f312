package port

import (
	"context"
	"slices"
	"strings"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// ErrNoPublisher is the result of a message whose publisher only another instance may have. The message waits without a
// limit. The instance stays ready, or a rollback would take the service down.
var ErrNoPublisher = broker.NotSent.Errorf("this instance has no publisher")

// relayed sends the retries that waited in the outbox to their queues, and all other messages to their topics.
type relayed struct {
	topics, queues broker.Publisher
	can            broker.Capabilities
	broker         string
	registry       *inbox.Inbox // may be nil
	log            bool         // the broker keeps no order between topics
}

// PublishEach implements broker.Publisher.
func (r relayed) PublishEach(ctx context.Context, topic string, msgs ...*message.Message) []error {
	return r.PublishTopics(ctx, slices.Repeat([]string{topic}, len(msgs)), msgs)
}

// PublishTopics implements broker.TopicsPublisher.
func (r relayed) PublishTopics(ctx context.Context, topics []string, msgs []*message.Message) []error {
	return InParts(ctx, topics, msgs, r.sendPart)
}

// sendPart sends either the first retries of one queue, or the first events.
func (r relayed) sendPart(ctx context.Context, topics []string, msgs []*message.Message) []error {
	isRetry := func(i int) bool { return letter.IsQueue(msgs[i].Context(), topics[i]) }

	n := 1
	if isRetry(0) {
		for n < len(msgs) && isRetry(n) && topics[n] == topics[0] {
			n++
		}
		return oneEach(r.sendRetries(ctx, topics[0], msgs[:n]...), n, r.queues)
	}

	if err := r.check(topics[0], msgs[0]); err != nil {
		return []error{err}
	}
	for n < len(msgs) && !isRetry(n) && r.check(topics[n], msgs[n]) == nil {
		n++
	}
	if r.log {
		return publishByTopic(ctx, r.topics, topics[:n], msgs[:n])
	}

	return oneEach(PublishPage(ctx, r.topics, topics[:n], msgs[:n]), n, r.topics)
}

// sendRetries looks for the present queue, because the consumer may have been renamed while its retries waited. Most
// brokers would confirm them for the old one, which no one reads.
func (r relayed) sendRetries(ctx context.Context, queue string, msgs ...*message.Message) []error {
	if r.registry == nil || r.broker == "" {
		return r.queues.PublishEach(ctx, queue, msgs...)
	}

	consumers, err := r.registry.Consumers(ctx)
	if err != nil {
		return slices.Repeat([]error{broker.NotSent.Errorf("find the queue of a retry: %w", err)}, len(msgs))
	}

	if r.broker == wire.Application && slices.ContainsFunc(msgs, isOfStack) {
		return r.sendToSuccessors(ctx, consumers, queue, msgs)
	}

	present := queue
	for _, c := range consumers {
		name, here := strings.CutPrefix(c.Queue, wire.QueueName(r.broker, ""))
		if here && name == queue {
			present = queue
			break
		}
		if here && slices.Contains(c.FormerNames, queue) {
			present = name
		}
	}

	return r.queues.PublishEach(ctx, present, msgs...)
}

// check refuses an event that the broker would confirm, but not treat as its sender asked.
func (r relayed) check(topic string, event *message.Message) error {
	isAddress := strings.HasPrefix(topic, "/") || strings.HasPrefix(topic, "amq.") // of ActiveMQ or RabbitMQ

	switch {
	case !r.can.Expiration && event.Metadata[wire.HeaderSendExpiration] != "":
		return broker.Refused.Errorf("this broker cannot let an event expire: remove amqp-expiration, " +
			"and send a deadline that the handler checks")
	case !r.can.Replies && isAddress && event.Metadata[wire.HeaderReply] == topic:
		return broker.Refused.Errorf("this broker cannot reach the reply address %q: let the requester name a topic in amqp-reply-to", topic)
	}

	return nil
}
