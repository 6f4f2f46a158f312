package calls_test

import (
	"context"
	"database/sql"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// demo has the tables of an Example, in a SQLite file.
type demo struct {
	dir    string
	db     *sql.DB
	box    *inbox.Inbox
	out    *outbox.Outbox
	ledger *calls.Ledger
}

func openShop() *demo {
	ctx := context.Background()
	dir, err := os.MkdirTemp("", "sekali-")
	check(err)
	db, err := sql.Open("sqlite", sqliteinbox.DSN(filepath.Join(dir, "shop.db")))
	check(err)

	check(errors.Join(sqliteinbox.Migrate(ctx, db, sqliteinbox.Config{}), outbox.Migrate(ctx, db), calls.Migrate(ctx, db)))
	box, err := sqliteinbox.Open(ctx, db, sqliteinbox.Config{Config: inbox.Config{Service: "shop"}})
	check(err)
	out, err := outbox.Open(ctx, db, outbox.Config{})
	check(err)
	ledger, err := calls.Open(ctx, db)
	check(err)

	return &demo{dir: dir, db: db, box: box, out: out, ledger: ledger}
}

// courierInbox opens an inbox for the calls of the consumer "courier". With package service, HandleCall does that.
func (d *demo) courierInbox(c calls.Config) *inbox.Inbox {
	c.Logger = slog.New(slog.DiscardHandler)
	courier, err := d.ledger.Inbox(d.box, d.out, "courier.answered", c)
	check(err)
	check(courier.Register(context.Background(), inbox.Consumer{Name: "courier"}))

	return courier
}

// deliver repeats a message as a broker would, until it is acknowledged or a dead letter.
func deliver(courier *inbox.Inbox, key string, handler func(context.Context) error) inbox.Outcome {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()

	for again := time.Tick(10 * time.Millisecond); ; <-again {
		outcome, err := courier.Do(ctx, inbox.Claim{Consumer: "courier", Key: key}, handler)
		if outcome != inbox.Failed && outcome != inbox.Later {
			return outcome
		}
		if ctx.Err() != nil {
			panic(err)
		}
	}
}

func (d *demo) close() { check(errors.Join(d.db.Close(), os.RemoveAll(d.dir))) }

func check(err error) {
	if err != nil {
		panic(err)
	}
}
