package cli

import (
	"context"
	"database/sql"
	"errors"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/go-sql-driver/mysql"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router/service"
)

// errand is a message. Its effect is its name.
type errand struct {
	Name   string `json:"name"`
	Lane   string `json:"lane"`
	Number int    `json:"number,omitempty"`
}

var (
	errands = service.Topic[errand]{Name: "errands"}
	charges = service.Topic[errand]{Name: "charges"}
)

// movable is the service "stock", whose database a test replaces by a copy.
type movable struct {
	caller

	driver, dsn string
	db          *sql.DB
	broker      string
	config      service.Config
	calls       calls.Config
	isCopy      bool

	mu      sync.Mutex
	effects []string
}

func newMovable(t *testing.T, driver string) *movable {
	m := &movable{caller: caller{t: t}, driver: driver, broker: testkit.NewVirtualHost(t)}
	m.config = service.Config{Name: "stock", Migrate: true, Logger: silent.Logger}
	if driver == "mysql" {
		m.use(testkit.NewMariaDBDatabase(t))
	} else {
		m.use(testkit.NewPostgresDatabase(t))
	}

	return m
}

func (m *movable) use(dsn string) {
	m.dsn = dsn
	m.db = testkit.Pool(m.t, m.driver, dsn)
	m.env = []string{"SEKALI_INBOX=stock=" + dsn, "SEKALI_WHO=ada", "SEKALI_AMQP_URL=" + m.broker}
}

// copyDatabase puts all tables into another database, as the restore of a dump does.
func (m *movable) copyDatabase() {
	t := m.t
	m.isCopy = true
	if m.driver == "mysql" {
		dsn := testkit.NewMariaDBDatabase(t)
		to, err := mysql.ParseDSN(dsn)
		testkit.Must(t, err)

		var tables string
		testkit.Must(t, m.db.QueryRow("SELECT group_concat(table_name) FROM information_schema.tables "+
			"WHERE table_schema = database()").Scan(&tables))
		for table := range strings.SplitSeq(tables, ",") {
			testkit.Exec(t, m.db, "RENAME TABLE "+table+" TO "+to.DBName+"."+table)
		}
		m.use(dsn)
		return
	}

	nameIn := func(dsn string) string {
		u, err := url.Parse(dsn)
		testkit.Must(t, err)
		return u.Path[1:]
	}
	dsn := testkit.NewPostgresDatabase(t)
	testkit.Must(t, m.db.Close())
	testkit.Exec(t, testkit.Pool(t, m.driver, testkit.Postgres(t)),
		"DROP DATABASE "+nameIn(dsn), "CREATE DATABASE "+nameIn(dsn)+" TEMPLATE "+nameIn(m.dsn))
	m.use(dsn)
}

func (m *movable) database() inbox.Database {
	if m.driver == "mysql" {
		return mysqlinbox.Database(m.db, mysqlinbox.Config{})
	}

	return pginbox.Database(m.db, pginbox.Config{})
}

func (m *movable) open() *service.App {
	app, err := service.Open(m.t.Context(), m.database(), m.broker, m.config)
	testkit.Must(m.t, err)
	m.t.Cleanup(func() { app.Close() })

	return app
}

// start runs a service with a lane and a call. Only a copy can handle the errands "retry", "letter" and "uncertain".
func (m *movable) start() *service.App {
	app := m.open()
	service.Handle(app, errands, m.handle, service.Options{Lane: "json:/lane"})
	service.HandleCall(app, charges, service.Topic[int]{}, func(ctx context.Context, e errand) (int, error) {
		return 0, m.handle(ctx, e)
	}, m.calls, service.Options{Concurrency: 1})
	testkit.Must(m.t, app.Start(m.t.Context()))

	return app
}

func (m *movable) storeRetries() {
	m.config.Router.Stack.InPlace = time.Nanosecond
	m.config.Router.Stack.Delays = []time.Duration{time.Hour}
}

func (m *movable) stop(app *service.App) {
	testkit.Must(m.t, errors.Join(app.Stop(m.t.Context()), app.Close()))
}

func (m *movable) handle(_ context.Context, e errand) error {
	if e.Name == "retry" && !m.isCopy {
		return errors.New("not yet")
	}
	if e.Name == "letter" && !m.isCopy {
		return inbox.Permanent(errors.New("not yet"))
	}
	if e.Name == "uncertain" && !m.isCopy {
		return context.DeadlineExceeded
	}

	m.mu.Lock()
	defer m.mu.Unlock()
	m.effects = append(m.effects, e.Name)

	return nil
}

