package rabbit

import (
	"context"
	"sync"
	"sync/atomic"

	amqp "github.com/rabbitmq/amqp091-go"
)

// The limits of the parked deliveries of one queue. Each has goroutines, besides its body.
const (
	parkedMessages = 5000
	parkedBytes    = 64 << 20
)

// parking counts the deliveries of a queue that cannot publish their retry or dead letter, because the broker has an
// alarm or refuses it. They stay unacknowledged, but give up their worker and their share of the prefetch, so that other
// messages go on. It is draining that ends an alarm.
//
// The broker limits the prefetch of each consumer. So a consumer that is full of them is replaced, on the same channel.
type parking struct {
	grown chan struct{} // has a place for one signal

	mu              sync.Mutex
	messages, bytes int
	consumer        int // numbers the consumers; only the goroutine that takes deliveries changes it
	held            int // of the messages, those of the present consumer
}

// spot is the state of one delivery in a parking.
type spot struct {
	consumer, size int

	mu           sync.Mutex
	parked, left bool
}

// enter parks a delivery and calls free, unless it is settled or parked already, or a limit is reached.
func (p *parking) enter(s *spot, free func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	p.mu.Lock()
	defer p.mu.Unlock()

	if s.parked || s.left || p.messages >= parkedMessages || p.bytes >= parkedBytes {
		return
	}
	s.parked = true
	p.count(s, 1)
	free()

	select {
	case p.grown <- struct{}{}:
	default:
	}
}

// leave ends the time in which a delivery can be parked, and reports whether it was.
func (p *parking) leave(s *spot) (parked bool) {
	s.mu.Lock()
	defer s.mu.Unlock()

	if s.left = true; s.parked {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.count(s, -1)
	}
	return s.parked
}

func (p *parking) count(s *spot, n int) {
	p.messages, p.bytes = p.messages+n, p.bytes+n*s.size
	if s.consumer == p.consumer {
		p.held += n
	}
}

// holds reports whether at least n deliveries of the present consumer are parked.
func (p *parking) holds(n int) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.held >= n
}

// nextConsumer notes that further deliveries come from a new consumer.
func (p *parking) nextConsumer() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.consumer, p.held = p.consumer+1, 0
}

// retire cancels a consumer that has a successor on its channel. What it got meanwhile goes back, unless keep chooses
// it. keep may be nil.
func (s *answers) retire(
	ch *amqp.Channel, tag string, deliveries <-chan amqp.Delivery, keep func(*amqp.Delivery) bool,
) (kept []amqp.Delivery, err error) {
	if err := ch.Cancel(tag, false); err != nil {
		return nil, err
	}
	for d := range deliveries { // closed by Cancel
		if keep != nil && keep(&d) {
			kept = append(kept, d)
			continue
		}
		s.take(d.DeliveryTag)
		s.settle(answer{tag: d.DeliveryTag}, new(atomic.Int64))
	}
	return kept, nil
}

// awaitBlocked reports whether the broker blocks this link before ctx ends. It does not connect.
func (l *link) awaitBlocked(ctx context.Context) bool {
	for {
		l.mu.Lock()
		blocked, changed := l.blocked != "", l.changed
		l.mu.Unlock()
		if blocked {
			return true
		}

		select {
		case <-changed:
		case <-ctx.Done():
			return false
		}
	}
}

// Park implements inbound.Parker.
func (it *item) Park(ctx context.Context) bool {
	if !it.subscription.owner.conn.publish.awaitBlocked(ctx) {
		return false
	}

	it.ParkNow()
	return true
}

// ParkNow implements inbound.Parker. The item gives up its worker and its lane.
func (it *item) ParkNow() {
	s := it.subscription
	s.parking.enter(&it.spot, func() { s.vacate(it) })
}

// crowded reports whether parked deliveries leave the consumer too little of its prefetch. An ordered one is replaced
// only when it has no others, which could be overtaken.
func (s *subscription) crowded() bool {
	switch {
	case s.careful.active:
		return s.parking.holds(1)
	case s.ordered:
		return s.parking.holds(s.fit.prefetch)
	}
	return s.parking.holds((s.window() + 1) / 2)
}

// Park implements inbound.Parker.
func (p *plain) Park(ctx context.Context) bool {
	if !p.letters.wire.conn.publish.awaitBlocked(ctx) {
		return false
	}

	p.ParkNow()
	return true
}

// ParkNow implements inbound.Parker. The func of Handle returns then.
func (p *plain) ParkNow() {
	p.parking.enter(&p.spot, func() {
		if p.detached != nil {
			close(p.detached)
		}
	})
}

// Detached implements settle.Detachable. In HandleBatch, each delivery has a goroutine already.
func (p *plain) Detached() <-chan struct{} {
	if p.answers == nil && p.detached == nil {
		p.detached = make(chan struct{})
	}
	return p.detached
}
