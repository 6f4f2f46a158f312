//go:build long

package sdktest

import (
	"database/sql"
	"errors"
	"flag"
	"fmt"
	"net/http/httptest"
	"os/exec"
	"sync"
	"testing"
	"time"

	_ "github.com/lib/pq"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/process"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

var waitLimit = flag.Duration("wait", 10*time.Minute, "limit of each wait")

// world is one deployment, with its producer, its provider and its operator.
type world struct {
	t        *testing.T
	db       *sql.DB
	conn     *amqp.Connection
	channel  *amqp.Channel
	provider *provider
	flags    []string
	orders   []string
	resolved int // by the operator
}

func newWorld(t *testing.T, sdk string) *world {
	w := &world{t: t, provider: newProvider(sdk)}
	dsn, broker := testkit.NewPostgresDatabase(t), testkit.NewVirtualHost(t)

	var err error
	w.db = testkit.Pool(t, "postgres", dsn)
	_, err = w.db.Exec("CREATE TABLE payments (id TEXT)")
	w.must(err)

	w.conn = testkit.Dial(t, broker)
	w.channel, err = w.conn.Channel()
	w.must(err)

	server := httptest.NewServer(w.provider)
	t.Cleanup(server.Close)
	w.flags = []string{"-sdk", sdk, "-dsn", dsn, "-broker", broker, "-provider", server.Listener.Addr().String()}
	return w
}

// start runs an instance, waits until the queue has a consumer, and returns what sends it SIGKILL.
func (w *world) start(executable string) (kill func()) {
	p := process.Start(w.t, exec.Command(executable, w.flags...))
	kill = sync.OnceFunc(func() {
		p.Kill()
		if p.Cmd.ProcessState.Exited() {
			w.t.Errorf("an instance has ended by itself, with %s", p.Cmd.ProcessState)
		}
	})
	w.t.Cleanup(kill)

	w.until("a consumer", func() bool { return w.queue("charges").Consumers > 0 })
	return kill
}

// queue returns the zero value if the queue does not exist yet.
func (w *world) queue(name string) amqp.Queue {
	channel, err := w.conn.Channel()
	w.must(err)
	defer channel.Close()

	q, _ := channel.QueueDeclarePassive(name, true, false, false, false, nil)
	return q
}

func (w *world) order(n int) {
	for range n {
		order := fmt.Sprintf("order-%d", len(w.orders))
		w.orders = append(w.orders, order)
		w.publish(order)
	}
}

func (w *world) publish(order string) {
	msg := amqp.Publishing{Headers: amqp.Table{"event_id": order}, Body: []byte(order)}
	w.must(w.channel.PublishWithContext(w.t.Context(), "", "charges", false, false, msg))
}

// until fails at the first double charge.
func (w *world) until(what string, done func() bool) {
	w.t.Helper()

	for ticks, deadline := time.Tick(100*time.Millisecond), time.Now().Add(*waitLimit); !done(); <-ticks {
		w.checkCharges(0)
		if time.Now().After(deadline) {
			open, err := w.ledger().List(w.t.Context(), calls.Filter{State: "open", Limit: 3})
			w.t.Fatalf("waited %s for %s; %d calls unfinished, such as %+v (%v)", *waitLimit, what, w.unfinished(), open, err)
		}
	}
}

func (w *world) checkCharges(least int) {
	w.t.Helper()
	for _, order := range w.orders {
		if n, history := w.provider.statement(order); n < least || n > 1 {
			w.t.Fatalf("%s was charged %d times: %q", order, n, history)
		}
	}
}

func (w *world) ledger() *calls.Ledger {
	ledger, err := calls.Open(w.t.Context(), w.db)
	w.must(err)
	return ledger
}

// operate replaces a dead letter by a copy of its order if the call was not made, or after it has resolved an uncertain
// call by the provider's statement. Any other dead letter stays unpaid.
func (w *world) operate(ledger *calls.Ledger, letters *dlq.Letters) {
	note := inbox.Note{Who: "operator", Why: "the provider's statement"}

	var waiting []*dlq.Letter
	for letter, err := range letters.Each(w.t.Context(), dlq.Filter{Queue: "charges"}, dlq.OldestFirst) {
		w.must(err)
		waiting = append(waiting, letter)
	}

	for _, letter := range waiting {
		order := string(letter.Message.Body)
		found, err := ledger.List(w.t.Context(), calls.Filter{Key: order})
		w.must(err)
		if len(found) > 0 {
			w.until("the call's deadline", func() bool { return time.Now().After(found[0].Until) })
		}
		charges, _ := w.provider.statement(order)

		switch {
		case len(found) == 0, found[0].State == "open" && found[0].First.IsZero(): // not made
		case found[0].State != "uncertain":
			continue
		case charges > 0:
			err = ledger.ResolveMade(w.t.Context(), found[0].ID, []byte(paymentID(order)), note)
		default:
			err = ledger.ResolveNotMade(w.t.Context(), found[0].ID, note)
		}
		if errors.Is(err, calls.ErrNotUncertain) { // since List, a copy has repeated the call under its key
			continue
		}
		w.must(err)
		w.resolved++

		_, err = letters.Discard(w.t.Context(), dlq.Filter{IDs: []int64{letter.ID}}, note)
		w.must(err)
		w.publish(order)
	}
}

// finish checks that each order ends with one charge, one recorded payment and no open call.
func (w *world) finish() {
	w.t.Helper()
	ledger := w.ledger()
	letters, err := dlq.Open(w.t.Context(), w.db, dlq.Config{})
	w.must(err)

	w.until("all payments", func() bool {
		w.operate(ledger, letters)
		return w.count("payments") >= len(w.orders)
	})

	w.checkCharges(1)
	rows, distinct := w.count("payments"), w.count("(SELECT DISTINCT id FROM payments WHERE id LIKE 'payment-of-%') p")
	if rows != len(w.orders) || distinct != rows || w.unfinished() > 0 {
		w.t.Fatalf("%d orders: %d payments, %d distinct, %d calls unfinished", len(w.orders), rows, distinct, w.unfinished())
	}
	w.t.Logf("%d orders charged once; the operator resolved %d calls", rows, w.resolved)
}

func (w *world) unfinished() int { return w.count("sekali_calls WHERE state <> 'done'") }

func (w *world) count(from string) (n int) {
	w.must(w.db.QueryRow("SELECT count(*) FROM " + from).Scan(&n))
	return n
}

func (w *world) must(err error) { w.t.Helper(); testkit.Must(w.t, err) }
