package tablequeue_test

import (
	"context"
	"database/sql"
	"log/slog"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/faultdb"
	"github.com/sekali-mq/sekali/internal/testing/testkit/memorybroker"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/internal/transport/pump"
	"github.com/sekali-mq/sekali/internal/transport/tablequeue"
	"github.com/sekali-mq/sekali/middleware/broker"
)

const (
	topic = "orders"
	queue = "stock:orders"
)

// rig is a Broker on SQLite, whose database can fail. It needs a synctest bubble. The clock of SQLite runs outside the
// bubble, so a test ends waits and leases with a statement.
type rig struct {
	*tablequeue.Broker

	t         *testing.T
	transport *partition
	pool      *faultdb.Pool
	db        *sqldb.DB
	direct    *sql.DB      // never fails
	other     queued.Queue // the queue in another process, which never fails

	fault       *faultdb.Fault // of the current run
	concurrency int            // of consume
}

func newRig(t *testing.T) *rig {
	source := testinbox.NewSource(t, "sqlite")
	r := &rig{t: t, pool: faultdb.Open(t, "sqlite", source), direct: testinbox.Open(t, "sqlite", source)}
	testkit.Must(t, queued.Tables.Migrate(t.Context(), r.direct))
	r.db = openTable(t, r.pool.DB)
	r.other = queued.NewQueue(openTable(t, r.direct), memorybroker.Name, queue)
	r.restart()

	return r
}

func openTable(t *testing.T, pool *sql.DB) *sqldb.DB {
	db, err := queued.Open(t.Context(), pool)
	testkit.Must(t, err)

	return db
}

// restart makes a new Broker, on an empty table.
func (r *rig) restart() {
	testkit.Exec(r.t, r.direct, "DELETE FROM sekali_queued")
	r.transport = &partition{Broker: memorybroker.New(memorybroker.Faults{Groups: true}).Connect("stock")}
	r.Broker = tablequeue.New(r.transport, r.db, slog.New(slog.DiscardHandler))
}

// eachFault runs a test for each kind of fault at each request that follows Arm, and also without a fault.
func eachFault(t *testing.T, test func(t *testing.T, r *rig)) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t)
		r.pool.EachFault(t, func(f *faultdb.Fault) {
			r.restart()
			r.fault = f
			test(t, r)
		})
	})
}

func (r *rig) heal() { r.pool.Set(faultdb.Faults{}) }

// count returns the number of rows that meet a condition.
func (r *rig) count(condition string) int {
	return testkit.Count(r.t, r.direct, "SELECT count(*) FROM sekali_queued WHERE "+condition)
}

// store appends messages to their lanes in the table. The first letter of a UUID is the message's lane.
func (r *rig) store(uuids ...string) {
	for _, uuid := range uuids {
		testkit.Must(r.t, r.other.PutLast(r.t.Context(), queued.Row{Message: message.NewMessage(uuid, nil), Lane: uuid[:1]}))
	}
}

// storeRetry blocks lane "a" with the message a0, until rig.endWaits.
func (r *rig) storeRetry() {
	testkit.Must(r.t, r.other.Put(r.t.Context(), time.Hour, queued.Row{Message: message.NewMessage("a0", nil), Lane: "a"}))
}

// endWaits makes retries due, and lets leases run out.
func (r *rig) endWaits() {
	testkit.Exec(r.t, r.direct, "UPDATE sekali_queued SET due_at = 1 WHERE behind = 0")
}

// consume subscribes, and lets the transport deliver the live messages. It acks each message after handle, which may be nil
// and may nack. stop ends the subscription.
func (r *rig) consume(handle func(*message.Message), live ...string) (handled *uuidList, stop func()) {
	r.transport.uuids = live
	sub, err := r.Subscriber(broker.SubscriberConfig{Concurrency: r.concurrency})
	testkit.Must(r.t, err)
	messages, err := sub.Subscribe(r.t.Context(), topic)
	testkit.Must(r.t, err)

	handled = new(uuidList)
	var consumer sync.WaitGroup
	consumer.Go(func() {
		for msg := range messages {
			time.Sleep(time.Millisecond) // meanwhile, the transport fetches the other messages
			handled.add(msg.UUID)
			if handle != nil {
				handle(msg)
			}
			msg.Ack()
		}
	})

	return handled, func() {
		sub.Close()
		consumer.Wait()
	}
}

// awaitAcks waits until the transport has an ack for each live message.
func (r *rig) awaitAcks() {
	r.t.Helper()
	testkit.Until(r.t, "all acks", func() bool { return len(r.transport.acked.get()) == len(r.transport.uuids) })
}

// partition is a transport that fetches all its messages together. The first letter of a UUID is the message's lane.
type partition struct {
	broker.Broker

	uuids  []string
	window int // pump.Item.Window
	acked  uuidList

	soleReader  bool
	returned    bool   // the messages have the flag NeedsStoring
	lanePadding string // makes each lane longer
}

func (p *partition) HasSoleReader(string) bool { return p.soleReader }

func (p *partition) Unwrap() broker.Broker { return p.Broker }

func (p *partition) Subscriber(c broker.SubscriberConfig) (message.Subscriber, error) {
	source := func(_ context.Context, _ string, feed *pump.Feed) (func(), error) {
		return func() {
			for _, uuid := range p.uuids {
				d := broker.Delivery{Broker: memorybroker.Name, Queue: queue, Route: topic, Lane: uuid[:1] + p.lanePadding, Stopping: feed.Stopping}
				item := pump.Item{Message: message.NewMessage(uuid, nil), Delivery: d, Window: p.window, Done: func(acked bool) {
					if acked {
						p.acked.add(uuid)
					}
				}}
				if p.returned {
					item.Origin = &inbound.AMQP{NeedsStoring: true, Until: feed.Stopping, Keeper: struct{ inbound.Keeper }{}}
				}
				feed.Push(item)
			}
			<-feed.Stopping.Done()
		}, nil
	}

	return pump.New(context.Background(), c, slog.New(slog.DiscardHandler), source), nil
}

// uuidList records messages for several goroutines.
type uuidList struct {
	mu    sync.Mutex
	uuids []string
}

func (l *uuidList) add(uuid string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.uuids = append(l.uuids, uuid)
}

func (l *uuidList) get() []string {
	l.mu.Lock()
	defer l.mu.Unlock()

	return slices.Clone(l.uuids)
}

func (l *uuidList) want(t *testing.T, want ...string) {
	t.Helper()
	if got := l.get(); !slices.Equal(got, want) {
		t.Errorf("the messages are %q, want %q", got, want)
	}
}
