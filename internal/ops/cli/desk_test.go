package cli

import (
	"context"
	"errors"
	"os"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

func TestMain(m *testing.M) {
	// Tests that need the command as a process run this binary again.
	if os.Getenv("SEKALI_TEST_COMMAND") != "" {
		os.Exit(Main(""))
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
	delays  []time.Duration // of its retries, or nil for the default
	stamp   time.Time       // of published messages

	book func(ctx context.Context, order []byte) ([]byte, error) // the service's call, see courier

	mu   sync.Mutex
	bad  bool
	runs map[string]int
}

// newDesk starts a service whose handler fails for orders until fix is called.
func newDesk(t *testing.T, p place) *desk {
	t.Helper()
	d := newEmptyDesk(t, p)
	d.restart()

	return d
}

// newEmptyDesk has a database and a virtual host, and no consumer.
func newEmptyDesk(t *testing.T, p place) *desk {
	t.Helper()
	d := &desk{shop: newShop(t, p), url: testkit.NewVirtualHost(t), queue: "orders.stock", bad: true, runs: make(map[string]int)}
	d.env = append(d.env, "SEKALI_AMQP_URL="+d.url)
	d.channel = testkit.Channel(t, d.url)

	return d
}

// restart starts the service, after it has stopped the running instance if there is one.
func (d *desk) restart() {
	d.t.Helper()
	if d.stop != nil {
		d.stop()
	}

	var err error
	d.stop, err = d.start(d.queue)
	testkit.Must(d.t, err)
}

// start runs the service on a queue, until stop is called or the test ends. Its consumer has the name of the first queue.
func (d *desk) start(queue string) (stop func(), err error) {
	d.t.Helper()
	d.connect()
	config := service.Config{Name: "sekali", Migrate: true, Concurrency: 4, Logger: silent.Logger}
	config.Router.Stack.Delays = d.delays
	if queue != d.queue {
		config.Router.Stack.Consumer = d.queue
	}
	app, err := service.Open(d.t.Context(), d.database(d.db), d.url, config)
	testkit.Must(d.t, err)

	if queue != "" {
		service.Handle(app, service.Topic[[]byte]{Name: queue}, d.handle, service.Options{})
	}
	if d.book != nil {
		requests := service.Topic[[]byte]{Name: "courier.book"}
		answers := service.Topic[[]byte]{Name: "courier.answered", ConsumerDeclares: true}
		service.HandleCall(app, requests, answers, d.book, service.CallConfig{Timeout: 200 * time.Millisecond}, service.Options{})
	}

	if err := app.Start(d.t.Context()); err != nil {
		return nil, errors.Join(err, app.Close())
	}
	stop = sync.OnceFunc(func() {
		if err := errors.Join(app.Stop(context.Background()), app.Close()); err != nil {
			d.t.Error(err)
		}
	})
	d.t.Cleanup(stop)
	d.until("the service is ready", func() bool { return app.Ready() == nil })

	return stop, nil
}

func (d *desk) handle(ctx context.Context, _ []byte) error {
	claim, _ := inbox.Current(ctx)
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

// letters makes n dead letters of messages that fail.
func (d *desk) letters(n int) {
	d.t.Helper()
	for i := range n {
		if i%10 == 9 { // if all messages die, the consumer pauses
			d.publish(d.queue, "good-"+strconv.Itoa(i), "x")
		}
		d.publish(d.queue, "order-"+strconv.Itoa(i+1), `{"order":`+strconv.Itoa(i+1)+`}`)
	}
	d.awaitLetters(n)
}

// publishOrders publishes n messages in a row that fail.
func (d *desk) publishOrders(n int) {
	d.t.Helper()
	for i := range n {
		d.publish(d.queue, "order-"+strconv.Itoa(i+1), `{"order":`+strconv.Itoa(i+1)+`}`)
	}
}

// awaitLetters returns when n letters wait in the table, to which the service's collector moves them.
func (d *desk) awaitLetters(n int) {
	d.t.Helper()
	d.until(strconv.Itoa(n)+" letters wait", func() bool { return d.waitingLetters() == n })
}

func (d *desk) waitingLetters() int {
	d.t.Helper()
	return testkit.Count(d.t, d.db, "SELECT count(*) FROM sekali_dead_letters WHERE state = 'waiting'")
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
