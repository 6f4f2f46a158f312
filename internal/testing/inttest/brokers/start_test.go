package brokers

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"sync"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/faultproxy"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/service"
)

// startRig is a database, and a broker behind a proxy.
type startRig struct {
	t       *testing.T
	db      *sql.DB
	proxy   *faultproxy.Proxy
	url     *url.URL
	topic   service.Topic[string]
	handles bool
	options service.Options
	timeout time.Duration // Router.StartTimeout
	handled chan string
	log     testkit.Log
}

func newStartRig(t *testing.T, broker string, handles bool) *startRig {
	u, err := url.Parse(broker)
	testkit.Must(t, err)
	r := &startRig{t: t, url: u, proxy: faultproxy.New(t, u.Host), handles: handles, handled: make(chan string, 9)}
	r.db, r.topic.Name = testinbox.Open(t, "sqlite", testinbox.NewServiceSource(t, "sqlite")), testkit.Name(t)
	u.Host = r.proxy.Addr()

	return r
}

var startBrokers = map[string]func(testing.TB) string{
	"RabbitMQ": testkit.NewVirtualHost, "ActiveMQ": testkit.ActiveMQURL,
}

func onEachBroker(t *testing.T, test func(t *testing.T, r *startRig), handles ...bool) {
	t.Parallel()
	for name, broker := range startBrokers {
		for _, handles := range handles {
			t.Run(fmt.Sprint(name, "/handles=", handles), func(t *testing.T) {
				t.Parallel()
				test(t, newStartRig(t, broker(t), handles))
			})
		}
	}
}

func (r *startRig) open() *service.App {
	app, err := service.Open(r.t.Context(), sqliteinbox.Database(r.db, sqliteinbox.Config{}), r.url.String(), service.Config{
		Name: "shop", Migrate: true, Keep: service.Day, Concurrency: 1, Logger: r.log.Logger(),
		Router: router.Config{StartTimeout: r.timeout},
	})
	testkit.Must(r.t, err)
	r.t.Cleanup(func() {
		_ = app.Stop(context.Background())
		testkit.Must(r.t, app.Close())
	})

	if r.handles {
		service.Handle(app, r.topic, func(_ context.Context, v string) error { r.handled <- v; return nil }, r.options)
	}
	return app
}

// start ends the context afterwards, as fx does.
func (r *startRig) start(app *service.App, limit time.Duration) error {
	ctx, cancel := context.WithTimeout(r.t.Context(), limit)
	defer cancel()
	return app.Start(ctx)
}

func (r *startRig) spoilLogin() { r.url.User = url.UserPassword(r.url.User.Username(), "wrong") }

func (r *startRig) waiting() int {
	return testkit.Count(r.t, r.db, "SELECT count(*) FROM sekali_outbox")
}

func (r *startRig) awaitMessage() {
	testkit.Until(r.t, "the event is handled", func() bool { return len(r.handled) > 0 })
}

func says(t *testing.T, err error, words ...string) {
	t.Helper()
	testkit.Says(t, fmt.Sprint(err), words...)
}

func TestAServiceStartsDuringAnOutageAndConnectsLater(t *testing.T) {
	testkit.FullOnly(t)
	onEachBroker(t, func(t *testing.T, r *startRig) {
		r.proxy.Down()
		r.timeout = 2 * time.Second
		app := r.open()
		api := app.Idempotent(service.EndpointConfig{Caller: func(*http.Request) string { return "alice" }})(
			http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
				testkit.Must(t, r.topic.Publish(req.Context(), app, "placed"))
				w.WriteHeader(http.StatusCreated)
			}))
		testkit.Must(t, r.start(app, time.Minute))
		r.log.Line(t, "level=WARN", "starts without its broker")

		// Run gives up meanwhile, so the outage is longer than StartTimeout.
		other := &startRig{t: t, db: r.db, url: r.url, topic: r.topic, handles: true, timeout: r.timeout}
		says(t, other.open().Run(t.Context()), "run: handler of")

		request, response := httptest.NewRequest(http.MethodPost, "/", nil), httptest.NewRecorder()
		request.Header.Set("Idempotency-Key", "k")
		api.ServeHTTP(response, request)
		if response.Code != http.StatusCreated || r.waiting() != 1 {
			t.Errorf("status %d, and %d events in the outbox: want 201 and 1", response.Code, r.waiting())
		}
		says(t, app.Ready(), "waits for its broker", r.proxy.Addr())

		r.proxy.Up()
		if r.handles {
			r.awaitMessage()
		}
		testkit.Until(t, "the event is sent, and the service ready", func() bool { return r.waiting() == 0 && app.Ready() == nil })
		r.log.Line(t, "level=INFO", "connected to")
		r.log.Line(t, "the service runs", "endpoints=shop.http")
		testkit.Must(t, errors.Join(app.Stop(t.Context()), app.Wait()))
	}, true, false)
}

// The deadlines also limit the service's work in its database.
func TestTimedASilentBrokerLeavesStartAndStopWithinTheirDeadlines(t *testing.T) {
	testkit.FullOnly(t)
	var cases sync.WaitGroup // they mostly wait, so they overlap whatever -parallel allows
	defer cases.Wait()

	for name, broker := range startBrokers {
		for _, handles := range []bool{true, false} {
			cases.Go(func() {
				t.Run(fmt.Sprint(name, "/handles=", handles), func(t *testing.T) {
					newStartRig(t, broker(t), handles).startAndStopInSilence()
				})
			})
		}
	}
}

