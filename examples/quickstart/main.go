// Quickstart is a service to copy. It publishes one of two orders twice, and each takes effect once.
//
// It needs no server. For production, replace service.InProcess with an AMQP URL, choose the store for your database,
// and remove the lines marked "demo".
package main

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"

	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/service"
)

type order struct {
	ID   string `json:"id"`
	Item string `json:"item"`
}

var placed = service.Topic[order]{Name: "orders.placed"}

// stock is an ordinary repository. It knows nothing of Sekali.
type stock struct{ db *sql.DB }

func (s stock) reserve(ctx context.Context, o order) error {
	_, err := s.db.ExecContext(ctx, "UPDATE stock SET n = n - 1 WHERE item = ?", o.Item)
	return err
}

func main() {
	dir, err := os.MkdirTemp("", "shop-") // demo
	if err != nil {
		log.Fatal(err)
	}
	if err := errors.Join(run(filepath.Join(dir, "shop.db")), os.RemoveAll(dir)); err != nil {
		log.Fatal(err)
	}
}

func run(path string) error {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()

	app, err := service.Open(ctx, sqliteinbox.Connect(path, sqliteinbox.Config{}), service.InProcess, service.Config{
		Name: "shop", Migrate: true, Keep: 30 * service.Day,
	})
	if err != nil {
		return err
	}
	defer app.Close()

	service.Handle(app, placed, stock{app.DB()}.reserve, service.Options{Key: "json:/id"})

	if err := demo(ctx, app, stop); err != nil { // demo
		return err
	}

	return app.Run(ctx)
}

// demo fills the stock and places the orders. A last message prints the stock and stops the service.
func demo(ctx context.Context, app *service.App, stop func()) error {
	report := service.Topic[string]{Name: "stock.report"}
	service.Handle(app, report, func(ctx context.Context, item string) error {
		var left int
		if err := app.DB().QueryRowContext(ctx, "SELECT n FROM stock WHERE item = ?", item).Scan(&left); err != nil {
			return err
		}

		fmt.Printf("3 messages for 2 orders: %d of 10 apples are left\n", left)
		stop()
		return nil
	}, service.Options{})

	return app.InTx(ctx, func(ctx context.Context) error { // as in an HTTP handler
		_, err := app.DB().ExecContext(ctx, "CREATE TABLE stock AS SELECT 'apple' AS item, 10 AS n")

		return errors.Join(err,
			placed.Publish(ctx, app, order{ID: "order-1", Item: "apple"}),
			placed.Publish(ctx, app, order{ID: "order-1", Item: "apple"}), // a duplicate
			placed.Publish(ctx, app, order{ID: "order-2", Item: "apple"}),
			report.Publish(ctx, app, "apple"),
		)
	})
}
