package main

import (
	"database/sql"
	_ "embed"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/sekalitest"
	"github.com/sekali-mq/sekali/router/service"
	"github.com/sekali-mq/sekali/router/service/servicetest"
)

//go:embed schema.sql
var schema string

func TestShop(t *testing.T) {
	url := os.Getenv("SEKALI_POSTGRES_URL") // any database on a test server
	if url == "" {
		t.Skip("set SEKALI_POSTGRES_URL")
	}

	var labels sekalitest.Counter
	courier := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		labels.Add(r.Header.Get("Idempotency-Key"))
		fmt.Fprint(w, `{"code": "L-1"}`)
	}))
	defer courier.Close()

	shop := servicetest.New(t, url, pginbox.Database, schema, config, func(app *service.App, _ *sql.DB) http.Handler {
		setUp(app, courier.URL)
		return nil
	}, &labels)
	shop.Deliver(t, servicetest.Send(paid, Order{"o-1"}), servicetest.Send(placed, Order{"o-1"}))
	shop.Deliver(t, servicetest.Send(placed, Order{"o-2"}))
	shop.Deliver(t, servicetest.Send(paid, Order{"o-3"})) // its order never comes
	shop.Deliver(t, servicetest.Send(placed, Order{"o-4"}))
	shop.Deliver(t, servicetest.Elapse(4*time.Hour))
	shop.Deliver(t, servicetest.Send(paid, Order{"o-4"})) // too late

	var got string
	err := shop.DB().QueryRowContext(t.Context(),
		"SELECT string_agg(concat_ws(' ', id, state, label), ', ' ORDER BY id) FROM orders").Scan(&got)
	if want := "o-1 paid L-1, o-2 expired, o-3 cancelled, o-4 cancelled"; err != nil || got != want {
		t.Errorf("orders: %q, %v; want %q", got, err, want)
	}
}
