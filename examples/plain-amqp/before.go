package main

import (
	"context"
	"database/sql"

	amqp "github.com/rabbitmq/amqp091-go"
)

// payBefore books a payment.
func payBefore(db *sql.DB, die func()) func(ctx context.Context, d amqp.Delivery) error {
	return func(ctx context.Context, d amqp.Delivery) error {
		p, err := read(d.Body)
		if err != nil {
			return err
		}
		_, err = db.ExecContext(ctx, "INSERT INTO bookings (payment, cents) VALUES ($1, $2)", p.ID, p.Cents)
		die()
		return err
	}
}

// loopBefore is the loop without Sekali. If a payment is booked and its ack is lost, it is booked again.
func (s *shop) loopBefore(ctx context.Context, deliveries <-chan amqp.Delivery, die func()) {
	pay := payBefore(s.db, die)

	for d := range deliveries {
		if err := pay(ctx, d); err != nil {
			_ = d.Nack(false, false) // to the dead letter queue
		} else {
			_ = d.Ack(false)
		}
	}
}
