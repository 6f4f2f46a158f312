// Package engine starts and stops the consumers of one service, with their relay and their collectors of dead letters.
// Package service describes each of its queues as a [Consumer], and package router is a facade for programs that wire the
// parts by hand.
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

	"github.com/sekali-mq/sekali/internal/storage/crashes"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/storage/jobs"
	"github.com/sekali-mq/sekali/internal/storage/recovery"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// Engine runs once. Only Ready is safe for concurrent use.
type Engine struct {
	config    Config
	inbox     *inbox.Inbox
	broker    broker.Broker
	rabbit    *rabbit.Connection // of the broker, if New made it
	history   *history.Recorder  // of the inbox
	leftovers *history.Leftovers // of the broker

	consumers []*consumer
	attaches  bool // RabbitSubscriber was called

	// The consumers of one kind share a subscriber, unless they have settings of their own.
	subscribers []message.Subscriber // all of them
	singles     message.Subscriber
	batches     message.Subscriber // nil without a Batch
	calls       message.Subscriber // nil without a Call

	// Run sets these fields.
	options  Options
	lifetime context.Context // ends when Run returns
	link     *recovery.Link  // of the outbox, or nil
	ledger   *crashes.Ledger // nil unless crashes are counted
	stop     func() error    // stops the consumers once, and waits for their handlers
	closedAt time.Time       // when stop began

	ran       atomic.Bool
	receiving atomic.Bool // every consumer was given to the Receiver
	closing   atomic.Bool

	mu       sync.Mutex
	attached []string // the queues of Attach
	failure  error    // why a consumer could not subscribe
}

// Options are what the owner of an engine adds to one run. The zero value works.
type Options struct {
	// Receiver passes the messages to their handlers. Defaults to the engine's own.
	Receiver Receiver
	// Patience lets the start outlast an outage. Defaults to nil: each step has one try.
	Patience *Patience
	// Shutdown is the deadline that the engine shares with its owner. Defaults to a deadline of its own.
	Shutdown *jobs.Shutdown

	// Collectors returns those to start when the consumers have subscribed. It is called only after their queues were
	// declared, because a transport may learn its dead letter queues from the broker. Defaults to nil: there are none.
	Collectors func() []Collector
	// CollectFirst starts them before the consumers subscribe. Defaults to false.
	CollectFirst bool

	// Registered is called when every consumer is in the registry, and before any subscribes. Its error is one of the
	// start. Defaults to nil.
	Registered func(ctx context.Context) error
	// Subscribed is called when every consumer has its queue. Defaults to nil.
	Subscribed func(ctx context.Context)
	// Started is called when the whole start is done: the collectors read their queues, too, and the first heartbeat is
	// over. It gets a text about the consumers. Defaults to nil: the engine logs that text.
	Started func(ctx context.Context, queues string)

	// HoldsLanes says that the owner lets lanes wait behind their dead letters, which the engine cannot do itself.
	HoldsLanes bool
	// NoCrashCount turns the counting of crashes off, for a test that injects faults into each statement.
	NoCrashCount bool
	// RelayDelivers says that the relay passes messages to the handlers, so it can send none after they have stopped.
	RelayDelivers bool
}
