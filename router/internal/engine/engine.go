// Package engine starts and stops the consumers of one service, with their relay and their collectors of dead letters.
// Package service describes each of its queues as a [Consumer].
//
//   - new.go builds an engine on a broker, and consumer.go adds the consumers.
//   - run.go has the order of a start and a stop.
//   - start.go declares each queue, registers its consumer, and builds its stack.
//   - receiver.go subscribes, and passes each message to that stack.
//   - relay.go and collect.go run beside the consumers.
package engine

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/stack"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/storage/crashes"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/storage/jobs"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router"
)

// Engine runs once. Only Ready and Join are safe for concurrent use.
type Engine struct {
	Parts

	config    router.Config      // with its defaults
	history   *history.Recorder  // of the inbox
	leftovers *history.Leftovers // of the broker
	link      *recovery.Link     // of the outbox

	consumers atomic.Pointer[[]*consumer] // see all
	receiver  *receiver
	joining   sync.Mutex // is held by Join, and to begin the stop

	// The consumers of one kind share a subscriber, unless they have settings of their own.
	subscribers []message.Subscriber // all of them
	singles     message.Subscriber
	batches     message.Subscriber // nil without a Batch
	calls       message.Subscriber // nil without a Call

	// Run sets these fields.
	options  Options
	work     *jobs.Runner
	lifetime context.Context // ends when Run returns
	ledger   *crashes.Ledger // nil unless crashes are counted
	stop     func() error    // stops the consumers once, and waits for their handlers
	closedAt time.Time       // when stop began

	closing atomic.Bool

	mu      sync.Mutex
	failure error // why a consumer could not subscribe
}

// Parts are what a service has opened for its engine. The service closes them.
type Parts struct {
	// Broker must be a broker.Delayer before Run. A transport becomes one inside the table of package tablequeue.
	Broker broker.Broker
	Inbox  *inbox.Inbox
	Outbox stack.Outbox
	Calls  *calls.Ledger
}

// Options are what a service adds to the run of its engine. All are required, unless they name a default.
type Options struct {
	// Patience lets the start outlast an outage. Defaults to nil: each step has one try.
	Patience *Patience
	// Shutdown is the deadline that the engine shares with the service.
	Shutdown *jobs.Shutdown

	// Collectors returns those to start when the consumers have subscribed. It is called only after their queues were
	// declared, because a transport may learn its dead letter queues from the broker.
	Collectors func() []Collector
	// CollectFirst starts them before the consumers subscribe. Defaults to false.
	CollectFirst bool

	// Registered is called when every consumer is in the registry, and before any subscribes. Its error is one of the start.
	Registered func(ctx context.Context) error
	// Subscribed is called when every consumer has its queue.
	Subscribed func(ctx context.Context)
	// Started is called when the whole start is done: the collectors read their queues, too, and the first heartbeat is
	// over. It gets a text about the consumers.
	Started func(ctx context.Context, queues string)

	// Joinable keeps the engine running without consumers, because Join may add one. Defaults to false.
	Joinable bool
	// NoCrashCount turns the counting of crashes off, for a test that injects faults into each statement. Defaults to false.
	NoCrashCount bool
	// RelayDelivers says that the relay passes messages to the handlers, so it can send none after they have stopped.
	// Defaults to false.
	RelayDelivers bool
}

// all returns the consumers. The slice does not change.
func (e *Engine) all() []*consumer {
	if all := e.consumers.Load(); all != nil {
		return *all
	}

	return nil
}

func (e *Engine) setConsumers(all []*consumer) { e.consumers.Store(&all) }
