package cli

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/ops/cli/source"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	transport "github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/broker/sqlqueue"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/service"
)

// memory is a broker that the CLI does not link. A topic is a queue, and it cannot count.
type memory struct {
	name   string
	queues sync.Map
	// answer, if set, can fail a redrive.
	answer atomic.Pointer[func(ctx context.Context) error]
}

func (m *memory) Name() string              { return m.name }
func (m *memory) Queue(topic string) string { return topic }
func (m *memory) DeadLetterQueues(queue string) []string {
	return []string{"dead:" + queue, "lost:" + queue}
}
func (m *memory) ToTopics() transport.Publisher { return m }
func (m *memory) ToQueues() transport.Publisher { return m }
func (m *memory) Ready() error                  { return nil }
func (m *memory) Close() error                  { return nil }

func (m *memory) queue(name string) chan *message.Message {
	q, _ := m.queues.LoadOrStore(name, make(chan *message.Message, 1000))
	return q.(chan *message.Message)
}

func (m *memory) PublishEach(_ context.Context, queue string, msgs ...*message.Message) []error {
	for _, msg := range msgs {
		m.queue(queue) <- msg.Copy()
	}

	return make([]error, len(msgs))
}

// answering is a memory with its queues in a table. The memory's answer comes before each write of redrives.
type answering struct {
	transport.Broker

	memory *memory
}

func (m *memory) withTable(t *testing.T, pool *sql.DB) transport.Broker {
	testkit.Must(t, sqlqueue.Migrate(t.Context(), pool))
	table, err := sqlqueue.Open(t.Context(), pool, m, sqlqueue.Config{Logger: silent.Logger})
	testkit.Must(t, err)

	return answering{table, m}
}

func (a answering) Unwrap() transport.Broker      { return a.Broker }
func (a answering) ToQueues() transport.Publisher { return a }

func (a answering) PublishEach(ctx context.Context, queue string, msgs ...*message.Message) []error {
	answer := a.memory.answer.Load()
	if answer != nil && len(msgs) > 0 && msgs[0].Metadata["sekali-redrive"] != "" {
		if err := (*answer)(ctx); err != nil {
			return slices.Repeat([]error{err}, len(msgs))
		}
	}

	return a.Broker.ToQueues().PublishEach(ctx, queue, msgs...)
}

func (m *memory) Subscriber(transport.SubscriberConfig) (message.Subscriber, error) {
	closed, stop := context.WithCancel(context.Background())
	return &memorySubscriber{memory: m, closed: closed, stop: stop}, nil
}

type memorySubscriber struct {
	*memory

	closed  context.Context
	stop    func()
	running sync.WaitGroup
}

func (s *memorySubscriber) Close() error { s.stop(); s.running.Wait(); return nil }

func (s *memorySubscriber) Subscribe(ctx context.Context, queue string) (<-chan *message.Message, error) {
	stopping, stop := context.WithCancel(ctx)
	context.AfterFunc(s.closed, stop)

	out := make(chan *message.Message)
	s.running.Go(func() {
		defer close(out)
		for stopping.Err() == nil {
			select {
			case stored := <-s.queue(queue):
				msg := stored.Copy()
				msg.SetContext(context.WithoutCancel(ctx))
				transport.SetDelivery(msg, transport.Delivery{Broker: s.name, Queue: queue, Route: queue, Stopping: stopping})
				if !acked(stopping, out, msg) {
					s.queue(queue) <- stored
				}
			case <-stopping.Done():
			}
		}
	})

	return out, nil
}

func acked(stopping context.Context, out chan<- *message.Message, msg *message.Message) bool {
	select {
	case out <- msg:
	case <-stopping.Done():
		return false
	}

	select {
	case <-msg.Acked():
		return true
	case <-msg.Nacked():
	case <-time.After(5 * time.Second): // Watermill has dropped it at its end
	}

	return false
}

// branch is a service on another broker than RabbitMQ, and the operator's command. Its handler fails until it is fixed.
type branch struct {
	*shop

	broker  transport.Broker
	service string
	topic   service.Topic[string]
	logger  *slog.Logger
	more    func(*service.App) // adds handlers
	others  []string           // the consumers that other workers of the service run
	app     *service.App
	pool    *sql.DB
	stop    func() // the last instance
	fixed   atomic.Bool
	handled atomic.Int64
}