func (m *movable) publish(app *service.App, topic service.Topic[errand], e errand) {
	testkit.Must(m.t, app.InTx(m.t.Context(), func(ctx context.Context) error { return topic.Publish(ctx, app, e) }))
}

// schedule sets a timer that is due, and has the name of its errand.
func (m *movable) schedule(app *service.App, topic service.Topic[errand], name string) {
	testkit.Must(m.t, app.InTx(m.t.Context(), func(ctx context.Context) error {
		return topic.PublishAt(ctx, app, time.Now().Add(time.Hour), name, errand{Name: name, Lane: name})
	}))
	testkit.Exec(m.t, m.db, "UPDATE sekali_outbox_later SET send_at = created_at")
}

func (m *movable) awaitRows(from string, n int) {
	m.t.Helper()
	testkit.Until(m.t, "the rows of "+from, func() bool { return testkit.Count(m.t, m.db, "SELECT count(*) FROM "+from) == n })
}

// wantEffects waits for so many effects as there are names, in any order. It returns them in their order, and forgets them.
func (m *movable) wantEffects(names ...string) (got []string) {
	m.t.Helper()
	testkit.Until(m.t, "the effects "+strings.Join(names, ", "), func() bool {
		m.mu.Lock()
		defer m.mu.Unlock()
		got = append(got, m.effects...)
		m.effects = nil
		return len(got) >= len(names)
	})
	if !slices.Equal(slices.Sorted(slices.Values(got)), slices.Sorted(slices.Values(names))) {
		m.t.Fatalf("the effects are %q, want %q", got, names)
	}

	return got
}

func (m *movable) decide(flag string) result {
	m.t.Helper()
	return m.call("environment", flag, "--why", "a test", "--yes").wants(exitDone)
}

// leaveWork leaves an event, two timers and a retry, which are all due.
func (m *movable) leaveWork() {
	m.storeRetries()
	app := m.start()
	m.publish(app, errands, errand{Name: "retry", Lane: "a"})
	m.awaitRows("sekali_queued", 1)
	m.stop(app)
	testkit.Exec(m.t, m.db, "UPDATE sekali_queued SET due_at = created_at")

	app = m.open()
	m.publish(app, charges, errand{Name: "event"})
	m.schedule(app, charges, "timer")
	m.schedule(app, charges, "cancelled")
	testkit.Must(m.t, app.Close())
}

// startOnCopy leaves a running service that withholds an event, a timer and a retry, each but the timer with a new message
// behind it.
func (m *movable) startOnCopy(pooled bool) *service.App {
	m.leaveWork()
	m.copyDatabase()
	if pooled {
		m.use(testkit.BehindPgBouncer(m.t, m.dsn))
	}

	app := m.start()
	m.publish(app, charges, errand{Name: "behind the event"})
	m.publish(app, errands, errand{Name: "behind the retry", Lane: "a"})
	m.publish(app, errands, errand{Name: "new", Lane: "b"})
	m.schedule(app, errands, "new timer")
	m.wantEffects("new", "new timer")
	m.awaitRows("sekali_queued WHERE due_at > created_at OR behind = 1", 2) // the reader has seen the retry

	testkit.Must(m.t, app.InTx(m.t.Context(), func(ctx context.Context) error {
		_, err := app.Cancel(ctx, "cancelled")
		return err
	}))

	return app
}

const withheldOnCopy = "1 unsent event, 1 timer, 1 queued message"

