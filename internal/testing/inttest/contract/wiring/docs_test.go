//go:build long

package wiring

import (
	"context"
	"database/sql"
	"errors"
	"log"
	"net/http"
	"os"
	"time"

	_ "github.com/lib/pq"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/sekali-mq/sekali/dlq/console"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/sekaliprom"
	"github.com/sekali-mq/sekali/router/service"
)

var (
	paid   = service.Topic[Order]{Name: "orders.paid"}
	book   = service.Topic[Order]{Name: "courier.book"}
	booked = service.Topic[Label]{Name: "courier.booked"}
)

func run(ctx context.Context) error {
	db, err := sql.Open("postgres", os.Getenv("DATABASE_URL"))
	if err != nil {
		return err
	}
	defer db.Close()
	db.SetMaxIdleConns(32)

	metrics := sekaliprom.New()
	app, err := service.Open(ctx, pginbox.Database(db, pginbox.Config{}), os.Getenv("AMQP_URL"), service.Config{
		Name: "shop", Concurrency: 1, Migrate: true, Keep: 30 * service.Day, Hooks: metrics.Hooks(),
	})
	if err != nil {
		return err
	}
	defer app.Close()

	shop := Shop{app: app, orders: NewOrders(app.DB())}
	courier := calls.Config{Remembers: service.Day, Timeout: 5 * time.Second, OnlyTransport: true}
	service.Handle(app, paid, shop.Reserve, service.Options{Key: "json:/id", Concurrency: 8})
	service.HandleCall(app, book, booked, bookLabel, courier, service.Options{})
	service.Handle(app, booked, shop.orders.Ship, service.Options{Concurrency: 4})

	prometheus.MustRegister(metrics, sekaliprom.Outbox(app.Outbox()), sekaliprom.Calls(app.Calls()))
	http.Handle("/metrics", promhttp.Handler())
	http.Handle("/sekali/", app.Handler(console.For(app, authorize))) // the web console, and /sekali/ready
	go func() { log.Fatal(http.ListenAndServe(os.Getenv("LISTEN"), nil)) }()

	return app.Run(ctx)
}

type Shop struct {
	app    *service.App
	orders Orders
}

func (s Shop) Reserve(ctx context.Context, o Order) error {
	if err := s.orders.Reserve(ctx, o); err != nil { // your repository, unchanged
		return err
	}
	return book.Publish(ctx, s.app, o) // sent after the commit
}

func pay(ctx context.Context, app *service.App, o Order) error {
	return app.InTx(ctx, func(ctx context.Context) error {
		return paid.Publish(ctx, app, o) // and any calls of repositories
	})
}

type Order struct {
	ID string `json:"id"`
}

type Label struct{ Order, Code string }

type Orders struct{ db *sql.DB }

func NewOrders(db *sql.DB) Orders { return Orders{db} }

func (r Orders) Reserve(ctx context.Context, o Order) error {
	tx, err := r.db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()

	if _, err := tx.ExecContext(ctx, "INSERT INTO reservations VALUES ($1)", o.ID); err != nil {
		return err
	}
	return tx.Commit()
}

func (r Orders) Ship(ctx context.Context, l Label) error {
	_, err := r.db.ExecContext(ctx, "INSERT INTO shipments VALUES ($1, $2)", l.Order, l.Code)
	return err
}

func bookLabel(ctx context.Context, o Order) (Label, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, os.Getenv("COURIER_URL")+"?order="+o.ID, http.NoBody)
	if err != nil {
		return Label{}, err
	}
	res, err := (&http.Client{Transport: calls.Transport{}}).Do(req)
	if err != nil {
		return Label{}, err
	}
	defer res.Body.Close()

	if res.StatusCode != http.StatusOK {
		return Label{}, errors.New(res.Status)
	}
	return Label{o.ID, res.Header.Get("Label")}, nil
}

func authorize(*http.Request) (string, error) { return "operator", nil }
