//go:build long

package move

import (
	"database/sql"
	"errors"
	"fmt"
	"maps"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/ThreeDotsLabs/watermill"
	stock "github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/lib/pq"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/process"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/move/shop"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

const (
	poisonQueue = shop.Poison + "_" + shop.Name
	nothingLeft = "Left in shop: no retries, letters, events or timers"
)

var (
	handlers = []string{"stock", "invoice", "refund"}
	events   = []string{shop.Reserved, shop.Invoiced}
)

// middlewareWorld is a shop on the README's middleware, with one reader of each release.
type middlewareWorld struct {
	*world

	readers []reader
	// refunded has the orders that were also sent as refunds. It is nil while that handler is idle, and guarded by mu.
	refunded map[string]bool
}

// reader is a service with a database of its own.
type reader struct {
	*process.Process

	name string
	db   *sql.DB
}

func newMiddlewareWorld(t *testing.T) *middlewareWorld {
	w := &middlewareWorld{world: &world{t: t, dsn: testkit.NewPostgresDatabase(t), sendsCopies: true}}
	w.url = testkit.NewVirtualHost(t)
	w.programs = buildPrograms(t)
	w.channel = testkit.Channel(t, w.url)
	w.db = testkit.Pool(t, "postgres", w.dsn)
	w.exec(createEffects, "CREATE TABLE faults (subject text)")

	config := shop.FanoutConfig(w.url, shop.Name)
	poison, err := stock.NewSubscriber(config, watermill.NopLogger{})
	testkit.Must(t, err)
	testkit.Must(t, errors.Join(poison.SubscribeInitialize(shop.Poison), poison.Close()))

	config.Publish.ConfirmDelivery = true
	producer, err := stock.NewPublisher(config, watermill.NopLogger{})
	testkit.Must(t, err)
	t.Cleanup(func() { producer.Close() })
	w.publish = func(order string) error { return w.produce(producer, order) }

	return w
}

// produce sends an order, and its refund. The caller holds mu.
func (w *middlewareWorld) produce(producer message.Publisher, order string) error {
	isNew := order == w.orders[len(w.orders)-1]
	if isNew && strings.HasPrefix(order, "dead") { // it fails until the faults are deleted
		w.exec("INSERT INTO faults VALUES ('" + order + "')")
	}
	if isNew && w.refunded != nil {
		w.refunded[order] = true
	}

	err := producer.Publish("orders", message.NewMessage(order, []byte(order)))
	if err != nil || !w.refunded[order] {
		return err
	}

	return producer.Publish(shop.Refunds, message.NewMessage("refund-"+order, []byte(order)))
}

func (w *middlewareWorld) beginRefunds() {
	w.mu.Lock()
	defer w.mu.Unlock()

	w.refunded = make(map[string]bool)
}

// sent returns all orders so far, and the orders that have a refund.
func (w *middlewareWorld) sent() (orders, refunds []string) {
	w.mu.Lock()
	defer w.mu.Unlock()

	return slices.Clone(w.orders), slices.Collect(maps.Keys(w.refunded))
}

func (w *middlewareWorld) resendOrders(orders ...string) {
	w.mu.Lock()
	defer w.mu.Unlock()

	for _, order := range orders {
		testkit.Must(w.t, w.publish(order))
	}
}

func (w *middlewareWorld) startRouter(program, role, dsn string) *process.Process {
	w.t.Helper()
	p := process.Start(w.t, exec.CommandContext(w.t.Context(), program, role, dsn, w.url, w.prefix))
	p.Until(w.t, "the router runs", func() bool { return p.Out.Count(shop.Running) > 0 })

	return p
}

func (w *middlewareWorld) startShop(program string) *process.Process {
	w.t.Helper()
	return w.startRouter(program, "middleware", w.dsn)
}

func (w *middlewareWorld) startReaders() {
	for name, program := range map[string]string{"old-reader": w.old, "new-reader": w.successor} {
		dsn := testkit.NewPostgresDatabase(w.t)
		db := testkit.Pool(w.t, "postgres", dsn)
		testkit.Exec(w.t, db, createEffects)
		w.readers = append(w.readers, reader{Process: w.startRouter(program, "reader", dsn), name: name, db: db})
	}
}

func (w *middlewareWorld) depth(queue string) int { return testkit.Depth(w.t, w.channel, queue) }

// awaitBooked returns when a database has an effect of one kind for each order, and fails if it has a second one.
func (w *middlewareWorld) awaitBooked(p *process.Process, db *sql.DB, kind string, orders []string) {
	w.t.Helper()
	var booked, rows int
	p.Until(w.t, fmt.Sprintf("%d orders have the effect %q", len(orders), kind), func() bool {
		const count = "SELECT count(DISTINCT id), count(*) FROM effects WHERE kind = $1 AND id = ANY($2)"
		testkit.Must(w.t, db.QueryRow(count, kind, pq.Array(orders)).Scan(&booked, &rows))
		return booked == len(orders)
	})
	if rows != booked {
		w.t.Fatalf("%d orders have the effect %q %d times", booked, kind, rows)
	}
}

// awaitReaders returns when each reader has processed both events of each order once.
func (w *middlewareWorld) awaitReaders(running *process.Process, orders ...string) {
	w.t.Helper()
	for _, r := range w.readers {
		for _, topic := range events {
			w.awaitBooked(running, r.db, topic, orders)
		}
	}
}

// auditPhase checks the orders so far, while one instance runs. That must also recognise copies of them, whichever
// release has processed them.
func (w *middlewareWorld) auditPhase(running, replaced *process.Process) {
	w.t.Helper()
	w.auditEffects(running)

	const mostCopies = 100 // on a slow machine, more would feed the backlog that they wait for
	all, _ := w.sent()
	var orders []string
	for chunk := range slices.Chunk(all, 1+len(all)/mostCopies) {
		orders = append(orders, chunk[0])
	}

	before := len(running.Out.String())
	w.resendOrders(orders...)
	running.Until(w.t, "each copy is recognised", func() bool {
		out := running.Out.String()[before:]
		orders = slices.DeleteFunc(orders, func(order string) bool { return strings.Contains(out, "duplicate "+order+" of stock.") })
		return len(orders) == 0
	})
	w.auditEffects(running)
	w.wantGreenStatus(running, replaced)
}

// wantGreenStatus checks the status that follows an ordinary deploy. The old middleware records no shutdown, so a stopped
// instance looks alive for 30 s, and then dead. The test does not wait for that, and its many restarts would look like a
// crash loop. So it forgets the earlier instances, and lets the replaced one have run for an hour, until 45 s ago.
func (w *middlewareWorld) wantGreenStatus(running, replaced *process.Process) {
	w.t.Helper()
	isOf := func(p *process.Process) string { return fmt.Sprintf(`process ~ '/%d\M'`, p.Cmd.Process.Pid) }

	var out string
	var err error
	isGreen := testkit.Poll(testkit.Patience, func() bool { // until the instance has counted its queues' consumers again
		for _, table := range []string{"sekali_processes", "sekali_instances"} {
			w.exec("DELETE FROM "+table+" WHERE NOT "+isOf(running)+" AND NOT "+isOf(replaced),
				"UPDATE "+table+" SET seen = now() - interval '45 s' WHERE "+isOf(replaced))
		}
		w.exec("UPDATE sekali_processes SET since = now() - interval '1 h' WHERE " + isOf(replaced))

		out, err = w.sekali("status", "--broker", w.url)
		return err == nil
	})
	if !isGreen {
		w.t.Errorf("sekali status: %v\n%s", err, out)
	}
}

func (w *middlewareWorld) auditEffects(running *process.Process) {
	w.t.Helper()
	orders, refunds := w.sent()
	w.awaitBooked(running, w.db, "stock", orders)
	w.awaitBooked(running, w.db, "invoice", orders)
	w.awaitBooked(running, w.db, "refund", refunds)
	w.awaitReaders(running, orders...)

	if n := w.depth(poisonQueue); n > 0 {
		w.t.Fatalf("%d messages were poisoned", n)
	}
}

// wantMovedEventsSkipped takes an order whose events an old instance has sent, and that has had no copy yet. Its copy moves the
// stored events to the outbox, and each reader must recognise them.
func (w *middlewareWorld) wantMovedEventsSkipped(successor *process.Process, order string) {
	w.t.Helper()
	w.awaitReaders(successor, order)

	var claims []string // of each reader
	cause := order
	for i, handler := range []string{"stock", "invoice"} {
		const stored = "SELECT convert_from(body, 'UTF8')::json->0->>'uuid' FROM sekali_responses WHERE consumer = $1 AND message_key = $2"
		var event string
		testkit.Must(w.t, w.db.QueryRow(stored, handler, cause).Scan(&event))
		claims = append(claims, event+" of "+events[i])
		cause = event
	}

	w.resendOrders(order)
	for _, r := range w.readers {
		for _, claim := range claims {
			r.Until(w.t, r.name+" skips "+claim, func() bool { return r.Out.Count("duplicate "+claim+".") > 0 })
		}
	}
}

// auditEnd lets all queues run empty, so that no late copy escapes the audit. The traffic must have stopped.
func (w *middlewareWorld) auditEnd(running *process.Process) {
	w.t.Helper()
	for range events { // one event causes the next
		w.order("plain")
		w.auditEffects(running)
	}
	w.awaitStatus(nothingLeft)
	w.stop(running)

	for _, r := range w.readers {
		w.stop(r.Process)
		w.t.Logf("%s has skipped %d copies", r.name, r.Out.Count("duplicate "))
	}
	if n := w.count("sekali_dead_letters"); n != 2 {
		w.t.Errorf("%d dead letters, want one of each release", n)
	}
	w.t.Logf("%d orders, %d effects", len(w.orders), w.count("effects"))
}
