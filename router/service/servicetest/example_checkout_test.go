package servicetest_test

import (
	"context"
	"database/sql"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/sekalitest"
	"github.com/sekali-mq/sekali/router/service"
	"github.com/sekali-mq/sekali/router/service/servicetest"
)

// The service and the test of docs/guides/testing.md. Order, schema and config are in docs_test.go.

var (
	ordered   = service.Topic[Order]{Name: "orders", Type: "ordered"}
	cancelled = service.Topic[Order]{Name: "orders", Type: "cancelled"}
	due       = service.Topic[Order]{Name: "payments.due"}
	settled   = service.Topic[Order]{Name: "payments.settled"}
)

// addHandlers makes a shop that charges for an order after an hour, unless it is cancelled before.
func addHandlers(app *service.App, bankURL string) {
	service.Handle(app, ordered, func(ctx context.Context, o Order) error {
		if _, err := app.DB().ExecContext(ctx, "UPDATE stock SET n = n - 1 WHERE item = $1", o.Item); err != nil {
			return err
		}
		return due.PublishAt(ctx, app, time.Now().Add(time.Hour), o.ID, o)
	}, service.Options{})

	service.Handle(app, cancelled, func(ctx context.Context, o Order) error {
		if removed, err := app.Cancel(ctx, o.ID); removed == 0 { // too late
			return err
		}
		_, err := app.DB().ExecContext(ctx, "UPDATE stock SET n = n + 1 WHERE item = $1", o.Item)
		return err
	}, service.Options{})

	service.HandleCall(app, due, settled, func(ctx context.Context, o Order) (Order, error) {
		return o, post(ctx, sendsKeys, bankURL+"/charges/"+url.PathEscape(o.ID))
	}, service.CallConfig{Remembers: service.Day, OnlyTransport: true}, service.Options{})
}

func TestCheckout(t *testing.T) {
	t.Setenv("TEST_DATABASE_URL", testkit.Postgres(t)) // not on the page

	var charges sekalitest.Counter
	bank := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		charges.Add(r.Header.Get("Idempotency-Key"))
	}))
	defer bank.Close()

	setUp := func(app *service.App, _ *sql.DB) http.Handler {
		addHandlers(app, bank.URL) // as your main does
		return nil                 // or your HTTP handler
	}
	shop := servicetest.New(t, os.Getenv("TEST_DATABASE_URL"), pginbox.Database, schema, config, setUp, &charges)

	first, second := Order{ID: "o-1", Item: "lamp"}, Order{ID: "o-2", Item: "lamp"}
	shop.Deliver(t, servicetest.Send(ordered, first), servicetest.Send(ordered, second))
	shop.Deliver(t, servicetest.Send(cancelled, first))
	shop.Deliver(t, servicetest.Elapse(time.Hour))

	if got := servicetest.Published(shop, settled); len(got) != 1 || got[0].Value != second {
		t.Errorf("settled: %+v", got)
	}
	wantStock(t, shop, 9) // not on the page
}
