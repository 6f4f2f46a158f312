package middleware

import (
	"context"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/stack"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// Confirmed publishes messages and reports for each whether the broker has stored it.
// The result has one error for each message, in order. The call must end with ctx.
type Confirmed = broker.Publisher

// Outbox keeps the messages of handlers until their transaction has committed, and then sends them.
// Package outbox has one.
type Outbox interface {
	// Publisher writes messages in the transaction of the handler whose context they have.
	message.Publisher
	// String is the name by which Watermill's router knows the publisher of a handler.
	String() string
	// Relay sends messages until ctx ends.
	Relay(ctx context.Context, target Confirmed) error
}

// Delayer sends a message to its queue again after about d. It returns the delay that it
// chose, after the broker confirmed the message. A *rabbit.Delayer does, and an *outbox.Outbox for brokers
// that cannot delay messages.
type Delayer interface {
	Delay(ctx context.Context, msg *message.Message, d time.Duration) (time.Duration, error)
}

// Trust makes a Confirmed of any publisher. By that you promise that its Publish returns
// nil only if the message is stored. With any other publisher, dead letters can be lost.
//
// Some of Watermill's own publishers are known to break that promise: watermill-amqp's, for which package sekaliamqp has
// a replacement, Kafka's without sarama.WaitForAll, and core NATS. [NewStack] refuses them, and a relay or a redrive
// sends nothing through them. The error names the fix.
//
// Retries, dead letters and redrives keep their UUID, so the broker must not drop a UUID that it knows. They are
// refused on watermill-nats with TrackMsgId. Package router/pubsub works with it.
func Trust(p message.Publisher) Confirmed { return stack.Trust(p) }
