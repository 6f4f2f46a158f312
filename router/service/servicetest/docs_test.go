package servicetest_test

import (
	"context"
	"database/sql"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/endpoint"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/sekalitest"
	"github.com/sekali-mq/sekali/router/service"
	"github.com/sekali-mq/sekali/router/service/servicetest"
)

// The shop of the package comment. The test of docs/guides/testing.md is in example_checkout_test.go.

type Order struct {
	ID   string `json:"id"`
	Item string `json:"item"`
}

var (
	placed   = service.Topic[Order]{Name: "orders.placed"}
	reserved = service.Topic[Order]{Name: "stock.reserved", EventID: func(o Order) string { return o.ID }}
	paid     = service.Topic[Order]{Name: "orders.paid"}
	expired  = service.Topic[Order]{Name: "orders.expired"}
	charge   = service.Topic[Order]{Name: "payments.charge"}

	config = service.Config{Name: "shop", Concurrency: 1, Keep: 30 * service.Day, Propagate: []string{"tenant"}}
)

const schema = `
	CREATE TABLE stock (item VARCHAR(20) PRIMARY KEY, n INT NOT NULL);
	INSERT INTO stock VALUES ('lamp', 10)`

// setUp is a shop that holds an item for 15 minutes.
func setUp(app *service.App, _ *sql.DB) http.Handler {
	add := func(ctx context.Context, o Order, n int) error {
		_, err := app.DB().ExecContext(ctx, "UPDATE stock SET n = n + $1 WHERE item = $2", n, o.Item)
		return err
	}

	service.Handle(app, placed, func(ctx context.Context, o Order) error {
		if err := add(ctx, o, -1); err != nil {
			return err
		}
		if err := expired.PublishAt(ctx, app, time.Now().Add(15*time.Minute), o.ID, o); err != nil {
			return err
		}
		return reserved.Publish(ctx, app, o)
	}, service.Options{Key: "json:/id"})
	service.Handle(app, expired, func(ctx context.Context, o Order) error { return add(ctx, o, 1) }, service.Options{})
	service.Handle(app, paid, func(ctx context.Context, o Order) error {
		_, err := app.Cancel(ctx, o.ID)
		return err
	}, service.Options{})

	return app.Idempotent(endpoint.Config{
		Caller: func(*http.Request) string { return "ann" },
	})(placeOrder(func(ctx context.Context, o Order) error {
		return placed.Publish(ctx, app, o)
	}))
}

func placeOrder(place func(context.Context, Order) error) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var o Order
		err := json.NewDecoder(r.Body).Decode(&o)
		if err == nil {
			err = place(r.Context(), o)
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		w.WriteHeader(http.StatusCreated)
	}
}

func TestShop(t *testing.T) {
	testkit.FullOnly(t)
	t.Setenv("TEST_DATABASE_URL", testkit.Postgres(t)) // not on the page
	shop := servicetest.New(t, os.Getenv("TEST_DATABASE_URL"), pginbox.Database, schema, config, setUp)
	shop.Deliver(t,
		servicetest.Send(placed, Order{ID: "o-1", Item: "lamp"}, "tenant", "acme"),
		servicetest.Send(placed, Order{ID: "o-2", Item: "lamp"}),
	)

	if got := servicetest.Published(shop, reserved); len(got) != 2 || got[0].Headers["tenant"] != "acme" {
		t.Errorf("reserved: %+v", got)
	}
	if got := shop.Unreached(); !slices.Equal(got, []string{"orders.expired", "orders.paid"}) {
		t.Errorf("unreached: %q", got)
	}

	shop.Deliver(t, servicetest.Send(paid, Order{ID: "o-1"}))
	if got := servicetest.Timers(shop, expired); len(got) != 1 || got[0].Value.ID != "o-2" {
		t.Errorf("timers: %+v", got)
	}
	shop.Deliver(t, servicetest.Elapse(10*time.Minute))
	wantStock(t, shop, 8)
	shop.Deliver(t, servicetest.Elapse(5*time.Minute))
	wantStock(t, shop, 9)

	response := httptest.NewRecorder()
	request := httptest.NewRequest(http.MethodPost, "/orders", strings.NewReader(`{"id":"o-3","item":"lamp"}`))
	request.Header.Set("Idempotency-Key", "k-3")
	shop.Deliver(t, servicetest.Request(response, request))
	if wantStock(t, shop, 8); response.Code != http.StatusCreated || len(shop.Unreached()) > 0 {
		t.Errorf("status %d, unreached: %q", response.Code, shop.Unreached())
	}
}

// paying makes a call for each charge.
func paying(url string, client *http.Client, c calls.Config) func(*service.App, *sql.DB) http.Handler {
	return func(app *service.App, _ *sql.DB) http.Handler {
		service.HandleCall(app, charge, paid, func(ctx context.Context, o Order) (Order, error) {
			return o, post(ctx, client, url)
		}, c, service.Options{})
		return nil
	}
}

func setUpWith(url string) func(*service.App, *sql.DB) http.Handler {
	return paying(url, sendsKeys, calls.Config{Remembers: service.Day})
}

func TestACallWithRemembersPasses(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	url := testkit.Postgres(t)

	var charged sekalitest.Counter
	provider := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		charged.Add(r.Header.Get("Idempotency-Key"))
	}))
	defer provider.Close()
	shop := servicetest.New(t, url, pginbox.Database, schema, config, setUpWith(provider.URL), &charged)

	shop.Deliver(t, servicetest.Send(charge, Order{ID: "o-1"}, "tenant", "acme"))
	if got := servicetest.Published(shop, paid); len(got) != 1 || got[0].Value.ID != "o-1" || got[0].Headers["tenant"] != "acme" {
		t.Errorf("answers: %+v", got)
	}
}

func yourMigrations(ctx context.Context, db *sql.DB) error {
	_, err := db.ExecContext(ctx, schema)
	return err
}

// The report in docs/guides/testing.md is what a developer reads.
func TestDocsShowTheReportOfARace(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	store := func(db *sql.DB, c pginbox.Config) inbox.Database {
		if err := yourMigrations(t.Context(), db); err != nil {
			t.Fatal(err)
		}
		return declaredPostgres(db, c)
	}
	shop := servicetest.New(t, testkit.Postgres(t), store, "", config, reserving(readThenWrite("")))

	text := reported(t, shop, twoOrders()...)
	page, err := os.ReadFile("../../../docs/guides/testing.md")
	testkit.Must(t, err)
	text = strings.NewReplacer(lineOf(t, "the read"), "stock.go:31", lineOf(t, "the write"), "stock.go:35").Replace(text)
	text = regexp.MustCompile(` \(called at [^)]*\)`).ReplaceAllString(text, "")
	if !strings.Contains(string(page), "```\n"+strings.TrimSpace(text)+"\n```") {
		t.Errorf("copy this report into docs/guides/testing.md:\n%s", text)
	}
}
