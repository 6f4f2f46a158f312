package main

import (
	"context"
	"database/sql"
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/courier"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/middleware/sekalitest"
)

// Whatever happens to the connections, each handler takes effect once.
func TestHandlersTakeEffectOnce(t *testing.T) {
	migrate := func(ctx context.Context, db *sql.DB, c pginbox.Config) error {
		return errors.Join(pginbox.Migrate(ctx, db, c), outbox.Migrate(ctx, db), calls.Migrate(ctx, db))
	}
	shop := sekalitest.New(t, testkit.Postgres(t), migrate, pginbox.Open, `
		CREATE TABLE stock AS SELECT 10 AS n;
		CREATE TABLE reservations (order_id INTEGER NOT NULL);
		CREATE TABLE shipments (order_id INTEGER NOT NULL);
		CREATE TABLE mails (order_id INTEGER NOT NULL)`)
	msg := message.NewMessage("order-1", []byte(`{"ID": 1}`))

	t.Run("reserve", func(t *testing.T) {
		sekalitest.Once(t, shop, msg, func(*sql.DB) message.HandlerFunc { return reserve })
	})
	for name, promise := range couriers {
		t.Run("book at a courier that promises "+name, func(t *testing.T) {
			var booked sekalitest.Counter
			promise.courier.Takes = 0
			company := courier.New(promise.courier)
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if r.Method == http.MethodPost {
					defer booked.Add(r.Header.Get("Idempotency-Key")) // the label is booked
				}
				company.ServeHTTP(w, r)
			}))
			defer server.Close()
			client := courier.NewClient(server.Listener.Addr().String())
			sekalitest.OnceCall(t, shop, msg, promise.config(client), func(*sql.DB) message.HandlerFunc { return book(client) }, &booked)
		})
	}
	t.Run("ship", func(t *testing.T) {
		label := message.NewMessage("label-1", []byte(`{"number": 7, "order": "1"}`))
		sekalitest.Once(t, shop, label, func(db *sql.DB) message.NoPublishHandlerFunc {
			out, err := outbox.Open(t.Context(), db, outbox.Config{AllowLossOnCrash: true})
			if err != nil {
				t.Fatal(err)
			}
			events, err := newEvents(out)
			if err != nil {
				t.Fatal(err)
			}
			return ship(events)
		})
	})
	t.Run("mail", func(t *testing.T) {
		sekalitest.Once(t, shop, &orderShipped{1}, func(*sql.DB) func(context.Context, *orderShipped) error { return mail })
	})
}
