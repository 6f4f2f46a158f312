package service_test

import (
	"context"
	"database/sql"
	"fmt"
	"os"
	"path/filepath"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/pubsub/gochannel"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/service"
)

// A Watermill application gets one order twice, and takes one item from its stock.
func ExampleApp_NewRouter() {
	dir, err := os.MkdirTemp("", "shop")
	if err != nil {
		panic(err)
	}
	defer os.RemoveAll(dir)

	db, err := sql.Open("sqlite", sqliteinbox.DSN(filepath.Join(dir, "shop.db")))
	if err != nil {
		panic(err)
	}
	defer db.Close()

	ctx := context.Background()
	if _, err := db.ExecContext(ctx, "CREATE TABLE stock AS SELECT 10 AS n"); err != nil {
		panic(err)
	}
	if err := runWatermillShop(ctx, sqliteinbox.Database(db, sqliteinbox.Config{})); err != nil {
		panic(err)
	}

	var n int
	err = db.QueryRowContext(ctx, "SELECT n FROM stock").Scan(&n)
	fmt.Println(n, err)
	// Output: 9 <nil>
}

func runWatermillShop(ctx context.Context, database inbox.Database) error {
	logger := watermill.NopLogger{}
	pubSub := gochannel.NewGoChannel(gochannel.Config{BlockPublishUntilSubscriberAck: true}, logger)

	app, err := service.Open(ctx, database, service.Watermill, service.Config{Name: "shop", Migrate: true, Keep: 30 * service.Day})
	if err != nil {
		return err
	}
	defer app.Close()

	router, err := app.NewRouter(message.RouterConfig{}, logger) // in place of message.NewRouter
	if err != nil {
		return err
	}
	router.AddConsumerHandler("stock", "orders", pubSub, func(msg *message.Message) error {
		_, err := app.DB().ExecContext(msg.Context(), "UPDATE stock SET n = n - 1")
		return err
	})

	go func() {
		defer router.Close()
		<-router.Running()

		order := message.NewMessage("order-1", nil)
		if err := pubSub.Publish("orders", order, order); err != nil {
			fmt.Println(err)
		}
	}()

	return app.Run(ctx) // in place of router.Run
}
