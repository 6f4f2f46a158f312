package pump

import (
	"context"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// The waits before a nacked message is delivered again.
const (
	againFirst = 100 * time.Millisecond
	againLimit = 5 * time.Second
)

// Item is one message that a transport has taken from its broker.
type Item struct {
	// Message is not changed, and its context is not used: each delivery is a copy.
	Message *message.Message
	// Delivery needs a Stopping that ends with that of the Feed, or earlier. The item is not delivered after that.
	Delivery broker.Delivery
	// Settlement may be nil.
	Settlement *inbound.Settlement
	// NoAckDeadline says that the broker lets the message stay unacknowledged without limit.
	NoAckDeadline bool
	// Window is how many messages the transport leaves unsettled at most. With it, the item may wait for some seconds
	// without a worker, see Place. Set it only if no other process can get a later message of the item's lane meanwhile.
	Window int
	// Origin is nil unless package rabbit has consumed the message for a Watermill application. Its Until then replaces
	// Delivery.Stopping, so that the messages of a lost channel stop together, and none overtakes another.
	Origin *inbound.AMQP
	// AMQP is nil unless the message came from package rabbit for a service's own handler. Key rules and copies read it.
	AMQP *inbound.AMQP
	// AddValues derives the context of each delivery. It may be nil.
	AddValues func(ctx context.Context) context.Context
	// HeldBack returns a copy of the item that the transport will push when this one is done. It may be nil.
	HeldBack func() (Item, bool)
	// Done is called once. Unless the message was acked, the broker must deliver it again.
	Done func(acked bool)
}

// Feed takes the messages of one subscription, and delivers them in that order.
type Feed struct {
	// Stopping ends when the subscription stops.
	Stopping context.Context

	config    broker.SubscriberConfig
	logger    *slog.Logger
	asked     <-chan struct{} // closed with Stopping, or earlier after DelayStops
	alive     context.Context // the parent of the messages' contexts
	abandon   context.CancelFunc
	out       chan *message.Message
	wake      chan struct{}
	handler   Handler       // takes the place of out, unless it is nil
	toIdle    chan *entry   // unbuffered
	hasIdle   atomic.Bool   // a worker waits for toIdle
	ended     chan struct{} // closed when all items are done
	abandoned int64         // handlers; valid after ended

	beforeStop atomic.Pointer[func()]

	mu        sync.Mutex
	ready     []*entry
	lanes     map[lane][]*entry // the entries that are not done, in their order
	unsettled map[*entry]bool
	yielded   int             // the unsettled entries that have lent their place, see Place.Yield
	resuming  []chan struct{} // has a signal for each yielded entry that waits for a place again
	stopped   bool
}

type entry struct {
	Item

	arrived time.Time
	feed    *Feed
	lanes   []lane
	behind  int // the number of its lanes in which another entry comes first

	reserved bool // as one of Followers, whose Settle ends it after a stop
	stored   bool // as one of Followers, so it is done

	waits *backoff.Backoff // between its deliveries; nil before a nack
	last  *message.Message // the copy that the handler got last
	done  sync.Once
}

func newFeed(stopping context.Context, c broker.SubscriberConfig, logger *slog.Logger, h Handler) *Feed {
	f := &Feed{
		Stopping: stopping, asked: stopping.Done(), config: c, logger: logger, handler: h,
		out: make(chan *message.Message), wake: make(chan struct{}, 1), ended: make(chan struct{}),
		lanes: make(map[lane][]*entry), unsettled: make(map[*entry]bool), toIdle: make(chan *entry),
	}
	f.alive, f.abandon = context.WithCancel(context.WithoutCancel(stopping))
	go f.dispatch()

	return f
}

// Push never blocks, so the transport must limit how many items are not done.
func (f *Feed) Push(it Item) {
	e := &entry{Item: it, arrived: time.Now(), feed: f}
	if it.Origin != nil {
		e.Delivery.Stopping = it.Origin.Until //nolint:fatcontext // replaced, not nested
	}
	if it.Delivery.Lane != "" && it.AMQP == nil { // package rabbit knows an earlier time
		e.Delivery.Received = e.arrived
	}
	e.lanes = f.lanesOf(e)

	f.mu.Lock()
	stopped := f.stopped
	if !stopped {
		f.enqueue(e)
	}
	if f.freePlaces() > 0 {
		f.signal()
	}
	f.mu.Unlock()

	if stopped {
		it.Done(false)
	}
}

func (e *entry) copyIn(ctx context.Context) *message.Message {
	msg := message.NewMessage(e.Message.UUID, e.Message.Payload)
	if e.Message.Metadata != nil {
		msg.Metadata = maps.Clone(e.Message.Metadata)
	}
	if e.AddValues != nil {
		ctx = e.AddValues(ctx)
	}
	msg.SetContext(ctx)
	broker.SetDelivery(msg, e.Delivery)

	in := inbound.From(msg.Context())
	in.Settlement = e.Settlement
	in.NoAckDeadline = e.NoAckDeadline
	in.Origin = e.Origin
	if !e.feed.hasLanes() {
		in.Lookahead = e
	}
	if e.AMQP != nil {
		in.SetAMQP(*e.AMQP)
	}
	msg.SetContext(&entryContext{Context: msg.Context(), entry: e, arrival: in.Arrival})

	return msg
}

func (f *Feed) signal() {
	select {
	case f.wake <- struct{}{}:
	default:
	}
}

// dispatch makes the first delivery of each item. It is one goroutine, so the order stays.
func (f *Feed) dispatch() {
	defer close(f.ended)

	var following sync.WaitGroup
	for f.Stopping.Err() == nil {
		switch e := f.next(); {
		case e == nil:
			select {
			case <-f.wake:
			case <-f.Stopping.Done():
			}
		case f.handler != nil:
			f.start(e)
		default:
			await := f.deliver(e)
			following.Go(func() { f.follow(e, await) })
		}
	}

	defer time.AfterFunc(f.config.CloseTimeout, f.abandon).Stop()
	for _, e := range f.stop() {
		e.Done(false)
	}
	following.Wait()
	f.awaitHandlers()
}

// next returns an entry that may be delivered, or nil.
func (f *Feed) next() *entry {
	f.mu.Lock()
	defer f.mu.Unlock()

	for len(f.ready) > 0 && !f.ready[0].reserved && f.freePlaces() > 0 {
		e := f.ready[0]
		f.ready[0] = nil
		f.ready = f.ready[1:]
		if !e.stored {
			f.unsettled[e] = true
			return e
		}

		f.dequeue(e)
		f.signal() // each of its lanes may have an entry ready now
	}

	return nil
}

// stop returns the items that were not delivered.
func (f *Feed) stop() []*entry {
	f.mu.Lock()
	defer f.mu.Unlock()

	left := f.ready
	for _, entries := range f.lanes {
		for _, e := range entries[1:] {
			if e.behind--; e.behind == 0 {
				left = append(left, e)
			}
		}
	}
	f.stopped, f.ready, f.lanes = true, nil, nil

	return slices.DeleteFunc(left, func(e *entry) bool { return e.reserved || e.stored })
}

// deliver offers a copy of the message, and returns the wait for its ack.
func (f *Feed) deliver(e *entry) (await func() (acked bool)) {
	stopping := e.Delivery.Stopping
	if stopping.Err() != nil {
		return func() bool { return false }
	}

	ctx, cancel := context.WithCancel(f.alive)
	msg := e.copyIn(ctx)
	select {
	case f.out <- msg:
	case <-stopping.Done():
		msg.Nack()
	}

	return func() bool {
		defer cancel()

		select {
		case <-msg.Acked():
			return true
		case <-msg.Nacked():
		case <-ctx.Done():
		}

		return false
	}
}

// follow delivers a nacked message to the channel again.
func (f *Feed) follow(e *entry, await func() bool) {
	acked := await()
	for !acked && e.awaitRedelivery() {
		acked = f.deliver(e)()
	}
	f.finish(e, acked)
	f.signal()
}

// awaitRedelivery waits after a nack, and reports whether the entry may be delivered again. It does not go back to the
// broker, where a nack can mean a dead letter.
func (e *entry) awaitRedelivery() bool {
	if e.waits == nil {
		e.waits, e.Delivery.Redelivered = backoff.New(againFirst, againLimit), true
	}

	return backoff.Sleep(e.Delivery.Stopping, e.waits.Next()) == nil
}

// finish frees the place and the lanes of an entry. The caller must then look for the next entry, or signal.
func (f *Feed) finish(e *entry, acked bool) {
	e.done.Do(func() { e.Done(acked) })

	f.mu.Lock()
	defer f.mu.Unlock()
	delete(f.unsettled, e)
	f.resumeYielded()
	f.dequeue(e)
	if f.stopped || min(len(f.ready), f.freePlaces()) > 1 {
		f.signal()
	}
}

// wait closes the channel when all items are done. Stopping must have ended.
func (f *Feed) wait() {
	<-f.ended
	f.abandon()
	close(f.out)
}
