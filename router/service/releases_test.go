package service_test

import (
	"context"
	"database/sql"
	"errors"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/components/cqrs"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/faultdb"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/endpoint"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/router/service"
)

var (
	orderRefunded = service.Topic[Order]{Name: "orders", Type: "refunded"}
	ignoring      = service.Options{IgnoreOtherTypes: true}
)

// numberedOrder is an Order as an old release knows it, whose IDs were numbers.
type numberedOrder struct {
	ID int `json:"id"`
}

// deploy is a service whose instances share a database. Its handlers only count their runs.
type deploy struct {
	t  *testing.T
	db inbox.Database

	handled, waits, pauses atomic.Int32
}

func (d *deploy) config() service.Config {
	c := service.Config{Name: "shop", Keep: service.Day, Concurrency: 1, Logger: slog.New(slog.DiscardHandler)}
	c.Router.Stack.Delays = []time.Duration{20 * time.Millisecond}
	c.Router.Stack.MaxAttempts = 1 // a wait that cost an attempt would leave a letter
	c.Hooks.Delayed = func(context.Context, inbox.Event) { d.waits.Add(1) }
	c.Hooks.State = func(_ context.Context, e inbox.Event) {
		if e.Err != nil {
			d.pauses.Add(1)
		}
	}

	return c
}

// instance opens an instance with handlers for some topics.
func (d *deploy) instance(o service.Options, topics ...service.Topic[Order]) *service.App {
	app := open(d.t, d.db, service.InProcess, d.config())
	for _, topic := range topics {
		service.Handle(app, topic, d.count, o)
	}

	return app
}

func (d *deploy) count(context.Context, Order) error {
	d.handled.Add(1)
	return nil
}

func (d *deploy) publish(app *service.App, topic service.Topic[Order], n int) {
	testkit.Must(d.t, app.InTx(d.t.Context(), func(ctx context.Context) (err error) {
		for i := 0; i < n && err == nil; i++ {
			err = topic.Publish(ctx, app, Order{ID: "o" + strconv.Itoa(i), Item: "lamp"})
		}
		return err
	}))
}

func (d *deploy) letters() int { return count(d.t, d.db.Pool, "sekali_dead_letters") }

// settled reports that no message is left in the outbox, which is the queue of service.InProcess, or among the retries
// and uncollected letters.
func (d *deploy) settled() bool {
	const left = "SELECT (SELECT count(*) FROM sekali_outbox) + (SELECT count(*) FROM sekali_queued)"
	return testkit.Count(d.t, d.db.Pool, left) == 0
}

// awaitWaits fails the test if the messages leave before they have waited so often.
func (d *deploy) awaitWaits(n int32) {
	d.t.Helper()
	until(d.t, "the messages wait", func() bool { return d.waits.Load() >= n || d.settled() })
	if d.waits.Load() < n {
		d.t.Fatalf("the old release has settled the messages: %d dead letters, %d effects", d.letters(), d.handled.Load())
	}
}

// ends waits until all messages are settled.
func (d *deploy) ends(handled int32, letters int) {
	d.t.Helper()
	until(d.t, "all messages are settled", d.settled)
	if d.handled.Load() != handled || d.letters() != letters {
		d.t.Errorf("%d effects and %d dead letters, want %d and %d", d.handled.Load(), d.letters(), handled, letters)
	}
	if n := d.pauses.Load(); n > 0 {
		d.t.Errorf("the circuit breaker has opened %d times", n)
	}
}

// age makes the last heartbeat of the release with the refunds older, on SQLite.
func (d *deploy) age(by time.Duration, ended bool) {
	_, err := d.db.Pool.Exec("UPDATE sekali_instances SET seen = seen - ?, ended = ? WHERE release_handlers LIKE '%refunded%'",
		by.Milliseconds(), ended)
	testkit.Must(d.t, err)
}