func (r *startRig) startAndStopInSilence() {
	r.proxy.BlackHole()
	app := r.open()
	testkit.Must(r.t, r.start(app, 4*time.Second))
	says(r.t, app.Ready(), "waits for its broker")

	ctx, cancel := context.WithTimeout(r.t.Context(), 10*time.Second)
	defer cancel()
	testkit.Must(r.t, app.Stop(ctx))
}

func TestASubscriptionIsTriedAgainAfterStartTimeout(t *testing.T) {
	onEachBroker(t, func(t *testing.T, r *startRig) {
		subscribe := map[string]string{"amqp": "\x00\x3c\x00\x14", "stomp": "SUBSCRIBE"}[r.url.Scheme] // basic.consume
		fault := r.proxy.LoseRequest(subscribe, 1)
		silent := make(chan struct{})
		go func() { <-fault.Struck(); r.proxy.BlackHole(); close(silent) }()
		r.timeout = 2 * time.Second
		app := r.open()
		testkit.Must(t, r.start(app, time.Minute))

		<-silent // Start can return before the subscription, if an earlier step has timed out
		r.proxy.Heal()
		r.proxy.Cut()
		testkit.Must(t, app.InTx(t.Context(), func(ctx context.Context) error { return r.topic.Publish(ctx, app, "placed") }))
		r.awaitMessage()
	}, true)
}

func TestAStartLogsOneLine(t *testing.T) {
	testkit.FullOnly(t)
	onEachBroker(t, func(t *testing.T, r *startRig) {
		testkit.Must(t, r.start(r.open(), time.Minute))

		queues := "queues=none"
		if r.handles {
			queues = r.topic.Name + " (concurrency 1)"
		}
		if r.log.Line(t, "level=INFO", "the service runs", queues, "isolation=SERIALIZABLE") != r.log.String() {
			t.Errorf("the log has other lines:\n%s", &r.log)
		}
	}, true, false)
}

func TestARefusedLoginFailsStart(t *testing.T) {
	testkit.FullOnly(t)
	onEachBroker(t, func(t *testing.T, r *startRig) {
		r.spoilLogin()
		says(t, r.start(r.open(), time.Minute), "password")
	}, true, false)
}

func TestALoginThatIsRefusedAfterAnOutageEndsTheServiceLoudly(t *testing.T) {
	onEachBroker(t, func(t *testing.T, r *startRig) {
		r.spoilLogin()
		r.proxy.Down()
		app := r.open()
		testkit.Must(t, r.start(app, time.Minute))

		r.proxy.Up()
		says(t, app.Wait(), "password")
		says(t, app.Ready(), "has ended", "password")
		says(t, app.Stop(t.Context()), "password")
		r.log.Line(t, "level=ERROR", "the service has ended", "password")
	}, true, false)
}

func TestAConfigurationErrorFailsStartDuringAnOutage(t *testing.T) {
	onEachBroker(t, func(t *testing.T, r *startRig) {
		r.options.Key = "json:/id"
		first := r.open()
		testkit.Must(t, errors.Join(r.start(first, time.Minute), first.Stop(t.Context())))
		testkit.Exec(t, r.db, "INSERT INTO processed_messages (consumer_name, message_key) SELECT name, 'k' FROM sekali_consumers")

		r.proxy.Down()
		testkit.Must(t, r.start(r.open(), time.Minute))
		r.options.Key = "json:/other"
		says(t, r.start(r.open(), time.Minute), "accept-key-rule")
		r.options.Key = "no rule"
		says(t, r.start(r.open(), time.Minute), "no rule")
	}, true)
}

func TestAPausedConsumerStarts(t *testing.T) {
	testkit.FullOnly(t)
	onEachBroker(t, func(t *testing.T, r *startRig) {
		first := r.open()
		testkit.Must(t, errors.Join(r.start(first, time.Minute), first.Ready(), first.Stop(t.Context())))
		_, err := first.Inbox().Change(t.Context(), r.topic.Name, inbox.Change{Paused: new(true)}, inbox.Note{Who: "alice", Why: "a test"})
		testkit.Must(t, err)

		testkit.Must(t, r.start(r.open(), time.Minute))
		r.log.Line(t, "an operator paused")
	}, true)
}

func TestStopWaitsForHandlersUntilItsDeadline(t *testing.T) {
	onEachBroker(t, func(t *testing.T, r *startRig) {
		app, release := r.open(), make(chan struct{})
		service.Handle(app, r.topic, func(_ context.Context, v string) error { r.handled <- v; <-release; return nil }, r.options)
		testkit.Must(t, app.Stop(t.Context())) // before Start
		testkit.Must(t, r.start(app, time.Minute))
		says(t, app.Start(t.Context()), "started before")
		testkit.Must(t, app.InTx(t.Context(), func(ctx context.Context) error { return r.topic.Publish(ctx, app, "placed") }))
		r.awaitMessage()

		ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
		defer cancel()
		if err := app.Stop(ctx); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("Stop returned %v while a handler ran", err)
		}

		close(release)
		testkit.Must(t, app.Stop(t.Context()))
		if n := testkit.Count(t, r.db, "SELECT count(*) FROM processed_messages"); n != 1 {
			t.Errorf("%d messages have committed, want 1", n)
		}
	}, false)
}

func TestAStartThatMissesItsDeadlineStopsTheService(t *testing.T) {
	t.Parallel()
	r := newStartRig(t, testkit.NewVirtualHost(t), true)
	app := r.open()
	r.db.SetMaxOpenConns(1)
	only, err := r.db.Conn(t.Context())
	testkit.Must(t, err)

	if err := r.start(app, 50*time.Millisecond); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("Start returned %v without a connection to the database", err)
	}
	testkit.Must(t, errors.Join(only.Close(), app.Wait()))
}
