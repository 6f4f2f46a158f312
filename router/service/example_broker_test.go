package service_test

import (
	"context"
	"database/sql"
	"log"

	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

func ExampleOpenOn() {
	var (
		ctx = context.Background()
		db  *sql.DB       // your pool
		b   broker.Broker // of your transport
	)

	app, err := service.OpenOn(ctx, pginbox.Database(db, pginbox.Config{}), b, service.Config{Name: "shop", Concurrency: 1})
	if err != nil {
		log.Fatal(err)
	}
	defer app.Close()
}
