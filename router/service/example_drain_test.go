package service_test

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

// idle is a subscriber that delivers nothing.
type idle struct{}

func (idle) Subscribe(ctx context.Context, _ string) (<-chan *message.Message, error) {
	none := make(chan *message.Message)
	context.AfterFunc(ctx, func() { close(none) })
	return none, nil
}

func (idle) Close() error { return nil }

// Retries, dead letters, unsent events and timers are only in the database, where plain Watermill never reads them. To go back
// to plain Watermill, let one converted instance finish them. It has the same handlers, topics and publishers as before, but
// each handler gets the subscriber idle, so that the plain release takes all new messages. Send the instance no requests.
//
// "sekali status" counts what is left, and says when the last timer is due. Stop the instance when it prints "no retries,
// letters, events or timers"; with --json, left.none of the outbox is then true. That line covers all services of the
// database. It also counts the events that are set aside.
func Example_watermillDrain() {
	shop := newDemo() // an SQLite file
	defer shop.close()

	// The last converted release leaves a retry in the database.
	stored := make(chan struct{})
	_, router := shop.openWatermill(service.Config{
		Hooks: inbox.Hooks{Delayed: func(context.Context, inbox.Event) { close(stored) }},
	})
	pubSub := newGoChannel()
	router.AddConsumerHandler("stock", "orders", pubSub, func(*message.Message) error {
		return service.RetryAfter(errors.New("the warehouse does not answer"), time.Hour)
	})
	shop.start()
	check(pubSub.Publish("orders", message.NewMessage("order-1", nil)))
	<-stored
	shop.stop()
	shop.exec("UPDATE sekali_queued SET due_at = 0") // an hour passes, or you run: sekali inbox retry-now stock

	// The draining instance reads no topic, but runs the retry.
	finished := make(chan string, 1)
	_, router = shop.openWatermill(service.Config{})
	router.AddConsumerHandler("stock", "orders", idle{}, func(msg *message.Message) error {
		finished <- msg.UUID
		return nil
	})
	shop.start()
	fmt.Println("finished", <-finished)
	// Output: finished order-1
}