// The new release publishes before it runs, so the old one gets all its messages.
func TestAnOldReleaseLeavesTheNewOneItsMessages(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	numbered := service.Topic[numberedOrder]{Name: "orders"}
	untyped := service.Topic[Order]{Name: "orders"}
	unreached := func(context.Context, numberedOrder) error { panic("the old release has decoded an order") }
	inGroups := orderRefunded
	inGroups.Group = func(Order) string { return "all" }

	// addType gives only the new release a handler for the refunds.
	addType := func(o service.Options) func(*deploy, *service.App, bool) {
		return func(d *deploy, app *service.App, isNew bool) {
			service.Handle(app, orderPaid, d.count, o)
			if isNew {
				service.Handle(app, orderRefunded, d.count, o)
			}
		}
	}
	// changeBody gives the releases different Go types.
	changeBody := func(oldOptions, newOptions service.Options) func(*deploy, *service.App, bool) {
		return func(d *deploy, app *service.App, isNew bool) {
			if isNew {
				service.Handle(app, untyped, d.count, newOptions)
			} else {
				service.Handle(app, numbered, unreached, oldOptions)
			}
		}
	}
	ordered := service.Options{Order: &order.Config{}}

	for name, c := range map[string]struct {
		handle func(d *deploy, app *service.App, isNew bool)
		topic  service.Topic[Order]
	}{
		"a new type":                 {addType(service.Options{}), orderRefunded},
		"an ignored type":            {addType(ignoring), orderRefunded},
		"an ignored type in a group": {addType(service.Options{IgnoreOtherTypes: true, Order: ordered.Order}), inGroups},
		"a new body":                 {changeBody(service.Options{}, service.Options{}), untyped},
		"a new body in a group":      {changeBody(ordered, ordered), service.Topic[Order]{Name: "orders", Group: inGroups.Group}},
		"a new body with a key func": {changeBody(
			service.Options{KeyFunc: numbered.KeyBy("id", func(o numberedOrder) string { return strconv.Itoa(o.ID) })},
			service.Options{KeyFunc: untyped.KeyBy("id", func(o Order) string { return o.ID })}), untyped},
		"a renamed key": {func(d *deploy, app *service.App, isNew bool) {
			type former struct{ Number, Item string }
			if isNew {
				service.Handle(app, untyped, d.count, service.Options{KeyFunc: untyped.KeyBy("id", func(o Order) string { return o.ID })})
				return
			}
			topic := service.Topic[former]{Name: "orders"}
			byNumber := service.Options{KeyFunc: topic.KeyBy("id", func(o former) string { return o.Number })}
			service.Handle(app, topic, func(context.Context, former) error { return nil }, byNumber)
		}, untyped},
		"an ignored type in a batch": {func(d *deploy, app *service.App, isNew bool) {
			service.HandleBatch(app, orderPaid, d.countAll, ignoring)
			if isNew {
				service.HandleBatch(app, orderRefunded, d.countAll, ignoring)
			}
		}, orderRefunded},
		"a new body in a batch": {func(d *deploy, app *service.App, isNew bool) {
			if isNew {
				service.HandleBatch(app, untyped, d.countAll, service.Options{})
			} else {
				service.HandleBatch(app, numbered, func(context.Context, []numberedOrder) error { return nil }, service.Options{})
			}
		}, untyped},
		"a new body in a call": {func(d *deploy, app *service.App, isNew bool) {
			if isNew {
				call := func(ctx context.Context, o Order) (int, error) { return 0, d.count(ctx, o) }
				service.HandleCall(app, untyped, service.Topic[int]{}, call, calls.Config{}, service.Options{})
			} else {
				call := func(ctx context.Context, o numberedOrder) (int, error) { return 0, unreached(ctx, o) }
				service.HandleCall(app, numbered, service.Topic[int]{}, call, calls.Config{}, service.Options{})
			}
		}, untyped},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			d := &deploy{t: t, db: sqlite(t)}
			old := d.instance(service.Options{})
			c.handle(d, old, false)
			stopOld := start(t, old)

			next := d.instance(service.Options{})
			c.handle(d, next, true)
			d.publish(next, c.topic, 3)
			d.awaitWaits(3)

			stopOld()
			start(t, next)
			until(t, "the new release has handled the messages", func() bool { return d.handled.Load() >= 3 || d.letters() > 0 })
			d.ends(3, 0)
		})
	}
}

