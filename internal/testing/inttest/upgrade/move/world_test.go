//go:build long

package move

import (
	"crypto/rand"
	"database/sql"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	_ "github.com/lib/pq"
	amqp "github.com/rabbitmq/amqp091-go"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/process"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/kafkakit"
)

// site is a broker with the shop's topics.
type site struct {
	url, prefix string
	stock       string // the consumer's name
	publish     func(order, lane string) error
}

func onRabbitMQ(t *testing.T) site {
	url := testkit.NewVirtualHost(t)
	ch := testkit.Channel(t, url)
	testkit.Declare(t, ch, nil, "orders", "orders.dlq", "mails", "mails.dlq")

	return site{url: url, stock: "orders", publish: func(order, lane string) error {
		headers := amqp.Table{"lane": lane, "version": int32(1)}
		if strings.HasPrefix(order, "plain") { // the message-id is the key, even beside a UUID
			headers["_watermill_message_uuid"] = rand.Text()
		}
		return ch.PublishWithContext(t.Context(), "", "orders", true, false,
			amqp.Publishing{MessageId: order, Type: "order", Headers: headers, Body: []byte(order)})
	}}
}

func onKafka(t *testing.T) site {
	url := testkit.KafkaURL(t)
	client := kafkakit.Client(t, url, kgo.RecordPartitioner(kgo.StickyKeyPartitioner(nil)))
	prefix := "move-" + rand.Text() + "-"
	for _, topic := range []string{"orders", "stock", "stock.dlq", "mails"} {
		kafkakit.CreateTopic(t, client, prefix+topic, 2)
	}

	return site{url: url, prefix: prefix, stock: "stock", publish: func(order, lane string) error {
		headers := []kgo.RecordHeader{{Key: "_watermill_message_uuid", Value: []byte(order)}, {Key: "lane", Value: []byte(lane)}}
		record := &kgo.Record{Topic: prefix + "orders", Key: []byte(lane), Value: []byte(order), Headers: headers}
		return client.ProduceSync(t.Context(), record).FirstErr()
	}}
}

// programs are paths of executables.
type programs struct{ stack, service, cli string }

type world struct {
	site
	programs

	t   *testing.T
	dsn string
	db  *sql.DB

	mu     sync.Mutex
	orders []string
}

func newWorld(t *testing.T, at site, p programs) *world {
	w := &world{site: at, programs: p, t: t, dsn: testkit.NewPostgresDatabase(t)}
	w.db = testkit.Pool(t, "postgres", w.dsn)
	w.exec("CREATE TABLE effects (kind text, id text, role text)", "CREATE TABLE faults (subject text, permanent bool)")
	w.start(p.stack, "migrate").AwaitSuccess(t)

	return w
}

func (w *world) exec(statements ...string) { testkit.Exec(w.t, w.db, statements...) }

func (w *world) count(from string) int { return testkit.Count(w.t, w.db, "SELECT count(*) FROM "+from) }

func (w *world) await(from string, atLeast int) {
	w.t.Helper()
	testkit.Until(w.t, fmt.Sprint(atLeast, " rows in ", from), func() bool { return w.count(from) >= atLeast })
}

func (w *world) start(program, role string) *process.Process {
	return process.Start(w.t, exec.CommandContext(w.t.Context(), program, role, w.dsn, w.url, w.prefix))
}

func (w *world) stop(p *process.Process) {
	w.t.Helper()
	testkit.Must(w.t, p.Stdin.Close())
	p.AwaitSuccess(w.t)
}

func (w *world) sekali(args ...string) (string, error) {
	out, err := exec.CommandContext(w.t.Context(), w.cli, append(args, "--inbox", "shop="+w.dsn)...).CombinedOutput()
	return string(out), err
}

func (w *world) change(args ...string) {
	w.t.Helper()
	if out, err := w.sekali(append(args, "--who", "test", "--why", "moving")...); err != nil {
		w.t.Fatalf("sekali %q: %v\n%s", args, err, out)
	}
}

// order sends a new order, and returns its ID. The kinds "retry" and "dead" fail until the faults are deleted.
func (w *world) order(kind, lane string) string {
	w.mu.Lock()
	defer w.mu.Unlock()

	id := fmt.Sprint(kind, "-", len(w.orders))
	w.orders = append(w.orders, id)
	if kind == "retry" || kind == "dead" {
		w.exec(fmt.Sprintf("INSERT INTO faults VALUES ('%s', %t)", id, kind == "dead"))
	}
	if lane == "" {
		lane = id
	}
	if err := w.publish(id, lane); err != nil {
		w.t.Error(err)
	}

	return id
}

// traffic sends orders until stop is called.
func (w *world) traffic() (stop func()) {
	done := make(chan struct{})
	var sending sync.WaitGroup
	sending.Go(func() {
		for tick := time.Tick(100 * time.Millisecond); ; {
			select {
			case <-done:
				return
			case <-tick:
				w.order("plain", "")
			}
		}
	})

	return sync.OnceFunc(func() {
		close(done)
		sending.Wait()
	})
}

// audit lets time pass until each order has its three effects, and fails if it has more.
func (w *world) audit() {
	w.t.Helper()
	want := 3 * len(w.orders)
	testkit.Until(w.t, "each order has its effects", func() bool {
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

// resend sends each order again to the only instance. The claim of one order is gone, as after a restore, so its
// handler must derive the event ID that the other version did.
func (w *world) resend(p *process.Process, restored string) {
	w.t.Helper()
	var event string
	testkit.Must(w.t, w.db.QueryRow("SELECT event_id FROM sekali_sent WHERE payload = $1 AND event_id NOT LIKE 'reminder%'",
		[]byte(restored)).Scan(&event))
	w.exec("DELETE FROM effects WHERE kind = 'stock' AND id = '"+restored+"'",
		"DELETE FROM processed_messages WHERE message_key = '"+restored+"'")

	before := len(p.Out.String())
	missing := []string{event + " of mail"}
	for _, id := range w.orders {
		testkit.Must(w.t, w.publish(id, id))
		if id != restored {
			missing = append(missing, id+" of "+w.stock)
		}
	}
	p.Until(w.t, "each copy is recognised", func() bool {
		out := p.Out.String()[before:]
		missing = slices.DeleteFunc(missing, func(claim string) bool { return strings.Contains(out, "duplicate "+claim+".") })
		return len(missing) == 0
	})
	w.audit()
}
