package pump

import (
	"context"
	"log/slog"
	"maps"
	"sync"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/backoff"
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
	// Done is called once. Unless the message was acked, the broker must deliver it again.
	Done func(acked bool)
}

// Feed takes the messages of one subscription, and delivers them in that order.
type Feed struct {
	// Stopping ends when the subscription stops.
	Stopping context.Context

	config  broker.SubscriberConfig
	logger  *slog.Logger
	alive   context.Context // the parent of the messages' contexts
	abandon context.CancelFunc
	out     chan *message.Message
	wake    chan struct{}
	workers sync.WaitGroup

	mu        sync.Mutex
	ready     []*entry
	lanes     map[lane][]*entry // the entries that are not done, in their order
	unsettled int
	stopped   bool
}

// lane is a group of the broker, or a result of OrderBy. A message can be in one of each.
type lane struct {
	name     string
	ofBroker bool
}

type entry struct {
	Item

	lanes  []lane
	behind int // the number of its lanes in which another entry comes first
}

func newFeed(stopping context.Context, c broker.SubscriberConfig, logger *slog.Logger) *Feed {
	f := &Feed{
		Stopping: stopping, config: c, logger: logger,
		out: make(chan *message.Message), wake: make(chan struct{}, 1), lanes: make(map[lane][]*entry),
	}
	f.alive, f.abandon = context.WithCancel(context.WithoutCancel(stopping))
	f.workers.Go(f.dispatch)

	return f
}

// Push never blocks, so the transport must limit how many items are not done.
func (f *Feed) Push(it Item) {
	e := &entry{Item: it}
	if f.config.OrderBy != nil {
		e.lanes = append(e.lanes, lane{name: LaneOf(it.copyIn(f.alive), f.config.OrderBy, f.logger)})
	}
	if it.Delivery.Lane != "" {
		e.lanes, e.Delivery.Received = append(e.lanes, lane{it.Delivery.Lane, true}), time.Now()
	}

	f.mu.Lock()
	stopped := f.stopped
	if !stopped {
		f.enqueue(e)
	}
	f.mu.Unlock()

	if stopped {
		it.Done(false)
	}
	f.signal()
}

// enqueue puts an entry at the end of its lanes. The caller holds mu.
func (f *Feed) enqueue(e *entry) {
	for _, l := range e.lanes {
		if f.lanes[l] = append(f.lanes[l], e); len(f.lanes[l]) > 1 {
			e.behind++
		}
	}
	if e.behind == 0 {
		f.ready = append(f.ready, e)
	}
}

// dequeue takes a finished entry from the front of its lanes. The caller holds mu.
func (f *Feed) dequeue(e *entry) {
	for _, l := range e.lanes {
		entries := f.lanes[l]
		if len(entries) <= 1 {
			delete(f.lanes, l)
			continue
		}

		entries[0], f.lanes[l] = nil, entries[1:]
		if entries[1].behind--; entries[1].behind == 0 {
			f.ready = append(f.ready, entries[1])
		}
	}
}

// LaneOf calls orderBy. It survives a panic, which would otherwise end the process at each delivery of the message.
func LaneOf(msg *message.Message, orderBy func(*message.Message) string, logger *slog.Logger) string {
	defer func() {
		if v := recover(); v != nil {
			logger.Error("OrderBy failed, so the message goes into the lane without a name", "panic", v)
		}
	}()

	return orderBy(msg)
}

func (it Item) copyIn(ctx context.Context) *message.Message {
	msg := message.NewMessage(it.Message.UUID, it.Message.Payload)
	if it.Message.Metadata != nil {
		msg.Metadata = maps.Clone(it.Message.Metadata)
	}
	msg.SetContext(ctx)
	broker.SetDelivery(msg, it.Delivery)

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
	for f.Stopping.Err() == nil {
		if e, ok := f.next(); ok {
			await := f.deliver(e.Item)
			f.workers.Go(func() { f.follow(e, await) })
			continue
		}

		select {
		case <-f.wake:
		case <-f.Stopping.Done():
		}
	}

	timer := time.AfterFunc(f.config.CloseTimeout, f.abandon)
	context.AfterFunc(f.alive, func() { timer.Stop() })
	for _, e := range f.stop() {
		e.Done(false)
	}
}

func (f *Feed) next() (e *entry, ok bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if len(f.ready) == 0 || f.unsettled == f.config.Concurrency {
		return e, false
	}

	e, f.ready[0] = f.ready[0], nil
	f.ready = f.ready[1:]
	f.unsettled++

	return e, true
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

	return left
}

// deliver offers a copy of the message, and returns the wait for its ack.
func (f *Feed) deliver(it Item) (await func() (acked bool)) {
	stopping := it.Delivery.Stopping
	if stopping.Err() != nil {
		return func() bool { return false }
	}

	ctx, cancel := context.WithCancel(f.alive)
	msg := it.copyIn(ctx)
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

// follow delivers a nacked message again. It does not go back to the broker, where a nack can mean a dead letter.
func (f *Feed) follow(e *entry, await func() bool) {
	acked := await()
	if !acked {
		e.Delivery.Redelivered = true
		for waits := backoff.New(againFirst, againLimit); !acked && backoff.Sleep(e.Delivery.Stopping, waits.Next()) == nil; {
			acked = f.deliver(e.Item)()
		}
	}
	e.Done(acked)

	f.mu.Lock()
	f.unsettled--
	f.dequeue(e)
	f.mu.Unlock()
	f.signal()
}

// wait closes the channel when all items are done. Stopping must have ended.
func (f *Feed) wait() {
	f.workers.Wait()
	f.abandon()
	close(f.out)
}
