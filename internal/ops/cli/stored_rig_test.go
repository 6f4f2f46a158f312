package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/dlq/console"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/ops/cli/source"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/storage/releases"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

// orderStep is an event whose lane is its order, and whose key is ORDER-STEP.
type orderStep struct {
	Order string `json:"order"`
	Step  string `json:"step"`
}

func (e orderStep) key() string { return e.Order + "-" + e.Step }

var (
	orderSteps  = service.Topic[orderStep]{Name: "orders", EventID: orderStep.key}
	errNoAnswer = errors.New("the warehouse does not answer")
	errNoItem   = inbox.Permanent(errors.New("no such item"))
)

// laneShop is a service with lanes. Its retries wait for an hour. Its caller has no URL of a broker.
type laneShop struct {
	*shop

	broker  string // the service's URL
	owner   string // a URL with all permissions
	raw     *amqp.Channel
	config  service.Config
	options service.Options
	app     *service.App // the latest instance

	failing sync.Map // errors, by key
	mu      sync.Mutex
	handled []string
}

func newLaneShop(s *shop, url string) *laneShop {
	l := &laneShop{shop: s, broker: url, owner: url, options: service.Options{Lane: "json:/order"}}
	l.config = service.Config{Name: "stock", Migrate: true, Keep: 30 * service.Day, Logger: silent.Logger}
	l.config.Router.Stack = middleware.StackConfig{InPlace: time.Millisecond, Delays: []time.Duration{time.Hour}}
	if url != service.InProcess {
		l.raw = testkit.Channel(s.t, url)
	}

	return l
}

// readOnly makes the queue another team's, which the service's user may only read.
func (l *laneShop) readOnly(args amqp.Table) {
	testkit.Declare(l.t, l.raw, args, orderSteps.Name)
	l.broker = testkit.NewUser(l.t, l.owner, "", "", "^orders$")
	l.config.NoDeclare = true
}

// withURL returns a caller that has the service's URL.
func (l *laneShop) withURL() caller {
	return caller{t: l.t, env: append(slices.Clone(l.env), "SEKALI_AMQP_URL="+l.broker)}
}

// start returns when an instance is ready, and has sent a heartbeat.
func (l *laneShop) start() (stop func()) {
	t := l.t
	t.Helper()
	src, err := source.Parse("test", l.dsn)
	testkit.Must(t, err)
	pool, err := src.Open(context.Background(), false)
	testkit.Must(t, err)

	app, err := service.Open(t.Context(), l.database(pool), l.broker, l.config)
	testkit.Must(t, err)
	service.Handle(app, orderSteps, l.handle, l.options)

	l.app = app
	stopRun := testkit.Serve(t, app)
	stop = sync.OnceFunc(func() {
		stopRun()
		if err := errors.Join(app.Close(), pool.Close()); err != nil {
			t.Error(err)
		}
	})
	t.Cleanup(stop)

	return stop
}

// startWithRetryQueues runs an instance that keeps its retries and dead letters in RabbitMQ, as those of an earlier release do.
func (l *laneShop) startWithRetryQueues() (stop func()) {
	t := l.t
	t.Helper()
	database := l.database(l.db)
	database.Config.Service = l.config.Name
	database.Config.Logger = silent.Logger
	box, err := database.Open(t.Context(), database.Config)
	testkit.Must(t, err)
	release := releases.New(inboxlink.Of(box).History, func(error) bool { return false })
	release.Set(orderSteps.Name, releases.Handlers{releases.AnyType: releases.NoShape})
	testkit.Must(t, release.Register(t.Context()))

	handle := func(ctx context.Context, body []byte) error {
		var e orderStep
		if err := json.Unmarshal(body, &e); err != nil {
			return err
		}
		return l.handle(ctx, e)
	}
	steps := []time.Duration{5 * time.Second, 30 * time.Second, 2 * time.Minute, 10 * time.Minute, time.Hour}
	stop = handWired{box: box, url: l.broker, queue: orderSteps.Name, steps: steps, handle: handle}.start(t)
	l.awaitHeartbeat()

	return stop
}

