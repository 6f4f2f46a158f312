// Command orders is the service of the [guide]: one queue for the events of an order, a timer and a call. It needs the
// environment variables DATABASE_URL (PostgreSQL, with the tables of schema.sql), BROKER_URL (RabbitMQ) and COURIER_URL.
//
// [guide]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/service.md
package main

import (
	"context"
	"log"
	"os"
	"os/signal"
	"syscall"

	_ "github.com/lib/pq"

	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

var config = service.Config{Name: "shop", Exchange: "events", Migrate: true, Keep: 30 * service.Day}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	err := run(ctx)
	stop()
	if err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context) error {
	store := pginbox.Connect("postgres", os.Getenv("DATABASE_URL"), pginbox.Config{})
	app, err := service.Open(ctx, store, os.Getenv("BROKER_URL"), config)
	if err != nil {
		return err
	}
	defer app.Close()

	setUp(app, os.Getenv("COURIER_URL"))
	return app.Run(ctx)
}
