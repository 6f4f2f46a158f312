// Watermill is a Watermill application with idempotent handlers. Each order arrives twice, and one handler
// fails after its write, but the books are right.
//
//	go run ./examples/watermill
//
// It needs no server. For production, use your own Pub/Sub and database, and remove the lines marked "demo".
package main

import (
	"context"
	"errors"
	"log"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"
	wmiddleware "github.com/ThreeDotsLabs/watermill/message/router/middleware"
	"github.com/ThreeDotsLabs/watermill/pubsub/gochannel"

	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/service"
)

func newConfig() service.Config {
	return service.Config{Name: "shop", Migrate: true, Keep: 30 * service.Day}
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

	logger := watermill.NopLogger{}
	pubSub := gochannel.NewGoChannel(gochannel.Config{}, logger)

	config := newConfig()
	demo := newDemo(pubSub) // demo
	demo.configure(&config) // demo

	router, err := message.NewRouter(message.RouterConfig{}, logger)
	if err != nil {
		return err
	}
	once, err := middleware.Attach(ctx, router, sqliteinbox.Connect(path, sqliteinbox.Config{}), config)
	if err != nil {
		return err
	}
	defer once.Close()

	if _, err := once.DB().ExecContext(service.AllowPool(ctx), schema); err != nil { // demo
		return err
	}
	if err := setUpRouter(router, once, pubSub, pubSub); err != nil {
		return err
	}

	router.AddMiddleware(demo.failOnce) // demo
	go demo.run(ctx, router, once.DB()) // demo

	return router.Run(ctx)
}

// setUpRouter adds the middleware and the handlers. The test calls it, too.
func setUpRouter(router *message.Router, once *service.App, sub message.Subscriber, pub message.Publisher) error {
	poison, err := wmiddleware.PoisonQueue(pub, "poison")
	if err != nil {
		return err
	}
	retry := wmiddleware.Retry{MaxRetries: 3, InitialInterval: 10 * time.Millisecond}

	router.AddMiddleware(poison, retry.Middleware, once.Middleware) // the transaction begins at once.Middleware
	shop{once.DB()}.addHandlers(router, sub, pub)

	return nil
}
