package service_test

import (
	"context"
	"log"
	"os/signal"
	"syscall"

	_ "github.com/lib/pq"

	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

type Order struct {
	ID   string `json:"id"`
	Item string `json:"item"`
}

// A service with one handler.
func Example() {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()

	store := pginbox.Connect("postgres", "postgres://shop:secret@localhost/shop?sslmode=disable", pginbox.Config{})
	app, err := service.Open(ctx, store, "amqp://localhost", service.Config{
		Name: "shop", Migrate: true, Keep: 30 * service.Day,
	})
	if err != nil {
		log.Fatal(err)
	}
	defer app.Close()

	orders := service.Topic[Order]{Name: "orders.stock"}
	service.Handle(app, orders, func(ctx context.Context, o Order) error {
		_, err := app.DB().ExecContext(ctx, "UPDATE stock SET n = n - 1 WHERE item = $1", o.Item)
		return err
	}, service.Options{Key: "json:/id"})

	if err := app.Run(ctx); err != nil {
		log.Fatal(err)
	}
}
