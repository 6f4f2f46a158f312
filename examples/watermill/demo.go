package main

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"sync/atomic"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

var orders = []order{
	{ID: "order-1", Item: "apple", Cents: 100},
	{ID: "order-2", Item: "apple", Cents: 120},
	{ID: "order-3", Item: "apple", Cents: 150},
}

// deliveriesPerOrder counts two copies for each of two handlers, and one invoice.
const deliveriesPerOrder = 2*2 + 1

// demo plays a producer that sends each order twice, causes one failure, and prints the books.
type demo struct {
	producer message.Publisher
	settled  chan struct{} // closed when all deliveries are processed or skipped

	hasFailed                        atomic.Bool
	deliveries, duplicates, failures atomic.Int64
}

func newDemo(producer message.Publisher) *demo {
	return &demo{producer: producer, settled: make(chan struct{})}
}

// configure lets the demo see each outcome, and accepts a Pub/Sub in memory.
func (d *demo) configure(c *service.Config) {
	c.AllowLoss = service.LossOnRestart
	c.Hooks.Done = d.note
}

// failOnce is middleware that fails the first run of "billing", after it has written its invoice.
func (d *demo) failOnce(next message.HandlerFunc) message.HandlerFunc {
	return func(msg *message.Message) ([]*message.Message, error) {
		produced, err := next(msg)
		if message.HandlerNameFromCtx(msg.Context()) == "billing" && !d.hasFailed.Swap(true) {
			return produced, errors.New("this failure is part of the demo")
		}
		return produced, err
	}
}

// note counts the outcome of one attempt.
func (d *demo) note(_ context.Context, e inbox.Event) {
	if e.Err != nil {
		d.failures.Add(1)
		return
	}
	if e.Outcome == inbox.Duplicate {
		d.duplicates.Add(1)
	}
	if int(d.deliveries.Add(1)) == deliveriesPerOrder*len(orders) {
		close(d.settled)
	}
}

// run ends with closing the router, which stops the service.
func (d *demo) run(ctx context.Context, router *message.Router, db *sql.DB) {
	defer func() { _ = router.Close() }()
	<-router.Running()

	if err := d.sendTwice(); err != nil {
		fmt.Println("send the orders:", err)
		return
	}
	<-d.settled
	if err := d.printBooks(ctx, db); err != nil {
		fmt.Println("read the books:", err)
	}
}

func (d *demo) sendTwice() error {
	for _, o := range orders {
		payload, err := json.Marshal(o)
		if err != nil {
			return err
		}

		msg := message.NewMessage(o.ID, payload) // the UUID is the idempotency key
		if err := d.producer.Publish("orders", msg, msg); err != nil {
			return err
		}
	}

	return nil
}

func (d *demo) printBooks(ctx context.Context, db *sql.DB) error {
	const query = "SELECT (SELECT n FROM stock), count(*), sum(cents), (SELECT cents FROM revenue) FROM invoices"
	var left, invoices, billed, revenue int
	if err := db.QueryRowContext(service.AllowPool(ctx), query).Scan(&left, &invoices, &billed, &revenue); err != nil {
		return err
	}

	fmt.Printf("orders      %d, each sent twice to two handlers\n", len(orders))
	fmt.Printf("duplicates  %d skipped\n", d.duplicates.Load())
	fmt.Printf("failures    %d rolled back\n", d.failures.Load())
	fmt.Printf("stock       %d of 10 apples\n", left)
	fmt.Printf("invoices    %d for %d cents\n", invoices, billed)
	fmt.Printf("revenue     %d cents\n", revenue)

	return nil
}
