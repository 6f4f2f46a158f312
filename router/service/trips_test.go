package service_test

import (
	"context"
	"fmt"
	"math"
	"regexp"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/inboxtest"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/router/service"
)

// The round trips are those of docs/design/performance.md, counted on the wire.
func TestRoundTripsOfTheREADMEsProgram(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for driver, want := range map[string]struct{ alone, withEvent int }{
		"pgxpool":  {3, 3},
		"postgres": {3, 4},
		"pgx":      {4, 5},
		"mysql":    {3, 4},
	} {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			r := newTripsRig(t, driver)
			if got := r.fewest("order", want.alone); got != want.alone {
				t.Errorf("a message takes %d round trips, want %d", got, want.alone)
			}
			if got := r.fewest("event", want.withEvent); got != want.withEvent {
				t.Errorf("with an event, it takes %d round trips, want %d", got, want.withEvent)
			}
		})
	}
}

// tripsRig is a service behind a proxy. A message whose ID begins with "event" makes it publish one.
type tripsRig struct {
	t     *testing.T
	proxy *inboxtest.Proxy
	ch    *amqp.Channel
	done  chan int // the proxy's count after each message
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
	r := &tripsRig{t: t, proxy: inboxtest.NewProxy(t, server), ch: testkit.Channel(t, broker), done: make(chan int, 1)}
	r.sent = func() bool { return count(t, db, "sekali_outbox") == 0 }
	testkit.Declare(t, r.ch, nil, "reserved")

	config := service.Config{Name: "shop", Hooks: inbox.Hooks{Done: func(_ context.Context, e inbox.Event) {
		if e.Outcome != inbox.Processed {
			t.Errorf("%v: %v", e.Outcome, e.Err)
		}
		select {
		case r.done <- r.proxy.Trips():
		case <-t.Context().Done():
		}
	}}}
	app, exec := openOnDriver(t, driver, strings.Replace(direct, server, r.proxy.Addr(), 1), broker, config)

	type order struct {
		ID string `json:"id"`
	}
	service.Handle(app, service.Topic[order]{Name: "orders"}, func(ctx context.Context, o order) error {
		if err := exec(ctx, update, "apple"); err != nil || !strings.HasPrefix(o.ID, "event") {
			return err
		}
		return service.Topic[order]{Name: "reserved"}.Publish(ctx, app, o)
	}, service.Options{Key: "json:/id"})
	start(t, app)

	return r
}

// openOnDriver returns a service, and a repository on its joining pool.
func openOnDriver(t *testing.T, driver, source, broker string, c service.Config) (app *service.App, exec func(context.Context, string, any) error) {
	if driver == "pgxpool" {
		pool, err := pgxpool.New(t.Context(), source)
		testkit.Must(t, err)
		t.Cleanup(pool.Close)
		joining := pgxinbox.DB(pool, inbox.DBConfig{})

		return open(t, pgxinbox.Database(pool, pgxinbox.Config{}), broker, c), func(ctx context.Context, query string, arg any) error {
			_, err := joining.Exec(ctx, query, arg)
			return err
		}
	}

	db := testkit.Pool(t, driver, source)
	db.SetMaxIdleConns(32)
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

// fewest sends messages one at a time, until one takes no more than enough round trips. The service's other work, and a connection's
// first use, can only add to a count.
func (r *tripsRig) fewest(kind string, enough int) int {
	least := math.MaxInt
	for i := 0; i < 100 && least > enough; i++ {
		until(r.t, "the outbox is empty", r.sent)
		before, body := r.proxy.Trips(), fmt.Sprintf(`{"id": "%s-%d"}`, kind, i)
		testkit.Must(r.t, r.ch.PublishWithContext(r.t.Context(), "", "orders", true, false, amqp.Publishing{Body: []byte(body)}))
		least = min(least, <-r.done-before)
	}

	return least
}
