package main

import (
	"database/sql"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/courier"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/sekalitest"
	"github.com/sekali-mq/sekali/router/service"
	"github.com/sekali-mq/sekali/router/service/servicetest"
)

// Whatever happens to the connections, each handler takes effect once.
func TestHandlersTakeEffectOnce(t *testing.T) {
	const tables = `
		CREATE TABLE stock AS SELECT 10 AS n;
		CREATE TABLE reservations (order_id INTEGER NOT NULL);
		CREATE TABLE shipments (order_id INTEGER NOT NULL);
		CREATE TABLE mails (order_id INTEGER NOT NULL)`
	deliver := func(t *testing.T, add func(*service.App), topic service.Topic[order], effects ...*sekalitest.Counter) {
		t.Helper()
		setUp := func(app *service.App, _ *sql.DB) http.Handler {
			add(app)
			return nil
		}
		shop := servicetest.New(t, testkit.Postgres(t), pginbox.Database, tables, service.Config{Name: "shop"}, setUp, effects...)
		shop.Deliver(t, servicetest.Send(topic, order{ID: 1}))
	}

	t.Run("stock", func(t *testing.T) { deliver(t, addStock, placed) })
	t.Run("mail", func(t *testing.T) { deliver(t, addMail, shipped) })
	for name, promise := range couriers {
		t.Run("shipping with a courier that promises "+name, func(t *testing.T) {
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
			deliver(t, shipping{client: client, promise: promise.config(client)}.add, reserved, &booked)
		})
	}
}
