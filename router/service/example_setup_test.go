package service_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/transport/inprocess"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/service"
)

// shopConfig is for the Examples that need no setting of their own.
var shopConfig = service.Config{Name: "shop", Migrate: true, Keep: 30 * service.Day}

// demo is what surrounds the service of an Example: its SQLite file, and its producers.
type demo struct {
	dir     string
	db      *sql.DB
	app     *service.App
	router  *message.Router // nil unless app is attached to it
	started bool

	mu      sync.Mutex
	claim   inbox.Claim // of the message that deliver has sent
	outcome string      // the latest one of that claim
}

// newDemo creates a database with three lamps in stock, and the placed order o-1.
func newDemo() *demo {
	dir, err := os.MkdirTemp("", "sekali")
	check(err)
	db, err := sql.Open("sqlite", sqliteinbox.DSN(filepath.Join(dir, "shop.db")))
	check(err)

	d := &demo{dir: dir, db: db}
	d.exec(`CREATE TABLE stock (item TEXT, n INT);
		CREATE TABLE orders (id TEXT PRIMARY KEY, state TEXT, version INT);
		INSERT INTO stock VALUES ('lamp', 3);
		INSERT INTO orders VALUES ('o-1', 'placed', 1)`)

	return d
}

// openShop opens a service on a new database.
func openShop(c service.Config) (*service.App, *demo) {
	d := newDemo()
	return d.open(sqliteinbox.Config{}, c), d
}

func (d *demo) open(store sqliteinbox.Config, c service.Config) *service.App {
	c.Migrate = true
	c.Logger = slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelWarn}))
	c.Hooks = c.Hooks.And(inbox.Hooks{
		Done:       func(_ context.Context, e inbox.Event) { d.record(e.Claim, e.Outcome.String()) },
		Delayed:    func(_ context.Context, e inbox.Event) { d.record(e.Claim, "retried later") },
		DeadLetter: func(_ context.Context, e inbox.Event) { d.record(e.Claim, "dead letter") },
	})

	var err error
	database := sqliteinbox.Database(d.db, store)
	if c.Router.Stack.Consumer == "" {
		d.app, err = service.Open(context.Background(), database, service.InProcess, c)
	} else { // InProcess would name the consumer after its topic
		d.app, err = service.OpenOn(context.Background(), database, newTransport(), c)
	}
	check(err)

	return d.app
}

// newTransport returns a broker that needs no server.
func newTransport() broker.Broker { return inprocess.New() }

// record keeps the outcome of the delivered message, and ignores the messages that it causes.
func (d *demo) record(c inbox.Claim, outcome string) {
	d.mu.Lock()
	defer d.mu.Unlock()

	if d.outcome == "" || c.Consumer == d.claim.Consumer && c.Key == d.claim.Key {
		d.claim = c
		d.outcome = outcome
	}
}

// start starts the service, unless it runs.
func (d *demo) start() {
	if d.started {
		return
	}
	d.started = true

	if d.router == nil {
		check(d.app.Start(context.Background()))
		return
	}
	go func(router *message.Router) { check(router.Run(context.Background())) }(d.router)
	<-d.router.Running()
}

// stop ends the service, so that its next release can open the database.
func (d *demo) stop() {
	check(errors.Join(d.app.Stop(context.Background()), d.app.Close()))
	d.started = false
}

// deliver sends a message as a producer would, and returns its outcome. headers are pairs of name and value.
// The messages that its handler publishes have then been handled, too.
func (d *demo) deliver(topic, eventID, body string, headers ...string) string {
	d.start()
	check(d.app.InTx(context.Background(), func(ctx context.Context) error {
		msg := message.NewMessageWithContext(ctx, watermill.NewUUID(), []byte(body))
		msg.Metadata.Set("event_id", eventID)
		for i := 0; i < len(headers); i += 2 {
			msg.Metadata.Set(headers[i], headers[i+1])
		}
		return d.app.Outbox().Publish(topic, msg)
	}))
	d.drain()

	d.mu.Lock()
	defer d.mu.Unlock()
	outcome := d.outcome
	d.outcome = ""

	return outcome
}

// drain waits until the outbox is empty. In process, a message stays there until its handler has acknowledged it.
func (d *demo) drain() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()

	for range time.Tick(2 * time.Millisecond) {
		n, _, err := d.app.Outbox().Waiting(ctx)
		check(err)
		if n == 0 {
			return
		}
	}
}

func (d *demo) exec(statement string, args ...any) {
	_, err := d.db.Exec(statement, args...)
	check(err)
}

// query returns one committed value.
func (d *demo) query(statement string) (value string) {
	check(d.db.QueryRow(statement).Scan(&value))
	return value
}

func (d *demo) close() {
	if d.app != nil {
		d.stop()
	}
	check(errors.Join(d.db.Close(), os.RemoveAll(d.dir)))
}

// printing returns a handler that prints what it gets.
func printing[T any](label string) func(context.Context, T) error {
	return func(_ context.Context, v T) error {
		fmt.Printf("%s %+v\n", label, v)
		return nil
	}
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
