package servicetest_test

import (
	"context"
	"crypto/rand"
	"database/sql"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/endpoint"
	"github.com/sekali-mq/sekali/middleware/sekalitest"
	"github.com/sekali-mq/sekali/router/service"
	"github.com/sekali-mq/sekali/router/service/servicetest"
)

// PostgreSQL is in TestDocsShowTheReportOfARace.
func TestALostUpdateIsFoundOnMariaDB(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	shop := servicetest.New(t, testkit.MariaDB(t), declaredMariaDB, schema, config, reserving(readThenWrite("")))
	got := reported(t, shop, twoOrders()...)
	mentions(t, got, lineOf(t, "the read"), "reads without a lock", "FOR UPDATE", "n=9", "n=8", "sql.LevelReadCommitted", "unique key")
}

func TestSQLiteSaysThatItHasNoRaces(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	got := deliver(t, on(t, "sqlite", reserving(readThenWrite(""))), twoOrders()...)
	if mentions(t, got.log, "not checked: races between messages"); got.failure != "" {
		t.Error(got.failure)
	}
}

// provider counts requests by their keys.
func provider(t *testing.T) (url string, requests *sekalitest.Counter) {
	requests = &sekalitest.Counter{}
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		requests.Add(r.Header.Get("Idempotency-Key"))
	}))
	t.Cleanup(server.Close)
	return server.URL, requests
}

func TestACallWithoutAKeyIsFound(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	t.Run("in a call", func(t *testing.T) {
		t.Parallel()
		url, charged := provider(t)
		shop := on(t, "sqlite", paying(url, sendsNoKeys, calls.Config{Remembers: service.Day}), charged)
		got := reported(t, shop, servicetest.Send(charge, Order{ID: "o-1"}))
		mentions(t, got, lineOf(t, "the call"), "a call without a key", "calls.Transport")
	})
	t.Run("in a handler", func(t *testing.T) {
		t.Parallel()
		url, charged := provider(t)
		shop := on(t, "sqlite", reserving(func(ctx context.Context, _ *sql.DB) error { return post(ctx, sendsKeys, url) }), charged)
		mentions(t, reported(t, shop, twoOrders()[0]), lineOf(t, "the call"), "had no key", "service.HandleCall")
	})
}

func TestAnUnstableEventIDIsFound(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for name, id := range map[string]func(Order) string{
		"random": func(Order) string { return rand.Text() },                           // line: random
		"second": func(o Order) string { return fmt.Sprint(o.ID, time.Now().Unix()) }, // line: second
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			shop := on(t, "sqlite", func(app *service.App, _ *sql.DB) http.Handler {
				service.Handle(app, placed, func(ctx context.Context, o Order) error {
					return service.Topic[Order]{Name: "told", EventID: id}.Publish(ctx, app, o)
				}, service.Options{})
				return nil
			})
			mentions(t, reported(t, shop, twoOrders()[0]), lineOf(t, name), `the EventID of "told" gives one value two IDs`)
		})
	}
}

func TestAProducerMustKeepItsEventID(t *testing.T) {
	t.Parallel()
	shop := on(t, "sqlite", func(app *service.App, _ *sql.DB) http.Handler {
		return placeOrder(func(ctx context.Context, o Order) error {
			return app.InTx(ctx, func(ctx context.Context) error { return placed.Publish(ctx, app, o) }) // line: the producer
		})
	})

	shop.Deliver(t, servicetest.Job("import", func(ctx context.Context, app *service.App) error {
		return app.InTx(ctx, func(ctx context.Context) error { return reserved.Publish(ctx, app, Order{ID: "o-1"}) })
	}))
	if got := servicetest.Published(shop, reserved); len(got) != 1 {
		t.Errorf("published: %+v", got)
	}

	request := httptest.NewRequest(http.MethodPost, "/orders", strings.NewReader(`{"id":"o-1"}`))
	mentions(t, reported(t, shop, servicetest.Request(nil, request)),
		"POST /orders", lineOf(t, "the producer"), "with another ID", "Topic.EventID", "app.Idempotent")
}

func TestWrongInputsAreExplained(t *testing.T) {
	t.Parallel()
	shop := on(t, "sqlite", func(app *service.App, _ *sql.DB) http.Handler {
		service.Handle(app, placed, func(context.Context, Order) error { return decrement(context.Background(), app.DB()) }, service.Options{})
		service.Handle(app, paid, func(context.Context, Order) error { return nil }, service.Options{Key: "json:/number"})
		return nil
	})

	mentions(t, reported(t, shop, servicetest.Send(charge, Order{})), `no handler gets the topic "payments.charge"`)
	mentions(t, reported(t, shop, servicetest.Send(paid, Order{}, "tenant")), "pairs of name and value")
	mentions(t, reported(t, shop, servicetest.Input{}), "an input is empty")
	mentions(t, reported(t, shop, servicetest.Send(paid, Order{})), "fails in an undisturbed run", "json:/number")
	mentions(t, reported(t, shop, twoOrders()[0]), "fails in an undisturbed run", "context")
	mentions(t, reported(t, shop, servicetest.Request(nil, httptest.NewRequest(http.MethodGet, "/", nil))), "no HTTP handler")
}

func TestARefusalIsAnAnswerUnlessTheRequestIsWrong(t *testing.T) {
	t.Parallel()
	shop := on(t, "sqlite", func(app *service.App, _ *sql.DB) http.Handler {
		once := app.Idempotent(endpoint.Config{Caller: func(*http.Request) string { return "ana" }})
		return once(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if decrement(r.Context(), app.DB()) != nil {
				w.WriteHeader(http.StatusInternalServerError)
				return
			}
			if r.URL.Path == "/declined" {
				endpoint.KeepRefusal(r.Context())
			}
			w.WriteHeader(http.StatusConflict)
		}))
	})

	for _, path := range []string{"/declined", "/sold-out"} {
		w, r := httptest.NewRecorder(), httptest.NewRequest(http.MethodPost, path, http.NoBody)
		r.Header.Set("Idempotency-Key", path)
		if shop.Deliver(t, servicetest.Request(w, r)); w.Code != http.StatusConflict {
			t.Errorf("%s: status %d", path, w.Code)
		}
	}
	wantStock(t, shop, 9)

	mentions(t, reported(t, shop, servicetest.Request(nil, httptest.NewRequest(http.MethodPost, "/", http.NoBody))), "status 400")
}

func TestATimerThatItsOwnClaimWouldSkipIsFound(t *testing.T) {
	t.Parallel()
	shop := on(t, "sqlite", func(app *service.App, _ *sql.DB) http.Handler {
		service.Handle(app, placed, func(ctx context.Context, o Order) error {
			return placed.PublishAt(ctx, app, time.Now().Add(time.Minute), "", o)
		}, service.Options{Key: "json:/id"})
		return nil
	})

	mentions(t, reported(t, shop, twoOrders()[0]), "fails in an undisturbed run", "service.NotYet")
}
