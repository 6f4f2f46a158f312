package inprocess

import (
	"context"
	"fmt"
	"log/slog"
	"slices"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// topics publishes to all queues that the Routes name.
type topics struct{ *local }

func (t topics) PublishEach(ctx context.Context, topic string, msgs ...*message.Message) []error {
	errs := make([]error, len(msgs))
	for i, msg := range msgs {
		errs[i] = t.fanOut(ctx, topic, msg)
	}

	return errs
}

// fanOut confirms a message that all its handlers have acknowledged. After a failure, the others skip their copies.
func (t topics) fanOut(ctx context.Context, topic string, msg *message.Message) error {
	subscribed, closed := t.subscribed()
	if closed {
		return errClosed
	}

	delivered := false
	for _, queue := range subscribed {
		routed := t.routes.Route(t.boundTo(queue), topic, msg)
		if routed == nil && queue == topic { // a test feeds its handler so, whatever the producers in production use
			routed = msg.Copy()
			t.logOnce(ctx, slog.LevelWarn, topic, "on RabbitMQ, this topic would not reach its own handler: if it should, "+
				"let RoutingKey of the Topics match BindingKey, or Queue on the default exchange")
		}
		if routed == nil {
			continue
		}

		switch err := t.publish(ctx, queue, offer{msg: routed, route: topic}); {
		case err != nil && delivered:
			return broker.Unknown.Errorf("only some handlers got the message: %s", err.Error())
		case err != nil:
			return err
		}
		delivered = true
	}

	if delivered {
		return nil
	}
	t.logOnce(ctx, slog.LevelInfo, topic, "a topic has no handler in this process, so its events are kept: see sekali outbox list")

	return fmt.Errorf("topic %q: %w", topic, letter.ErrNoHandler)
}

func (t topics) logOnce(ctx context.Context, level slog.Level, topic, text string) {
	if t.unhandled.First(topic) {
		t.logger.Log(ctx, level, text, "topic", topic)
	}
}

func (t topics) subscribed() (queues []string, closed bool) {
	t.mu.Lock()
	defer t.mu.Unlock()

	for name, q := range t.queues {
		if q.topic {
			queues = append(queues, name)
		}
	}
	slices.Sort(queues)

	return queues, t.closed
}