func (d *deploy) countAll(_ context.Context, all []Order) error {
	d.handled.Add(int32(len(all)))
	return nil
}

// The old release has ignored the type a moment ago, and remembers that no other release has its handler.
func TestTheFirstMessagesOfAnIgnoredTypeWaitOnEveryStore(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for name, database := range map[string]func(*testing.T) inbox.Database{
		"sqlite": sqlite,
		"postgres": func(t *testing.T) inbox.Database {
			return pginbox.Database(testinbox.Open(t, "postgres", testinbox.NewServiceSource(t, "postgres")), pginbox.Config{})
		},
		"pgx": func(t *testing.T) inbox.Database {
			pool, err := pgxpool.New(t.Context(), testinbox.NewServiceSource(t, "postgres"))
			testkit.Must(t, err)
			t.Cleanup(pool.Close)
			return pgxinbox.Database(pool, pgxinbox.Config{})
		},
		"mariadb": func(t *testing.T) inbox.Database {
			return mysqlinbox.Database(testinbox.Open(t, "mysql", testkit.NewMariaDBDatabase(t)), mysqlinbox.Config{})
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			d := &deploy{t: t, db: database(t)}
			old := d.instance(ignoring, orderPaid)
			next := d.instance(ignoring, orderPaid, orderRefunded)
			stopOld := start(t, old)
			d.publish(old, orderRefunded, 1)
			d.ends(0, 0)

			testkit.Must(t, next.InTx(t.Context(), nothing))
			d.publish(old, orderRefunded, 1) // its own relay sends at once
			d.awaitWaits(1)

			stopOld()
			start(t, next)
			d.ends(1, 0)
		})
	}
}

func TestJobsAndEndpointsRegisterTheReleaseBeforeTheyPublish(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for name, run := range map[string]func(t *testing.T, app *service.App, publish func(context.Context) error){
		"Once": func(t *testing.T, app *service.App, publish func(context.Context) error) {
			_, err := app.Once(t.Context(), "refunds", "today", publish)
			testkit.Must(t, err)
		},
		"InTxAt": func(t *testing.T, app *service.App, publish func(context.Context) error) {
			testkit.Must(t, app.InTxAt(t.Context(), sql.LevelDefault, publish))
		},
		"Idempotent": func(t *testing.T, app *service.App, publish func(context.Context) error) {
			idempotent := app.Idempotent(endpoint.Config{Caller: func(*http.Request) string { return "ada" }})
			request := httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/refunds", strings.NewReader("{}"))
			request.Header.Set("Idempotency-Key", "refund-1")
			idempotent(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
				testkit.Must(t, publish(r.Context()))
			})).ServeHTTP(httptest.NewRecorder(), request)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			d := &deploy{t: t, db: sqlite(t)}
			start(t, d.instance(ignoring, orderPaid))

			next := d.instance(ignoring, orderPaid, orderRefunded)
			run(t, next, func(ctx context.Context) error { return orderRefunded.Publish(ctx, next, Order{ID: "1"}) })
			d.awaitWaits(1)
		})
	}
}

func TestAfterARollbackTheWaitingMessagesAreLettersAndTheBreakerStaysClosed(t *testing.T) {
	t.Parallel()
	const messages = 30
	for name, options := range map[string]service.Options{"refused": {}, "ignored": ignoring} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			d := &deploy{t: t, db: sqlite(t)}
			old := d.instance(options, orderPaid)
			start(t, old)
			d.publish(d.instance(options, orderPaid, orderRefunded), orderRefunded, messages)
			d.awaitWaits(2 * messages)

			d.age(time.Hour, true)
			d.ends(0, messages)
		})
	}
}

