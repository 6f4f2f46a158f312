package outbox_test

import (
	"context"
	"errors"
	"log"
	"time"

	"github.com/ThreeDotsLabs/watermill/components/cqrs"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// What the examples use.
var (
	ctx        context.Context
	pool       *pgxpool.Pool
	box        *inbox.Inbox
	out        *outbox.Outbox
	mill       *message.Router
	subscriber *rabbit.Subscriber
	publisher  *rabbit.Publisher
	ship       message.HandlerFunc
)

type (
	orderPaid    struct{ Order string }
	orderShipped struct{ Order string }
)

// A Watermill router that was not made by router.New.
func ExampleOutbox_Relay() {
	delayer, err := rabbit.NewDelayer(publisher, rabbit.DefaultRetrySteps())
	if err != nil {
		log.Fatal(err)
	}
	stack, err := middleware.NewStack(box, publisher.ToQueues(), middleware.StackConfig{
		Config: middleware.Config{Outbox: out}, Delayer: delayer,
	})
	if err != nil {
		log.Fatal(err)
	}
	mill.AddHandler("shipping", "orders.paid", subscriber, "shipments", out, ship).AddMiddleware(stack.Middleware)

	// The relay stops after the handlers, so that it sends their last events.
	relaying, stopRelay := context.WithCancel(context.WithoutCancel(ctx))
	relayed := make(chan struct{})
	go func() {
		defer close(relayed)
		if err := out.Relay(relaying, publisher); err != nil {
			log.Fatal(err) // another relay of this outbox sends to another broker
		}
	}()
	err = mill.Run(ctx)
	stopRelay()
	<-relayed
	if err != nil {
		log.Fatal(err)
	}
}

// An event bus for handlers.
func ExampleOutbox_Publish() {
	events, err := cqrs.NewEventBusWithConfig(out, cqrs.EventBusConfig{
		GeneratePublishTopic: func(p cqrs.GenerateEventPublishTopicParams) (string, error) { return p.EventName, nil },
		Marshaler:            cqrs.JSONMarshaler{GenerateName: cqrs.StructName},
	})
	if err != nil {
		log.Fatal(err)
	}
	_ = cqrs.NewEventHandler("ship", func(ctx context.Context, e *orderPaid) error {
		return events.Publish(ctx, orderShipped{e.Order}) // with the context of the handler
	})
}

// A producer with a transaction of pgx.
func ExampleOutbox_InPgx() {
	err := pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, "INSERT INTO orders (id, state) VALUES ('1', 'open')"); err != nil {
			return err
		}
		return out.InPgx(tx).Publish("orders.placed", message.NewMessage("placed-1", []byte("1")))
	})
	if err != nil {
		log.Fatal(err)
	}
	out.Wake()
}

// A program that does nothing but send.
func ExampleOutbox_Relay_alone() {
	conn, err := rabbit.NewConnection("amqp://localhost", rabbit.ConnectionConfig{})
	if err != nil {
		log.Fatal(err)
	}
	publisher, err := rabbit.NewPublisher(conn, rabbit.PublisherConfig{Window: 1000})
	if err != nil {
		log.Fatal(err)
	}
	if err := out.Relay(ctx, publisher); err != nil { // until ctx ends
		log.Fatal(err)
	}
}

// What to watch.
func ExampleOutbox_Waiting() {
	n, oldest, err := out.Waiting(ctx)
	if err != nil {
		log.Fatal(err)
	}
	if n > 0 && time.Since(oldest) > time.Minute {
		log.Printf("%d messages wait, the oldest one since %s", n, oldest)
	}
	refused, err := out.CountAside(ctx)
	if err != nil {
		log.Fatal(err)
	}
	if refused > 0 {
		log.Printf("the broker refused %d messages: see sekali outbox list", refused)
	}
}

// The queue of these messages was missing. Now it exists.
func ExampleOutbox_Retry() {
	refused, err := out.Aside(ctx, 0, 100)
	if err != nil {
		log.Fatal(err)
	}
	for _, m := range refused {
		log.Printf("%s refused %s at %s: %s", m.Topic, m.Message.Metadata.Get("event_id"), m.RefusedAt, m.Reason)
		if err := out.Retry(ctx, inbox.Note{Who: "ada", Why: "the queue exists now"}, m.ID); err != nil && !errors.Is(err, outbox.ErrNotAside) { // Discard deletes it
			log.Print(err)
		}
	}
}

// Where is the message of an order?
func ExampleOutbox_Unsent() {
	unsent, err := out.Unsent(ctx, "order-1")
	if err != nil {
		log.Fatal(err)
	}
	target, err := out.Target(ctx)
	if err != nil {
		log.Fatal(err)
	}
	log.Printf("%d messages wait; the relay sends to %q", len(unsent), target) // empty if no relay runs
}
