package service_test

import (
	"context"
	"encoding/json"
	"errors"
	"log"
	"net/http"
	"net/url"
	"os"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/router/service"
)

// The update and the message commit together. With the EventID, an order ships once, whichever handler asks for it.
func ExampleTopic_Publish() {
	var app *service.App // from service.Open

	paid := service.Topic[Order]{Name: "orders.paid"}
	ship := service.Topic[Order]{Name: "orders.ship", EventID: func(o Order) string { return "ship-" + o.ID }}

	service.Handle(app, paid, func(ctx context.Context, o Order) error {
		if _, err := app.DB().ExecContext(ctx, "UPDATE orders SET state = 'paid' WHERE id = $1", o.ID); err != nil {
			return err
		}
		return ship.Publish(ctx, app, o)
	}, service.Options{})
}

// An order expires unless it is paid within 30 minutes.
func ExampleTopic_PublishAt() {
	var app *service.App // from service.Open

	placed := service.Topic[Order]{Name: "orders.placed"}
	overdue := service.Topic[Order]{Name: "orders.overdue"}

	service.Handle(app, placed, func(ctx context.Context, o Order) error {
		return overdue.PublishAt(ctx, app, time.Now().Add(30*time.Minute), "pay-"+o.ID, o)
	}, service.Options{})

	service.Handle(app, overdue, func(ctx context.Context, o Order) error {
		_, err := app.DB().ExecContext(ctx, "UPDATE orders SET state = 'expired' WHERE id = $1 AND state = 'placed'", o.ID)
		return err
	}, service.Options{})
}

type Booking struct {
	Order   string `json:"order"`
	Label   string `json:"label"`
	Refused bool   `json:"refused"`
}

var courierClient = &http.Client{Transport: calls.Transport{}} // sends Idempotency-Key

func bookCourier(ctx context.Context, o Order) (Booking, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, "https://courier.example/labels/"+url.PathEscape(o.ID), http.NoBody)
	if err != nil {
		return Booking{}, err
	}
	res, err := courierClient.Do(req)
	if err != nil {
		return Booking{}, err
	}
	defer res.Body.Close()

	booking := Booking{Order: o.ID}
	switch res.StatusCode {
	case http.StatusOK, http.StatusCreated:
		err = json.NewDecoder(res.Body).Decode(&booking)
	case http.StatusBadRequest:
		booking.Refused = true
	case http.StatusTooManyRequests:
		err = calls.NotMade(errors.New(res.Status))
	default:
		err = errors.New(res.Status)
	}
	return booking, err
}

// A courier that deduplicates requests for a day is booked once for each order.
func ExampleHandleCall_courier() {
	var app *service.App // from service.Open

	book := service.Topic[Order]{Name: "courier.book"}
	booked := service.Topic[Booking]{Name: "courier.booked"}
	service.HandleCall(app, book, booked, bookCourier, service.CallConfig{Remembers: service.Day, OnlyTransport: true}, service.Options{})
}

// With pgx, repositories get pgxinbox.DB in place of App.DB.
func ExampleOpen_pgx() {
	ctx := context.Background()
	pool, err := pgxpool.New(ctx, os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}

	app, err := service.Open(ctx, pgxinbox.Database(pool, pgxinbox.Config{}), "amqp://localhost", service.Config{Name: "shop", Concurrency: 1})
	if err != nil {
		log.Fatal(err)
	}
	db := pgxinbox.DB(pool, inbox.DBConfig{Strict: true})

	service.Handle(app, service.Topic[Order]{Name: "orders.stock"}, func(ctx context.Context, o Order) error {
		_, err := db.Exec(ctx, "UPDATE stock SET n = n - 1 WHERE item = $1", o.Item)
		return err
	}, service.Options{})
}

// The repository knows nothing of Sekali. Its transaction becomes a savepoint in that of the message.
func ExampleApp_DB() {
	var app *service.App // from service.Open

	db := app.DB()
	reserve := func(ctx context.Context, o Order) error {
		tx, err := db.BeginTx(ctx, nil) // a savepoint in the message's transaction
		if err != nil {
			return err
		}
		defer tx.Rollback()
		if _, err := tx.ExecContext(ctx, "UPDATE stock SET n = n - 1 WHERE item = $1", o.Item); err != nil {
			return err
		}
		return tx.Commit()
	}
	service.Handle(app, service.Topic[Order]{Name: "orders.stock"}, reserve, service.Options{})
}
