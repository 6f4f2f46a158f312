package main

import (
	"context"
	"encoding/json"
	"fmt"
	"sync"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware"
)

// day sells all orders, and then sends the dead letters again.
func (s *shop) day(ctx context.Context) error {
	ctx, cancel := context.WithCancelCause(ctx)
	var running sync.WaitGroup
	defer running.Wait()
	defer cancel(nil)
	running.Go(func() { cancel(s.router.Run(ctx)) })
	running.Go(func() {
		if err := s.outbox.Relay(ctx, middleware.Trust(s.broker)); err != nil {
			cancel(err)
		}
	})
	select {
	case <-s.router.Running():
	case <-ctx.Done():
		return fmt.Errorf("start the consumers: %w", context.Cause(ctx))
	}
	// If a message died in the millisecond in which its consumer was registered, nothing proves that it was not
	// processed before.
	time.Sleep(10 * time.Millisecond)
	if err := s.trade(ctx); err != nil {
		return err
	}
	if err := s.redrive(ctx); err != nil {
		return err
	}
	if err := s.sent(ctx); err != nil {
		return err
	}
	return s.router.Close()
}

// sent waits until the outbox is empty. A row is deleted when its consumer has acked.
func (s *shop) sent(ctx context.Context) error {
	for {
		n, _, err := s.outbox.Waiting(ctx)
		if n == 0 || err != nil {
			return err
		}
		time.Sleep(10 * time.Millisecond)
	}
}

// trade publishes all orders and returns when every consumer has settled them.
func (s *shop) trade(ctx context.Context) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	var producing sync.WaitGroup
	send := func(eventID string, payload []byte) {
		// Each sending is a message of its own to the broker; only the event_id
		// says that two of them are the same order.
		msg := message.NewMessage(watermill.NewUUID(), payload)
		msg.Metadata.Set("event_id", eventID)
		s.published.Add(1)
		for _, c := range consumers { // a queue each, as a fanout exchange does it
			producing.Go(func() {
				if err := s.broker.Publish(queue(c.name), msg); err != nil {
					cancel(fmt.Errorf("publish: %w", err))
				}
			})
		}
	}
	for id := range s.orders {
		o := order{ID: id, Cents: 100 + id, Currency: "EUR"}
		if isForeign(id) {
			o.Currency = "IDR"
		}
		payload, err := json.Marshal(o)
		if err != nil {
			return err
		}
		eventID := fmt.Sprintf("order-%d", id)
		send(eventID, payload)
		if id%3 == 0 {
			send(eventID, payload)
		}
	}
	send("order-broken", []byte("{this is no order"))

	settled := make(chan struct{})
	go func() { producing.Wait(); close(settled) }()
	select {
	case <-settled:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("orders are not settled: %w", context.Cause(ctx))
	}
}

// isForeign reports whether an order is in the currency that the payment service does not know at first.
func isForeign(id int) bool { return id%10 == 2 }

func foreign(orders int) (n int) {
	for id := range orders {
		if isForeign(id) {
			n++
		}
	}
	return n
}
