package mill

import (
	"context"
	"fmt"
	"log/slog"
	"reflect"
	"slices"
	"sync/atomic"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/once"
	"github.com/sekali-mq/sekali/internal/delivery/watermillcheck"
	"github.com/sekali-mq/sekali/router/internal/hosted"
	"github.com/sekali-mq/sekali/router/internal/intake"
)

// Consumer has the handlers that share their claims. Usually there is one.
type Consumer struct {
	Name string
	// Handlers are sorted by name.
	Handlers []*Handler

	logger *slog.Logger
	warned once.Set[reflect.Type] // the types of context keys that the log has named

	warnedOfPoisonQueue atomic.Bool
}

// hasStopped reports whether all handlers have ended, so that the application may add the consumer again.
func (c *Consumer) hasStopped() bool {
	return !slices.ContainsFunc(c.Handlers, func(h *Handler) bool { return h.wanted.Err() == nil })
}

// IsStopping reports whether the application has stopped the consumer's handlers, so that its end is no failure.
func (c *Consumer) IsStopping() bool {
	return c.hasStopped() && !slices.ContainsFunc(c.Handlers, func(h *Handler) bool { return h.failure() != nil })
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

	layout       watermillcheck.Layout
	poisons      func(error) bool // whether a PoisonQueue takes an error; nil without one, or without a failure handler
	guard        int              // the number of its innermost middleware
	isProcessor  bool
	isLifeline   bool
	withoutClaim bool        // every instance runs it, and it has subscribed
	channelEnded atomic.Bool // its subscriber has closed its channel

	probe  *message.Message
	probes chan *message.Message
	end    func() // closes probes, which tells the router that the handler has ended

	wanted       context.Context // ends when the application stops the handler
	stop         context.CancelFunc
	subscription *intake.Subscription // nil until the Broker has subscribed
	queues       []hosted.Queue       // of that subscription; none on a stock subscriber
	call         *hosted.Call         // that made the subscription
}

// failure returns nil unless the handler has ended by itself.
func (h *Handler) failure() error {
	if !h.channelEnded.Load() {
		return nil
	}

	return fmt.Errorf("the subscriber of handler %q has closed its channel: see its log, and restart the service", h.Name)
}
