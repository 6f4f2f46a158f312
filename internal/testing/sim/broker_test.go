package sim

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/broker"
)

// brokerServer has the queues. It duplicates and reorders messages, as the contract of broker.Broker allows.
type brokerServer struct {
	world     *world
	lanes     *laneLog // takes the place of all queues, unless it is nil
	onPublish func(topic string, msg *message.Message)
	refusing  atomic.Bool // publishes to topics fail

	mu        sync.Mutex // never held while time passes
	queues    map[string]*queue
	bindings  map[string][]*queue
	epoch     int             // entries of earlier epochs are lost
	entries   int             // queued, delayed or unacknowledged
	up        context.Context // ends with the next outage
	down      context.CancelFunc
	downUntil time.Time
}

type queue struct {
	name          string
	ready         []entry
	arriving      int
	blocked       bool // its subscriptions get nothing
	subscriptions []*subscription
}

// entry is a message in one queue.
type entry struct {
	msg         *message.Message
	label       string // for the history; it differs between copies
	topic       string
	epoch       int
	redelivered bool
}

func newBrokerServer(w *world) *brokerServer {
	b := &brokerServer{world: w, queues: map[string]*queue{}, bindings: map[string][]*queue{}}
	b.up, b.down = context.WithCancel(w.ctx)

	return b
}

func (b *brokerServer) backlog() int {
	b.mu.Lock()
	defer b.mu.Unlock()

	return b.entries
}

// outage requeues all deliveries, and refuses all requests for d.
func (b *brokerServer) outage(d time.Duration) {
	b.mu.Lock()
	defer b.mu.Unlock()

	b.down()
	b.up, b.down = context.WithCancel(b.world.ctx)
	b.downUntil = time.Now().Add(d)
	for _, q := range b.queues {
		b.after(d+b.world.rand(q.name).upTo(time.Second), func() { b.dispatch(q) })
	}
}

// loseData is an outage that loses all messages.
func (b *brokerServer) loseData() {
	b.outage(time.Second)

	b.mu.Lock()
	defer b.mu.Unlock()
	b.epoch, b.entries = b.epoch+1, 0
	for _, q := range b.queues {
		q.ready, q.arriving = nil, 0
	}
}

func (b *brokerServer) storeInQueue(name string, msg *message.Message, delay time.Duration) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.add(b.queue(name), entry{msg: msg}, delay)

	return nil
}

func (b *brokerServer) storeInTopic(topic string, msg *message.Message, delay time.Duration) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.refusing.Load() {
		return errBrokerDown
	}
	if len(b.bindings[topic]) == 0 {
		return fmt.Errorf("topic %q: %w", topic, broker.ErrNoRoute)
	}

	for _, q := range b.bindings[topic] {
		b.add(q, entry{msg: msg, topic: topic}, delay)
	}
	b.onPublish(topic, msg)

	return nil
}

// after calls fn with b.mu held, unless the world has ended.
func (b *brokerServer) after(d time.Duration, fn func()) {
	time.AfterFunc(d, func() {
		b.mu.Lock()
		defer b.mu.Unlock()
		if b.world.ctx.Err() == nil {
			fn()
		}
	})
}

// The callers of the methods below hold b.mu.

func (b *brokerServer) isDown() bool { return time.Now().Before(b.downUntil) }

func (b *brokerServer) queue(name string) *queue {
	if b.queues[name] == nil {
		b.queues[name] = &queue{name: name}
	}

	return b.queues[name]
}

func (b *brokerServer) bind(topic string, q *queue) {
	if !slices.Contains(b.bindings[topic], q) {
		b.bindings[topic] = append(b.bindings[topic], q)
	}
}

func (b *brokerServer) add(q *queue, e entry, delay time.Duration) {
	e.epoch, e.label = b.epoch, string(e.msg.Payload)+" #"+strconv.Itoa(b.world.rand(e.label).intN(1e6))
	b.entries++
	if delay == 0 {
		b.enqueue(q, e)
	} else {
		b.after(delay, func() { b.enqueue(q, e) })
	}
}

func (b *brokerServer) enqueue(q *queue, e entry) {
	if e.epoch != b.epoch {
		return
	}

	f, r := b.world.operation("broker", site{atEnqueue, q.name}, e.label)
	wait := r.latency()
	switch delay := r.upTo(20*time.Millisecond, time.Second, 6*time.Second); f {
	case reordered:
		wait += delay
	case duplicated:
		b.add(q, e, delay)
	default:
	}

	q.arriving++
	b.after(wait, func() {
		if e.epoch == b.epoch {
			q.arriving, q.ready = q.arriving-1, append(q.ready, e)
			b.dispatch(q)
		}
	})
}

func (b *brokerServer) dispatch(q *queue) {
	for len(q.ready) > 0 && !b.isDown() && !q.blocked {
		free := slices.DeleteFunc(slices.Clone(q.subscriptions), func(s *subscription) bool {
			return s.credit == 0 || s.stopping.Err() != nil || !s.process.alive()
		})
		if len(free) == 0 {
			return
		}

		e, up := q.ready[0], b.up
		s := pick(b.world.rand(q.name, e.label), free...)
		q.ready, s.credit = q.ready[1:], s.credit-1
		f, r := s.process.operation(site{atDelivery, q.name}, e.label)
		s.deliveries.Go(func() { s.deliver(up, e, f, r) })
	}
}
