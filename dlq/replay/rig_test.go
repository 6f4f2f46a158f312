package replay_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/dlq/replay"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/memorybroker"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/activemq"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

var (
	quiet = slog.New(slog.DiscardHandler)
	note  = dlq.Note{Who: "ada", Why: "ticket 7"}
)

// connect returns a service's connection to one broker.
type connect func(service string) broker.Broker

// uncounted is a broker that cannot count, and drops each copy whose UUID it knows.
func uncounted(*testing.T) connect {
	server := memorybroker.New(memorybroker.Faults{DropsKnownCopies: true})
	return func(service string) broker.Broker { return server.Connect(service) }
}

func onRabbitMQ(t *testing.T) connect {
	t.Helper()
	return rabbitAt(t, testkit.NewVirtualHost(t))
}

func rabbitAt(t *testing.T, url string) connect {
	t.Helper()
	return func(service string) broker.Broker {
		conn, err := rabbit.NewConnection(url, rabbit.ConnectionConfig{Logger: quiet})
		testkit.Must(t, err)
		t.Cleanup(func() { _ = conn.Close() })
		topology := &rabbit.Topology{QueueType: testkit.Size("classic", "quorum")}
		b, err := rabbit.NewBroker(conn, rabbit.PublisherConfig{Topics: rabbit.PubSub(service), Topology: topology})
		testkit.Must(t, err)
		return b
	}
}

func onActiveMQ(t *testing.T) connect {
	t.Helper()
	url := testkit.ActiveMQURL(t)
	return func(service string) broker.Broker {
		b, err := activemq.New(url, activemq.Config{Service: service, PubSub: true, Logger: quiet})
		testkit.Must(t, err)
		return b
	}
}

// node is a service with a database of its own. It can be stopped and started again.
type node struct {
	*service.App

	t            *testing.T
	name, driver string
	db           *sql.DB
	connect      connect
	url          string // of RabbitMQ, for service.Open
	config       service.Config
	handle       func(app *service.App)
	stop         func()
}

// rig has the producer "orders" and the consumer "stock". An order is its own event ID.
type rig struct {
	t             *testing.T
	topic         service.Topic[string]
	orders, stock *node
	others        []*node
	config        replay.Config
	connect       connect
	driver        string
	rabbitURL     string // set by rabbitRig

	options service.Options
	fail    func(ctx context.Context, order string) error // runs first in the handler
	placed  int

	mu   sync.Mutex
	runs []string // that succeeded
}

func newRig(t *testing.T, driver string, on func(*testing.T) connect) *rig {
	t.Helper()
	t.Parallel()
	r := &rig{t: t, driver: driver, connect: on(t)}
	r.topic = service.Topic[string]{Name: "placed-" + testkit.Name(t), EventID: func(order string) string { return order }}
	r.orders, r.stock = r.node("orders"), r.node("stock")
	r.stock.config.Router.Stack.InPlace = time.Nanosecond
	r.stock.handle = func(app *service.App) { service.Handle(app, r.topic, r.handle, r.options) }

	r.config = replay.Config{Broker: r.connect("stock"), Logger: quiet}
	own := r.config.Broker
	t.Cleanup(func() { _ = own.Close() })

	return r
}

func (r *rig) node(name string) *node {
	db := testinbox.Open(r.t, r.driver, testinbox.NewServiceSource(r.t, r.driver))
	config := service.Config{Name: name, Migrate: true, KeepSent: service.Day, Logger: quiet}
	config.Router.Stack.Delays = []time.Duration{time.Hour}

	return &node{t: r.t, name: name, driver: r.driver, db: db, connect: r.connect, config: config}
}

func (r *rig) handle(ctx context.Context, order string) error {
	r.mu.Lock()
	fail := r.fail
	r.mu.Unlock()
	if fail != nil {
		if err := fail(ctx, order); err != nil {
			return err
		}
	}

	r.mu.Lock()
	defer r.mu.Unlock()
	r.runs = append(r.runs, order)

	return nil
}

func (r *rig) setFail(fail func(ctx context.Context, order string) error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.fail = fail
}

func (r *rig) ran() []string {
	r.mu.Lock()
	defer r.mu.Unlock()

	return slices.Clone(r.runs)
}

