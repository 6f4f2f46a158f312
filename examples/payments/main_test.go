package main

import (
	"context"
	"database/sql"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// One payment was booked before the service used Sekali, and a copy of it comes now. Another one comes twice. The loop
// takes one message after the other, so when the last payment is booked, the copies were handled, too.
func TestEachPaymentIsBookedOnce(t *testing.T) {
	database, broker := testkit.NewPostgresDatabase(t), testkit.NewVirtualHost(t)
	db, err := sql.Open("postgres", database)
	check(t, err)
	defer db.Close()
	_, err = db.ExecContext(t.Context(), "CREATE TABLE payments (id TEXT); INSERT INTO payments VALUES ('payment-0')")
	check(t, err)
	conn, err := rabbit.NewConnection(broker, rabbit.ConnectionConfig{})
	check(t, err)
	defer conn.Close()
	pub, err := rabbit.NewPublisher(conn, rabbit.PublisherConfig{Topology: &rabbit.Topology{}})
	check(t, err)
	defer pub.Close()
	for _, event := range []string{"payment-0", "payment-1", "payment-1", "payment-2"} {
		msg := message.NewMessage(event, []byte(event))
		check(t, pub.Publish("payments", msg))
	}

	ctx, stop := context.WithTimeout(t.Context(), time.Minute)
	defer stop()
	sub, err := rabbit.NewSubscriber(conn, rabbit.SubscriberConfig{Topology: &rabbit.Topology{}})
	check(t, err)
	defer sub.Close()
	booked, err := sub.Subscribe(ctx, "payments.booked")
	check(t, err)
	ended := make(chan error, 1)
	go func() { ended <- run(ctx, database, broker) }()
	var all, second int
	for tick := time.NewTicker(20 * time.Millisecond); second == 0; <-tick.C {
		check(t, db.QueryRowContext(ctx, "SELECT count(*), count(*) FILTER (WHERE id = 'payment-2') FROM payments").Scan(&all, &second))
	}
	if all != 3 {
		t.Errorf("%d bookings of 3 payments", all)
	}

	for _, id := range []string{"booked-payment-1", "booked-payment-2"} {
		msg := <-booked
		if msg.UUID != id {
			t.Errorf("got %s, want %s", msg.UUID, id)
		}
		msg.Ack()
	}
	stop()
	check(t, <-ended)
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