// newBranch starts an instance, and lets n messages die in the queue of its name.
func newBranch(s *shop, b transport.Broker, name string, n int) *branch {
	s.t.Helper()
	r := &branch{shop: s, broker: b, service: name}
	r.topic = service.Topic[string]{Name: name, EventID: func(id string) string { return id }}
	r.start()

	before := r.count(dlq.Waiting)
	testkit.Must(s.t, r.app.InTx(s.t.Context(), func(ctx context.Context) (err error) {
		for i := range n {
			err = errors.Join(err, r.topic.Publish(ctx, r.app, fmt.Sprint("order-", i)))
		}
		return err
	}))
	r.until("they are dead", func() bool { return r.count(dlq.Waiting) == before+int64(n) })

	return r
}

func (r *branch) start() {
	t := r.t
	t.Helper()
	src, err := source.Parse("test", r.dsn)
	testkit.Must(t, err)
	pool, err := src.Open(context.Background(), false)
	testkit.Must(t, err)

	db := map[string]inbox.Database{
		"SQLite":     sqliteinbox.Database(pool, sqliteinbox.Config{}),
		"PostgreSQL": pginbox.Database(pool, pginbox.Config{}),
		"MariaDB":    mysqlinbox.Database(pool, mysqlinbox.Config{}),
	}[r.place.name]
	c := service.Config{Name: r.service, Migrate: true, Keep: 30 * service.Day, Logger: cmp.Or(r.logger, silent.Logger)}
	c.Outbox.Owner = r.service
	c.Alongside = r.others
	b := r.broker
	if m, ok := b.(*memory); ok {
		b = m.withTable(t, pool)
	}
	app, err := service.OpenOn(t.Context(), db, b, c)
	testkit.Must(t, err)
	service.Handle(app, r.topic, func(context.Context, string) error {
		if !r.fixed.Load() {
			return inbox.Permanent(errors.New("no such item"))
		}
		r.handled.Add(1)
		return nil
	}, service.Options{})
	if r.more != nil {
		r.more(app)
	}

	t.Cleanup(func() { app.Close(); pool.Close() })
	r.app = app
	r.pool = pool
	r.stop = testkit.Serve(t, app)
}

func (r *branch) until(what string, done func() bool) {
	r.t.Helper()
	testkit.Until(r.t, what, done)
}

// heard waits for the first heartbeat, which is all that tells the CLI of the consumer.
func (r *branch) heard() {
	r.t.Helper()
	r.until("it reports that it runs", func() bool {
		all, err := r.box.Processes(r.t.Context())
		return err == nil && slices.ContainsFunc(all, history.Running)
	})
}

func (r *branch) count(state dlq.State) int64 {
	r.t.Helper()
	n, err := r.app.Letters().Count(r.t.Context(), dlq.Filter{States: []dlq.State{state}})
	testkit.Must(r.t, err)

	return n
}

func (r *branch) hasHandled(n int64) {
	r.t.Helper()
	r.until("all are handled", func() bool { return r.handled.Load() >= n })
	if got := r.handled.Load(); got != n {
		r.t.Errorf("handled %d messages, want %d", got, n)
	}
}

// hold makes redrives wait in their publish, until release is called or their context ends.
func (m *memory) hold(t *testing.T) (held <-chan struct{}, release func()) {
	t.Helper()
	reached, released := make(chan struct{}), make(chan struct{})
	arrive := sync.OnceFunc(func() { close(reached) })
	m.answer.Store(new(func(ctx context.Context) error {
		arrive()
		select {
		case <-released:
			return nil
		case <-ctx.Done():
			return ctx.Err()
		}
	}))

	return reached, sync.OnceFunc(func() { close(released) })
}

func receive[T any](t *testing.T, what string, from <-chan T) (got T) {
	t.Helper()
	select {
	case got = <-from:
	case <-time.After(patience):
		t.Fatalf("waited in vain until %s", what)
	}

	return got
}
