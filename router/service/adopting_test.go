package service_test

import (
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

// adoption is a team with the textbook's table, a hand-written consumer, and a producer that sends duplicates.
type adoption struct {
	t      *testing.T
	mysql  bool
	db     *sql.DB
	broker string
	ch     *amqp.Channel

	sent, finished atomic.Int64 // deliveries
	events         int
}

func newAdoption(t *testing.T, driver string) *adoption {
	a := &adoption{t: t, mysql: driver == "mysql", broker: testkit.NewVirtualHost(t)}
	a.db, a.ch = testinbox.Open(t, driver, testinbox.NewSource(t, driver)), testkit.Channel(t, a.broker)
	testkit.Declare(t, a.ch, nil, "stock")

	timestamp := map[bool]string{false: "TIMESTAMPTZ", true: "TIMESTAMP"}[a.mysql]
	testkit.Exec(t, a.db, "CREATE TABLE bookings (event VARCHAR(20), release_name VARCHAR(20))",
		"CREATE TABLE processed_messages (consumer_name VARCHAR(100) NOT NULL, message_key VARCHAR(200) NOT NULL, "+
			"processed_at "+timestamp+" NOT NULL DEFAULT CURRENT_TIMESTAMP, PRIMARY KEY (consumer_name, message_key))")
	return a
}

// insert is the team's own deduplication. It reports whether the key is new.
func (a *adoption) insert(ctx context.Context, tx inbox.DBTX, key string) (bool, error) {
	query := "INSERT INTO processed_messages (consumer_name, message_key) VALUES ('stock-service', $1) ON CONFLICT DO NOTHING"
	if a.mysql {
		query = "INSERT IGNORE INTO processed_messages (consumer_name, message_key) VALUES ('stock-service', ?)"
	}
	res, err := tx.ExecContext(ctx, query, key)
	if err != nil {
		return false, err
	}
	n, err := res.RowsAffected()
	return n > 0, err
}

func book(tx inbox.DBTX, release string) func(context.Context, Order) error {
	return func(ctx context.Context, o Order) error {
		_, err := tx.ExecContext(ctx, "INSERT INTO bookings VALUES ('"+o.ID+"', '"+release+"')")
		return err
	}
}

func (a *adoption) handleByHand(ctx context.Context, d *amqp.Delivery) error {
	var o Order
	if err := json.Unmarshal(d.Body, &o); err != nil {
		return err
	}
	tx, err := a.db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer func() { _ = tx.Rollback() }()

	if isNew, err := a.insert(ctx, tx, fmt.Sprint(d.Headers["event_id"])); !isNew {
		return err
	}
	if err := book(tx, "old")(ctx, o); err != nil {
		return err
	}
	return tx.Commit()
}

func (a *adoption) startOld() (stop func()) {
	ch := testkit.Channel(a.t, a.broker)
	testkit.Must(a.t, ch.Qos(4, 0, false))
	deliveries, err := ch.Consume("stock", "old", false, false, false, false, nil)
	testkit.Must(a.t, err)

	var running sync.WaitGroup
	running.Go(func() {
		for d := range deliveries {
			if a.handleByHand(a.t.Context(), &d) != nil {
				_ = d.Nack(false, true)
			} else if d.Ack(false) == nil {
				a.finished.Add(1)
			}
		}
	})
	return func() {
		testkit.Must(a.t, ch.Cancel("old", false))
		running.Wait()
	}
}

// startNew starts a release on Sekali, whose handler is in wrap.
func (a *adoption) startNew(release string, store pginbox.Config, c service.Config, wrap wrapper) (stop func()) {
	db := pginbox.Database(a.db, store)
	if a.mysql {
		db = mysqlinbox.Database(a.db, mysqlinbox.Config{Config: store.Config, Table: store.Table})
	}

	c.Router.Topology, c.Logger = fewQueues().Topology, new(testkit.Log).Logger()
	c.Hooks.Done = func(_ context.Context, e inbox.Event) {
		if e.Err == nil {
			a.finished.Add(1)
		}
	}
	app := open(a.t, db, a.broker, c)
	handleStock(app, wrap(app, book(app.DB(), release)))
	return start(a.t, app)
}

type wrapper = func(*service.App, func(context.Context, Order) error) func(context.Context, Order) error

func unwrapped(_ *service.App, book func(context.Context, Order) error) func(context.Context, Order) error {
	return book
}

// traffic sends new events, each with a copy right behind it and with a late copy of an earlier event. It does not wait.
func (a *adoption) traffic() {
	for range 30 {
		a.events++
		for _, n := range []int{a.events, a.events, a.events%30 + 1, a.events/2 + 1} {
			if n > a.events {
				continue
			}
			body, err := json.Marshal(Order{ID: fmt.Sprint(n)})
			testkit.Must(a.t, err)
			a.sent.Add(1)
			testkit.Must(a.t, a.ch.PublishWithContext(a.t.Context(), "", "stock", false, false,
				amqp.Publishing{Headers: amqp.Table{"event_id": fmt.Sprint("e-", n)}, Body: body}))
		}
	}
}

// during changes the deployment while messages wait, and then lets the running releases handle more.
func (a *adoption) during(change func()) {
	a.traffic()
	change()
	a.traffic()
	until(a.t, "all deliveries are handled", func() bool {
		return a.finished.Load() >= a.sent.Load() && testkit.Depth(a.t, a.ch, "stock") == 0 &&
			testkit.Count(a.t, a.db, "SELECT count(DISTINCT event) FROM bookings") == a.events
	})
}

func (a *adoption) check(releases int) {
	if n, letters := count(a.t, a.db, "bookings"), count(a.t, a.db, "sekali_dead_letters"); n != a.events || letters != 0 {
		a.t.Errorf("%d bookings and %d dead letters for %d events", n, letters, a.events)
	}
	if n := testkit.Count(a.t, a.db, "SELECT count(DISTINCT release_name) FROM bookings"); n != releases {
		a.t.Errorf("%d releases have booked, want %d", n, releases)
	}
}

// The steps are in docs/guides/adopting.md.
func TestAHandWrittenConsumerIsReplacedUnderTraffic(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	takesOver := func(a *adoption, wrap wrapper) {
		var stopOld, stopNew func()
		a.during(func() { stopOld = a.startOld() })
		a.during(func() {
			if a.mysql { // Open names these changes
				testkit.Exec(a.t, a.db, "ALTER TABLE processed_messages MODIFY consumer_name VARBINARY(100) NOT NULL, "+
					"MODIFY message_key VARBINARY(200) NOT NULL")
			}
			stopNew = a.startNew("new", pginbox.Config{}, takeOver(), wrap)
		})
		a.during(stopOld)
		stopNew()
		a.check(2)
	}
	keepsInsert := func(a *adoption) wrapper {
		if !a.mysql {
			return keepingInsert
		}
		return func(app *service.App, book func(context.Context, Order) error) func(context.Context, Order) error {
			return func(ctx context.Context, o Order) error {
				if isNew, err := a.insert(ctx, app.DB(), service.Header(ctx, "event_id")); !isNew {
					return err
				}
				return book(ctx, o)
			}
		}
	}

	ways := map[string]func(a *adoption){
		"taking the table over":       func(a *adoption) { takesOver(a, unwrapped) },
		"forgetting its own INSERT":   func(a *adoption) { takesOver(a, keepsInsert(a)) },
		"keeping the claims separate": func(a *adoption) { a.replaceBeside(keepsInsert(a)) },
	}
	for _, driver := range testkit.Sample(t, "postgres", "mysql") {
		for name, way := range ways {
			t.Run(driver+"/"+name, func(t *testing.T) {
				t.Parallel()
				way(newAdoption(t, driver))
			})
		}
	}
}

func (a *adoption) replaceBeside(keepsInsert wrapper) {
	c, store := service.Config{Name: "shop", Concurrency: 1}, claimsApart()
	var stopOld, stopFirst, stopSecond func()
	a.during(func() { stopOld = a.startOld() })
	a.during(func() { stopFirst = a.startNew("first", store, c, keepsInsert) })
	a.during(stopOld)

	if askOldTable(&store); a.mysql {
		store.Already = func(ctx context.Context, c inbox.Claim) (already bool, err error) {
			tx, err := inbox.Tx(ctx)
			if err == nil {
				err = tx.QueryRowContext(ctx, "SELECT EXISTS (SELECT 1 FROM processed_messages "+
					"WHERE consumer_name = 'stock-service' AND message_key = ?)", c.Key).Scan(&already)
			}
			return already, err
		}
	}
	a.during(func() { stopSecond = a.startNew("second", store, c, unwrapped) })
	a.during(stopFirst)
	stopSecond()
	a.check(3)
}
