package tablequeue

import (
	"sync"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/transport/pump"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// merger joins the two halves of a subscription. Each half obeys Concurrency and its lanes, and the merger makes them
// hold for both together.
type merger struct {
	*subscriber

	lanes   *queue // nil if live messages never wait behind rows
	handler pump.Handler
	slots   chan struct{} // has one entry for each unsettled message

	lease      *runLease    // nil if the queue can have several messages running, see solereader.go
	room       *waitingRoom // nil if arrivals are stored without a wait
	storeLimit int          // of the messages that are stored together
	byOrder    laneLocks    // for the lanes of OrderBy
	byKey      laneLocks    // keeps a redrive apart from the live messages of its key
}

func (s *subscriber) newMerger(name string, h pump.Handler) *merger {
	m := &merger{
		subscriber: s, handler: h, slots: make(chan struct{}, max(1, s.config.Concurrency)),
		storeLimit: 1,
	}
	if s.config.Queues {
		return m
	}

	m.lanes = s.broker.queue(s.broker.Queue(name))
	if s.config.Concurrency <= 1 && s.broker.soleReaders != nil {
		m.lease = s.newRunLease(m.lanes)
	}
	if _, unwrapped := s.live.(pump.Direct); unwrapped { // a wrapper must see each message, and may await each ack
		m.storeLimit = storeRows
		m.room = newWaitingRoom(m.lanes.Queue)
	}

	return m
}

// passLive stores a message of the transport if it must wait in the table, or else passes it on.
func (m *merger) passLive(msg *message.Message) {
	boundLane(msg)
	returned := letter.ReturnsOf(msg.Context()).NeedsStoring
	if !returned && m.keepsQueueOrder(msg) {
		m.awaitReturned(msg)
	}

	for m.lanes != nil && (returned || m.lanes.laneOf(msg) != "") {
		d, _ := broker.DeliveryOf(msg.Context())
		if risk := m.broker.risks.TakeLaneRisk(d.Queue); risk != "" {
			m.broker.logger.Warn(risk, "queue", d.Queue)
		}

		stored, err := m.store(d.Stopping, msg, d)
		if err == nil && stored {
			msg.Ack()
			return
		} else if err == nil {
			break
		}

		if d.Stopping.Err() == nil {
			m.broker.fail(m.lanes, err)
		}
		if backoff.Sleep(d.Stopping, pollEvery) != nil {
			msg.Nack()
			return
		}
	}

	if m.lanes != nil {
		m.lanes.live.Add(1)
		defer m.lanes.live.Add(-1)
	}
	m.pass(msg)
}

// keepsQueueOrder reports whether a live message must run after the older ones of its queue. Unless there is only one
// loop, a message with a lane waits only for the rows of that lane.
func (m *merger) keepsQueueOrder(msg *message.Message) bool {
	if m.lanes == nil {
		return false
	}

	return m.config.Concurrency <= 1 || m.config.OrderBy != nil && m.lanes.laneOf(msg) == ""
}

// pass calls the handler when the message may run.
func (m *merger) pass(msg *message.Message) {
	if m.config.OrderBy != nil {
		defer m.byOrder.enter(pump.LaneOf(msg.CopyWithContext(), m.config.OrderBy, m.broker.logger))()
	}

	d, _ := broker.DeliveryOf(msg.Context())
	if d.Lane != "" && m.config.Concurrency > 1 {
		defer m.byKey.enter(queued.Row{Message: msg, Lane: d.Lane}.LiveLane())()
	}

	select {
	case m.slots <- struct{}{}:
		defer func() { <-m.slots }()
	case <-d.Stopping.Done():
	}

	if d.Stopping.Err() == nil && m.lease != nil && m.broker.soleReaders.HasSoleReader(m.lanes.name) {
		if leave, err := m.lease.enter(d.Stopping, msg.Context()); err == nil {
			defer leave()
		}
	}
	if d.Stopping.Err() != nil {
		msg.Nack()
		return
	}
	if m.lanes != nil && m.broker.locksLanes.Load() {
		m.lanes.addLock(msg)
	}
	m.handler(msg)
}

// laneLocks lets the messages of a lane run one at a time, in the order in which they enter.
type laneLocks struct {
	mu   sync.Mutex
	busy map[string]chan struct{} // closed when the lane's latest message is settled
}

// enter waits until the lane has no unsettled message.
func (l *laneLocks) enter(lane string) (leave func()) {
	settled := make(chan struct{})
	l.mu.Lock()
	if l.busy == nil {
		l.busy = make(map[string]chan struct{})
	}
	earlier := l.busy[lane]
	l.busy[lane] = settled
	l.mu.Unlock()

	if earlier != nil {
		<-earlier
	}

	return func() {
		l.mu.Lock()
		defer l.mu.Unlock()

		close(settled)
		if l.busy[lane] == settled {
			delete(l.busy, lane)
		}
	}
}
