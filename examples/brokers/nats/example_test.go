package nats_test

import (
	"context"
	"log"

	"github.com/sekali-mq/sekali/examples/brokers/nats"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

type order struct{ ID string }

func ExampleOpen() {
	var (
		dbURL   string
		reserve func(context.Context, order) error
	)

	run := func(ctx context.Context) error {
		b, err := nats.Open("nats://nats1:4222", "stock")
		if err != nil {
			return err
		}
		defer b.Close()

		store := pginbox.Connect("postgres", dbURL, pginbox.Config{})
		app, err := service.OpenOn(ctx, store, b, service.Config{Name: "stock", Migrate: true})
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
