package main

import (
	"context"
	"errors"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"
	wmiddleware "github.com/ThreeDotsLabs/watermill/message/router/middleware"

	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// queue is also the consumer's name, because that is the default on rabbit.Subscriber.
const queue = "orders"

// consume handles messages until ctx ends.
func (m *mailer) consume(ctx context.Context, handle message.NoPublishHandlerFunc) error {
	// The Topology declares the queue and its dead letter queue, if they are missing.
	subscriber, err := rabbit.NewSubscriber(m.conn, rabbit.SubscriberConfig{Topology: &rabbit.Topology{}})
	if err != nil {
		return err
	}
	defer func() { _ = subscriber.Close() }()

	once, err := middleware.NewIdempotent(m.box, middleware.Config{})
	if err != nil {
		return err
	}
	poison, err := wmiddleware.PoisonQueueWithFilter(m.publisher.ToQueues(), rabbit.DeadLetterQueue(queue), isFaultOfMessage)
	if err != nil {
		return err
	}
	retry := wmiddleware.Retry{
		MaxRetries: 5, InitialInterval: 100 * time.Millisecond, Multiplier: 2, MaxInterval: 5 * time.Second,
		ShouldRetry: func(p wmiddleware.RetryParams) bool { return !isHopeless(p.Err) },
	}

	router, err := message.NewRouter(message.RouterConfig{}, watermill.NewSlogLogger(nil))
	if err != nil {
		return err
	}
	router.AddMiddleware(poison, retry.Middleware, wmiddleware.Recoverer, once.Middleware) // each attempt opens its own claim
	router.AddConsumerHandler("mail", queue, subscriber, handle)

	defer m.box.Ended(context.WithoutCancel(ctx), queue)
	return router.Run(ctx)
}

// isHopeless reports whether no retry can help.
func isHopeless(err error) bool {
	return inbox.ClassOf(err) == driver.Permanent ||
		errors.Is(err, inbox.ErrNoKey) || errors.Is(err, inbox.ErrConflict) || errors.Is(err, inbox.ErrSplit)
}

// isFaultOfMessage reports whether an error should poison its message. After the others, such as an outage of Redis or a
// shutdown, the message returns to its queue.
func isFaultOfMessage(err error) bool {
	return isHopeless(err) || inbox.ClassOf(err) == driver.Plain
}
