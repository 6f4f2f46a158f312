package middleware_test

import (
	"context"
	"database/sql"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

func TestExistingHandlersCanReadThroughThePool(t *testing.T) {
	for name, open := range testkit.SampleMap(t, testinbox.Databases) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			db, box, err := open(t)
			testkit.Must(t, err)

			second := box
			if name == "lib/pq" {
				second, err = pginbox.Open(t.Context(), db, pginbox.Config{Config: inbox.Config{Service: "shop"}})
				testkit.Must(t, err)
			}
			db.SetMaxOpenConns(4)

			readThroughPool(t, db, box, second)
		})
	}
}

func register(t *testing.T, box *inbox.Inbox, name string) {
	testkit.Must(t, box.Register(t.Context(), inbox.Consumer{Name: name, Queue: name, KeyRule: inbox.DefaultKey.String()}))
}

func openOutbox(t *testing.T, db *sql.DB) *outbox.Outbox {
	testkit.Must(t, outbox.Migrate(t.Context(), db))
	out, err := outbox.Open(t.Context(), db, outbox.Config{})
	testkit.Must(t, err)
	return out
}

func readThroughPool(t *testing.T, db *sql.DB, boxes ...*inbox.Inbox) {
	for i, box := range boxes {
		register(t, box, fmt.Sprint("queue", i))
	}

	var wg sync.WaitGroup
	for i := range 40 {
		wg.Go(func() {
			claim := inbox.Claim{Consumer: fmt.Sprint("queue", i%2), Key: fmt.Sprint(i)}
			out, err := boxes[i%2].Do(t.Context(), claim, func(ctx context.Context) error {
				inbox.NoWrites(ctx)
				return db.QueryRowContext(ctx, "SELECT 1").Scan(new(int))
			})
			if out != inbox.Processed {
				t.Errorf("message %d: %s, %v", i, out, err)
			}
		})
	}
	wg.Wait()
}

func TestExistingHandlerOutsideItsTransactionIsReported(t *testing.T) {
	w := newWorld(t)
	out := openOutbox(t, w.db)
	box, err := sqliteinbox.Open(t.Context(), w.db, sqliteinbox.Config{Config: inbox.Config{
		Service: "test", Logger: slog.New(slog.NewTextHandler(w.log, nil)),
		Already: func(ctx context.Context, _ inbox.Claim) (bool, error) {
			_, err := inbox.Tx(ctx)
			return false, err
		},
	}})
	testkit.Must(t, err)

	for name, before := range map[string]func(context.Context){
		"outside":  func(context.Context) {},
		"declares": inbox.NoWrites,
		"writes":   func(ctx context.Context) { testkit.Must(t, effect(ctx, "e")) },
	} {
		register(t, box, name)
		_, err := box.Do(t.Context(), inbox.Claim{Consumer: name, Key: "k"}, func(ctx context.Context) error {
			before(ctx)
			return out.Publish("events", message.NewMessageWithContext(ctx, "", nil))
		})
		testkit.Must(t, err)

		if warned := strings.Contains(w.log.String(), `only publishes" consumer=`+name); warned != (name == "outside") {
			t.Errorf("%s: warned is %t:\n%s", name, warned, w.log)
		}
	}
}
