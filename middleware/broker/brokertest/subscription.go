package brokertest

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/broker"
)

// subscription has a subscriber of its own.
type subscription struct {
	h          *harness
	subscriber message.Subscriber
	messages   <-chan *message.Message
	cancel     context.CancelFunc
	flagged    []string // the UUIDs that drain got with Delivery.Redelivered
}

// valueKey is in the context of each Subscribe.
type valueKey struct{}

// subscribe reads the topic.
func (h *harness) subscribe(c broker.SubscriberConfig) *subscription {
	h.Helper()
	return h.subscribeOn(h.broker, h.topic, c)
}

func (h *harness) subscribeOn(b broker.Broker, name string, c broker.SubscriberConfig) *subscription {
	h.Helper()
	if d, ok := broker.As[broker.Declarer](b); ok && !c.Queues {
		h.must("declare", d.Declare(h.Context(), name, b.Queue(name)))
	}

	c.Concurrency, c.CloseTimeout = max(1, c.Concurrency), cmp.Or(c.CloseTimeout, quiet)
	c.StartTimeout = h.config.timeout()
	subscriber, err := b.Subscriber(c)
	h.must("new subscriber", err)

	ctx, cancel := context.WithCancel(context.WithValue(h.Context(), valueKey{}, name))
	h.Cleanup(func() { cancel(); _ = subscriber.Close() })
	messages, err := subscriber.Subscribe(ctx, name)
	h.must("subscribe", err)

	return &subscription{h, subscriber, messages, cancel, nil}
}

func (s *subscription) next(what string) *message.Message {
	s.h.Helper()
	msg, open := await(s.h, what, s.messages)
	if !open {
		s.h.Fatalf("the subscription ended before %s", what)
	}

	return msg
}

// expect returns the next message, which must have this UUID.
func (s *subscription) expect(id, what string) *message.Message {
	s.h.Helper()
	msg := s.next(what)
	if msg.UUID != id {
		s.h.Fatalf("got message %q instead of %s", msg.UUID, what)
	}

	return msg
}

func (s *subscription) expectEnd() {
	s.h.Helper()
	if msg, open := await(s.h, "the end of the channel", s.messages); open {
		s.h.Fatalf("got message %q after the subscription was stopped", msg.UUID)
	}
}

func (s *subscription) close() {
	s.h.Helper()
	closed := make(chan error, 1)
	go func() { closed <- s.subscriber.Close() }()

	err, _ := await(s.h, "Close to return", closed)
	s.h.must("close the subscriber", err)
	s.expectEnd()
}

// hold takes a message, and then all that come within d. It settles none.
func (s *subscription) hold(d time.Duration) []*message.Message {
	s.h.Helper()
	held := []*message.Message{s.next("the first message")}

	for over := time.After(d); ; {
		select {
		case msg, open := <-s.messages:
			if !open {
				s.h.Fatalf("the subscription ended while it held %d messages", len(held))
			}
			held = append(held, msg)
		case <-over:
			return held
		}
	}
}

// drain acks what comes, until all of want has come and it is quiet. It returns the UUIDs of all deliveries.
func (s *subscription) drain(what string, want ...*message.Message) (arrived []string) {
	s.h.Helper()
	missing := make(map[string]bool)
	for _, msg := range want {
		missing[msg.UUID] = true
	}

	for over := time.After(s.h.config.timeout()); ; {
		select {
		case msg, open := <-s.messages:
			if !open {
				s.h.Fatalf("the subscription ended before %s", what)
			}
			arrived = append(arrived, msg.UUID)
			if d, _ := broker.DeliveryOf(msg.Context()); d.Redelivered {
				s.flagged = append(s.flagged, msg.UUID)
			}
			if missing[msg.UUID] {
				over = time.After(s.h.config.timeout())
				if delete(missing, msg.UUID); len(missing) == 0 {
					over = time.After(quiet)
				}
			}
			msg.Ack()
		case <-over:
			if len(missing) > 0 {
				s.h.Fatalf("waited %s for %s: %d of %d are lost: %q",
					s.h.config.timeout(), what, len(missing), len(want), slices.Sorted(maps.Keys(missing)))
			}
			return arrived
		}
	}
}
