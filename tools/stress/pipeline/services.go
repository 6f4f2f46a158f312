package main

import (
	"context"
	"encoding/json"
	"strconv"

	_ "github.com/lib/pq"

	"github.com/sekali-mq/sekali/internal/testing/testkit/courier"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/router/service"
)

// order is the body of every message but a label.
type order struct {
	ID   int
	Note string
}

// The topics, in the order in which an order passes them.
var (
	placed   = service.Topic[order]{Name: "orders"}
	reserved = service.Topic[order]{Name: "stock.reserved"}
	labels   = service.Topic[courier.Label]{Name: "labels"}
	shipped  = service.Topic[order]{Name: "orderShipped"}
)

// addStock adds the first service. It publishes an event for the next service if a piece is left.
func addStock(app *service.App) {
	const reserve = "WITH piece AS (UPDATE stock SET n = n - 1 WHERE n > 0 RETURNING n) INSERT INTO reservations SELECT $1 FROM piece"
	service.Handle(app, placed, func(ctx context.Context, o order) error {
		result, err := app.DB().ExecContext(ctx, reserve, o.ID)
		if err != nil {
			return err
		}
		if n, err := result.RowsAffected(); n == 0 || err != nil {
			return err
		}
		return reserved.Publish(ctx, app, o)
	}, service.Options{})
}

// shipping is the second service.
type shipping struct {
	client   courier.Client
	promise  calls.Config
	options  service.Options // of the call
	noteSize int
}

// add adds two handlers. The first one only asks the courier for a label. The second one gets the answer.
func (s shipping) add(app *service.App) {
	service.HandleCall(app, reserved, labels, s.book, s.promise, s.options)
	service.Handle(app, labels, func(ctx context.Context, label courier.Label) error {
		id, err := strconv.Atoi(label.Order)
		if err != nil {
			return service.Permanent(err)
		}
		if _, err := app.DB().ExecContext(ctx, "INSERT INTO shipments VALUES ($1)", id); err != nil {
			return err
		}
		return shipped.Publish(ctx, app, newOrder(id, s.noteSize))
	}, service.Options{})
}

// book asks the courier for a label, and does nothing else.
func (s shipping) book(ctx context.Context, o order) (label courier.Label, err error) {
	answer, err := s.client.Book(ctx, strconv.Itoa(o.ID))
	if err != nil {
		return label, err
	}

	err = json.Unmarshal(answer.Payload, &label)
	return label, err
}

// addMail adds the third service.
func addMail(app *service.App) {
	service.Handle(app, shipped, func(ctx context.Context, o order) error {
		_, err := app.DB().ExecContext(ctx, "INSERT INTO mails VALUES ($1)", o.ID)
		return err
	}, service.Options{})
}
