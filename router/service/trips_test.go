package service_test

import (
	"context"
	"fmt"
	"math"
	"regexp"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/inboxtest"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	ordering "github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/router/service"
)

// Round trips are counted on the wire, and must be exact. Goroutines and allocations are limits. Allocations include the
// test's publishing, and are highest without inlining, as in "make test-timed".
//
// The counts are those of the whole process, so a message must end before the service's timers fire: after 10 ms it
// meets the check of spare connections, which is a goroutine, and later the relay's next round trips.
func TestTimedCountsOfAMessage(t *testing.T) {
	type wanted struct{ trips, ordered, withEvent, goroutines, allocations int }
	for driver, want := range map[string]wanted{
		"pgxpool":  {trips: 3, ordered: 4, withEvent: 3, goroutines: 0, allocations: 145},
		"postgres": {trips: 3, ordered: 4, withEvent: 4, goroutines: 1, allocations: 168},
		"pgx":      {trips: 4, ordered: 5, withEvent: 5, goroutines: 1, allocations: 196},
		"mysql":    {trips: 3, ordered: 5, withEvent: 4, goroutines: 1, allocations: 160},
	} {
		t.Run(driver, func(t *testing.T) {
			r := newTripsRig(t, driver)
			if driver == "mysql" && !testkit.IsMariaDB(t) { // one statement in a request, and none cached
				want = wanted{trips: 5, ordered: 9, withEvent: 7, goroutines: 1, allocations: 225}
			}
			if hasRaceDetector() {
				want.allocations = math.MaxInt // sync.Pool then drops items at random
				want.goroutines = math.MaxInt  // a message can then take 10 ms
			}

			plain := r.usual("plain")
			t.Logf("a plain message: %+v", plain)
			if plain.trips != want.trips {
				t.Errorf("a message takes %d round trips, want %d", plain.trips, want.trips)
			}
			if plain.goroutines > want.goroutines {
				t.Errorf("it starts %d goroutines, want at most %d", plain.goroutines, want.goroutines)
			}
			if plain.allocations > want.allocations {
				t.Errorf("it makes %d allocations, want at most %d", plain.allocations, want.allocations)
			}

			if got := r.usual("ordered").trips; got != want.ordered {
				t.Errorf("with ordering, it takes %d round trips, want %d", got, want.ordered)
			}
			if got := r.usual("event").trips; got != want.withEvent {
				t.Errorf("with an event, it takes %d round trips, want %d", got, want.withEvent)
			}
			if driver == "postgres" {
				if got := r.usual("lane").trips; got != want.trips+1 {
					t.Errorf("with a lane, it takes %d round trips, want %d", got, want.trips+1)
				}
			}
		})
	}
}

func hasRaceDetector() bool {
	info, ok := debug.ReadBuildInfo()
	return ok && slices.Contains(info.Settings, debug.BuildSetting{Key: "-race", Value: "true"})
}

type messageCounts struct{ trips, goroutines, allocations int }

// tripsRig is a service behind a proxy. A message whose ID begins with "event" makes it publish one.
type tripsRig struct {
	t     *testing.T
	proxy *inboxtest.Proxy
	ch    *amqp.Channel
	done  chan messageCounts // the totals after each message
	sent  func() bool
}

