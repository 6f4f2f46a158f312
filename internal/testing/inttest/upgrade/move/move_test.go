//go:build long

package move

import (
	"slices"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/process"
	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/release"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/move/shop"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// move is the replacement of one hand-wired program.
type move struct {
	on       func(*testing.T) site
	from, to string // the roles of the old program and of its successor

	// The old names of the consumers of orders and of mails. On Kafka, the prefix of the topics may come before them.
	stock, mailer string
	// collects says that the old program collects its dead letters. Otherwise it leaves that to the successor.
	collects bool
	// privateTopic says that the retries of the old program return through a topic that nothing else reads.
	privateTopic bool
}

var moves = []move{
	{from: "router.New", to: "service", on: onRabbitMQ, stock: "orders", mailer: "mails"},
	{from: "rabbit.Handle", to: "service", on: onRabbitMQ, stock: "stock", mailer: "mailer"},
	{from: "NewStack-rabbit", to: "service", on: onRabbitMQ, stock: "stock", mailer: "mailer"},
	{
		from: "NewStack-watermill-amqp", to: "sekaliamqp", on: onDeclaredQueues,
		stock: "stock", mailer: "mail", collects: true,
	},
	{from: "router.NewOn", to: "service", on: onKafka, stock: "orders.shop", mailer: "mails.shop"},
	{
		from: "NewStack-watermill-kafka", to: "draining", on: onKafka,
		stock: "stock", mailer: "mail", collects: true, privateTopic: true,
	},
}

const createEffects = "CREATE TABLE effects (kind text, id text, role text)"

func buildPrograms(t *testing.T) programs {
	return programs{
		old:       release.BuildInModule(t, release.Previous, "./testdata/handwired", "long"),
		successor: release.BuildInModule(t, release.Checkout, "./successor", "long"),
		cli:       release.CLI(t, release.Checkout),
	}
}

func TestAServiceReplacesEachHandWiredProgramUnderTraffic(t *testing.T) {
	testkit.Postgres(t)
	p := buildPrograms(t)

	for _, m := range moves {
		t.Run(m.from, func(t *testing.T) {
			testkit.Heavy(t)
			w := &world{site: m.on(t), programs: p, t: t, dsn: testkit.NewPostgresDatabase(t), sendsCopies: true}
			w.db = testkit.Pool(t, "postgres", w.dsn)
			w.exec(createEffects)
			w.start(w.old, "migrate").AwaitSuccess(t)

			w.replace(m)
			t.Logf("%d orders, %d effects", len(w.orders), w.count("effects"))
		})
	}
}

func (w *world) replace(m move) {
	w.t.Log("the old program leaves claims, timers, a retry and a dead letter")
	old := w.start(w.old, m.from)
	w.awaitQueue(old)
	first := w.order("plain")
	stopTraffic := w.traffic()
	defer stopTraffic()
	w.awaitWork(old, shop.Old)
	w.leaveFailures(old, m)

	if m.privateTopic {
		w.wantRefusalOfPrivateTopic()
	}

	w.t.Log("both run side by side, and the old program can restart")
	successor := w.start(w.successor, m.to)
	w.awaitWork(successor, shop.New)
	w.awaitWork(old, shop.Old)
	w.stop(old)
	old = w.start(w.old, m.from)
	w.awaitWork(old, shop.Old)

	w.t.Log("the old program runs alone again, and ends with a retry, a dead letter and an unsent event")
	w.stop(successor)
	w.leaveFailures(old, m)
	w.stop(old)
	w.start(w.old, "produce").AwaitSuccess(w.t)

	w.t.Log("the successor finishes that work")
	successor = w.start(w.successor, m.to)
	w.awaitWork(successor, shop.New)
	stopTraffic()
	w.orders = append(w.orders, "unsent")
	w.redrive(successor)
	w.audit(successor)

	if m.privateTopic {
		w.t.Log("the handler of the private topic is removed")
		w.stop(successor)
		successor = w.start(w.successor, "drained")
	}

	w.t.Log("it recognises a copy of every order")
	w.resend(successor, m, first)
	w.stop(successor)
}

// awaitQueue returns when RabbitMQ has the queue of orders, which the old program may have to declare.
func (w *world) awaitQueue(old *process.Process) {
	if w.channel == nil {
		return
	}

	old.Until(w.t, "the queue of orders", func() bool { return slices.Contains(testkit.Queues(w.t, w.url), "orders") })
}

// awaitWork returns when each handler of a build has processed further messages.
func (w *world) awaitWork(p *process.Process, build string) {
	w.t.Helper()
	w.awaitEffects(p, build, "stock", "confirmation")
}

// awaitEffects returns when a build has written further effects of each kind.
func (w *world) awaitEffects(p *process.Process, build string, kinds ...string) {
	w.t.Helper()
	for _, kind := range kinds {
		effects := "effects WHERE kind = '" + kind + "' AND role = '" + build + "'"
		before := w.count(effects)
		p.Until(w.t, "further "+effects, func() bool { return w.count(effects) >= before+3 })
	}
}

// failOrders sends an order that the old program retries, and one that becomes its dead letter. No successor may run.
func (w *world) failOrders(old *process.Process) (dead string) {
	w.t.Helper()
	retry := w.order("retry")
	dead = w.order("dead")
	old.Until(w.t, "both orders have failed", func() bool {
		return old.Out.Count("failed "+retry+".") > 0 && old.Out.Count("failed "+dead+".") > 0
	})

	return dead
}

func (w *world) leaveFailures(old *process.Process, m move) {
	w.t.Helper()
	dead := w.failOrders(old)
	w.awaitWork(old, shop.Old)

	if m.collects {
		w.await("sekali_dead_letters WHERE message_key = '"+dead+"'", 1)
	}
}

// wantRefusalOfPrivateTopic starts a successor that would never read the waiting retries.
func (w *world) wantRefusalOfPrivateTopic() {
	refused := w.start(w.successor, "forgetful")
	testkit.Until(w.t, "the start is refused", func() bool { return !refused.Alive() })
	if refused.Cmd.ProcessState.Success() {
		w.t.Error("the refused program has exited with status 0")
	}
	testkit.Says(w.t, refused.Log.String(), w.prefix+"stock", "Config.Alongside")
}

// redrive sends the two dead letters of the old program with one command.
func (w *world) redrive(successor *process.Process) {
	w.t.Helper()
	successor.Until(w.t, "both dead letters are collected", func() bool {
		return w.count("sekali_dead_letters WHERE state = 'waiting' AND message_key LIKE 'dead-%'") == 2
	})

	w.change("dlq", "redrive", "--all", "--yes")
}

// audit lets time pass until each order has its three effects, and fails if it has more.
func (w *world) audit(successor *process.Process) {
	w.t.Helper()
	want := 3 * len(w.orders)
	successor.Until(w.t, "each order has its effects", func() bool {
		w.exec("UPDATE sekali_outbox_later SET send_at = created_at WHERE send_at > now()",
			"UPDATE sekali_queued SET due_at = created_at WHERE holder = '' AND due_at > now()")
		waiting := w.count("sekali_outbox_later") + w.count("sekali_outbox") + w.count("sekali_queued")
		return waiting == 0 && w.count("(SELECT DISTINCT kind, id FROM effects) e") == want
	})

	left := w.count("sekali_outbox_aside") + w.count("sekali_dead_letters WHERE state = 'waiting'")
	if got := w.count("effects"); got != want || left > 0 {
		w.t.Fatalf("%d effects, want %d; %d messages wait for an operator", got, want, left)
	}
}

// resend sends each order again, and wants the successor to skip it under the old name of its consumer. The claim of one
// order is gone, as after a restore, so its handler must derive the event ID that the old program did.
func (w *world) resend(successor *process.Process, m move, restored string) {
	w.t.Helper()
	var event string
	testkit.Must(w.t, w.db.QueryRow("SELECT event_id FROM sekali_sent WHERE payload = $1", []byte("confirmation "+restored)).Scan(&event))
	w.exec("DELETE FROM effects WHERE kind = 'stock' AND id = '"+restored+"'",
		"DELETE FROM processed_messages WHERE message_key = '"+restored+"'")

	before := len(successor.Out.String())
	missing := []string{event + " of " + m.mailer}
	for _, id := range w.orders {
		if id == "unsent" { // the outbox has published it, without the producer's type
			continue
		}

		testkit.Must(w.t, w.publish(id))
		if id != restored {
			missing = append(missing, id+" of "+m.stock)
		}
	}

	successor.Until(w.t, "each copy is recognised", func() bool {
		out := strings.ReplaceAll(successor.Out.String()[before:], " of "+w.prefix, " of ")
		missing = slices.DeleteFunc(missing, func(claim string) bool { return strings.Contains(out, "duplicate "+claim+".") })
		return len(missing) == 0
	})
	w.audit(successor)
}
