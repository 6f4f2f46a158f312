package sim

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/transport/pump"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// laneLog is a topic with lanes. Each lane is in one partition, and each partition has at most one owner, which gets its
// records in order. A former owner's handlers may still run, but their acks no longer count.
type laneLog struct {
	server *brokerServer // its mu guards all fields, also of partitions and members
	topic  string
	// offsets: a new owner gets all records from the first unacknowledged one, as on Kafka. Otherwise it gets only the
	// unacknowledged records, as on Artemis.
	offsets    bool
	prefetch   int // for each partition
	partitions []*logPartition
	members    []*member
}

type logPartition struct {
	records []*record
	owner   *ownership // nil if it has none
}

type record struct {
	msg       *message.Message
	lane      string
	acked     bool
	delivered bool
}

// member is the subscription of one process.
type member struct {
	process *process
	queue   string
	feed    *pump.Feed
	pending sync.WaitGroup // its items that are not done
}

// ownership is the time in which a member owns a partition.
type ownership struct {
	*member

	lasts     context.Context
	revoke    context.CancelFunc
	stopping  context.Context // also ends when the member stops
	next      int             // index of the next record to deliver
	unsettled int
}

// addLaneLog makes all subscriptions to topics read one log.
func (b *brokerServer) addLaneLog(topic string, partitions, prefetch int, offsets bool) *laneLog {
	b.lanes = &laneLog{server: b, topic: topic, offsets: offsets, prefetch: prefetch}
	for range partitions {
		b.lanes.partitions = append(b.lanes.partitions, new(logPartition))
	}

	return b.lanes
}

func (l *laneLog) partitionOf(lane string) int { return seeded(0, lane).intN(len(l.partitions)) }

func (l *laneLog) append(lane string, msg *message.Message) {
	l.change(func() {
		p := l.partitions[l.partitionOf(lane)]
		p.records = append(p.records, &record{msg: msg, lane: lane})
	})
}

// rebalance takes all partitions from their owners, without waiting for their handlers.
func (l *laneLog) rebalance() {
	l.change(func() {
		for _, p := range l.partitions {
			if p.owner != nil {
				p.owner.revoke()
			}
		}
	})
}

// change calls fn under the lock, and delivers what has become possible after the network's latency.
func (l *laneLog) change(fn func()) {
	b := l.server
	b.mu.Lock()
	defer b.mu.Unlock()

	fn()
	b.after(b.world.rand("lanes").latency(), l.dispatch)
}

// subscriber returns the product's own pump, which the transports for Kafka and Artemis use, too.
func (l *laneLog) subscriber(t *transport, c broker.SubscriberConfig) message.Subscriber {
	return pump.New(t.process.life, c, t.process.logger, func(_ context.Context, topic string, feed *pump.Feed) (func(), error) {
		if c.Queues {
			return nil, errors.ErrUnsupported
		}

		m := &member{process: t.process, queue: t.Queue(topic), feed: feed}
		l.change(func() { l.members = append(l.members, m) })

		return func() {
			<-feed.Stopping.Done()
			l.change(func() { l.members = slices.DeleteFunc(l.members, func(o *member) bool { return o == m }) })
			m.pending.Wait()
		}, nil
	})
}

// settle takes the result of a delivery. Whatever is not acknowledged returns with the next ownership.
func (l *laneLog) settle(o *ownership, r *record, acked bool) {
	defer o.pending.Done()

	f := noFault
	if acked {
		f, _ = o.process.operation(site{atAck, o.queue}, r.msg.UUID)
	}
	if f == requestLost || f == crashBefore {
		o.revoke()
	}

	l.change(func() {
		o.unsettled--
		if acked && o.lasts.Err() == nil {
			r.acked = true
		}
	})
	if f == crashBefore || f == crashAfter {
		o.process.kill()
	}
}

// The callers of the methods below hold server.mu.

func (l *laneLog) count() broker.Count {
	c := broker.Count{Consumers: len(l.members)}
	for _, p := range l.partitions {
		for _, r := range p.records {
			if !r.acked {
				c.Waiting++
			}
		}
	}

	return c
}

func (l *laneLog) dispatch() {
	if l.server.isDown() || len(l.members) == 0 {
		return
	}

	r := l.server.world.rand("owners")
	for _, p := range l.partitions {
		if p.isFree() {
			l.assign(p, pick(r, l.members...))
		}
		for o := p.owner; o.stopping.Err() == nil && o.next < len(p.records) && o.unsettled < l.prefetch; o.next++ {
			if next := p.records[o.next]; l.offsets || !next.acked {
				l.deliver(o, next)
			}
		}
	}
}

// isFree reports whether the partition needs an owner. One that stops keeps it until its handlers have finished.
func (p *logPartition) isFree() bool {
	o := p.owner
	return o == nil || o.lasts.Err() != nil || o.stopping.Err() != nil && o.unsettled == 0
}

func (l *laneLog) assign(p *logPartition, m *member) {
	o := &ownership{member: m}
	for o.next < len(p.records) && p.records[o.next].acked {
		o.next++
	}

	lasts, end := context.WithCancel(m.process.life)
	stopping, stop := context.WithCancel(m.feed.Stopping)
	o.lasts = lasts
	o.stopping = stopping
	o.revoke = func() { stop(); end() }
	context.AfterFunc(l.server.up, o.revoke)

	p.owner = o
	l.server.world.tracef(m.process.name, "OWNS partition %d from record %d", slices.Index(l.partitions, p), o.next)
}

func (l *laneLog) deliver(o *ownership, r *record) {
	if f, random := o.process.operation(site{atDelivery, o.queue}, r.msg.UUID); f == channelLost {
		time.AfterFunc(random.upTo(30*time.Millisecond), o.revoke)
	}

	o.unsettled++
	o.pending.Add(1)
	o.feed.Push(pump.Item{
		Message:  r.msg,
		Window:   l.prefetch,
		Delivery: broker.Delivery{Broker: "sim", Queue: o.queue, Lane: r.lane, Redelivered: r.delivered, Stopping: o.stopping},
		Done:     func(acked bool) { go l.settle(o, r, acked) }, // Push may call it, under the lock
	})
	r.delivered = true
}
