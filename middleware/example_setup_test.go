package middleware_test

import (
	"context"
	"database/sql"
	"errors"
	"os"
	"path/filepath"
	"sync"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/pubsub/gochannel"

	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// demo is what surrounds the handlers of an Example: a SQLite file with three lamps in stock, and a router on GoChannel.
type demo struct {
	dir     string
	db      *sql.DB
	box     *inbox.Inbox
	out     *outbox.Outbox
	broker  *gochannel.GoChannel
	router  *message.Router
	running sync.WaitGroup
}

func openShop() *demo {
	ctx := context.Background()
	dir, err := os.MkdirTemp("", "sekali")
	check(err)
	db, err := sql.Open("sqlite", sqliteinbox.DSN(filepath.Join(dir, "shop.db")))
	check(err)
	_, err = db.Exec("CREATE TABLE stock (item TEXT, n INT); INSERT INTO stock VALUES ('lamp', 3)")
	check(err)

	check(errors.Join(sqliteinbox.Migrate(ctx, db, sqliteinbox.Config{}), outbox.Migrate(ctx, db)))
	box, err := sqliteinbox.Open(ctx, db, sqliteinbox.Config{Config: inbox.Config{Service: "shop"}})
	check(err)
	out, err := outbox.Open(ctx, db, outbox.Config{})
	check(err)

	broker := gochannel.NewGoChannel(gochannel.Config{BlockPublishUntilSubscriberAck: true}, watermill.NopLogger{})
	router, err := message.NewRouter(message.RouterConfig{}, watermill.NopLogger{})
	check(err)

	return &demo{dir: dir, db: db, box: box, out: out, broker: broker, router: router}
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

// receive runs the relay until it has sent a message to the topic.
func (d *demo) receive(topic string) *message.Message {
	var relay sync.WaitGroup
	defer relay.Wait()
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()

	messages, err := d.broker.Subscribe(ctx, topic)
	check(err)
	relay.Go(func() { check(d.out.Relay(ctx, middleware.Trust(d.broker))) })
	msg := <-messages
	msg.Ack()

	return msg
}

// takeLamp writes in the transaction of ctx.
func takeLamp(ctx context.Context) error {
	tx, err := inbox.Tx(ctx)
	if err != nil {
		return err
	}
	_, err = tx.ExecContext(ctx, "UPDATE stock SET n = n - 1")
	return err
}

func (d *demo) lamps() (n int) {
	check(d.db.QueryRow("SELECT n FROM stock").Scan(&n))
	return n
}

func (d *demo) close() {
	check(d.router.Close())
	d.running.Wait()
	check(errors.Join(d.broker.Close(), d.db.Close(), os.RemoveAll(d.dir)))
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
