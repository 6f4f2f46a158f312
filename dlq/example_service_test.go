package dlq_test

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// The collector moves dead letters from their queue into the table, and merges copies.
func ExampleLetters_Collector() {
	ctx := context.Background()
	shop := newShop() // a Watermill router on SQLite and GoChannel, whose handler knows only apples
	defer shop.close()

	check(dlq.Migrate(ctx, shop.db)) // or paste dlq.Schema("sqlite") into your migration tool
	letters, err := dlq.Open(ctx, shop.db, dlq.Config{Inboxes: map[string]*inbox.Inbox{"shop": shop.box}})
	check(err)
	shop.router.AddConsumerHandler("letters", "orders.stock.dlq", shop.broker, letters.Collector(dlq.CollectorConfig{}))

	shop.order("order-1", "lamp")
	shop.order("order-1", "lamp")
	for letter, err := range letters.Each(ctx, dlq.Filter{}, dlq.NewestFirst) {
		check(err)
		fmt.Printf("%s is %s, seen %d times\n", letter.Key, letter.State, letter.Seen)
	}
	// Output: order-1 is waiting, seen 2 times
}

// A redrive that begins with ten letters, and pauses if they come back.
func ExampleLetters_Redrive() {
	ctx := context.Background()
	letters, shop := openShop() // on SQLite and GoChannel; until it is fixed, its handler knows only apples
	defer shop.close()
	publisher := middleware.Trust(shop.broker) // on RabbitMQ: the ToQueues of a rabbit.Publisher
	for i := range 15 {
		shop.order(fmt.Sprint("order-", i), "lamp")
	}

	run, err := letters.Redrive(ctx, publisher, dlq.RedriveConfig{Filter: dlq.Filter{Queue: "orders.stock"}, Ramp: true})
	switch {
	case errors.Is(err, dlq.ErrPaused): // fix the cause, then call Resume with run.ID
		fmt.Printf("%s: %d sent, %d came back\n", run.State, run.Sent, run.Back)
	case errors.Is(err, dlq.ErrBusy):
		fmt.Println("another run sends to this queue")
	default:
		check(err)
	}
	// Output: paused: 10 sent, 10 came back
}

// A paused run continues where it stopped.
func ExampleLetters_Resume() {
	ctx := context.Background()
	letters, shop := openShop() // on SQLite and GoChannel; until it is fixed, its handler knows only apples
	defer shop.close()
	publisher := middleware.Trust(shop.broker) // on RabbitMQ: the ToQueues of a rabbit.Publisher
	shop.order("order-1", "lamp")
	shop.order("order-2", "desk")
	shop.fixed.Store(true)

	// The operator interrupts a redrive after its first letter.
	redriving, interrupt := context.WithCancel(ctx)
	defer interrupt()
	first, err := letters.Redrive(redriving, publisher, dlq.RedriveConfig{
		Filter: dlq.Filter{All: true}, Batch: 1,
		Progress: func(r dlq.Run) {
			if r.Sent == 1 {
				interrupt()
			}
		},
	})
	fmt.Println(first.State, errors.Is(err, context.Canceled))

	runs, err := letters.Runs(ctx, 10)
	check(err)
	for _, run := range runs {
		if run.State == dlq.Paused || run.Stale { // Stale: its process has died
			run, err := letters.Resume(ctx, publisher, run.ID, dlq.ResumeConfig{})
			check(err)
			fmt.Printf("%s: %d of %d letters sent\n", run.State, run.Sent, run.Looked)
		}
	}
	// Output:
	// sold: order-1 lamp
	// paused true
	// sold: order-2 desk
	// done: 2 of 2 letters sent
}

