// Package tablequeue gives a transport private queues in the service's database. Package sqlqueue is its public face.
//
// Retries, redrives and dead letters are rows of sekali_queued, and a subscription merges the rows of its queue with the
// broker's messages. A process leases rows, and renews the lease while it works. One poll covers all queues of a process, so
// the number of connections follows the running work, not the number of handlers. ADR 30 has the reasons.
//
// # Lanes
//
// A lane is the messages that share an ordering key. A broker gives a lane to one process at a time, and a retry is stored
// before its ack. So one lookup that begins after a message's arrival, together with the process's own writes, shows whether
// its lane has rows (lanes.go).
//
// A backlog must end while messages keep coming, but a lease and a delete for each row would cost more than most handlers.
// So one lease covers a page of rows (page.go), the arrivals of a blocked lane are stored together, and a draining lane
// stores fewer rows than it finishes (pace.go). Retries that block their lanes run early after an outage (prober.go), or a
// key could wait for an hour.
//
// With many lanes, each has too few arrivals to share a transaction. So the arrivals of a draining lane wait in memory, and
// lend their worker to other lanes (waitingroom.go). That wait is bounded in time, and by a share of the prefetch. It needs
// a transport that gives a lane to one process, and that delivers a known number of messages without an ack.
//
// # Redrives
//
// The redrives of a key have a second lane, which never runs beside the live one. Live messages leave no trace in the table,
// so on Kafka only the owner of the partition takes a redrive. Artemis and Watermill's subscribers do not name a lane's
// owner, so there each transaction locks its lane (lock.go). A batch locks its whole queue. If the broker gives a whole queue to
// one instance, a lease keeps the rows that other instances run apart from its messages (solereader.go).
//
// # Holds
//
// In a service, a lane waits behind its dead letter (holds.go). A hold is a row at the front of the lane. It has no
// message and is never due, so every release keeps the lane blocked, and none can run the row. It names its letter by ID,
// which survives edits and renames.
//
// The service polls its holds against the states of the letters, so it does not matter which tool or release changed a
// letter. A sent letter is done when its redrive has left the table, because a skipped message has no claim. The rules are
// in internal/delivery/tables/queued/holds_open.go.
//
// # RabbitMQ
//
// stored.go and stored_subscriber.go in router/rabbit connect RabbitMQ to the table. A row keeps the typed headers, the
// properties, the exchange and the routing key, so a retry has the key and the fingerprint of its first delivery.
// keylanes.go reads a message's lane, and router/rabbit/turn.go decides which instance reads a queue with lanes. returned.go
// stores the messages that a quorum queue has taken back, before its delivery limit drops them.
//
// A consumer with lanes never nacks a message and never changes its prefetch, because a quorum queue would then return
// messages in another order. At its end, it closes its channel first, and then releases its lease.
//
// # Rejected designs
//
//   - A redriven message does not join its key's normal lane, because the retry in front often waits for that very
//     message.
//   - Dead letters are not written straight into sekali_dead_letters, which can be in another database. The collector that
//     moves them there also merges copies, and sets aside letters that cannot be stored.
//   - Checking the lane inside the handler's transaction would cost each message a statement, and need code in every
//     store.
package tablequeue

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/delivery/tables/environment"
	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Broker is a transport whose queues also have rows in table sekali_queued. It runs goroutines only for subscriptions.
type Broker struct {
	broker.Broker

	db       *sqldb.DB
	logger   *slog.Logger
	lifetime context.Context //nolint:containedctx // ends at Close
	end      context.CancelFunc
	poller   poller
	recorder atomic.Pointer[history.Recorder]
	letters  atomic.Pointer[sqldb.DB] // of the dead letters; nil before the first Hold

	positions   *offsets.Link // nil unless the transport has partitions
	risks       port.LaneWarner
	wireForm    port.WireFormer       // nil unless rows keep their AMQP delivery
	soleReaders port.SoleReaderFinder // may be nil

	triedLocks, locksLanes atomic.Bool // see StartLaneLocks

	mu     sync.Mutex
	queues map[string]*queue
}

// New wraps a transport. db is the result of queued.Open.
func New(transport broker.Broker, db *sqldb.DB, logger *slog.Logger) *Broker {
	b := &Broker{Broker: transport, db: db, logger: logger, queues: make(map[string]*queue)}
	b.lifetime, b.end = context.WithCancel(context.Background())
	b.risks = port.LaneWarnerOf(transport)
	b.wireForm, _ = broker.As[port.WireFormer](transport)
	b.soleReaders, _ = broker.As[port.SoleReaderFinder](transport)
	b.positions = offsets.LinkOf(transport)
	if b.positions != nil {
		b.positions.SetDB(db)
	}

	return b
}

