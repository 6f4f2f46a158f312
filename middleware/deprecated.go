package middleware

import (
	"cmp"
	"context"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// These names of the release with storage format 1 were removed. Each arrow points to the replacement.
//
//   - Config.PublishAfterCommit -> Config.Outbox, see docs/guides/outbox.md

// Set makes a handler of fn, which gets one message at a time.
//
// Deprecated: Use Stack.Batch.
func Set(fn func(ctx context.Context, msgs []*message.Message) error) message.NoPublishHandlerFunc {
	return func(msg *message.Message) error { return fn(msg.Context(), []*message.Message{msg}) }
}

// Plugin keeps the router from starting if the configuration names no consumer. The consumer is registered with its
// first message, because a plugin cannot see the queue.
//
// Deprecated: Remove it. Stack.Register finds configuration errors at start.
func (s *Stack) Plugin(*message.Router) error { return s.config.checkNamed() }

// Plugin does what Stack.Plugin does.
//
// Deprecated: Remove it. The middleware registers its consumers.
func (i *Idempotent) Plugin(*message.Router) error { return i.config.checkNamed() }

func (c Config) checkNamed() error {
	if c.Consumer == "" && !c.ConsumerIsHandler {
		return driver.ConfigErrorf("plugin", "the configuration names no consumer: "+
			"set Config.Consumer or ConsumerIsHandler, or remove the plugin if the subscriber is that of package rabbit")
	}
	return nil
}

// Register registers the consumer of a queue. It knows the virtual host only as rabbit.SubscriberConfig.Register.
//
// Deprecated: Remove the call. The middleware registers its consumers.
func (i *Idempotent) Register(ctx context.Context, queue string) error {
	registered := cmp.Or(i.config.Queue, queue)
	if on, _ := broker.DeliveryOf(ctx); on.Broker != "" {
		registered = wire.QueueName(on.Broker, queue)
	}
	row := inbox.Consumer{Name: cmp.Or(i.config.Consumer, queue), Queue: registered, Mode: i.config.Mode}
	return i.settler.Register(ctx, row, inbox.QueueInfo{})
}
