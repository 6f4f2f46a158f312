package main

import (
	"context"
	"database/sql"
	"errors"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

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

// A failed run is rolled back and retried, and its copy is skipped. What can never succeed becomes a dead letter.
func TestFailuresAreRetriedOrRejected(t *testing.T) {
	database := testkit.NewPostgresDatabase(t)
	broker := testkit.NewVirtualHost(t)
	db := testkit.Pool(t, "postgres", database)
	testkit.Exec(t, db,
		"CREATE TABLE payments (id TEXT CHECK (id <> 'refused'))",
		"CREATE SEQUENCE runs", // a rollback does not reset it
		`CREATE FUNCTION fail_first_run() RETURNS trigger LANGUAGE plpgsql AS $$
			BEGIN IF nextval('runs') = 1 THEN RAISE 'not now'; END IF; RETURN NULL; END $$`,
		"CREATE TRIGGER flaky AFTER INSERT ON payments FOR EACH ROW EXECUTE FUNCTION fail_first_run()")

	ch := testkit.Channel(t, broker)
	testkit.Declare(t, ch, nil, "payments.dlq")
	testkit.Declare(t, ch, amqp.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "payments.dlq"}, "payments")
	for _, p := range []amqp.Publishing{
		{MessageId: "1", Body: []byte("payment-1")}, // its first run fails
		{MessageId: "1", Body: []byte("payment-1")},
		{MessageId: "resent", Headers: amqp.Table{"Event_ID": int32(1)}, Body: []byte("payment-1")},
		{MessageId: "1", Body: []byte("other content")},
		{Body: []byte("no key")},
		{MessageId: "2", Body: []byte("refused")},
	} {
		check(t, ch.PublishWithContext(t.Context(), "", "payments", false, false, p))
	}

	stop := testkit.Run(t, func(ctx context.Context) error { return run(ctx, database, broker) }, nil)
	for _, want := range []string{"other content", "no key", "refused"} {
		if got := testkit.Take(t, ch, "payments.dlq").Body; string(got) != want {
			t.Errorf("the dead letter is %q, want %q", got, want)
		}
	}
	stop()

	bookings := testkit.Count(t, db, "SELECT count(*) FROM payments")
	runs := testkit.Count(t, db, "SELECT last_value FROM runs")
	events := testkit.Depth(t, ch, "payments.booked")
	if bookings != 1 || runs != 2 || events != 1 {
		t.Errorf("%d bookings and %d events after %d runs, want one of each after 2", bookings, events, runs)
	}
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