func (r *rig) start() *rig {
	r.t.Helper()
	r.stock.start()
	r.orders.start()

	return r
}

func (n *node) start() {
	n.t.Helper()
	var db inbox.Database
	switch n.driver {
	case "sqlite":
		db = sqliteinbox.Database(n.db, sqliteinbox.Config{})
	case "mysql":
		db = mysqlinbox.Database(n.db, mysqlinbox.Config{})
	default:
		db = pginbox.Database(n.db, pginbox.Config{})
	}

	b := n.connect(n.name)
	app, err := n.open(db, b)
	testkit.Must(n.t, err)
	inboxlink.Of(app.Inbox()).Commits.On.Store(false) // rig.lose also stands for a broker's loss
	if n.App = app; n.handle != nil {
		n.handle(app)
	}

	stop := testkit.Serve(n.t, app)
	n.stop = sync.OnceFunc(func() {
		stop()
		testkit.Must(n.t, b.Close())
	})
	n.t.Cleanup(func() { n.stop(); _ = app.Close() })
}

func (n *node) open(db inbox.Database, b broker.Broker) (*service.App, error) {
	if n.url != "" {
		return service.Open(n.t.Context(), db, n.url, n.config)
	}

	return service.OpenOn(n.t.Context(), db, b, n.config)
}

func (n *node) await(query string, least int) {
	n.t.Helper()
	testkit.Until(n.t, fmt.Sprint(query, " is ", least), func() bool { return testkit.Count(n.t, n.db, query) >= least })
}

// publish returns when the messages are kept.
func (n *node) publish(topic service.Topic[string], orders ...string) {
	n.t.Helper()
	const kept = "SELECT count(*) FROM sekali_sent"
	before := testkit.Count(n.t, n.db, kept)
	testkit.Must(n.t, n.InTx(n.t.Context(), func(ctx context.Context) (err error) {
		for _, order := range orders {
			err = errors.Join(err, topic.Publish(ctx, n.App, order))
		}
		return err
	}))
	n.await(kept, before+len(orders))
}

// place sends new orders, and returns them.
func (r *rig) place(n int) (orders []string) {
	r.t.Helper()
	for range n {
		r.placed++
		orders = append(orders, fmt.Sprintf("order-%05d", r.placed))
	}
	r.orders.publish(r.topic, orders...)

	return orders
}

// process is place, and waits for the claims.
func (r *rig) process(n int) []string {
	r.t.Helper()
	before := r.claims()
	orders := r.place(n)
	r.awaitClaims(before + n)

	return orders
}

const countClaims = "SELECT count(*) FROM processed_messages"

func (r *rig) claims() int       { r.t.Helper(); return testkit.Count(r.t, r.stock.db, countClaims) }
func (r *rig) awaitClaims(n int) { r.t.Helper(); r.stock.await(countClaims, n) }

// lose deletes claims. That is what a restore leaves, and a broker that has lost these messages.
func (r *rig) lose(keys ...string) {
	r.t.Helper()
	testkit.Exec(r.t, r.stock.db, "DELETE FROM processed_messages WHERE message_key IN ('"+strings.Join(keys, "', '")+"')")

	r.mu.Lock()
	defer r.mu.Unlock()
	r.runs = slices.DeleteFunc(r.runs, func(order string) bool { return slices.Contains(keys, order) })
}

// pass moves all that has happened into the past.
func (r *rig) pass(d time.Duration) {
	r.t.Helper()
	for _, n := range append([]*node{r.orders, r.stock}, r.others...) {
		if n.App == nil {
			continue
		}
		for _, column := range []string{
			"sekali_sent.sent_at", "processed_messages.processed_at", "sekali_processes.since", "sekali_consumers.horizon",
			"sekali_subscriptions.first_horizon", "sekali_subscriptions.derives_since", "sekali_actions.at", "sekali_receipts.retry_at",
			"sekali_dead_letters.changed_at", "sekali_restores.restored_at", "sekali_restores.changed_at",
		} {
			n.shift(column, d, "1 = 1")
		}
	}
}

func (n *node) shift(column string, back time.Duration, where string) {
	n.t.Helper()
	by := fmt.Sprintf("INTERVAL '%d' SECOND", int(back.Seconds()))
	if n.driver == "sqlite" {
		by = fmt.Sprint(back.Milliseconds())
	}
	table, name, _ := strings.Cut(column, ".")
	testkit.Exec(n.t, n.db, fmt.Sprintf("UPDATE %s SET %s = %s - %s WHERE %s", table, name, name, by, where))
}