func TestACopyWithholdsItsWaitingWorkUntilAnOperatorDecides(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for name, c := range testkit.SampleMap(t, map[string]struct {
		driver string
		pooled bool
	}{"PostgreSQL": {driver: "postgres"}, "PgBouncer": {driver: "postgres", pooled: true}, "MariaDB": {driver: "mysql"}}) {
		t.Run(name+"/original", func(t *testing.T) {
			t.Parallel()
			m := newMovable(t, c.driver)
			m.startOnCopy(c.pooled)
			m.call("status").wants(exitLeft, withheldOnCopy, "environment --original --why", "environment --discard --why")

			m.decide("--original")
			got := m.wantEffects("event", "behind the event", "timer", "retry", "behind the retry")
			if slices.Index(got, "retry") > slices.Index(got, "behind the retry") ||
				slices.Index(got, "event") > slices.Index(got, "behind the event") {
				t.Errorf("a new message has overtaken a withheld one: %q", got)
			}
			m.call("actions").wants(exitDone, "ada", "original: "+withheldOnCopy)
		})

		t.Run(name+"/discard", func(t *testing.T) {
			t.Parallel()
			m := newMovable(t, c.driver)
			m.stop(m.startOnCopy(c.pooled))
			m.start() // a restart neither frees the old work, nor withholds the new

			m.call("environment").wants(exitDone, withheldOnCopy, "--discard")
			m.call("environment", "--discard", "--why", "x").wants(exitUsage, withheldOnCopy, "--yes")
			m.decide("--discard")
			m.wantEffects("behind the event", "behind the retry")
			for _, table := range []string{"sekali_outbox_later", "sekali_outbox", "sekali_queued"} {
				m.awaitRows(table, 0)
			}
			m.wantEffects()
			if status := m.call("status", "--json"); strings.Contains(status.out, "copied_database") {
				t.Errorf("status still reports a copy: %s", status.out)
			}
		})
	}
}

func TestNothingIsWithheldWithoutAReason(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(m *movable){
		"a decision before the start": func(m *movable) {
			m.copyDatabase()
			m.decide("--original")
		},
		"a dump of a release without the record": func(m *movable) {
			testkit.Exec(m.t, m.db, "DELETE FROM sekali_outbox_relay WHERE id < 0")
			m.copyDatabase()
		},
		"a new broker, and --discard on the original": func(m *movable) {
			m.broker = testkit.NewVirtualHost(m.t)
			m.open()
			m.decide("--discard").wants(exitDone, "nothing was deleted")
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := newMovable(t, "postgres")
			m.storeRetries()
			app := m.open()
			m.schedule(app, charges, "timer")
			testkit.Must(t, app.Close())

			change(m)
			m.start()
			m.wantEffects("timer")
		})
	}
}

func TestASnapshotWithAnotherBrokerWithholdsItsTimers(t *testing.T) {
	t.Parallel()
	m := newMovable(t, "postgres")
	m.storeRetries()
	m.schedule(m.open(), charges, "timer")

	// The record says that the service has run on another server.
	testkit.Exec(t, m.db, `UPDATE sekali_outbox_relay SET holder = `+
		`regexp_replace(holder, '"servers":.*"brokers"', '"servers":["10.0.0.1:5432"],"started":"1","brokers"') WHERE id = -1`)
	m.broker = testkit.NewVirtualHost(t)
	m.schedule(m.start(), charges, "new timer")
	m.wantEffects("new timer")
	m.call("environment").wants(exitDone, "another database server and another broker", "withhold 1 timer")
}

// effectPublisher is a publisher whose messages are effects.
type effectPublisher struct{ *movable }

func (p effectPublisher) Publish(topic string, msgs ...*message.Message) (err error) {
	for _, msg := range msgs {
		err = errors.Join(err, p.handle(msg.Context(), errand{Name: topic}))
	}

	return err
}

func (effectPublisher) Close() error { return nil }

// relays know no broker. Each func makes an instance of a program, which relays only if it runs.
var relays = map[string]func(m *movable, runs bool) (publish func(topic string)){
	"Watermill": func(m *movable, runs bool) func(string) {
		m.broker = service.Watermill
		app := m.open()
		events := app.Publisher("events", effectPublisher{m})
		if runs {
			testkit.Must(m.t, app.Start(m.t.Context()))
		}
		return func(topic string) {
			testkit.Must(m.t, app.InTx(m.t.Context(), func(ctx context.Context) error {
				return events.Publish(topic, message.NewMessageWithContext(ctx, topic, nil))
			}))
		}
	},
	"wired by hand": func(m *movable, runs bool) func(string) {
		testkit.Must(m.t, outbox.Migrate(m.t.Context(), m.db))
		out, err := outbox.Open(m.t.Context(), m.db, outbox.Config{Logger: silent.Logger})
		testkit.Must(m.t, err)

		ctx, stop := context.WithCancel(m.t.Context())
		var relay sync.WaitGroup
		relay.Go(func() { out.Relay(ctx, middleware.Trust(effectPublisher{m})) })
		m.t.Cleanup(func() { stop(); relay.Wait() })
		m.awaitRows("sekali_outbox_relay WHERE id > 0", 1)
		if !runs {
			stop()
			relay.Wait()
		}
		return func(topic string) { testkit.Must(m.t, out.In(m.db).Publish(topic, message.NewMessage(topic, nil))) }
	},
}

