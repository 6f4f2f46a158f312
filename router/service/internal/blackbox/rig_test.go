package blackbox

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"testing"
	"time"

	_ "github.com/jackc/pgx/v5/stdlib"
	_ "github.com/lib/pq"
	amqp "github.com/rabbitmq/amqp091-go"
	"go.uber.org/goleak"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// patience ends a test that hangs. It is far longer than anything takes on a busy machine.
const patience = testkit.Patience

// queue that the services consume from. Each test has its own virtual host.
const queue = "orders.stock"

// rig has a database and a virtual host of its own, with plain clients.
type rig struct {
	testing.TB

	broker, database string
	db               *sql.DB
	conn             *amqp.Connection
	raw              *amqp.Channel
	log              *testkit.Log
	events           // of all services that have no hooks of their own
}

func newRig(t testing.TB) *rig {
	t.Helper()
	return newRigAt(t, testkit.NewPostgresDatabase(t))
}

func newRigAt(t testing.TB, database string) *rig {
	t.Helper()
	r := &rig{TB: t, broker: testkit.NewVirtualHost(t), database: database, log: &testkit.Log{Level: slog.LevelDebug}}
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("log:\n%s", r.log)
		}
	})
	r.db = r.pool(4)
	// Without a unique key, so that a second effect is seen.
	r.exec("CREATE TABLE effects (name TEXT NOT NULL)")
	r.dial()
	return r
}

// dial connects the plain client.
func (r *rig) dial() {
	r.Helper()
	var err error
	r.conn = testkit.Dial(r, r.broker)
	r.raw, err = r.conn.Channel()
	r.must(err)
	r.must(r.raw.Confirm(false))
}

func (r *rig) must(err error) { r.Helper(); testkit.Must(r, err) }

// pool of connections to the database.
func (r *rig) pool(size int) *sql.DB { return testkit.PoolOf(r, size, "postgres", r.database) }

func (r *rig) exec(statement string) { r.Helper(); testkit.Exec(r, r.db, statement) }

func (r *rig) count(query string) int { r.Helper(); return testkit.Count(r, r.db, query) }

// effects checks the number of effects and of claims.
func (r *rig) effects(want int) {
	r.Helper()
	if got := r.count("SELECT count(*) FROM effects"); got != want {
		r.Errorf("%d effects, want %d", got, want)
	}
	if got := r.count("SELECT count(DISTINCT name) FROM effects"); got != want {
		r.Errorf("%d different effects, want %d", got, want)
	}
	if got := r.count("SELECT count(*) FROM processed_messages"); got != want {
		r.Errorf("%d claims, want %d", got, want)
	}
}

// events has what the hooks of the inbox reported.
type events struct {
	mu  sync.Mutex
	all []inbox.Event

	brake sync.RWMutex // while it is locked, each worker stops after its message
}

func (e *events) hooks() inbox.Hooks {
	return inbox.Hooks{Done: func(_ context.Context, ev inbox.Event) {
		e.brake.RLock()
		defer e.brake.RUnlock()
		e.mu.Lock()
		defer e.mu.Unlock()
		e.all = append(e.all, ev)
	}}
}

func (e *events) of(o inbox.Outcome) (n int) {
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, ev := range e.all {
		if ev.Outcome == o {
			n++
		}
	}
	return n
}

func (e *events) settled() int { return e.of(inbox.Processed) + e.of(inbox.Duplicate) }

func (e *events) total() int {
	e.mu.Lock()
	defer e.mu.Unlock()
	return len(e.all)
}

// orders is the topic of the queue.
var orders = service.Topic[[]byte]{Name: queue}

// handler gets the body of a message.
type handler = func(ctx context.Context, body []byte) error

// store returns the database, on a pool of its own.
func (r *rig) store(connections int) inbox.Database {
	return pginbox.Database(r.pool(connections), pginbox.Config{})
}

// open opens one instance of a service. By default, it has retry delays that a test can wait for.
func (r *rig) open(db inbox.Database, c service.Config) *service.App {
	r.Helper()
	c.Name = cmp.Or(c.Name, "test")
	c.Migrate = true
	c.Logger = r.log.Logger()
	c.Router.CloseTimeout = cmp.Or(c.Router.CloseTimeout, patience)
	if c.Hooks.Done == nil {
		c.Hooks = r.hooks()
	}
	if c.Router.Stack.Delays == nil {
		c.Router.Stack.Delays = []time.Duration{100 * time.Millisecond, 300 * time.Millisecond}
	}

	app, err := service.Open(r.Context(), db, r.broker, c)
	r.must(err)
	r.Cleanup(func() { r.must(app.Close()) })

	return app
}

// service opens a service with one handler of orders.
func (r *rig) service(db inbox.Database, c service.Config, h handler) *service.App {
	r.Helper()
	app := r.open(db, c)
	service.Handle(app, orders, h, service.Options{})

	return app
}

// start runs a service with one handler, see run.
func (r *rig) start(db inbox.Database, c service.Config, h handler) (stop func()) {
	r.Helper()
	return r.run(r.service(db, c, h))
}

