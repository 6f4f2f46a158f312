package middleware_test

import (
	"context"
	"database/sql"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"sync"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/pubsub/gochannel"

	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/service"
)

// demo is what surrounds the handlers of an Example: a SQLite file with three lamps in stock, and a router on GoChannel.
type demo struct {
	dir     string
	db      *sql.DB
	broker  *gochannel.GoChannel
	router  *message.Router
	once    *service.App
	running sync.WaitGroup
}

func openShop(handlers map[string]service.HandlerConfig) *demo {
	dir, err := os.MkdirTemp("", "sekali")
	check(err)
	db, err := sql.Open("sqlite", sqliteinbox.DSN(filepath.Join(dir, "shop.db")))
	check(err)
	_, err = db.ExecContext(context.Background(), "CREATE TABLE stock (item TEXT, n INT); INSERT INTO stock VALUES ('lamp', 3)")
	check(err)

	router := message.NewDefaultRouter(nil)
	once, err := middleware.Attach(context.Background(), router, sqliteinbox.Database(db, sqliteinbox.Config{}), service.Config{
		Name: "shop", Migrate: true, Handlers: handlers, Logger: slog.New(slog.DiscardHandler),
		AllowLoss: service.LossOnRestart, // a GoChannel is only in memory
	})
	check(err)
	broker := gochannel.NewGoChannel(gochannel.Config{BlockPublishUntilSubscriberAck: true}, watermill.NopLogger{})

	return &demo{dir: dir, db: db, broker: broker, router: router, once: once}
}

// deliver starts the router if necessary, and returns when the message is acknowledged. headers are pairs of name and value.
func (d *demo) deliver(topic, body string, headers ...string) {
	if !d.router.IsRunning() {
		d.running.Go(func() { check(d.router.Run(context.Background())) })
		<-d.router.Running()
	}

	msg := message.NewMessage(watermill.NewUUID(), []byte(body))
	for i := 0; i < len(headers); i += 2 {
		msg.Metadata.Set(headers[i], headers[i+1])
	}
	check(d.broker.Publish(topic, msg))
}

// takeLamp writes in the transaction of ctx.
func (d *demo) takeLamp(ctx context.Context) error {
	_, err := d.once.DB().ExecContext(ctx, "UPDATE stock SET n = n - 1")
	return err
}

func (d *demo) lamps() (n int) {
	check(d.db.QueryRowContext(context.Background(), "SELECT n FROM stock").Scan(&n))
	return n
}

func (d *demo) close() {
	check(d.router.Close())
	d.running.Wait()
	check(errors.Join(d.once.Close(), d.broker.Close(), d.db.Close(), os.RemoveAll(d.dir)))
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
