package nats_test

import (
	"context"
	"database/sql"
	"log"

	"github.com/sekali-mq/sekali/examples/brokers/nats"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

type order struct{ ID string }

func ExampleOpen() {
	var (
		db      *sql.DB // your pool
		reserve func(context.Context, order) error
	)

	run := func(ctx context.Context) error {
		b, err := nats.Open("nats://nats1:4222", "stock")
		if err != nil {
			return err
		}
		defer b.Close()

		app, err := service.OpenOn(ctx, pginbox.Database(db, pginbox.Config{}), b, service.Config{Name: "stock", Migrate: true})
		if err != nil {
			return err
		}
		defer app.Close()

		service.Handle(app, service.Topic[order]{Name: "orders.placed"}, reserve, service.Options{Key: "json:/ID"})

		return app.Run(ctx)
	}

	if err := run(context.Background()); err != nil {
		log.Fatal(err)
	}
}