// run runs a service until stop is called or the test ends. It returns when the service is ready.
func (r *rig) run(app *service.App) (stop func()) {
	r.Helper()
	return testkit.Serve(r, app)
}

// refused runs a service that must not start, and returns its error.
func (r *rig) refused(app *service.App) error {
	r.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	err := app.Run(ctx)
	if err == nil {
		r.Fatal("the service has started, want an error")
	}
	return err
}

// effect is a handler that writes one row, named by the body.
func effect(ctx context.Context, body []byte) error {
	tx, err := inbox.Tx(ctx)
	if err != nil {
		return err
	}
	_, err = tx.ExecContext(ctx, "INSERT INTO effects VALUES ($1)", string(body))
	return err
}

// says checks that a text for an operator contains all words.
func (r *rig) says(text string, words ...string) {
	r.Helper()
	testkit.Says(r, text, words...)
}

// declare declares quorum queues.
func (r *rig) declare(names ...string) {
	r.Helper()
	testkit.Declare(r, r.raw, amqp.Table{"x-queue-type": "quorum"}, names...)
}

// send publishes with the plain client and waits for the confirm.
func (r *rig) send(p amqp.Publishing) {
	r.Helper()
	r.must(r.trySend(p))
}

func (r *rig) trySend(p amqp.Publishing) error {
	p.DeliveryMode = amqp.Persistent
	ctx, cancel := context.WithTimeout(r.Context(), patience)
	defer cancel()
	for {
		c, err := r.raw.PublishWithDeferredConfirmWithContext(ctx, "", queue, true, false, p)
		if err != nil {
			return fmt.Errorf("publish: %w", err)
		}
		ok, err := c.WaitContext(ctx)
		switch {
		case err != nil:
			return fmt.Errorf("publish: not confirmed: %w", err)
		case ok:
			return nil
		}
		// A quorum queue that has just been declared may have no leader yet.
	}
}

func event(id, body string) amqp.Publishing {
	return amqp.Publishing{Headers: amqp.Table{"event_id": id}, Body: []byte(body)}
}

// sendEvents sends copies of n events, one round after the other.
func (r *rig) sendEvents(n, copies int) {
	r.Helper()
	for range copies {
		for i := range n {
			r.send(event(fmt.Sprintf("event-%d", i), fmt.Sprintf("effect-%d", i)))
		}
	}
}

// ready counts the messages that no consumer has.
func (r *rig) ready(name string) int { r.Helper(); return testkit.Depth(r, r.raw, name) }

// letters waits for n dead letters, and returns them with their messages.
func (r *rig) letters(n int) (all []*dlq.Letter) {
	r.Helper()
	r.reaches("dead letters", n, func() int { return r.count("SELECT count(*) FROM sekali_dead_letters") })

	table, err := dlq.Open(r.Context(), r.db, dlq.Config{Logger: r.log.Logger()})
	r.must(err)
	var anyOrder dlq.Order
	for listed, err := range table.Each(r.Context(), dlq.Filter{}, anyOrder) {
		r.must(err)
		letter, err := table.Get(r.Context(), listed.ID)
		r.must(err)
		all = append(all, letter)
	}

	return all
}

// onlyLetters checks that the database has n dead letters, and no message that waits for a retry or for the collector.
func (r *rig) onlyLetters(n int) {
	r.Helper()
	if got := r.count("SELECT count(*) FROM sekali_dead_letters"); got != n {
		r.Errorf("%d dead letters, want %d", got, n)
	}
	if got := r.count("SELECT count(*) FROM sekali_queued"); got != 0 {
		r.Errorf("%d messages wait in the database, want none", got)
	}
}

// nothingLeft checks that no message is left in the broker or the database. Call it when the consumers have stopped.
func (r *rig) nothingLeft() {
	r.Helper()
	r.onlyLetters(0)
	r.emptyQueues()
}

func (r *rig) emptyQueues() {
	r.Helper()
	for _, name := range []string{queue, rabbit.DeadLetterQueue(queue)} {
		if n := r.ready(name); n != 0 {
			r.Errorf("%d messages in %s, want none", n, name)
		}
	}
}

func (r *rig) eventually(what string, f func() bool) { r.Helper(); testkit.Until(r, what, f) }

// reaches waits until a count is n, for as long as it grows.
func (r *rig) reaches(what string, n int, count func() int) {
	r.Helper()
	for before := count(); before < n; before = count() {
		r.eventually(what, func() bool { return count() > before })
	}
	if got := count(); got != n {
		r.Fatalf("%s: %d, want %d", what, got, n)
	}
}

// logged waits for a line with all words and returns it.
func (r *rig) logged(words ...string) string { r.Helper(); return r.log.Line(r, words...) }

// config checks that an error has class Config.
func (r *rig) config(err error) {
	r.Helper()
	if c := inbox.ClassOf(err); c != driver.Config {
		r.Errorf("class %s, want config: %v", c, err)
	}
}

var errHandler = errors.New("no stock")
