package dlq_test

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/inboxtest"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

// brokerRig is a rig with a virtual host, in which a service can run.
type brokerRig struct {
	*rig

	url  string
	raw  *amqp.Channel
	conn *rabbit.Connection
	pub  *rabbit.Publisher

	mu      sync.Mutex
	effects map[string]int
	broken  atomic.Bool
}

func newBroker(t *testing.T, c dlq.Config) *brokerRig {
	t.Helper()
	b := &brokerRig{rig: newRig(t, databases[3], c), url: testkit.NewVirtualHost(t), effects: map[string]int{}}
	b.raw = testkit.Channel(t, b.url)
	var err error
	b.conn, err = rabbit.NewConnection(b.url, rabbit.ConnectionConfig{})
	b.must(err)
	t.Cleanup(func() { _ = b.conn.Close() })
	b.pub, err = rabbit.NewPublisher(b.conn, rabbit.PublisherConfig{})
	b.must(err)
	t.Cleanup(func() { _ = b.pub.Close() })
	return b
}

// handle is the handler of all services. It counts effects by queue and body.
func (b *brokerRig) handle(ctx context.Context, body []byte) error {
	if b.broken.Load() {
		return inbox.Permanent(errors.New("no stock"))
	}
	if _, err := inbox.Tx(ctx); err != nil {
		return err
	}
	claim, _ := inbox.Current(ctx)
	b.mu.Lock()
	defer b.mu.Unlock()
	b.effects[claim.Consumer+" "+string(body)]++
	return nil
}

func (b *brokerRig) effect(name string) int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.effects[name]
}

// serve runs a service on queues. It declares them, and moves their dead letters to the rig's table.
func (b *brokerRig) serve(queues ...string) {
	b.Helper()
	config := service.Config{Name: "warehouse", Migrate: true, Concurrency: 2, Logger: b.log.Logger()}
	app, err := service.Open(b.Context(), sqliteinbox.Database(b.db, sqliteinbox.Config{}), b.url, config)
	b.must(err)
	b.Cleanup(func() { b.must(app.Close()) })

	for _, queue := range queues {
		service.Handle(app, service.Topic[[]byte]{Name: queue}, b.handle, service.Options{})
	}
	testkit.Serve(b, app)
}

func (b *brokerRig) publish(exchange, key string, p amqp.Publishing) {
	b.Helper()
	p.DeliveryMode = amqp.Persistent
	b.must(b.raw.PublishWithContext(b.Context(), exchange, key, false, false, p))
}

func (b *brokerRig) eventually(what string, f func() bool) {
	b.Helper()
	if !testkit.Poll(patience, f) {
		b.Fatalf("did not happen in %s: %s\n%s", patience, what, b.log)
	}
}

func (b *brokerRig) ready(name string) int {
	b.Helper()
	q, err := b.raw.QueueDeclarePassive(name, true, false, false, false, nil)
	b.must(err)
	return q.Messages
}

func (b *brokerRig) send(c dlq.RedriveConfig) dlq.Run {
	b.Helper()
	run, err := b.letters.Redrive(b.Context(), b.pub.ToQueues(), c)
	b.must(err)
	return run
}

func TestLettersGoFromTheQueueToTheTableAndBackOnRabbitMQ(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	b := newBroker(t, dlq.Config{})
	b.serve("stock")
	b.broken.Store(true)
	const n = 12 // after 20 dead letters in a row, the consumer would pause
	for i := range n {
		b.publish("", "stock", amqp.Publishing{
			MessageId: fmt.Sprintf("m%d", i), Body: fmt.Appendf(nil, "body-%d", i), Timestamp: time.Now(), Expiration: "600000",
			Headers: amqp.Table{"n": int64(i), "list": amqp.Table{"a": []any{int32(1), nil}}},
		})
	}
	b.eventually("all are collected", func() bool { return b.count(dlq.Filter{States: []dlq.State{dlq.Waiting}}) == n })
	plan, err := b.letters.Plan(t.Context(), all())
	b.must(err)
	if plan.Sent != n || b.ready("stock") != 0 {
		t.Fatalf("%+v", plan)
	}
	// The handler still fails, so all messages come back as the same letters.
	c := all()
	c.KeepGoing = true
	if run := b.send(c); run.Sent != n {
		t.Errorf("%+v", run.Counts)
	}
	b.eventually("all are back", func() bool { return b.count(dlq.Filter{States: []dlq.State{dlq.Waiting}}) == n })
	if got := b.count(dlq.Filter{}); got != n {
		t.Errorf("%d letters, want %d", got, n)
	}
	b.broken.Store(false)
	run := b.send(c)
	b.eventually("all took effect", func() bool {
		f, err := b.letters.Fates(t.Context(), run.ID)
		b.must(err)
		return f.Processed == n
	})
	for i := range n {
		if got := b.effect(fmt.Sprintf("stock body-%d", i)); got != 1 {
			t.Errorf("body-%d has %d effects", i, got)
		}
	}
	if got := b.states(); got[dlq.Resolved] != n || b.ready("stock.dlq") != 0 {
		t.Errorf("%v", got)
	}
}

