package tablequeue

import (
	"sync"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/internal/transport/pump"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// merger joins the two halves of a subscription. Each half obeys Concurrency and OrderBy, and the merger makes them hold
// for both together.
type merger struct {
	*subscriber

	lanes   *queue // nil if live messages never wait behind rows
	handler pump.Handler
	slots   chan struct{} // has one entry for each unsettled message

	mu   sync.Mutex
	busy map[string]chan struct{} // by the lane of OrderBy; closed when its latest message is settled
}

func (s *subscriber) newMerger(name string, h pump.Handler) *merger {
	m := &merger{
		subscriber: s, handler: h, slots: make(chan struct{}, max(1, s.config.Concurrency)),
		busy: make(map[string]chan struct{}),
	}
	if !s.config.Queues {
		m.lanes = s.broker.queue(s.broker.Queue(name))
	}

	return m
}

// passLive stores a message of the transport behind the rows of its lane, or else passes it on.
func (m *merger) passLive(msg *message.Message) {
	for m.lanes != nil && m.lanes.laneOf(msg) != "" {
		d, _ := broker.DeliveryOf(msg.Context())
		if risk := port.TakeLaneRisk(m.broker.Broker, d.Queue); risk != "" {
			m.broker.logger.Warn(risk, "queue", d.Queue)
		}

		stored, err := m.lanes.storeBehind(d.Stopping, msg, d)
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

	m.pass(msg)
}

// pass calls the handler when the message may run.
func (m *merger) pass(msg *message.Message) {
	if m.config.OrderBy != nil {
		defer m.enter(pump.LaneOf(msg.CopyWithContext(), m.config.OrderBy, m.broker.logger))()
	}

	d, _ := broker.DeliveryOf(msg.Context())
	select {
	case m.slots <- struct{}{}:
		defer func() { <-m.slots }()
	case <-d.Stopping.Done():
	}

	if d.Stopping.Err() != nil {
		msg.Nack()
		return
	}
	m.handler(msg)
}

// enter waits until the other half has no unsettled message in a lane of OrderBy.
func (m *merger) enter(lane string) (leave func()) {
	settled := make(chan struct{})
	m.mu.Lock()
	earlier := m.busy[lane]
	m.busy[lane] = settled
	m.mu.Unlock()

	if earlier != nil {
		<-earlier
	}

	return func() {
		m.mu.Lock()
		defer m.mu.Unlock()
		if close(settled); m.busy[lane] == settled {
			delete(m.busy, lane)
		}
	}
}
