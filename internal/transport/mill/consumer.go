package mill

import (
	"context"
	"log/slog"
	"reflect"
	"slices"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/once"
	"github.com/sekali-mq/sekali/internal/transport/hosted"
	"github.com/sekali-mq/sekali/internal/transport/intake"
)

// Consumer has the handlers that share their claims. Usually there is one.
type Consumer struct {
	Name string
	// Handlers are sorted by name.
	Handlers []*Handler

	logger *slog.Logger
	warned once.Set[reflect.Type] // the types of context keys that the log has named
}

// Topics returns the topics of the handlers, each once.
func (c *Consumer) Topics() []string {
	var topics []string
	for _, h := range c.Handlers {
		if !slices.Contains(topics, h.Topic) {
			topics = append(topics, h.Topic)
		}
	}

	return topics
}

// HandlerOf returns the handler that gets the stored messages of a topic, or nil.
func (c *Consumer) HandlerOf(topic string) *Handler {
	for _, h := range c.Handlers {
		if h.Topic == topic {
			return h
		}
	}
	if len(c.Topics()) == 1 { // the topic was renamed
		return c.Handlers[0]
	}

	return nil
}

// Handler is one handler of the application's router.
type Handler struct {
	Name, Topic string

	subscriber message.Subscriber  // with the application's decorators
	fn         message.HandlerFunc // as the application has added it
	chain      message.HandlerFunc // fn inside the application's middleware
	publisher  message.Publisher   // outboxed inside the application's decorators
	outboxed   *outboxed
	names      context.Context // has the values of message.HandlerNameFromCtx and its siblings
	isLost     func() bool     // whether the subscriber has lost its broker
	drops      drops

	probe  *message.Message
	probes chan *message.Message
	end    func() // closes probes, which tells the router that the handler has ended

	wanted       context.Context // ends when the application stops the handler
	stop         context.CancelFunc
	subscription *intake.Subscription // nil until the Broker has subscribed
	queues       []hosted.Queue       // of that subscription; none on a stock subscriber
	call         *hosted.Call         // that made the subscription
}
