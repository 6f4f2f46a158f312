package main

import (
	"context"
	"errors"
	"os"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/cmd/sekali/internal/source"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/rabbit"
)

func TestMain(m *testing.M) {
	// Tests that need the command as a process run this binary again.
	if os.Getenv("SEKALI_TEST_COMMAND") != "" {
		main()
	}
	os.Exit(m.Run())
}

// desk is a service with its queue on a broker, and the operator's command.
type desk struct {
	*shop

	url     string
	queue   string
	channel *amqp.Channel
	stop    func()          // the service
	retries []time.Duration // steps of its retry queues
	stamp   time.Time       // of published messages

	mu   sync.Mutex
	bad  bool
	runs map[string]int
}

// newDesk starts a service whose handler fails for orders until fix is called.
func newDesk(t *testing.T, p place) *desk {
	t.Helper()
	d := &desk{shop: newShop(t, p), url: testkit.NewVirtualHost(t), queue: "orders.stock", bad: true, runs: make(map[string]int)}
	d.env = append(d.env, "SEKALI_AMQP_URL="+d.url)
	d.channel = testkit.Channel(t, d.url)
	var err error
	if d.stop, err = d.start(d.queue); err != nil {
		t.Fatal(err)
	}
	return d
}

// start runs the service on a queue, until stop is called or the test ends. Its consumer has the
// name of the first queue.
func (d *desk) start(queue string) (stop func(), err error) {
	d.t.Helper()
	src := d.connect()
	box, err := src.Inbox(context.Background(), d.db, source.Options{Strict: true, Logger: silent.Logger})
	testkit.Must(d.t, err)
	svc, err := router.New(d.url, box, router.Config{
		Topology: &rabbit.Topology{RetrySteps: append([]time.Duration{}, d.retries...)}, Concurrency: 4, CloseTimeout: 30 * time.Second, Logger: silent.Logger,
		Stack: middleware.StackConfig{Config: middleware.Config{Consumer: d.queue}},
	})
	if err == nil {
		err = svc.Handle(queue, d.handle)
	}
	testkit.Must(d.t, err)
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- svc.Run(ctx) }()
	stop = sync.OnceFunc(func() {
		cancel()
		if err := <-ended; err != nil {
			d.t.Error(err)
		}
	})
	select {
	case <-svc.Watermill().Running():
		d.t.Cleanup(stop)
		return stop, nil
	case err := <-ended:
		cancel()
		return nil, err
	case <-time.After(patience):
		cancel()
		d.t.Fatal("the service does not start")
		return nil, nil
	}
}

// retried starts the service anew, with a message that waits for its retry for an hour. It returns the queue where.
func (d *desk) retried() (retry string, stop func()) {
	d.t.Helper()
	d.stop()
	d.retries = []time.Duration{time.Hour}
	stop, err := d.start(d.queue)
	testkit.Must(d.t, err)
	retry = d.queue + ".retry.1h"
	d.publish(d.queue, "retry-1", "x")
	d.until("it waits for its retry", func() bool { return d.depth(retry) == 1 })
	return retry, stop
}

func (d *desk) handle(msg *message.Message) error {
	claim, _ := inbox.Current(msg.Context())
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.bad && strings.HasPrefix(claim.Key, "order-") {
		return inbox.Permanent(errors.New("no such item 4711"))
	}
	if d.bad && strings.HasPrefix(claim.Key, "retry-") {
		return errors.New("the carrier is away")
	}
	if d.bad && strings.HasPrefix(claim.Key, "cart-") {
		panic("the cart has no items")
	}
	d.runs[claim.Key]++
	return nil
}

func (d *desk) fix() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.bad = false
}

// handled returns how often the handler succeeded for a key.
func (d *desk) handled(key string) int {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.runs[key]
}

// publish to a queue, with an event_id.
func (d *desk) publish(queue, key, body string) {
	d.t.Helper()
	headers := amqp.Table{"count": int64(7), "secret\x1b[2J": []byte{1, 2}}
	if key != "" {
		headers["event_id"] = key
	}
	err := d.channel.PublishWithContext(d.t.Context(), "", queue, true, false,
		amqp.Publishing{DeliveryMode: amqp.Persistent, MessageId: key, ContentType: "application/json", Timestamp: d.stamp, Headers: headers, Body: []byte(body)})
	testkit.Must(d.t, err)
}

func (d *desk) declare(queue string) {
	d.t.Helper()
	testkit.Declare(d.t, d.channel, amqp.Table{"x-queue-type": "quorum"}, queue)
}

func (d *desk) depth(queue string) int {
	d.t.Helper()
	return testkit.Depth(d.t, d.channel, queue)
}

// until waits for a condition.
func (d *desk) until(what string, condition func() bool) {
	d.t.Helper()
	testkit.Until(d.t, what, condition)
}

// letters makes n letters of messages that fail, and collects them.
func (d *desk) letters(n int) {
	d.t.Helper()
	for i := range n {
		if i%10 == 9 { // if all messages die, the consumer pauses
			d.publish(d.queue, "good-"+strconv.Itoa(i), "x")
		}
		d.publish(d.queue, "order-"+strconv.Itoa(i+1), `{"order":`+strconv.Itoa(i+1)+`}`)
	}
	d.until("the letters are in the DLQ", func() bool { return d.depth(d.queue+".dlq") == n })
	d.collect(d.queue+".dlq", n)
}

func (d *desk) collect(dlq string, n int) {
	d.t.Helper()
	line := d.call("dlq", "collect", dlq, "--until-empty", "--json", "--yes").wants(exitDone, "collecting from").line()
	if line["collected"] != float64(n) || line["left"] != 0.0 {
		d.t.Fatalf("collected %v, want %d", line, n)
	}
}

// count of letters.
func (d *desk) count(args ...string) int {
	d.t.Helper()
	line := d.call(append([]string{"dlq", "count", "--json"}, args...)...).wants(exitDone).line()
	n, _ := line["count"].(float64)
	return int(n)
}

// processed waits until the inbox has claims of all these keys.
func (d *desk) processed(keys ...string) {
	d.t.Helper()
	for _, key := range keys {
		d.until(key+" is processed", func() bool { return d.claimed(d.queue, key) })
	}
}