// An operator corrects a dead letter, and gives up another one.
func ExampleLetters_Edit() {
	ctx := context.Background()
	letters, shop := openShop() // on SQLite and GoChannel; until it is fixed, its handler knows only apples
	defer shop.close()
	shop.order("order-1", "pear")
	shop.order("order-2", "test")

	edit := dlq.Edit{Body: []byte("apple")} // Original returns the letter as it was
	edited, err := letters.Edit(ctx, dlq.Filter{IDs: []int64{1}}, edit, dlq.Note{Who: "ada", Why: "the wrong item"})
	check(err)
	discarded, err := letters.Discard(ctx, dlq.Filter{Key: "order-2"}, dlq.Note{Who: "ada", Why: "a test"}) // Reopen undoes it
	check(err)
	fmt.Println(edited, "edited,", discarded, "discarded")

	_, err = letters.Redrive(ctx, middleware.Trust(shop.broker), dlq.RedriveConfig{Filter: dlq.Filter{All: true}})
	check(err)
	// Output:
	// 1 edited, 1 discarded
	// sold: order-1 apple
}

// What happened to a dead letter?
func ExampleLetters_Get() {
	ctx := context.Background()
	letters, shop := openShop() // on SQLite and GoChannel; until it is fixed, its handler knows only apples
	defer shop.close()
	shop.order("order-1", "lamp")
	_, err := letters.Park(ctx, dlq.Filter{Key: "order-1"}, dlq.Note{Who: "ada", Why: "lamps come in May"})
	check(err)

	letter, err := letters.Get(ctx, 1) // ErrNoLetter if it was deleted, or never existed
	check(err)
	fmt.Printf("%q died in %s after %d attempt\n", letter.Message.Body, letter.Queue, letter.Attempts)
	fmt.Println(letter.Error)

	history, err := letters.History(ctx, letter.ID)
	check(err)
	for _, event := range history {
		if event.Who != "" {
			fmt.Printf("%s by %s: %s\n", event.What, event.Who, event.Why)
		}
	}
	// Output:
	// "lamp" died in orders.stock after 1 attempt
	// handle orders.stock/"order-1": no such item
	// parked by ada: lamps come in May
}

// What can the inbox prove about the newest dead letters?
func ExampleLetters_Judge() {
	ctx := context.Background()
	letters, shop := openShop() // on SQLite and GoChannel; until it is fixed, its handler knows only apples
	defer shop.close()
	shop.order("order-1", "lamp")
	shop.order("order-2", "desk")
	shop.fixed.Store(true)
	shop.order("order-1", "lamp") // the producer sends it again

	for letter, err := range letters.Each(ctx, dlq.Filter{MaxAge: time.Hour, Limit: 10}, dlq.NewestFirst) {
		check(err)
		judgements, err := letters.Judge(ctx, letter)
		check(err)
		fmt.Println(letter.Key, judgements[0].Verdict)
	}
	// Output:
	// sold: order-1 lamp
	// order-2 new
	// order-1 processed
}

// An alarm for consumers that are stopped, and for dead letters.
func ExampleLetters_Status() {
	ctx := context.Background()
	letters, shop := openShop() // on SQLite and GoChannel; until it is fixed, its handler knows only apples
	defer shop.close()
	shop.order("order-1", "lamp")
	shop.order("order-2", "desk")
	_, err := shop.box.Change(ctx, "orders.stock", inbox.Change{Paused: new(true)}, inbox.Note{Who: "ada", Why: "stocktaking"})
	check(err)

	queues, err := letters.Status(ctx, nil) // with a rabbit.Connection, it also counts the messages in queues
	check(err)
	for _, q := range queues {
		if q.State != dlq.Runs {
			fmt.Printf("%s is %s (%s)\n", q.Queue, q.State, q.Why)
		}
		if q.Dead() > 0 {
			fmt.Printf("%d dead letters, most of them like: %s\n", q.Dead(), q.Top.Shape)
		}
	}
	// Output:
	// orders.stock is paused (by ada: stocktaking)
	// 2 dead letters, most of them like: handle orders.stock/"#": no such item
}
