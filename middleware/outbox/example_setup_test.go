package outbox_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// demo is what surrounds the outbox of an Example: an inbox in the same SQLite file, and GoChannel as the broker.
type demo struct {
	dir string
	db  *sql.DB
	box *inbox.Inbox
	out *outbox.Outbox
}

func openDemo() (*outbox.Outbox, *demo) {
	ctx := context.Background()
	dir, err := os.MkdirTemp("", "sekali-")
	check(err)
	db, err := sql.Open("sqlite", sqliteinbox.DSN(filepath.Join(dir, "shop.db")))
	check(err)

	check(errors.Join(sqliteinbox.Migrate(ctx, db, sqliteinbox.Config{}), outbox.Migrate(ctx, db)))
	box, err := sqliteinbox.Open(ctx, db, sqliteinbox.Config{Config: inbox.Config{Service: "shop"}})
	check(err)
	out, err := outbox.Open(ctx, db, outbox.Config{})
	check(err)

	return out, &demo{dir: dir, db: db, box: box, out: out}
}

// handle runs fn as the handler of a message with this event_id.
func (d *demo) handle(eventID string, fn func(ctx context.Context) error) {
	ctx := context.Background()
	check(d.box.Register(ctx, inbox.Consumer{Name: "paid"}))

	_, err := d.box.Do(ctx, inbox.Claim{Consumer: "paid", Key: eventID}, fn)
	check(err)
}

// place commits a message to "orders.placed".
func (d *demo) place(eventID string) {
	tx, err := d.db.Begin()
	check(err)
	check(d.out.In(tx).Publish("orders.placed", message.NewMessage(eventID, []byte("lamp"))))
	check(tx.Commit())
}

// relayAll runs the relay until no message waits. send stands in for the broker.
func (d *demo) relayAll(send sender) {
	var relay sync.WaitGroup
	defer relay.Wait()
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	relay.Go(func() { check(d.out.Relay(ctx, send)) })

	for range time.Tick(2 * time.Millisecond) {
		n, _, err := d.out.Waiting(ctx)
		check(err)
		if n == 0 {
			return
		}
	}
}

// sender is a broker.Publisher that takes one message at a time.
type sender func(topic string, msg *message.Message) error

func (s sender) PublishEach(_ context.Context, topic string, msgs ...*message.Message) []error {
	errs := make([]error, len(msgs))
	for i, msg := range msgs {
		errs[i] = s(topic, msg)
	}
	return errs
}

func printSent(topic string, msg *message.Message) error {
	fmt.Printf("sent to %s: %s\n", topic, msg.Payload)
	return nil
}

func (d *demo) close() {
	check(errors.Join(d.db.Close(), os.RemoveAll(d.dir)))
}
