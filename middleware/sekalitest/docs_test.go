package sekalitest_test

import (
	"context"
	"database/sql"
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/middleware/sekalitest"
)

// The uses that the package documents.

func reserve(msg *message.Message) error {
	tx, err := inbox.Tx(msg.Context())
	if err != nil {
		return err
	}
	_, err = tx.ExecContext(msg.Context(), "UPDATE stock SET n = n - 1 WHERE item = $1", string(msg.Payload))
	return err
}

func reserveAndTell(msg *message.Message) ([]*message.Message, error) {
	return []*message.Message{message.NewMessage(watermill.NewUUID(), msg.Payload)}, reserve(msg)
}

func yourMigrations(context.Context, *sql.DB) error { return nil }

func migrate(ctx context.Context, db *sql.DB, c pginbox.Config) error {
	return errors.Join(pginbox.Migrate(ctx, db, c), outbox.Migrate(ctx, db), calls.Migrate(ctx, db), yourMigrations(ctx, db))
}

func reserveAll(_ context.Context, msgs []*message.Message) error {
	for _, msg := range msgs {
		if err := reserve(msg); err != nil {
			return err
		}
	}
	return nil
}

type seller struct{ out *outbox.Outbox }

func newShop(out *outbox.Outbox) seller { return seller{out} }

func (s seller) paid(msg *message.Message) error {
	event := message.NewMessage(watermill.NewUUID(), msg.Payload)
	event.SetContext(msg.Context())
	return s.out.Publish("paid", event)
}

func book(url string) message.HandlerFunc {
	return func(msg *message.Message) ([]*message.Message, error) {
		req, err := http.NewRequestWithContext(msg.Context(), http.MethodPost, url, http.NoBody)
		if err != nil {
			return nil, err
		}
		res, err := sendsKeys.Do(req)
		if err != nil {
			return nil, err
		}
		return []*message.Message{message.NewMessage(watermill.NewUUID(), []byte(res.Status))}, res.Body.Close()
	}
}

func TestDocs(t *testing.T) {
	t.Parallel()
	shop := sekalitest.New(t, testkit.Postgres(t), migrate, pginbox.Open, "CREATE TABLE stock (item TEXT, n INT); INSERT INTO stock VALUES ('apple', 10)")
	msg := order()
	t.Run("returned messages", func(t *testing.T) {
		sekalitest.Once(t, shop, msg, func(*sql.DB) message.HandlerFunc { return reserveAndTell })
	})
	t.Run("batches", func(t *testing.T) {
		orders := []*message.Message{message.NewMessage("order-1", []byte("apple")), message.NewMessage("order-2", []byte("apple"))}
		sekalitest.Once(t, shop, orders, func(*sql.DB) batchHandler { return reserveAll })
	})
	t.Run("an outbox", func(t *testing.T) {
		sekalitest.Once(t, shop, msg, func(db *sql.DB) message.NoPublishHandlerFunc {
			out, err := outbox.Open(t.Context(), db, outbox.Config{AllowLossOnCrash: true}) // many test servers do not sync
			if err != nil {
				t.Fatal(err)
			}
			return newShop(out).paid
		})
	})
	t.Run("calls", func(t *testing.T) {
		var booked sekalitest.Counter
		courier := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			booked.Add(r.Header.Get("Idempotency-Key"))
		}))
		defer courier.Close()
		sekalitest.OnceCall(t, shop, msg, calls.Config{Remembers: 24 * time.Hour}, func(*sql.DB) message.HandlerFunc {
			return book(courier.URL)
		}, &booked)
	})
}

// The report in the comment of Once is what a developer reads.
func TestDocsShowTheReport(t *testing.T) {
	t.Parallel()
	shop := postgres(t)
	text := reported(t, func(t testing.TB) {
		sekalitest.Once(t, shop, order(), func(db *sql.DB) message.NoPublishHandlerFunc {
			return func(msg *message.Message) error {
				if _, err := db.ExecContext(msg.Context(), "INSERT INTO log VALUES ('reserved')"); err != nil {
					return err
				}
				return reserve(msg)
			}
		})
	})
	source, err := os.ReadFile("once.go")
	if err != nil {
		t.Fatal(err)
	}
	text = regexp.MustCompile(`docs_test.go:\d+`).ReplaceAllString(text, "stock.go:31")
	comment := regexp.MustCompile(`(?m)^//\t?`).ReplaceAllString(string(source), "")
	if !strings.Contains(comment, ":\n\n"+strings.TrimSpace(text)+"\nfunc Once[") {
		t.Errorf("copy this report into the comment of Once:\n%s", text)
	}
}