func newTripsRig(t *testing.T, driver string) *tripsRig {
	var direct string
	plain, update := "postgres", "UPDATE stock SET n = n - 1 WHERE item = $1"
	if driver == "mysql" {
		direct, plain, update = testkit.NewMariaDBDatabase(t), driver, strings.Replace(update, "$1", "?", 1)
	} else {
		direct = testkit.NewPostgresDatabase(t)
	}
	db := testkit.Pool(t, plain, direct)
	testkit.Exec(t, db, "CREATE TABLE stock (item VARCHAR(20) PRIMARY KEY, n INT NOT NULL)", "INSERT INTO stock VALUES ('apple', 0)")

	server, broker := regexp.MustCompile(`[@(]([^@()/]+:[0-9]+)`).FindStringSubmatch(direct)[1], testkit.NewVirtualHost(t)
	r := &tripsRig{t: t, proxy: inboxtest.NewProxy(t, server), ch: testkit.Channel(t, broker), done: make(chan messageCounts, 1)}
	r.sent = func() bool { return count(t, db, "sekali_outbox") == 0 }
	testkit.Declare(t, r.ch, nil, "reserved")

	config := service.Config{Name: "shop", Hooks: inbox.Hooks{Done: func(_ context.Context, e inbox.Event) {
		if e.Outcome != inbox.Processed {
			t.Errorf("%v: %v", e.Outcome, e.Err)
		}
		select {
		case r.done <- r.totals():
		case <-t.Context().Done():
		}
	}}}
	app, exec := openOnDriver(t, driver, strings.Replace(direct, server, r.proxy.Addr(), 1), broker, config)

	type order struct {
		ID string `json:"id"`
	}
	handle := func(ctx context.Context, o order) error {
		if err := exec(ctx, update, "apple"); err != nil || !strings.HasPrefix(o.ID, "event") {
			return err
		}
		return service.Topic[order]{Name: "reserved"}.Publish(ctx, app, o)
	}
	service.Handle(app, service.Topic[order]{Name: "orders"}, handle, service.Options{Key: "json:/id"})
	service.Handle(app, service.Topic[order]{Name: "steps"}, handle, service.Options{Key: "json:/id", Order: &ordering.Config{}})
	service.Handle(app, service.Topic[order]{Name: "lanes"}, handle, service.Options{Key: "json:/id", Lane: "json:/id"})
	start(t, app)

	return r
}

// openOnDriver returns a service, and a repository on its joining pool.
func openOnDriver(t *testing.T, driver, source, broker string, c service.Config) (app *service.App, exec func(context.Context, string, any) error) {
	if driver == "pgxpool" {
		pool, err := pgxpool.New(t.Context(), source)
		testkit.Must(t, err)
		t.Cleanup(pool.Close)
		joining := pgxinbox.DB(pool, inbox.DBConfig{Lenient: true})

		return open(t, pgxinbox.Database(pool, pgxinbox.Config{}), broker, c), func(ctx context.Context, query string, arg any) error {
			_, err := joining.Exec(ctx, query, arg)
			return err
		}
	}

	db := testkit.Pool(t, driver, source)
	db.SetMaxIdleConns(32)
	sqldb.ForceHandOn(db) // or the counts would depend on the time between messages
	database := pginbox.Database(db, pginbox.Config{})
	if driver == "mysql" {
		database = mysqlinbox.Database(db, mysqlinbox.Config{})
	}
	app = open(t, database, broker, c)

	return app, func(ctx context.Context, query string, arg any) error {
		_, err := app.DB().ExecContext(ctx, query, arg)
		return err
	}
}

// totals returns the counts so far.
func (r *tripsRig) totals() messageCounts {
	trips := r.proxy.Trips() // first, because the commit has woken the relay
	started := []metrics.Sample{{Name: "/sched/goroutines-created:goroutines"}}
	metrics.Read(started)
	var memory runtime.MemStats
	runtime.ReadMemStats(&memory)

	return messageCounts{trips, int(started[0].Value.Uint64()), int(memory.Mallocs)}
}

// handle sends the nth message of a kind, and returns the totals after its commit.
func (r *tripsRig) handle(kind string, n int) messageCounts {
	queue := "orders"
	msg := amqp.Publishing{Body: fmt.Appendf(nil, `{"id": "%s-%d"}`, kind, n)}
	if kind == "lane" {
		queue = "lanes"
	}
	if kind == "ordered" {
		queue = "steps"
		msg.Headers = amqp.Table{ordering.GroupHeader: "apples", ordering.NumberHeader: int64(n)}
	}
	testkit.Must(r.t, r.ch.PublishWithContext(r.t.Context(), "", queue, true, false, msg))

	return <-r.done
}

// usual sends messages one at a time, and returns the usual counts from one commit to the next. The service's other
// work, and a connection's first use, add to the counts of some messages.
func (r *tripsRig) usual(kind string) messageCounts {
	const messages = 48

	var trips, goroutines, allocations []int
	before := r.handle(kind, 1)
	for n := 2; n <= messages; n++ {
		if kind == "event" {
			testkit.Until(r.t, "the outbox is empty", r.sent)
			before = r.totals()
		}

		after := r.handle(kind, n)
		trips = append(trips, after.trips-before.trips)
		goroutines = append(goroutines, after.goroutines-before.goroutines)
		allocations = append(allocations, after.allocations-before.allocations)
		before = after
	}

	return messageCounts{testkit.LowerQuartile(trips), testkit.LowerQuartile(goroutines), testkit.LowerQuartile(allocations)}
}