func TestOtherQueuesGetNoCopyOfARedrive(t *testing.T) {
	t.Parallel()
	b := newBroker(t, dlq.Config{})
	b.serve("a")
	for _, q := range []string{"sibling", "copies"} {
		_, err := b.raw.QueueDeclare(q, true, false, false, false, amqp.Table{"x-queue-type": "quorum"})
		b.must(err)
	}
	b.must(b.raw.ExchangeDeclare("events", "fanout", true, false, false, false, nil))
	b.must(b.raw.QueueBind("a", "", "events", false, nil))
	b.must(b.raw.QueueBind("sibling", "", "events", false, nil))
	b.broken.Store(true)
	b.publish("events", "", amqp.Publishing{MessageId: "m1", Body: []byte("one")})
	b.publish("", "a", amqp.Publishing{MessageId: "m2", Body: []byte("two"), Headers: amqp.Table{"CC": []any{"copies"}, "BCC": []any{"copies"}}})
	b.eventually("both are collected", func() bool { return b.count(dlq.Filter{}) == 2 })
	b.eventually("the sibling has its copy", func() bool { return b.ready("sibling") == 1 })
	copies := b.ready("copies")
	b.broken.Store(false)
	b.send(all())
	b.eventually("both took effect", func() bool { return b.effect("a one") == 1 && b.effect("a two") == 1 })
	if s, c := b.ready("sibling"), b.ready("copies"); s != 1 || c != copies {
		t.Errorf("sibling has %d, copies %d, want 1 and %d", s, c, copies)
	}
}

func TestOneEventThatDiesInTwoQueuesIsTwoLetters(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	b := newBroker(t, dlq.Config{})
	b.serve("a", "b")
	b.must(b.raw.ExchangeDeclare("events", "fanout", true, false, false, false, nil))
	b.must(b.raw.QueueBind("a", "", "events", false, nil))
	b.must(b.raw.QueueBind("b", "", "events", false, nil))
	b.broken.Store(true)
	b.publish("events", "", amqp.Publishing{MessageId: "m1", Body: []byte("x")})
	b.eventually("both are collected", func() bool { return b.count(dlq.Filter{}) == 2 })
	b.broken.Store(false)
	c := all()
	c.Filter = dlq.Filter{Consumer: "a"}
	b.send(c)
	b.eventually("a took effect", func() bool { return b.effect("a x") == 1 })
	if b.effect("b x") != 0 || b.count(dlq.Filter{Consumer: "b", States: []dlq.State{dlq.Waiting}}) != 1 {
		t.Error("the other queue's letter was touched")
	}
	b.send(all())
	b.eventually("b took effect", func() bool { return b.effect("b x") == 1 })
	if b.effect("a x") != 1 {
		t.Errorf("a has %d effects", b.effect("a x"))
	}
}

func TestTheHistoryOfALetterSaysThatItsQueueIsGone(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	b := newBroker(t, dlq.Config{})
	l := b.store(b.died("k", "x"))
	run := b.send(all()) // there is no queue "orders"
	if run.Failed != 1 || run.Sent != 0 {
		t.Errorf("%+v", run.Counts)
	}
	b.want(l.ID, dlq.Waiting)
	events, err := b.letters.History(t.Context(), l.ID)
	b.must(err)
	if last := events[len(events)-1]; !strings.Contains(last.Text, "no queue is bound") {
		t.Errorf("%+v", last)
	}
}

