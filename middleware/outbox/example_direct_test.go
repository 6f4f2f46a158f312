package outbox_test

import (
	"context"
	"fmt"
	"log"
	"time"

	"github.com/ThreeDotsLabs/watermill/components/cqrs"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/ThreeDotsLabs/watermill"

	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// What the Examples on RabbitMQ and PostgreSQL use.
var (
	ctx       context.Context
	pool      *pgxpool.Pool
	box       *inbox.Inbox
	out       *outbox.Outbox
	publisher *rabbit.Publisher
	consume   func(ctx context.Context, handle func(key string, body []byte) error) error // your loop
)

type (
	orderPaid    struct{ Order string }
	orderShipped struct{ Order string }
)

// The relay beside a consumer loop that calls Inbox.Do. A service runs its relay itself, also with middleware.Attach.
func ExampleOutbox_Relay() {
	ship := func(key string, order []byte) error {
		_, err := box.Do(ctx, inbox.Claim{Consumer: "shipping", Key: key}, func(ctx context.Context) error {
			return out.Publish("shipments", message.NewMessageWithContext(ctx, watermill.NewUUID(), order))
		})
		return err
	}

	// The relay stops after the handlers, so that it sends their last events.
	relaying, stopRelay := context.WithCancel(context.WithoutCancel(ctx))
	relayed := make(chan struct{})
	go func() {
		defer close(relayed)
		if err := out.Relay(relaying, publisher); err != nil {
			log.Fatal(err) // another relay of this outbox sends to another broker
		}
	}()
	err := consume(ctx, ship)
	stopRelay()
	<-relayed
	if err != nil {
		log.Fatal(err)
	}
}

// An event bus for handlers.
func ExampleOutbox_Publish() {
	out, shop := openDemo() // on SQLite
	defer shop.close()

	events, err := cqrs.NewEventBusWithConfig(out, cqrs.EventBusConfig{
		GeneratePublishTopic: func(p cqrs.GenerateEventPublishTopicParams) (string, error) { return p.EventName, nil },
		Marshaler:            cqrs.JSONMarshaler{GenerateName: cqrs.StructName},
	})
	if err != nil {
		log.Fatal(err)
	}
	handler := cqrs.NewEventHandler("ship", func(ctx context.Context, e *orderPaid) error {
		return events.Publish(ctx, orderShipped{e.Order}) // with the context of the handler
	})

	for range 2 { // the broker delivers the event twice
		shop.handle("paid-1", func(ctx context.Context) error { return handler.Handle(ctx, &orderPaid{"o-1"}) })
	}
	shop.relayAll(printSent)
	// Output: sent to orderShipped: {"Order":"o-1"}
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

// What to watch: the age of the oldest message, and the messages that the broker has refused.
func ExampleOutbox_Waiting() {
	ctx := context.Background()
	out, shop := openDemo() // on SQLite
	defer shop.close()

	report := func() {
		n, oldest, err := out.Waiting(ctx)
		check(err)
		refused, err := out.CountAside(ctx) // "sekali outbox list" shows them
		check(err)

		late := n > 0 && time.Since(oldest) > 5*time.Minute
		fmt.Printf("%d waiting, %d refused, late: %t\n", n, refused, late)
	}

	shop.place("order-1")
	report()
	shop.relayAll(printSent)
	report()
	// Output:
	// 1 waiting, 0 refused, late: false
	// sent to orders.placed: lamp
	// 0 waiting, 0 refused, late: false
}

// The broker has refused a message. An operator removes the cause, and sends it again.
func ExampleOutbox_Retry() {
	ctx := context.Background()
	out, shop := openDemo() // on SQLite
	defer shop.close()
	shop.place("order-1")
	shop.relayAll(func(string, *message.Message) error { return broker.Refused.Errorf("too large") })

	refused, err := out.Aside(ctx, 0, 100)
	check(err)
	for _, m := range refused {
		fmt.Printf("%s refused %s: %s\n", m.Topic, m.Message.Metadata.Get("event_id"), m.Reason)
		check(out.Retry(ctx, inbox.Note{Who: "ada", Why: "raised the limit"}, m.ID)) // Discard deletes it
	}
	shop.relayAll(printSent)
	// Output:
	// orders.placed refused order-1: too large
	// sent to orders.placed: lamp
}

// Where is the message of an order?
func ExampleOutbox_Unsent() {
	ctx := context.Background()
	out, shop := openDemo() // on SQLite
	defer shop.close()
	shop.place("order-1")
	shop.place("order-2")

	unsent, err := out.Unsent(ctx, "order-1")
	check(err)
	for _, m := range unsent {
		fmt.Println(m.EventID, "waits to be sent to", m.Topic)
	}

	target, err := out.Target(ctx)
	check(err)
	if target == "" {
		fmt.Println("no relay runs")
	}
	// Output:
	// order-1 waits to be sent to orders.placed
	// no relay runs
}
