package main

import (
	"context"
	"database/sql"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testkit"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// The first payment comes twice. Each order is shipped once.
func TestEachOrderIsShippedOnce(t *testing.T) {
	database, broker := testkit.NewPostgresDatabase(t), testkit.NewVirtualHost(t)
	db, err := sql.Open("postgres", database)
	check(t, err)
	defer db.Close()
	_, err = db.ExecContext(t.Context(), "CREATE TABLE orders (id TEXT, state TEXT); INSERT INTO orders VALUES ('1', 'open'), ('2', 'open')")
	check(t, err)
	conn, err := rabbit.NewConnection(broker, rabbit.ConnectionConfig{})
	check(t, err)
	defer conn.Close()
	pub, err := rabbit.NewPublisher(conn, rabbit.PublisherConfig{Topology: &rabbit.Topology{}})
	check(t, err)
	defer pub.Close()
	sub, err := rabbit.NewSubscriber(conn, rabbit.SubscriberConfig{Topology: &rabbit.Topology{}})
	check(t, err)
	defer sub.Close()
	ctx, stop := context.WithTimeout(t.Context(), time.Minute)
	defer stop()
	shipments, err := sub.Subscribe(ctx, "shipments")
	check(t, err)
	ended := make(chan error, 1)
	go func() { ended <- run(ctx, database, broker) }()

	sent := map[string]int{}
	for _, order := range []string{"1", "2"} {
		for range 2 {
			msg := message.NewMessage("paid-"+order, []byte(order))
			check(t, pub.Publish("orders.paid", msg))
		}
		msg, ok := <-shipments
		if !ok {
			t.Fatal("a shipment is missing")
		}
		sent[msg.Metadata.Get("event_id")]++
		msg.Ack()
	}
	stop()
	check(t, <-ended)
	var paid int
	check(t, db.QueryRowContext(t.Context(), "SELECT count(*) FROM orders WHERE state = 'paid'").Scan(&paid))
	if paid != 2 || sent["ship-1"] != 1 || sent["ship-2"] != 1 {
		t.Errorf("%d orders are paid, and these were shipped: %v", paid, sent)
	}
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
