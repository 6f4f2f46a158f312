package service_test

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/endpoint"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

var asAlice = endpoint.Config{Caller: func(*http.Request) string { return "alice" }}

func postWithKey(h http.Handler, key string) string {
	r, w := httptest.NewRequest(http.MethodPost, "/orders", nil), httptest.NewRecorder()
	r.Header.Set("Idempotency-Key", key)
	h.ServeHTTP(w, r)

	return fmt.Sprint(w.Code, " ", w.Header().Get("Idempotent-Replayed"))
}

func TestEndpointCommitsItsEventsWithTheResponse(t *testing.T) {
	db, log := sqlite(t), &testkit.Log{Level: slog.LevelWarn}
	app := open(t, db, service.InProcess, service.Config{Name: "shop", Keep: service.Day, Logger: log.Logger()})
	testkit.Exec(t, db.Pool, "CREATE TABLE steps (step TEXT)")
	step := func(ctx context.Context, name string) error {
		_, err := app.DB().ExecContext(ctx, "INSERT INTO steps VALUES (?)", name)
		return err
	}

	placed, status := service.Topic[string]{Name: "placed"}, http.StatusConflict
	service.Handle(app, placed, func(ctx context.Context, name string) error {
		return step(ctx, name+" for "+service.Header(ctx, "tenant"))
	}, service.Options{})
	inner := app.Idempotent(asAlice)(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		testkit.Must(t, step(r.Context(), "posted"))
		testkit.Must(t, placed.Publish(r.Context(), app, "handled"))
		w.WriteHeader(status)
		status = http.StatusCreated
	}))
	h := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		inner.ServeHTTP(w, r.WithContext(service.WithHeader(r.Context(), "tenant", "acme")))
	})

	for _, want := range []string{"409 ", "201 ", "201 true"} {
		if got := postWithKey(h, "k"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	if events, steps := count(t, db.Pool, "sekali_outbox"), count(t, db.Pool, "steps"); events != 1 || steps != 1 {
		t.Errorf("%d events and %d writes, want one of each", events, steps)
	}

	start(t, app)
	until(t, "the event is handled", func() bool { return count(t, db.Pool, "steps WHERE step = 'handled for acme'") == 1 })
	if log.String() != "" {
		t.Errorf("the log is not empty:\n%s", log)
	}
}

func TestAnEndpointTakesTheKeyRuleOfATopic(t *testing.T) {
	app := open(t, sqlite(t), service.InProcess, service.Config{Name: "shop", Logger: new(testkit.Log).Logger()})
	c := asAlice
	c.KeyFunc = placed.KeyBy("order", func(o Order) string { return o.ID })
	h := app.Idempotent(c)(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))

	for _, step := range [][2]string{{`{"id":"7"}`, "200 "}, {`{"id":"7"}`, "200 true"}, {`{"id":`, "400 "}} {
		w := httptest.NewRecorder()
		h.ServeHTTP(w, httptest.NewRequest(http.MethodPost, "/", strings.NewReader(step[0])))
		if got := fmt.Sprint(w.Code, " ", w.Header().Get("Idempotent-Replayed")); got != step[1] {
			t.Errorf("%s: got %q, want %q", step[0], got, step[1])
		}
	}
}

func TestServiceWithOnlyEndpointsPurges(t *testing.T) {
	db, log, purged := sqlite(t), &testkit.Log{Level: slog.LevelWarn}, make(chan error, 1)
	app := open(t, db, service.InProcess, service.Config{
		Name: "shop", Keep: service.Day, Logger: log.Logger(),
		Hooks: inbox.Hooks{Purged: func(_ context.Context, e inbox.Event) { purged <- e.Err }},
	})
	h := app.Idempotent(asAlice)(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusOK) }))
	postWithKey(h, "old")
	testkit.Exec(t, db.Pool, "UPDATE sekali_responses SET stored_at = 1", "UPDATE processed_messages SET processed_at = 1")
	postWithKey(h, "new")

	start(t, app)
	until(t, "the purge has ended", func() bool { return len(purged) > 0 })
	testkit.Must(t, <-purged)
	if n := count(t, db.Pool, "sekali_responses"); n != 1 {
		t.Errorf("%d responses are left, want 1", n)
	}
	if got := postWithKey(h, "old") + ", " + postWithKey(h, "new"); got != "200 , 200 true" {
		t.Errorf("after the purge: %s", got)
	}
	if log.String() != "" {
		t.Errorf("the log is not empty:\n%s", log)
	}
}

func TestAnIdleEndpointIsNotTakenForARemovedHandler(t *testing.T) {
	t.Parallel()
	var log testkit.Log
	db, config := sqlite(t), service.Config{Name: "shop", Keep: service.Day, Logger: log.Logger()}
	serve := func(app *service.App, name string) http.Handler {
		c := asAlice
		c.Name = name
		return app.Idempotent(c)(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusOK) }))
	}

	before := open(t, db, service.InProcess, config)
	postWithKey(serve(before, "kept"), "k")
	postWithKey(serve(before, "removed"), "k")
	before.Close()
	testkit.Exec(t, db.Pool, "DELETE FROM sekali_processes")

	after := open(t, db, service.InProcess, config)
	serve(after, "kept")
	start(t, after)
	log.Line(t, "has no handler", "consumer=removed") // they are reported by name, so this one comes last
	if log.Count("has no handler") != 1 {
		t.Errorf("the log is:\n%s", &log)
	}
}

func TestRunReportsAnEndpointThatCannotWork(t *testing.T) {
	config := service.Config{Name: "shop", Migrate: true, Logger: new(testkit.Log).Logger()}
	app, err := service.Open(t.Context(), sqlite(t), service.InProcess, config)
	testkit.Must(t, err)

	if got := postWithKey(app.Idempotent(endpoint.Config{})(http.NotFoundHandler()), "k"); got != "500 " {
		t.Errorf("the request got %q", got)
	}
	mentions(t, app.Run(t.Context()), "Caller is nil")
	testkit.Must(t, app.Close())
}
