package main

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"
)

// day sells all orders, and then sends the dead letters again.
func (s *shop) day(ctx context.Context) error {
	// If a message died in the millisecond in which its consumer was registered, nothing proves that it was not
	// processed before.
	time.Sleep(10 * time.Millisecond)
	if err := s.trade(ctx); err != nil {
		return err
	}
	return s.redrive(ctx)
}

// settled waits until the broker, the outbox and the table of retries have no message left.
func (s *shop) settled(ctx context.Context) error {
	const countStored = "SELECT (SELECT count(*) FROM sekali_outbox) + (SELECT count(*) FROM sekali_queued)"
	for {
		wasIdle := s.broker.idle()
		var stored int
		if err := s.db.QueryRowContext(ctx, countStored).Scan(&stored); err != nil {
			return fmt.Errorf("wait for the services: %w", err)
		}
		if wasIdle && stored == 0 && s.broker.idle() { // the relay may have sent an event during the count
			return nil
		}
		time.Sleep(10 * time.Millisecond)
	}
}

// trade publishes all orders and returns when every service has settled them.
func (s *shop) trade(ctx context.Context) error {
	var msgs []*message.Message
	send := func(eventID string, payload []byte) {
		// Each sending is a message of its own to the broker; only the event_id
		// says that two of them are the same order.
		msg := message.NewMessage(watermill.NewUUID(), payload)
		msg.Metadata.Set("event_id", eventID)
		msgs = append(msgs, msg)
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

	s.published = int64(len(msgs))
	if err := s.broker.Publish(placed.Name, msgs...); err != nil {
		return err
	}
	return s.settled(ctx)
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
