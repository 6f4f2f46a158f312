package dlq_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/rabbit"
)

// collect moves dead letters from their queue into the table.
func collect(ctx context.Context, db *sql.DB, box *inbox.Inbox, router *message.Router, sub *rabbit.Subscriber) (*dlq.Letters, error) {
	if err := dlq.Migrate(ctx, db); err != nil { // or paste dlq.Schema("postgres") into your migration tool
		return nil, err
	}
	letters, err := dlq.Open(ctx, db, dlq.Config{Inboxes: map[string]*inbox.Inbox{"orders": box}})
	if err != nil {
		return nil, err
	}
	router.AddConsumerHandler("letters", "orders.stock.dlq", sub, letters.Collector(dlq.CollectorConfig{}))
	return letters, nil
}

func ExampleLetters_Collector() { _ = collect }

// redrive sends the dead letters of one kind to their queue again.
func redrive(ctx context.Context, letters *dlq.Letters, publisher *rabbit.Publisher, kind string) error {
	run, err := letters.Redrive(ctx, publisher.ToQueues(), dlq.RedriveConfig{Filter: dlq.Filter{Kind: kind}, Ramp: true})
	switch {
	case errors.Is(err, dlq.ErrPaused):
		log.Printf("%d letters came back: fix the cause, then call Resume with %s", run.Back, run.ID)
		return nil
	case errors.Is(err, dlq.ErrBusy):
		log.Print("another run sends to this queue")
		return nil
	}
	return err
}

// A redrive that begins with ten letters, and pauses if they come back.
func ExampleLetters_Redrive() { _ = redrive }

// A paused run continues where it stopped.
func ExampleLetters_Resume() {
	var (
		ctx       context.Context
		letters   *dlq.Letters
		publisher *rabbit.Publisher
	)
	runs, err := letters.Runs(ctx, 10)
	if err != nil {
		log.Fatal(err)
	}
	for _, run := range runs {
		if run.State == dlq.Paused || run.Stale { // its process has died
			run, err := letters.Resume(ctx, publisher.ToQueues(), run.ID, dlq.ResumeConfig{Progress: func(r dlq.Run) {
				log.Printf("%d of %d letters sent", r.Sent, r.Looked)
			}})
			if err != nil {
				log.Print(err)
			}
			log.Printf("%d were processed before, %d came back too often, %d were refused, %d are not confirmed; these stay: %v",
				run.Resolved, run.Parked, run.Failed, run.Unconfirmed, run.Stayed)
		}
	}
}

// An operator corrects a dead letter, and gives up another one.
func ExampleLetters_Edit() {
	var (
		ctx       context.Context
		letters   *dlq.Letters
		corrected = []byte(`{"order":4711,"price":10}`)
	)
	n, err := letters.Edit(ctx, dlq.Filter{IDs: []int64{4711}}, dlq.Edit{Body: corrected}, dlq.Note{Who: "ada", Why: "the price was missing"})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(n, "corrected") // Original returns it as it was

	test := dlq.Filter{Headers: map[string]string{"test": "true"}, MinAge: 24 * time.Hour}
	if _, err := letters.Discard(ctx, test, dlq.Note{Who: "ada", Why: "test orders"}); err != nil { // Reopen undoes that
		log.Fatal(err)
	}
}

// What happened to a dead letter?
func ExampleLetters_Get() {
	var (
		ctx     context.Context
		letters *dlq.Letters
	)
	letter, err := letters.Get(ctx, 4711)
	if errors.Is(err, dlq.ErrNoLetter) {
		log.Fatal("it was deleted, or never existed")
	} else if err != nil {
		log.Fatal(err)
	}
	fmt.Printf("died in %s %s ago, after %d attempts since %s: %s\n", letter.Queue, letter.Age, letter.Attempts, letter.FirstFailure, letter.Error)
	fmt.Printf("published to %q with the routing key %q: %s\n", letter.Message.Exchange, letter.Message.RoutingKey, letter.Message.Body)
	switch {
	case letter.MergedInto != 0:
		fmt.Println("a copy of letter", letter.MergedInto)
	case letter.CopyOf != 0:
		fmt.Println("it has no key, and may be a copy of letter", letter.CopyOf)
	case letter.NoKey != "":
		fmt.Println("it has no key:", letter.NoKey)
	}

	history, err := letters.History(ctx, letter.ID)
	if err != nil {
		log.Fatal(err)
	}
	for _, event := range history {
		fmt.Println(event.At, event.What, event.Who, event.Why, event.Text)
	}
}

// What can the inbox prove about the newest dead letters?
func ExampleLetters_Judge() {
	var (
		ctx     context.Context
		letters *dlq.Letters
	)
	for letter, err := range letters.Each(ctx, dlq.Filter{MaxAge: time.Hour, Limit: 10}, dlq.NewestFirst) {
		if err != nil {
			log.Fatal(err)
		}
		judgements, err := letters.Judge(ctx, letter)
		if err != nil {
			log.Fatal(err)
		}
		fmt.Println(letter.ID, letter.Key, letter.Error, judgements[0].Verdict, judgements[0].Why)
	}
}

// An alarm for consumers that are stopped, and for dead letters.
func ExampleLetters_Status() {
	var (
		ctx     context.Context
		letters *dlq.Letters
		conn    *rabbit.Connection
	)
	queues, err := letters.Status(ctx, conn)
	if err != nil {
		log.Fatal(err)
	}
	for _, q := range queues {
		if q.State != dlq.Runs {
			log.Printf("%s is %s since %s: %s", q.Queue, q.State, q.Since, q.Why)
		}
		if q.Dead() > 0 {
			log.Printf("%s has %d dead letters, the first one since %s; most of them are like letter %d: %s", q.Queue, q.Dead(), q.DyingSince, q.Top.Example, q.Top.Shape)
		}
	}
}

// Call this once a day.
func ExampleLetters_Retain() {
	var (
		ctx     context.Context
		letters *dlq.Letters
	)
	deleted, err := letters.Retain(ctx, dlq.RetainConfig{Claims: 60 * 24 * time.Hour})
	if err != nil {
		log.Print(err)
	}
	for _, sentence := range deleted.Kept {
		log.Print(sentence)
	}
}

// A router on another broker than RabbitMQ sends the redrives that the CLI records. Package service does this by itself.
func ExampleLetters_Serve() {
	serve := func(ctx context.Context, letters *dlq.Letters, b broker.Broker) {
		letters.Serve(ctx, b, b.Queue("orders"), b.Queue("payments")) // until ctx ends
	}
	_ = serve // call it beside the router's Run
}
