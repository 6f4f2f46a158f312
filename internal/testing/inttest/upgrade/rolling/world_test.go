//go:build long

package rolling

import (
	"database/sql"
	"fmt"
	"net/http/httptest"
	"slices"
	"strconv"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
)

const (
	waitLimit     = 2 * time.Minute
	tick          = 50 * time.Millisecond
	ordersPerTick = 3
	// maxBacklog is the number of missing effects at which the producer waits, so the load fits the machine.
	maxBacklog = 120
)

// world is one deployment, with its producer and its payment provider.
type world struct {
	*fleet

	began    time.Time
	db       *sql.DB
	channel  *amqp.Channel
	provider provider

	database database
	keeps    bool     // instances set KeepSent
	steps    []string // of each order: in its handler, through the outbox, through a timer, after a call, and in turn
	charges  []string // of each order

	cli            string // the executable of the checkout
	migratesItself bool   // a new instance migrates the tables, and not the CLI
	role           string // of the instances; empty if they run as the owner
	ownerDSN       string
	serviceDSN     string

	flags []string // of all instances
	fixes int      // that the next instance has

	loaded  bool // the producer sends orders
	orders  []string
	held    []string // orders whose change one build holds for the other
	letters int      // orders that are meant to become dead letters
	effects map[effect]signatures

	responders []string // for each HTTP request, the build that got it first
}

// newWorld makes the test parallel.
func newWorld(t *testing.T, d database, cli string) *world {
	testkit.Heavy(t)
	dsn := d.create(t)
	w := &world{
		began: time.Now(), db: testinbox.Open(t, d.driver, dsn), database: d,
		steps: []string{"ordered", "shipped", "reminded", "charged", "changed"}, charges: []string{"price", "deposit"},
		cli: cli, ownerDSN: dsn, serviceDSN: dsn,
	}
	w.fleet = &fleet{t: t, arguments: w.flagsOf, await: w.until}
	w.exec("CREATE TABLE changes (group_key TEXT, number INTEGER, place INTEGER)")
	w.exec("CREATE TABLE requests (request_key TEXT)")
	w.exec("CREATE TABLE effects (order_id TEXT, step TEXT, handled_by TEXT, written_by TEXT, relayed_by TEXT)")

	broker := testkit.NewVirtualHost(t)
	w.channel = testkit.Channel(t, broker)

	w.provider.keys = map[string]map[string]bool{}
	server := httptest.NewServer(&w.provider)
	t.Cleanup(server.Close)

	w.flags = []string{"-driver", d.driver, "-broker", broker, "-provider", server.URL}
	return w
}

func (w *world) flagsOf(b build, flags []string) []string {
	fixes := w.fixes
	if b.name == "new" { // the second fix comes with the rollback, so only the old build can finish what waits for it
		fixes = min(fixes, 1)
	}
	args := slices.Concat(w.flags, flags, []string{"-dsn", w.serviceDSN, "-build", b.name, "-fixes", strconv.Itoa(fixes)})
	if w.keeps {
		args = append(args, "-keep")
	}
	return args
}

func (w *world) stage(name string) {
	w.t.Helper()
	w.t.Logf("%4.1f s, %d orders: %s", time.Since(w.began).Seconds(), len(w.orders), name)
}

// until keeps up the load until done reports true. It fails at the first doubled effect or unexpected exit.
func (w *world) until(what string, done func() bool) {
	w.t.Helper()
	ticks, deadline := time.Tick(tick), time.Now().Add(waitLimit)

	for !done() {
		missing := w.missing(w.orders)
		if time.Now().After(deadline) {
			w.t.Fatalf("waited %s for %s; missing effects: %v", waitLimit, what, missing)
		}
		if w.loaded && len(missing) < maxBacklog {
			for range ordersPerTick {
				w.order("plain", 0)
			}
			w.publish(w.orders[len(w.orders)-1]) // this copy races with its original
		}

		<-ticks
		w.checkInstances()
		w.readEffects()
	}
}

// order sends a new order, and returns its ID. The kind says how it fails in an instance that lacks the fix.
func (w *world) order(kind string, fix int) string {
	id := fmt.Sprintf("%s-%d-%d", kind, fix, len(w.orders))
	w.orders = append(w.orders, id)
	w.publish(id)
	return id
}

func (w *world) publish(id string) {
	msg := amqp.Publishing{Headers: amqp.Table{"event_id": id}, Body: []byte(id), DeliveryMode: amqp.Persistent}
	w.must(w.channel.PublishWithContext(w.t.Context(), "", "orders", false, false, msg))
}

func (w *world) empty() bool {
	n := w.count("SELECT COUNT(*) FROM sekali_outbox_later") + w.count("SELECT COUNT(*) FROM sekali_outbox")
	n += w.count("SELECT COUNT(*) FROM sekali_queued")
	n += w.count("SELECT COUNT(*) FROM sekali_order_held")

	for _, queue := range []string{"orders", "charges", "events", "changes"} {
		for _, suffix := range []string{"", ".dlq"} {
			q, err := w.channel.QueueDeclarePassive(queue+suffix, true, false, false, false, nil)
			w.must(err)
			n += q.Messages
		}
	}
	return n == 0
}

// exec repeats the statement if it fails, because it competes with the instances for locks.
func (w *world) exec(statement string) {
	w.until(statement, func() bool {
		_, err := w.db.Exec(statement)
		if err != nil {
			w.t.Log(err)
		}
		return err == nil
	})
}

func (w *world) count(query string) int {
	w.t.Helper()
	return testkit.Count(w.t, w.db, query)
}
