package memorybroker

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/transport/pump"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// Name of each Broker.
const Name = "memory"

var errStopped = broker.NotSent.Errorf("the server is stopped")

// Broker is the connection of one service.
type Broker struct {
	server  *Server
	service string
	first   context.Context // the run of the server at Connect
	open    context.Context
	close   context.CancelFunc
	alive   context.Context
	kill    context.CancelFunc
}

// Connect returns a new connection.
func (s *Server) Connect(service string) *Broker {
	b := &Broker{server: s, service: service}
	s.change(func() { b.first = s.run })
	b.alive, b.kill = context.WithCancel(context.Background())
	b.open, b.close = context.WithCancel(b.alive)

	return b
}

// Kill ends the connection as the death of its process does: the server hears nothing more of it.
func (b *Broker) Kill() { b.server.change(b.kill) }

// Name implements broker.Broker.
func (b *Broker) Name() string { return Name }

// Queue implements broker.Broker.
func (b *Broker) Queue(topic string) string { return b.service + ":" + topic }

// DeadLetterQueues implements broker.Broker.
func (b *Broker) DeadLetterQueues(queue string) []string { return []string{queue + ".dlq"} }

// ToTopics implements broker.Broker.
func (b *Broker) ToTopics() broker.Publisher { return publisher{b, false} }

// ToQueues implements broker.Broker.
func (b *Broker) ToQueues() broker.Publisher { return publisher{b, true} }

// Capabilities implements broker.Capable.
func (b *Broker) Capabilities() broker.Capabilities {
	f := b.server.faults
	return broker.Capabilities{
		Expiration: f.ClaimsExpiration, Redeliveries: f.ClaimsRedeliveries, DatabaseQueues: f.Groups,
		LaneMetadata: wire.HeaderGroup,
	}
}

// Ready implements broker.Broker.
func (b *Broker) Ready() error {
	s := b.server
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.stopped && !s.faults.AlwaysReady {
		return errStopped
	}

	return nil
}

// Close implements broker.Broker.
func (b *Broker) Close() error {
	b.server.change(func() { b.close(); b.server.reset(b.server.faults.AtClose) })
	return nil
}

type publisher struct {
	*Broker

	toQueue bool
}

func (p publisher) PublishEach(_ context.Context, name string, msgs ...*message.Message) []error {
	errs := make([]error, len(msgs))
	for i, msg := range msgs {
		p.server.change(func() { errs[i] = p.publish(name, msg.Copy()) })
	}

	return errs
}

func (p publisher) publish(name string, msg *message.Message) (result error) {
	s, f := p.server, p.server.faults
	switch {
	case p.open.Err() != nil:
		return broker.NotSent.Errorf("%w", broker.ErrClosed)
	case s.stopped, f.PublishersGiveUp && p.first.Err() != nil:
		if result = errStopped; f.InOutage != nil {
			result = f.InOutage(result)
		}
		if !f.Buffers {
			return result
		}
	case f.Groups && p.toQueue:
		return broker.Refused.Errorf("there are no private queues")
	case f.Change != nil:
		if err := f.Change(msg, p.toQueue); err != nil {
			return err
		}
	}

	queues, topic, drops := s.bindings[s.escape(name)], name, f.DropsKnownEvents
	if p.toQueue {
		queues, topic, drops = []string{s.escape(name)}, "", f.DropsKnownCopies
	}
	if len(queues) == 0 {
		return fmt.Errorf("topic %q: %w", name, broker.ErrNoRoute)
	}

	if !drops || !s.known[msg.UUID] {
		for _, queue := range queues {
			s.queues[queue] = append(s.queues[queue], &entry{msg: msg, topic: topic})
		}
	}
	s.known[msg.UUID] = msg.UUID != ""

	return result
}

// Subscriber implements broker.Broker.
func (b *Broker) Subscriber(c broker.SubscriberConfig) (message.Subscriber, error) {
	s := b.server

	return pump.New(b.open, c, slog.Default(), func(_ context.Context, queue string, feed *pump.Feed) (func(), error) {
		if c.Queues && s.faults.Groups {
			return nil, errors.ErrUnsupported
		}
		if topic := s.escape(queue); !c.Queues {
			queue = b.Queue(queue)
			s.change(func() {
				if !slices.Contains(s.bindings[topic], s.escape(queue)) {
					s.bindings[topic] = append(s.bindings[topic], s.escape(queue))
				}
			})
		}

		return func() { b.read(queue, feed, max(1, c.Concurrency)) }, nil
	}), nil
}

func (b *Broker) read(queue string, feed *pump.Feed, prefetch int) {
	s, taken := b.server, make(chan struct{}, prefetch)
	for feed.Stopping.Err() == nil {
		select {
		case taken <- struct{}{}:
		case <-feed.Stopping.Done():
			return
		}

		e, changed := s.take(b.alive, s.escape(queue))
		if e != nil && (!s.faults.SubscribersGiveUp || b.first.Err() == nil) {
			b.push(queue, e, feed, func() { <-taken })
			continue
		}

		<-taken
		select {
		case <-changed:
		case <-feed.Stopping.Done():
		}
	}
}

func (b *Broker) push(queue string, e *entry, feed *pump.Feed, done func()) {
	s, msg := b.server, e.msg.Copy()
	if s.faults.InventsUUIDs && msg.UUID == "" {
		msg.UUID = watermill.NewUUID()
	}
	headers := make(map[string]any)
	for name, value := range msg.Metadata {
		headers[name] = value
	}

	stopping, giveUp := context.WithCancel(feed.Stopping)
	settled := false
	settle := func(acked bool) {
		s.change(func() {
			if !settled && b.alive.Err() == nil && (acked || !e.acked || s.faults.AcksEarly) {
				s.settle(s.escape(queue), e, acked)
			}
			settled = true
		})
		giveUp()
	}
	if d := s.faults.AcksAfter; d > 0 {
		time.AfterFunc(d, func() { settle(true) })
	}

	d := broker.Delivery{Broker: Name, Queue: queue, Route: e.topic, Headers: headers, Stopping: stopping}
	if s.faults.Groups {
		d.Lane = msg.Metadata[wire.HeaderGroup]
	}
	feed.Push(pump.Item{Message: msg, Delivery: d, Done: func(acked bool) { settle(acked); done() }})
}