func (l *laneShop) awaitHeartbeat() {
	testkit.Until(l.t, "an instance has sent a heartbeat", func() bool {
		all, err := l.box.Processes(l.t.Context())
		return err == nil && slices.ContainsFunc(all, history.Running)
	})
}

func (l *laneShop) handle(_ context.Context, e orderStep) error {
	found, _ := l.failing.Load(e.key())
	if err, fails := found.(error); fails {
		return err
	}

	l.mu.Lock()
	defer l.mu.Unlock()
	l.handled = append(l.handled, e.key())

	return nil
}

// send takes keys. On RabbitMQ, each message has a header with a credential.
func (l *laneShop) send(keys ...string) {
	l.t.Helper()
	for _, key := range keys {
		var e orderStep
		e.Order, e.Step, _ = strings.Cut(key, "-")
		if l.raw == nil {
			testkit.Must(l.t, l.app.InTx(l.t.Context(), func(ctx context.Context) error { return orderSteps.Publish(ctx, l.app, e) }))
			continue
		}

		body, err := json.Marshal(e)
		testkit.Must(l.t, err)
		p := amqp.Publishing{MessageId: key, Body: body, Headers: amqp.Table{"authorization": "Bearer opensesame", "size": int16(7)}}
		testkit.Must(l.t, l.raw.Publish("", orderSteps.Name, false, false, p))
	}
}

// rows counts in a table, whose name a condition may follow.
func (l *laneShop) rows(table string) (n int) {
	l.t.Helper()
	testkit.Must(l.t, l.db.QueryRowContext(l.t.Context(), "SELECT count(*) FROM "+table).Scan(&n))
	return n
}

func (l *laneShop) awaitRows(table string, n int) {
	l.t.Helper()
	testkit.Until(l.t, fmt.Sprint(table, " has ", n, " rows"), func() bool { return l.rows(table) == n })
}

// block lets 1234-placed fail, and returns when 1234-paid waits behind its retry or its dead letter.
func (l *laneShop) block(err error) {
	l.t.Helper()
	l.failing.Store("1234-placed", err)
	l.send("1234-placed", "1234-paid")
	l.awaitRows("sekali_queued WHERE behind = 1", 1)
	if errors.Is(err, errNoItem) {
		l.awaitRows("sekali_dead_letters", 1)
	}
}

func (l *laneShop) wantHandled(keys ...string) {
	l.t.Helper()
	var got []string
	testkit.Until(l.t, "all are handled", func() bool {
		l.mu.Lock()
		defer l.mu.Unlock()
		got = slices.Clone(l.handled)
		return len(got) >= len(keys)
	})
	if !slices.Equal(got, keys) {
		l.t.Errorf("handled %q, want %q", got, keys)
	}
}

// loggedIn returns a visitor who has logged in to the CLI's console.
func loggedIn(c caller) visitor {
	v, link := c.console()
	v.sees(strings.TrimPrefix(link, v.base), http.StatusOK)

	return v
}

// consoles returns a visitor of the CLI's console, and one of the latest instance's.
func (l *laneShop) consoles(c caller) []visitor {
	server := httptest.NewServer(l.app.Handler(console.For(l.app, func(*http.Request) (string, error) { return "ada", nil })))
	l.t.Cleanup(server.Close)

	return []visitor{loggedIn(c), {t: l.t, client: server.Client(), base: server.URL + "/sekali/"}}
}

// registered returns the registry's name for a queue on the service's broker.
func (l *laneShop) registered(queue string) string {
	if l.raw == nil {
		return queue
	}
	uri, err := amqp.ParseURI(l.owner)
	testkit.Must(l.t, err)

	return "/" + uri.Vhost + "/" + queue
}