func (r *rig) services() (all []replay.Service) {
	for _, n := range append([]*node{r.orders, r.stock}, r.others...) {
		all = append(all, replay.Service{Name: n.name, DB: n.db, Inbox: n.Inbox()})
	}

	return all
}

func (r *rig) consumer() string {
	r.t.Helper()
	all, err := r.stock.Inbox().Consumers(r.t.Context())
	testkit.Must(r.t, err)

	return all[0].Name
}

func (r *rig) change(ch inbox.Change) {
	r.t.Helper()
	_, err := r.stock.Inbox().Change(r.t.Context(), r.consumer(), ch, note)
	testkit.Must(r.t, err)
}

// awaitQueue waits for the broker's count, which lags behind a connection that has closed.
func (r *rig) awaitQueue(want broker.Count) {
	r.t.Helper()
	counter, _ := r.config.Broker.(broker.Counter)
	testkit.Until(r.t, fmt.Sprintf("the queue is %+v", want), func() bool {
		got, err := counter.Count(r.t.Context(), r.config.Broker.Queue(r.topic.Name))
		return err == nil && got == want
	})
}

func (r *rig) reconcile() (result replay.Result, missing []string) {
	r.t.Helper()
	all, err := replay.Reconcile(r.t.Context(), r.config, func(m replay.Missing) error {
		missing = append(missing, m.EventID)
		return nil
	}, r.services()...)
	if err != nil || len(all) != 1 {
		r.t.Fatalf("reconcile: %+v, %v", all, err)
	}

	return all[0], missing
}

// lists fails unless exactly these are missing, and so many are undecided.
func (r *rig) lists(want []string, undecided int, words ...string) {
	r.t.Helper()
	got, missing := r.reconcile()
	if !slices.Equal(missing, want) || got.Missing != int64(len(want)) || got.Undecided != int64(undecided) {
		r.t.Fatalf("missing are %q, want %q and %d undecided: %+v", missing, want, undecided, got)
	}
	testkit.Says(r.t, strings.Join(got.Notes, "\n"), words...)
}

func (r *rig) replays(o replay.Options, want int) {
	r.t.Helper()
	all, err := replay.Replay(r.t.Context(), r.config, o, note, r.services()...)
	if err != nil || len(all) != 1 || all[0].Replayed != int64(want) {
		r.t.Fatalf("want %d replayed: %+v, %v", want, all, err)
	}
}

// refuses also fails if a replay is recorded, which comes before its first message.
func (r *rig) refuses(o replay.Options, words ...string) error {
	r.t.Helper()
	const recorded = "SELECT count(*) FROM sekali_actions WHERE action = 'replay'"
	before := testkit.Count(r.t, r.stock.db, recorded)
	all, err := replay.Replay(r.t.Context(), r.config, o, note, r.services()...)
	if !errors.Is(err, replay.ErrRefused) || testkit.Count(r.t, r.stock.db, recorded) != before {
		r.t.Fatalf("it is not refused: %+v, %v", all, err)
	}
	testkit.Says(r.t, err.Error(), words...)

	return err
}

// ranOnce waits until the orders have run, and fails unless each did so once.
func (r *rig) ranOnce(orders ...[]string) {
	r.t.Helper()
	want := slices.Sorted(slices.Values(slices.Concat(orders...)))
	testkit.Until(r.t, "all have run", func() bool { return len(r.ran()) >= len(want) })
	if got := slices.Sorted(slices.Values(r.ran())); !slices.Equal(got, want) {
		r.t.Fatalf("these ran: %q, want %q", got, want)
	}
}

// onEach runs a test on the first database, and with the tag long on all.
func onEach(t *testing.T, on func(*testing.T) connect, test func(t *testing.T, r *rig)) {
	t.Helper()
	t.Parallel()
	drivers := []string{"sqlite", "postgres", "pgx", "mysql"}
	for _, driver := range testkit.Size(drivers[:1], drivers) {
		t.Run(driver, func(t *testing.T) { test(t, newRig(t, driver, on)) })
	}
}