// An operator wants letters to run again that were processed. The service uses the key that the redrive gives them.
func TestOnlyItsConsumerUsesAGivenKey(t *testing.T) {
	t.Parallel()
	b := newBroker(t, dlq.Config{})
	b.serve("stock")
	b.broken.Store(true)
	b.publish("", "stock", amqp.Publishing{MessageId: "m1", Body: []byte("x")})
	b.eventually("it is collected", func() bool { return b.count(dlq.Filter{}) == 1 })
	b.broken.Store(false)
	b.publish("", "stock", amqp.Publishing{MessageId: "m1", Body: []byte("x")})
	b.eventually("it is processed", func() bool { return b.effect("stock x") == 1 })
	c := all()
	c.AsNew, c.Note = true, note
	b.broken.Store(true)
	b.send(c)
	b.eventually("it died again", func() bool { return b.count(dlq.Filter{States: []dlq.State{dlq.Waiting}}) == 1 })
	l := b.list(dlq.Filter{}, dlq.OldestFirst)
	if len(l) != 1 || !strings.HasPrefix(l[0].Key, "m1#redrive-") {
		t.Fatalf("%+v", l[0])
	}
	b.broken.Store(false)
	second := b.send(all()) // by the key that it has now
	if second.Sent != 1 {
		t.Errorf("%+v", second.Counts)
	}
	b.eventually("it ran again", func() bool { return b.effect("stock x") == 2 })
	for _, given := range []string{"stock/" + l[0].Key, "other/fresh"} {
		b.publish("", "stock", amqp.Publishing{MessageId: "m1", Body: []byte("x"), Headers: amqp.Table{"sekali-key": given}})
	}
	b.publish("", "stock", amqp.Publishing{MessageId: "m2", Body: []byte("y")})
	b.eventually("all are settled", func() bool { return b.effect("stock y") == 1 && b.ready("stock") == 0 })
	if n := b.effect("stock x"); n != 2 {
		t.Errorf("%d effects, want 2: the copy of the redrive and a key for another consumer are duplicates", n)
	}
}

// The broker is killed during a run. The run waits, marks nothing as sent without a confirm, and in
// the end all letters are in the queue.
func TestARunSurvivesACrashOfTheBroker(t *testing.T) {
	t.Parallel()
	address, crash, restart := testkit.Size(proxiedBroker, privateBroker)(t)
	r := newRig(t, databases[3], dlq.Config{})
	const n = 60
	r.fill(n)
	raw, err := amqp.Dial(address)
	r.must(err)
	ch, err := raw.Channel()
	r.must(err)
	_, err = ch.QueueDeclare(queue, true, false, false, false, amqp.Table{"x-queue-type": "quorum"})
	r.must(err)
	_ = raw.Close()
	conn, err := rabbit.NewConnection(address, rabbit.ConnectionConfig{})
	r.must(err)
	defer func() { _ = conn.Close() }()
	pub, err := rabbit.NewPublisher(conn, rabbit.PublisherConfig{Timeout: time.Second})
	r.must(err)
	defer func() { _ = pub.Close() }()
	batches, killed := make(chan int64, n), make(chan struct{})
	done := make(chan error, 1)
	var run dlq.Run
	go func() {
		c := all()
		c.Batch, c.Lease, c.Progress = 5, time.Minute, func(run dlq.Run) { batches <- run.Sent }
		var err error
		run, err = r.letters.Redrive(context.Background(), &gate{Publisher: pub.ToQueues(), open: killed}, c)
		done <- err
	}()
	<-batches
	crash()
	close(killed)
	limit := time.After(patience)
	for !strings.Contains(r.log.String(), "waits for it") {
		select {
		case <-batches:
		case <-limit:
			t.Fatalf("nothing was said of the broker: %v\n%s", r.states(), r.log)
		case <-time.After(20 * time.Millisecond):
		}
	}
	restart()
	r.must(<-done)
	if run.Sent != n || r.states()[dlq.Sent] != n {
		t.Errorf("%+v: %v", run.Counts, r.states())
	}
	raw, err = amqp.Dial(address)
	r.must(err)
	defer func() { _ = raw.Close() }()
	ch, err = raw.Channel()
	r.must(err)
	got := map[string]bool{}
	for {
		d, ok, err := ch.Get(queue, true)
		r.must(err)
		if !ok {
			break
		}
		key, _ := d.Headers["event_id"].(string)
		got[key] = true
	}
	if len(got) != n {
		t.Errorf("%d different letters in the queue, want %d", len(got), n)
	}
}

// gate lets only the first publish pass until it is open.
type gate struct {
	broker.Publisher

	open   <-chan struct{}
	passed bool
}

func (g *gate) PublishEach(ctx context.Context, topic string, msgs ...*message.Message) []error {
	if g.passed {
		<-g.open
	}
	g.passed = true
	return g.Publisher.PublishEach(ctx, topic, msgs...)
}

var _ broker.Publisher = (*rabbit.Publisher)(nil)

// privateBroker starts a broker that a test can kill.
func privateBroker(t *testing.T) (address string, crash, restart func()) {
	t.Helper()
	server := testkit.Start(t, "rabbitmq")
	return server.URL(), server.Kill, server.Start
}

// proxiedBroker looks the same to a client, and needs no time to start.
func proxiedBroker(t *testing.T) (address string, crash, restart func()) {
	t.Helper()
	u, err := url.Parse(testkit.NewVirtualHost(t))
	if err != nil {
		t.Fatal("parse the URL of the broker")
	}
	proxy := inboxtest.NewProxy(t, u.Host)
	u.Host = proxy.Addr()
	return u.String(), proxy.Down, proxy.Up
}
