package service_test

import (
	"context"
	"database/sql"
	"log"
	"os"

	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

// A consumer that was one loop stays one loop, so its repository may read a row and save it.
func ExampleConfig_oneLoop() {
	ctx := context.Background()
	store := pginbox.Connect("postgres", os.Getenv("DATABASE_URL"), pginbox.Config{})

	app, err := service.Open(ctx, store, "amqp://localhost", service.Config{
		Name: "stock", Concurrency: 1, Migrate: true, Keep: 30 * service.Day,
	})
	if err != nil {
		log.Fatal(err)
	}
	defer app.Close()
}

// At SERIALIZABLE, the same repository is right beside other messages, endpoints and instances.
func ExampleConfig_serializable() {
	ctx := context.Background()
	store := pginbox.Connect("postgres", os.Getenv("DATABASE_URL"), pginbox.Config{Isolation: sql.LevelSerializable})

	app, err := service.Open(ctx, store, "amqp://localhost", service.Config{
		Name: "stock", Concurrency: 32, Migrate: true, Keep: 30 * service.Day,
	})
	if err != nil {
		log.Fatal(err)
	}
	defer app.Close()
}