func TestEveryRelayWithholdsTheEventsOfACopy(t *testing.T) {
	t.Parallel()
	for name, instance := range relays {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := newMovable(t, "postgres")
			instance(m, false)("old")
			m.copyDatabase()

			instance(m, true)("new")
			m.wantEffects("new")
			m.decide("--original")
			m.wantEffects("old")
		})
	}
}

func TestTheRelayCommandWithholdsTheEventsOfACopy(t *testing.T) {
	t.Parallel()
	m := newMovable(t, "postgres")
	testkit.Declare(t, testkit.Channel(t, m.broker), nil, charges.Name)
	m.publish(m.open(), charges, errand{Name: "event"})
	m.copyDatabase()

	m.interruptAt = "until it is interrupted" // a relay sends what is due before it stops
	m.call("outbox", "relay").wants(exitDone, "Sent 0 messages", "may be a copy", "environment --discard")
	m.decide("--original")
	m.call("outbox", "relay").wants(exitDone, "Sent 1 message")
}

func TestACopyWithholdsItsHeldMessagesAndRedrives(t *testing.T) {
	t.Parallel()
	for _, flag := range []string{"--original", "--discard"} {
		t.Run(flag, func(t *testing.T) {
			t.Parallel()
			m := newMovable(t, "postgres")
			m.storeRetries()
			steps := service.Topic[errand]{Name: "steps"}
			start := func() *service.App {
				app := m.open()
				service.Handle(app, errands, func(ctx context.Context, e errand) error {
					if !m.isCopy {
						return inbox.Permanent(errors.New("not yet"))
					}
					return m.handle(ctx, e)
				}, service.Options{})
				service.Handle(app, steps, m.handle, service.Options{Order: &order.Config{Group: "json:/lane", Number: "json:/number"}})
				testkit.Must(t, app.Start(t.Context()))
				return app
			}

			app := start()
			m.publish(app, errands, errand{Name: "redriven"})
			m.publish(app, steps, errand{Name: "held", Lane: "a", Number: 2})
			m.awaitRows("sekali_order_held", 1)
			m.awaitRows("sekali_dead_letters", 1)
			m.stop(app)
			letters, err := dlq.Open(t.Context(), m.db, dlq.Config{Logger: silent.Logger})
			testkit.Must(t, err)
			uri, err := amqp.ParseURI(m.broker)
			testkit.Must(t, err)
			abandonRedrive(t, letters, uri.Vhost)
			m.awaitRows("sekali_runs WHERE state = 'running'", 1)
			m.copyDatabase()

			app = start()
			m.publish(app, steps, errand{Name: "first", Lane: "a", Number: 1})
			m.publish(app, steps, errand{Name: "other", Lane: "b", Number: 1})
			m.wantEffects("first", "other")
			m.call("environment").wants(exitDone, "withhold 1 held message, 1 unfinished redrive")

			m.decide(flag)
			m.awaitRows("sekali_order_held", 0)
			m.awaitRows("sekali_runs WHERE state = 'running'", 0)
			if flag == "--original" {
				m.wantEffects("held", "redriven")
			}
			m.wantEffects()
		})
	}
}

func TestARecoveryWaitsForTheDecisionAboutACopy(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	m := newMovable(t, "postgres")
	m.config.KeepSent = time.Hour
	m.schedule(m.open(), charges, "timer")
	m.copyDatabase()

	command := []string{"recover", "stock", "--force", "--why", "restored", "--yes"}
	m.call("recover", "stock", "--force", "--dry-run").wants(exitDone, "needs your decision", "environment --original")
	m.call(command...).wants(exitLeft, "withhold 1 timer", "environment --original", "environment --discard", "--skip decision").
		lacks("timed out")
	m.call(append(command, "--wait", "1ms")...).wants(exitLeft, "timed out")
	m.call("environment").wants(exitDone, "withhold 1 timer")

	m.decide("--original")
	m.call(command...).wants(exitDone, "Recovered")
}