// Unwrap implements broker.Wrapper.
func (b *Broker) Unwrap() broker.Broker { return b.Broker }

// Of returns the Broker that b is or wraps, or nil. Lanes lose their order unless the router finds it, so a wrapper
// without Unwrap is also recognised by its publisher.
func Of(b broker.Broker) *Broker {
	if table, ok := broker.As[*Broker](b); ok {
		return table
	}

	own, _ := b.ToQueues().(publisher)

	return own.broker
}

// Consumer is what the router knows about the consumer of a queue.
type Consumer struct {
	// Numbered says that the consumer has an Order, which holds early messages itself.
	Numbered bool
	// Batches says that the consumer has a batch handler, whose transactions span several lanes.
	Batches bool
	// FormerNames are the queues whose rows the consumer takes along.
	FormerNames []string
	// Recovering reports that only replayed messages may run. It may be nil.
	Recovering func(ctx context.Context) bool
	// Environment says which rows must not run, on a copy of the database. It may be nil.
	Environment *environment.Watch
	// CheckCommits fails if the database may have lost the effects of finished messages. It may be nil.
	CheckCommits func(ctx context.Context) error
	// Key is the consumer's rule. Defaults to inbox.DefaultKey.
	Key inbox.Key
}

// Prepare describes the consumer of a queue. Call it before Subscribe.
func (b *Broker) Prepare(ctx context.Context, name string, c Consumer) error {
	u := b.queue(name)
	u.consumer.Store(&c)
	u.isRead.Store(true)
	if b.positions != nil {
		b.positions.Describe(name, offsets.Consumer{
			FormerNames: c.FormerNames, Recovering: c.Recovering, CheckCommits: c.CheckCommits,
		})
	}

	for _, former := range c.FormerNames {
		if err := u.Adopt(ctx, former); err != nil {
			return fmt.Errorf("move the retries of queue %q: %w", former, err)
		}
	}

	return nil
}

// queue is the state of one queue in this process.
type queue struct {
	queued.Queue

	name     string
	consumer atomic.Pointer[Consumer] // a redrive may read it before Prepare
	holding  atomic.Pointer[holding]  // nil unless its lanes wait for their dead letters
	isRead   atomic.Bool              // by a consumer of this process
	typed    bool                     // its rows keep their AMQP delivery
	keyLanes atomic.Pointer[keyLanes] // nil unless a rule gives its messages their lanes
	lanes    laneCache
	paces    paces
	returned returnedRows
	live     atomic.Int64  // the transport's messages that run, or wait for their run
	writes   atomic.Int64  // grows when this process stores or finishes rows
	wake     chan struct{} // rows may be due
	probe    chan struct{} // it is time for a probe

	// Broker.mu guards these fields.
	readers  int
	failure  error
	failedAt time.Time
}

func (b *Broker) queue(name string) *queue {
	b.mu.Lock()
	defer b.mu.Unlock()

	u := b.queues[name]
	if u == nil {
		u = &queue{
			Queue: queued.NewQueue(b.db, b.Name(), name), name: name, typed: b.wireForm != nil,
			wake: make(chan struct{}, 1), probe: make(chan struct{}, 1),
		}
		u.consumer.Store(new(Consumer))
		b.queues[name] = u
	}

	return u
}

// signal makes a reader of the queue look for rows.
func (u *queue) signal() { notify(u.wake) }

func notify(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// failureLasts is how long Ready reports a failed statement. Work that fails is repeated sooner than that.
const failureLasts = 3 * pollEvery

// fail records an error of the table or of a codec, and logs the first error of a series.
func (b *Broker) fail(u *queue, err error) {
	b.mu.Lock()
	defer b.mu.Unlock()

	if time.Since(u.failedAt) > time.Minute {
		b.logger.Error("cannot "+failedStep(err)+", so retries and groups wait", "queue", u.name, "err", err)
	}
	u.failure, u.failedAt = err, time.Now()
}

func failedStep(err error) string {
	if errors.Is(err, txn.ErrCodecUnavailable) {
		return "decode a message for its key"
	}

	return "use table " + queued.Table
}

// Ready implements broker.Broker.
func (b *Broker) Ready() error {
	err := b.Broker.Ready()

	b.mu.Lock()
	defer b.mu.Unlock()
	for _, u := range b.queues {
		if time.Since(u.failedAt) < failureLasts {
			failure := fmt.Errorf("%s: %w", failedStep(u.failure), secret.Error(u.failure))
			if err == nil && !errors.Is(failure, txn.ErrCodecUnavailable) {
				return history.InDatabase(failure)
			}
			return errors.Join(err, failure)
		}
	}

	return err
}

// Close closes the transport.
func (b *Broker) Close() error {
	b.end()
	return b.Broker.Close()
}
