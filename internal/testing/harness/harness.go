// Package harness is what package service and its test harness know of each other. In production, none of it runs.
package harness

import (
	"context"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/calls"
)

// Broker delivers only what its test tells it to. A service on it does not relay its outbox.
type Broker interface {
	broker.Broker

	// Consumes announces the consumer of a topic, before it subscribes.
	Consumes(c Consumer)
}

// Connection is what a test passes to service.OpenOn as the broker. The service runs on Broker, and sets Decode.
type Connection struct {
	Broker

	Decode Decoder
}

// Decoder reads a message as a handler of topic would. ok is false for a message of another type. topic is a
// service.Topic[T] and v is a T: a func value cannot have a type parameter.
type Decoder func(topic any, msg *message.Message) (v any, ok bool, err error)

// Consumer describes the queue of one topic.
type Consumer struct {
	// Topic can be a pattern.
	Topic string
	// Route returns a published message as this consumer would get it, or nil.
	Route func(topic string, msg *message.Message) *message.Message
	// Handlers are named as in Witness.Reached.
	Handlers []string
	// Batch reports that they take batches.
	Batch bool
	// Calls is nil unless the handler makes calls. The Broker may change it.
	Calls *calls.Config
}

// Witness sees what happens for one delivery.
type Witness interface {
	// Observe runs the middleware and the handler.
	Observe(ctx context.Context, run func(ctx context.Context) error) error
	// Reached notes that a handler is about to run.
	Reached(handler string)
	// Encoded notes a message that a Topic has made. id is nil unless the Topic has an EventID.
	Encoded(topic string, msg *message.Message, id *EventID)
}

// EventID is the func of a Topic with one value.
type EventID struct {
	// Func is the user's, for its line.
	Func any
	// Get calls it. ok is false if the value has changed since it was published.
	Get func() (id string, ok bool)
}

type witnessKey struct{}

// With returns a context with a Witness.
func With(ctx context.Context, w Witness) context.Context {
	return context.WithValue(ctx, witnessKey{}, w)
}

// From returns the Witness of a context, or nil.
func From(ctx context.Context) Witness {
	w, _ := ctx.Value(witnessKey{}).(Witness)
	return w
}
