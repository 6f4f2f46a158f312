//go:build long

package move

import (
	"crypto/rand"
	"database/sql"
	"fmt"
	"os/exec"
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
	publish     func(order string) error
	channel     *amqp.Channel // nil on Kafka
}

// onRabbitMQ leaves it to the old program to declare the queues.
func onRabbitMQ(t *testing.T) site {
	url := testkit.NewVirtualHost(t)
	producer := testkit.Channel(t, url)

	return site{url: url, channel: testkit.Channel(t, url), publish: func(order string) error {
		headers := amqp.Table{"version": int32(1)}
		if strings.HasPrefix(order, "plain") { // the message-id is the key, even beside a UUID
			headers["_watermill_message_uuid"] = rand.Text()
		}
		return producer.PublishWithContext(t.Context(), "", "orders", true, false,
			amqp.Publishing{MessageId: order, Type: "order", Headers: headers, Body: []byte(order)})
	}}
}

// onDeclaredQueues has the queues of watermill-amqp, and their dead letter queues.
func onDeclaredQueues(t *testing.T) site {
	at := onRabbitMQ(t)
	testkit.Declare(t, at.channel, nil, "orders", "orders.dlq", "mails", "mails.dlq")

	return at
}

func onKafka(t *testing.T) site {
	url := testkit.KafkaURL(t)
	client := kafkakit.Client(t, url, kgo.RecordPartitioner(kgo.StickyKeyPartitioner(nil)))
	prefix := "move-" + rand.Text() + "-"
	for _, topic := range []string{"orders", "stock", "stock.dlq", "mails"} {
		kafkakit.CreateTopic(t, client, prefix+topic, 2)
	}

	return site{url: url, prefix: prefix, publish: func(order string) error {
		id := []byte(order)
		headers := []kgo.RecordHeader{{Key: "_watermill_message_uuid", Value: id}, {Key: "event_id", Value: id}}
		record := &kgo.Record{Topic: prefix + "orders", Key: id, Value: id, Headers: headers}
		return client.ProduceSync(t.Context(), record).FirstErr()
	}}
}

// programs are paths of executables.
type programs struct{ old, successor, cli string }

// world is one deployment, with its producer.
type world struct {
	site
	programs

	t   *testing.T
	dsn string  // of PostgreSQL or Redis
	db  *sql.DB // nil with Redis

	sendsCopies bool // the traffic repeats earlier orders

	mu     sync.Mutex
	orders []string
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
	if w.db != nil {
		args = append(args, "--inbox", "shop="+w.dsn)
	}

	out, err := exec.CommandContext(w.t.Context(), w.cli, args...).CombinedOutput()
	return string(out), err
}

func (w *world) mustRun(args ...string) {
	w.t.Helper()
	if out, err := w.sekali(args...); err != nil {
		w.t.Fatalf("sekali %q: %v\n%s", args, err, out)
	}
}

func (w *world) change(args ...string) {
	w.t.Helper()
	w.mustRun(append(args, "--who", "test", "--why", "moving")...)
}

// order sends a new order, and returns its ID, which begins with the kind.
func (w *world) order(kind string) string {
	w.mu.Lock()
	defer w.mu.Unlock()

	id := fmt.Sprint(kind, "-", len(w.orders))
	w.orders = append(w.orders, id)
	if err := w.publish(id); err != nil {
		w.t.Error(err)
	}

	return id
}

// repeatOrder sends a copy of an earlier order after every second one, unless that order is meant to fail. RabbitMQ serves
// two instances in turn, so with a copy after each order, one of them would get only copies.
func (w *world) repeatOrder() {
	w.mu.Lock()
	defer w.mu.Unlock()

	id := w.orders[len(w.orders)/2]
	if len(w.orders)%2 == 1 || !strings.HasPrefix(id, "plain") {
		return
	}
	if err := w.publish(id); err != nil {
		w.t.Error(err)
	}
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
				w.order("plain")
				if w.sendsCopies {
					w.repeatOrder()
				}
			}
		}
	})

	return sync.OnceFunc(func() {
		close(done)
		sending.Wait()
	})
}
