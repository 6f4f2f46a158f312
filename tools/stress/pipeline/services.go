package main

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"log/slog"
	"strconv"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/components/cqrs"
	"github.com/ThreeDotsLabs/watermill/message"
	_ "github.com/lib/pq"

	"github.com/sekali-mq/sekali/internal/testing/testkit/courier"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/rabbit"
)

type (
	order        struct{ ID int }
	orderShipped struct{ ID int }
)

// addStock adds the first service.
func addStock(svc *router.Router) error {
	return svc.HandleAndPublish("orders", "stock.reserved", reserve)
}

// reserve returns a message for the next service if a piece is left.
func reserve(msg *message.Message) ([]*message.Message, error) {
	var o order
	if err := json.Unmarshal(msg.Payload, &o); err != nil {
		return nil, inbox.Permanent(err)
	}
	n, err := insert(msg.Context(), "WITH piece AS (UPDATE stock SET n = n - 1 WHERE n > 0 RETURNING n) INSERT INTO reservations SELECT $1 FROM piece", o.ID)
	if n == 0 || err != nil {
		return nil, err
	}
	return []*message.Message{message.NewMessage(watermill.NewUUID(), msg.Payload)}, nil
}

// addShipping adds the second service. Its first handler only asks the courier for a label. The second one gets
// the answer.
func addShipping(svc *router.Router, out message.Publisher, c calls.Config, client courier.Client) error {
	events, err := newEvents(out)
	if err != nil {
		return err
	}
	return errors.Join(
		svc.HandleCall("stock.reserved", "labels", c, book(client)),
		svc.Handle("labels", ship(events)),
	)
}

// newEvents returns Watermill's event bus. What it publishes goes through the outbox.
func newEvents(out message.Publisher) (*cqrs.EventBus, error) {
	return cqrs.NewEventBusWithConfig(out, cqrs.EventBusConfig{
		GeneratePublishTopic: func(p cqrs.GenerateEventPublishTopicParams) (string, error) { return p.EventName, nil },
		Marshaler:            marshaler,
	})
}

// book asks the courier for a label, and does nothing else.
func book(client courier.Client) message.HandlerFunc {
	return func(msg *message.Message) ([]*message.Message, error) {
		var o order
		if err := json.Unmarshal(msg.Payload, &o); err != nil {
			return nil, inbox.Permanent(err)
		}
		label, err := client.Book(msg.Context(), strconv.Itoa(o.ID))
		if err != nil {
			return nil, err
		}
		return []*message.Message{label}, nil
	}
}

// ship writes the label to the database, and publishes on the event bus.
func ship(events *cqrs.EventBus) message.NoPublishHandlerFunc {
	return func(msg *message.Message) error {
		var label courier.Label
		err := json.Unmarshal(msg.Payload, &label)
		id, idErr := strconv.Atoi(label.Order)
		if err := errors.Join(err, idErr); err != nil {
			return inbox.Permanent(err)
		}
		if _, err := insert(msg.Context(), "INSERT INTO shipments VALUES ($1)", id); err != nil {
			return err
		}
		return events.Publish(msg.Context(), orderShipped{id})
	}
}

// addMail adds the third service. It has a handler of Watermill's event processor.
func addMail(svc *router.Router) error {
	events, err := cqrs.NewEventProcessorWithConfig(svc.Watermill(), cqrs.EventProcessorConfig{
		GenerateSubscribeTopic: func(p cqrs.EventProcessorGenerateSubscribeTopicParams) (string, error) { return p.EventName, nil },
		SubscriberConstructor: func(p cqrs.EventProcessorSubscriberConstructorParams) (message.Subscriber, error) {
			return svc.Subscriber(rabbit.PubSub(p.HandlerName))
		},
		Marshaler: marshaler,
	})
	if err != nil {
		return err
	}
	return events.AddHandlers(cqrs.NewEventHandler("mail", mail))
}

func mail(ctx context.Context, e *orderShipped) error {
	_, err := insert(ctx, "INSERT INTO mails VALUES ($1)", e.ID)
	return err
}

var marshaler = cqrs.JSONMarshaler{GenerateName: cqrs.StructName}

// insert writes in the transaction of the handler, and returns the number of new rows.
func insert(ctx context.Context, statement string, order int) (int64, error) {
	tx, err := inbox.Tx(ctx)
	if err != nil {
		return 0, err
	}
	res, err := tx.ExecContext(ctx, statement, order)
	if err != nil {
		return 0, err
	}
	return res.RowsAffected()
}

// open opens the inbox, the outbox and the ledger of calls of a service. All are in its database.
func open(ctx context.Context, db *sql.DB, c inbox.Config, o outbox.Config) (*inbox.Inbox, *outbox.Outbox, *calls.Ledger, error) {
	if err := errors.Join(pginbox.Migrate(ctx, db, pginbox.Config{}), outbox.Migrate(ctx, db), calls.Migrate(ctx, db)); err != nil {
		return nil, nil, nil, err
	}
	in, inErr := pginbox.Open(ctx, db, pginbox.Config{Config: c})
	out, outErr := outbox.Open(ctx, db, o)
	ledger, err := calls.Open(ctx, db)
	return in, out, ledger, errors.Join(inErr, outErr, err)
}

// newService returns a service without its handlers. Its Run sends what is in the outbox, too.
func newService(name, broker string, in *inbox.Inbox, out middleware.Outbox, ledger *calls.Ledger, log *slog.Logger) (*router.Router, error) {
	return router.New(broker, in, router.Config{Topics: rabbit.PubSub(name), Topology: &rabbit.Topology{}, Outbox: out, Calls: ledger, Concurrency: 8, CallConcurrency: 8, Logger: log})
}
