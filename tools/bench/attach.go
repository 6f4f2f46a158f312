package main

import (
	"context"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	wamqp "github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"
	stock "github.com/ThreeDotsLabs/watermill/message/router/middleware"

	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/sekaliamqp"
	"github.com/sekali-mq/sekali/router/service"
)

// The rows are added here, because -against leaves this file out for a commit without middleware.Attach.
func init() {
	own := system{
		name: attachRow, peer: attachRow + " " + handWritten,
		store: onPQ, needs: "middleware/attach.go", run: onNewRouter(attached), slow: true, oneLoop: true,
	}
	peer := system{name: own.peer, store: onPQ, run: onNewRouter(retryingByHand), slow: true, oneLoop: true}

	systems = append(systems, withDistant(own, peer)...)
}

// addRetries adds Watermill's PoisonQueue and Retry, as in the README.
func addRetries(r *message.Router, poisoned message.Publisher) error {
	poison, err := stock.PoisonQueue(poisoned, "poison")
	if err != nil {
		return err
	}

	retry := stock.Retry{MaxRetries: 3, InitialInterval: 100 * time.Millisecond, Multiplier: 2}
	r.AddMiddleware(poison, retry.Middleware)

	return nil
}

// attached is the README's Watermill middleware, on sekaliamqp.
func attached(ctx context.Context, w work, r *message.Router) error {
	publisher, err := sekaliamqp.NewPublisher(wamqp.NewDurableQueueConfig(w.Broker), nil)
	if err != nil {
		return err
	}
	defer func() { _ = publisher.Close() }()

	attach := func(database inbox.Database, config service.Config) (*service.App, error) {
		return middleware.Attach(ctx, r, database, config)
	}
	once, write, closeAll, err := app{openService: attach}.open(ctx, w)
	if err != nil {
		return err
	}
	defer closeAll()

	if err := addRetries(r, publisher); err != nil {
		return err
	}
	r.AddMiddleware(once.Middleware)
	once.Publisher("events", publisher)

	return runWatermill(ctx, w, sekaliSubscriber, r, write, r.Run)
}

// retryingByHand is the same router on watermill-amqp, with a hand-written claim in place of Sekali's middleware.
func retryingByHand(ctx context.Context, w work, r *message.Router) error {
	publisher, err := wamqp.NewPublisher(wamqp.NewDurableQueueConfig(w.Broker), watermill.NopLogger{})
	if err != nil {
		return err
	}
	defer func() { _ = publisher.Close() }()

	if err := addRetries(r, publisher); err != nil {
		return err
	}

	return claimOnSQL(ctx, w, r)
}