func TestAnIgnoredTypeOfAReleaseThatHasStopped(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for name, c := range map[string]struct {
		older, killed bool
		silent        time.Duration
		want          string
	}{
		"a newer release restarts":             {want: "wait"},
		"a newer release was killed":           {killed: true, silent: 10 * time.Minute, want: "wait"},
		"a newer release was rolled back":      {silent: 10 * time.Minute, want: "letter"},
		"a newer release was killed long ago":  {killed: true, silent: 16 * time.Minute, want: "skip"},
		"an older release has shut down":       {older: true, want: "skip"},
		"an older release may still run":       {older: true, killed: true, want: "wait"},
		"an older release was killed recently": {older: true, killed: true, silent: time.Minute, want: "skip"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			d := &deploy{t: t, db: sqlite(t)}
			if !c.older {
				start(t, d.instance(ignoring, orderPaid))()
				testkit.Exec(t, d.db.Pool, "UPDATE sekali_instances SET id = 'first'")
			}
			start(t, d.instance(ignoring, orderPaid, orderRefunded))()
			d.age(c.silent, !c.killed)

			// Only the lineage of the other release shows this instance that its own release has run before.
			testkit.Exec(t, d.db.Pool, "DELETE FROM sekali_instances WHERE id = 'first'")
			app := d.instance(ignoring, orderPaid)
			start(t, app)
			d.publish(app, orderRefunded, 1)

			switch c.want {
			case "wait":
				d.awaitWaits(1)
			case "letter":
				d.ends(0, 1)
			default:
				d.ends(0, 0)
			}
		})
	}
}

func TestAnotherReleaseDelaysOnlyWhatItCanHandle(t *testing.T) {
	t.Parallel()
	d := &deploy{t: t, db: sqlite(t)}
	start(t, d.instance(ignoring, orderPaid))

	next := d.instance(ignoring, orderPaid, orderRefunded)
	d.publish(next, orderCancelled, 1)
	testkit.Must(t, next.InTx(t.Context(), func(ctx context.Context) error {
		return service.Topic[[]byte]{Name: "orders", Type: "paid"}.Publish(ctx, next, []byte("no JSON"))
	}))

	d.ends(0, 1)
	if n := d.waits.Load(); n > 0 {
		t.Errorf("messages that no release can handle have waited %d times", n)
	}
}

func TestAReleaseRegistersAfterAnOutageOfTheDatabase(t *testing.T) {
	t.Parallel()
	source := testinbox.NewServiceSource(t, "postgres")
	d := &deploy{t: t, db: pginbox.Database(testinbox.Open(t, "postgres", source), pginbox.Config{})}
	start(t, d.instance(ignoring, orderPaid))

	pool := faultdb.Open(t, "postgres", source)
	next := open(t, pginbox.Database(pool.DB, pginbox.Config{}), service.InProcess, d.config())
	service.Handle(next, orderPaid, d.count, ignoring)
	service.Handle(next, orderRefunded, d.count, ignoring)
	publish := func(ctx context.Context) error { return orderRefunded.Publish(ctx, next, Order{ID: "1"}) }

	pool.Fail("", faultdb.ErrLost)
	if next.InTx(t.Context(), publish) == nil {
		t.Fatal("a transaction has committed during the outage")
	}

	pool.Set(faultdb.Faults{})
	testkit.Must(t, next.InTx(t.Context(), publish))
	d.awaitWaits(1)
}

