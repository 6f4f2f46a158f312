package replay_test

import (
	"context"
	"database/sql"
	"log"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/dlq/replay"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

var (
	ordersDB, stockDB *sql.DB
	stockInbox        *inbox.Inbox
	rabbitMQ          broker.Broker
)

func Example() {
	ctx, config := context.Background(), replay.Config{Broker: rabbitMQ}
	services := []replay.Service{{Name: "orders", DB: ordersDB}, {Name: "stock", DB: stockDB, Inbox: stockInbox}}

	_, err := replay.Reconcile(ctx, config, func(m replay.Missing) error {
		log.Printf("%s lacks %s", m.Consumer, m.EventID)
		return nil
	}, services...)
	if err != nil {
		log.Fatal(err)
	}

	note := dlq.Note{Who: "ada", Why: "the broker lost its queues"}
	results, err := replay.Replay(ctx, config, replay.Options{Intact: true}, note, services...)
	if err != nil {
		log.Fatal(err)
	}
	for _, r := range results {
		log.Printf("%s: %d replayed %q", r.Consumer, r.Replayed, r.Notes)
	}
}

func ExampleRecover() {
	services := []replay.Service{{Name: "orders", DB: ordersDB}, {Name: "stock", DB: stockDB, Inbox: stockInbox}}
	recovery := replay.Recovery{Restored: []string{"stock"}, Start: func(context.Context) error {
		log.Print("scale up the deployment of stock here")
		return nil
	}}

	note := dlq.Note{Who: "restore job", Why: "restored last night's backup"}
	if err := replay.Recover(context.Background(), replay.Config{Broker: rabbitMQ}, recovery, note, services...); err != nil {
		log.Fatal(err)
	}
}
