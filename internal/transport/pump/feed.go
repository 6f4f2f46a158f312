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
	ready     []entry
	lanes     map[string][]entry // behind the one that is ready or unsettled; the key exists while there is one
	unsettled int
	stopped   bool
}

type entry struct {
	Item

	lane string
}

func newFeed(stopping context.Context, c broker.SubscriberConfig, logger *slog.Logger) *Feed {
	f := &Feed{
		Stopping: stopping, config: c, logger: logger,
		out: make(chan *message.Message), wake: make(chan struct{}, 1), lanes: make(map[string][]entry),
	}
	f.alive, f.abandon = context.WithCancel(context.WithoutCancel(stopping))
	f.workers.Go(f.dispatch)

	return f
}

// Push never blocks, so the transport must limit how many items are not done.
func (f *Feed) Push(it Item) {
	e := entry{it, f.laneOf(it)}

	f.mu.Lock()
	behind, busy := f.lanes[e.lane]
	stopped := f.stopped
	switch {
	case stopped:
	case busy:
		f.lanes[e.lane] = append(behind, e)
	default:
		if f.ready = append(f.ready, e); f.config.OrderBy != nil {
			f.lanes[e.lane] = nil
		}
	}
	f.mu.Unlock()

	if stopped {
		it.Done(false)
	}
	f.signal()
}

// laneOf survives a panic, which would otherwise end the process at each delivery of the message.
func (f *Feed) laneOf(it Item) string {
	if f.config.OrderBy == nil {
		return ""
	}

	defer func() {
		if v := recover(); v != nil {
			f.logger.Error("OrderBy failed, so the message goes into the lane without a name", "panic", v)
		}
	}()

	return f.config.OrderBy(it.copyIn(f.alive))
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

func (f *Feed) next() (e entry, ok bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if len(f.ready) == 0 || f.unsettled == f.config.Concurrency {
		return e, false
	}

	e, f.ready[0] = f.ready[0], entry{}
	f.ready = f.ready[1:]
	f.unsettled++

	return e, true
}

// stop returns the items that were not delivered.
func (f *Feed) stop() []entry {
	f.mu.Lock()
	defer f.mu.Unlock()

	left := f.ready
	for _, behind := range f.lanes {
		left = append(left, behind...)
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
func (f *Feed) follow(e entry, await func() bool) {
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
	if behind := f.lanes[e.lane]; len(behind) > 0 {
		f.ready, f.lanes[e.lane] = append(f.ready, behind[0]), behind[1:]
	} else {
		delete(f.lanes, e.lane)
	}
	f.mu.Unlock()
	f.signal()
}

// wait closes the channel when all items are done. Stopping must have ended.
func (f *Feed) wait() {
	f.workers.Wait()
	f.abandon()
	close(f.out)
}
