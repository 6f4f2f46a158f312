package main

import (
	"context"
	"database/sql"
	"errors"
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

	// A last payment commits during the shutdown, and its event still leaves.
	lock, err := db.BeginTx(t.Context(), nil)
	check(t, err)
	_, err = lock.Exec("LOCK payments IN SHARE MODE")
	check(t, err)
	check(t, pub.Publish("payments", message.NewMessage("payment-3", []byte("payment-3"))))
	testkit.Until(t, "the handler waits for the lock", func() bool {
		return testkit.Count(t, db, "SELECT count(*) FROM pg_locks WHERE relation = 'payments'::regclass AND NOT granted") > 0
	})
	stop()
	_, err = lock.Exec("SELECT pg_sleep(0.3)") // a relay that stops too early ends meanwhile
	check(t, errors.Join(err, lock.Commit(), <-ended))

	all = testkit.Count(t, db, "SELECT count(*) FROM payments")
	if unsent := testkit.Count(t, db, "SELECT count(*) FROM sekali_outbox"); all != 4 || unsent > 0 {
		t.Errorf("after the shutdown, %d of 4 payments are booked, and %d events are unsent", all, unsent)
	}
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
