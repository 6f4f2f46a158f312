package cli

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq/console"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/service"
)

// keeper is a service with KeepSent that reads its own orders.
type keeper struct {
	*shop

	url string
}

var keptOrders = service.Topic[string]{Name: "orders", EventID: func(id string) string { return id }}

// start runs an instance. Without handles, it only relays.
func (k keeper) start(handles bool) (app *service.App, stop func()) {
	c := service.Config{Name: "shop", Migrate: true, KeepSent: time.Hour, Logger: silent.Logger}
	app, err := service.Open(k.t.Context(), sqliteinbox.Database(k.db, sqliteinbox.Config{}), k.url, c)
	testkit.Must(k.t, err)
	if handles {
		service.Handle(app, keptOrders, func(context.Context, string) error { return nil }, service.Options{})
	}

	stopRun := testkit.Serve(k.t, app)
	stop = sync.OnceFunc(func() {
		stopRun()
		testkit.Must(k.t, app.Close())
	})
	k.t.Cleanup(stop)

	return app, stop
}

func (k keeper) awaitRows(table string, n int) {
	testkit.Until(k.t, fmt.Sprint(table, " has ", n), func() bool { return testkit.Count(k.t, k.db, "SELECT count(*) FROM "+table) == n })
}

func visitConsole(t *testing.T, app *service.App, path, form string, status int, texts ...string) {
	t.Helper()
	method := http.MethodGet
	if form != "" {
		method = http.MethodPost
	}
	r, w := httptest.NewRequestWithContext(t.Context(), method, path, strings.NewReader(form)), httptest.NewRecorder()
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	app.Handler(console.For(app, func(*http.Request) (string, error) { return "ada", nil })).ServeHTTP(w, r)

	if w.Code != status {
		t.Errorf("%s: status %d, want %d:\n%s", path, w.Code, status, w.Body)
	}
	for _, text := range texts {
		if !strings.Contains(w.Body.String(), text) {
			t.Errorf("%s lacks %q:\n%s", path, text, w.Body)
		}
	}
}

func TestStatusAndTheConsoleShowWhatTheBrokerHasLost(t *testing.T) {
	t.Parallel()
	k := keeper{newShop(t, places[0]), testkit.NewVirtualHost(t)}
	k.env = append(k.env, "SEKALI_AMQP_URL="+k.url)
	_, stop := k.start(true)
	stop()

	producer, stopProducer := k.start(false)
	visitConsole(t, producer, "/missing", "", http.StatusOK, "No known producer has sent")
	for _, id := range []string{"<b>1</b>", "2", "3"} {
		testkit.Must(t, producer.InTx(t.Context(), func(ctx context.Context) error { return keptOrders.Publish(ctx, producer, id) }))
	}
	k.awaitRows("sekali_sent", 3)
	if text := k.call("status").errText; strings.Contains(text, "lacks") {
		t.Errorf("queued messages are missing: %s", text)
	}

	_, err := testkit.Channel(t, k.url).QueuePurge("orders", false)
	testkit.Must(t, err)
	k.call("status").wants(exitLeft, "orders lacks at least 3 sent messages", "sekali reconcile",
		"start its service", "If its database was restored from a backup, keep the service stopped", "sekali recover stock --why")
	for line := range strings.Lines(k.call("status", "--json").wants(exitLeft, `"missing":3`).out) {
		if !json.Valid([]byte(line)) {
			t.Errorf("no JSON: %s", line)
		}
	}
	overview := producer.Handler(console.For(producer, func(*http.Request) (string, error) { return "ada", nil }))
	testkit.Until(t, "the overview shows the loss", func() bool { // it finishes a slow comparison in the background
		w := httptest.NewRecorder()
		overview.ServeHTTP(w, httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/", http.NoBody))
		return w.Code == http.StatusOK && strings.Contains(w.Body.String(), "orders lacks at least 3 sent messages")
	})
	visitConsole(t, producer, "/missing", "", http.StatusOK, "3 missing messages", "&lt;b&gt;1&lt;/b&gt;")
	visitConsole(t, producer, "/missing?since=soon", "", http.StatusBadRequest)

	visitConsole(t, producer, "/replay", "database=shop&consumer=orders", http.StatusConflict)
	visitConsole(t, producer, "/replay", "database=shop&consumer=other&why=lost", http.StatusConflict, "there is no consumer")
	visitConsole(t, producer, "/replay", "database=shop&consumer=orders&why=lost", http.StatusSeeOther)
	k.awaitRows("sekali_actions WHERE action = 'replay-end' AND who = 'ada'", 1)
	stopProducer()

	consumer, _ := k.start(true)
	k.awaitRows("processed_messages", 3)
	visitConsole(t, consumer, "/missing", "", http.StatusOK, "<h1>Missing messages</h1>")
	k.call("status").wants(exitDone)

	testkit.Exec(t, k.db, "INSERT INTO sekali_restores (restored_at, phase, changed_at) VALUES (1, 'replay', 1)")
	k.call("status").wants(exitLeft, "is unfinished, in the phase replay", "sekali recover stock")
}

func TestStatusThinksOfALostBrokerIfAQueueIsGone(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	k := keeper{newShop(t, places[0]), testkit.NewVirtualHost(t)}
	k.env = append(k.env, "SEKALI_AMQP_URL="+k.url)
	_, stop := k.start(true)
	stop()
	_, err := testkit.Channel(t, k.url).QueueDelete("orders", false, false, false)
	testkit.Must(t, err)

	before, _, found := strings.Cut(k.call("status").wants(exitLeft).out, "sekali recover --lost-broker")
	if !found || strings.Contains(before, "not needed any more") {
		t.Errorf("the first advice is not to recover:\n%s", before)
	}
}
