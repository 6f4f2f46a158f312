package engine

import (
	"context"
	"fmt"
	"strings"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/transport/port"
)

// Watermill's router puts the names of a handler into the context of each message, for message.HandlerNameFromCtx and its
// siblings. The stack, the outbox and users' middleware read them, so the engine sets them, too. Watermill exports no
// setters, but each getter shows its key to the context that it is given.
var (
	handlerKey        = keyOf(message.HandlerNameFromCtx)
	subscriberKey     = keyOf(message.SubscriberNameFromCtx)
	subscribeTopicKey = keyOf(message.SubscribeTopicFromCtx)
	publisherKey      = keyOf(message.PublisherNameFromCtx)
	publishTopicKey   = keyOf(message.PublishTopicFromCtx)
)

// keyOf returns the context key that a getter looks up.
func keyOf(getter func(context.Context) string) any {
	recorder := &keyRecorder{Context: context.Background()}
	getter(recorder)

	return recorder.key
}

type keyRecorder struct {
	context.Context

	key any
}

// Value implements context.Context.
func (r *keyRecorder) Value(key any) any {
	r.key = key
	return nil
}

// names are the context values of one subscription, by their keys.
type names map[any]any

func (e *Engine) namesOf(c *consumer) names {
	all := names{
		handlerKey:        c.queue,
		subscriberKey:     subscriberName(c.subscriber),
		subscribeTopicKey: port.TopicsOf(e.Broker, c.Topic)[0],
	}
	if c.PublishTo != "" {
		all[publisherKey] = e.Outbox.String()
		all[publishTopicKey] = c.PublishTo
	}

	return all
}

func (n names) addTo(ctx context.Context) context.Context {
	for key, value := range n {
		ctx = context.WithValue(ctx, key, value) //nolint:fatcontext // once for each name
	}

	return ctx
}

// subscriberName returns the name that Watermill gives a subscriber in logs and metrics.
func subscriberName(s message.Subscriber) string {
	if named, ok := s.(fmt.Stringer); ok {
		return named.String()
	}

	return strings.TrimLeft(fmt.Sprintf("%T", s), "*")
}
