package middleware

import (
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/stack"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// Confirmed publishes messages and reports for each whether the broker has stored it.
// The result has one error for each message, in order. The call must end with ctx.
type Confirmed = broker.Publisher

// Trust makes a Confirmed of any publisher. By that you promise that its Publish returns
// nil only if the message is stored. With any other publisher, dead letters can be lost.
//
// Some of Watermill's own publishers are known to break that promise: watermill-amqp's, for which package sekaliamqp has
// a replacement, Kafka's without sarama.WaitForAll, and core NATS. A relay or a redrive sends nothing through them.
// The error names the fix.
//
// Redrives keep their UUID, so the broker must not drop a UUID that it knows. They are
// refused on watermill-nats with TrackMsgId. Package router/pubsub works with it.
func Trust(p message.Publisher) Confirmed { return stack.Trust(p) }