func TestAStoredRetryWaitsForTheReleaseThatHasItsTopic(t *testing.T) {
	t.Parallel()
	for _, oldTopics := range [][]string{{"orders"}, {"orders", "sales"}} {
		t.Run(strings.Join(oldTopics, " and "), func(t *testing.T) {
			t.Parallel()
			d := &deploy{t: t, db: sqlite(t)}
			release := func(handle func(*application, *message.Message) error, topics ...string) *application {
				c := service.Config{Hooks: d.config().Hooks, Handlers: map[string]service.HandlerConfig{}}
				for _, topic := range topics {
					c.Handlers[topic] = service.HandlerConfig{Consumer: "billing"}
				}
				a := newApplication(t, d.db, c)
				for _, topic := range topics {
					a.router.AddConsumerHandler(topic, topic, a.pubSub, func(msg *message.Message) error { return handle(a, msg) })
				}
				return a
			}
			newTopics := append(slices.Clone(oldTopics), "refunds")
			start(t, release((*application).write, oldTopics...).App)()

			postpone := func(*application, *message.Message) error { return inbox.RetryAfter(errors.New("not yet"), time.Hour) }
			failing := release(postpone, newTopics...)
			stop := start(t, failing.App)
			failing.send("refunds", "1")
			until(t, "the retry is stored", func() bool { return count(t, d.db.Pool, "sekali_queued") == 1 })
			stop()
			d.waits.Store(0)
			testkit.Exec(t, d.db.Pool, "UPDATE sekali_queued SET due_at = 0")

			stop = start(t, release((*application).write, oldTopics...).App)
			until(t, "the old release gets the retry", func() bool {
				return d.waits.Load() > 0 || d.letters() > 0 || count(t, d.db.Pool, "effects") > 0
			})
			stop()
			if d.waits.Load() == 0 {
				t.Fatalf("the old release has left %d letters and %d effects", d.letters(), count(t, d.db.Pool, "effects"))
			}

			next := release((*application).write, newTopics...)
			start(t, next.App)
			until(t, "the handler of the topic has run", func() bool { return next.effects("refunds") == 1 })
		})
	}
}

func TestATombstoneWaitsForTheReleaseThatTakesIt(t *testing.T) {
	t.Parallel()
	d := &deploy{t: t, db: sqlite(t)}
	release := func(o service.Options) *application {
		c := service.Config{Hooks: d.config().Hooks, Handlers: map[string]service.HandlerConfig{"billing": {Options: o}}}
		a := newApplication(t, d.db, c)
		a.router.AddConsumerHandler("billing", "orders", a.pubSub, a.write)
		return a
	}
	old := release(service.Options{})
	start(t, old.App)
	start(t, release(service.Options{Tombstones: true}).App)

	tombstone := message.NewMessage("1", nil)
	tombstone.Metadata.Set(wire.RecordTombstone, "true")
	testkit.Must(t, old.pubSub.Publish("orders", tombstone))
	until(t, "the old release lets the tombstone wait", func() bool { return d.waits.Load() > 0 })
	until(t, "the new release has handled it", func() bool { return old.effects("billing") == 1 })
}

func TestAWatermillHandlerGetsTheTypesThatNoReleaseDeclares(t *testing.T) {
	t.Parallel()
	a := newApplication(t, sqlite(t), service.Config{})
	a.router.AddConsumerHandler("billing", "orders", a.pubSub, a.write)
	service.DeclareTypes(a.App, "billing", cqrs.JSONMarshaler{}, Order{})
	start(t, a.App)

	forgotten, err := cqrs.JSONMarshaler{}.Marshal(numberedOrder{ID: 1})
	testkit.Must(t, err)
	testkit.Must(t, a.pubSub.Publish("orders", forgotten))
	until(t, "the handler has run", func() bool { return a.effects("billing") == 1 })
}

func TestWrongDeclarationsOfTypesAreRefused(t *testing.T) {
	t.Parallel()
	misspelt := newApplication(t, sqlite(t), service.Config{})
	misspelt.router.AddConsumerHandler("billing", "orders", misspelt.pubSub, misspelt.write)
	service.DeclareTypes(misspelt.App, "biling", cqrs.JSONMarshaler{}, Order{})
	mentions(t, misspelt.Run(t.Context()), `DeclareTypes names "biling"`, `["billing"]`)

	empty := newApplication(t, sqlite(t), service.Config{})
	service.DeclareTypes[any](empty.App, "billing", cqrs.JSONMarshaler{})
	mentions(t, empty.Run(t.Context()), "a value of each type")

	plain := openEffects(t, service.InProcess, service.Config{})
	service.DeclareTypes(plain.App, "billing", cqrs.JSONMarshaler{}, Order{})
	mentions(t, plain.Run(t.Context()), "pass service.Watermill to Open")
}
