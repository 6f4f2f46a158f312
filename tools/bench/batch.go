package main

import (
	"context"
	"database/sql"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/lib/pq"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/rabbit"
)

const updateAll = "UPDATE effects SET n = effects.n + v.n FROM unnest($1::bigint[], $2::bigint[]) v(id, n) WHERE effects.id = v.id"

// batch is what is special about a measurement of batches.
type batch struct {
	fails     int  // one message in so many fails for good; 0: none
	named     bool // the handler names it
	rows      int  // that all messages write to; 0: each message has its own
	instances int  // 0: one
}

func (b batch) isBad(n int) bool { return b.fails > 0 && n%b.fails == b.fails/2 }

// wanted is what check compares the effects with.
func (b batch) wanted(messages int) func(n int) (least, most int) {
	return func(n int) (least, most int) {
		switch {
		case b.isBad(n), b.rows > 0 && n >= b.rows:
			return 0, 0
		case b.rows > 0:
			each := (messages - n + b.rows - 1) / b.rows
			return each, each
		}
		return 1, 1
	}
}

// applyAll is the handler of a batch: one statement, in the order of the rows.
func (s store) applyAll(ctx context.Context, b batch, bodies [][]byte) error {
	sums, failed := make(map[int64]int64, len(bodies)), inbox.Failures{}
	for i, body := range bodies {
		e, err := decode(body)
		if err != nil {
			return err
		}
		if b.isBad(e.N) {
			failed[i] = inbox.Permanent(errors.New("bad message"))
			if !b.named {
				return failed[i]
			}
		}
		if b.rows > 0 {
			e.N %= b.rows
		}
		sums[int64(e.N)]++
	}
	if len(failed) > 0 {
		return failed
	}
	ids, amounts := inOrder(sums)
	if s.driver == "postgres" {
		return s.exec(ctx, updateAll, pq.Array(ids), pq.Array(amounts))
	}
	return s.exec(ctx, updateAll, ids, amounts)
}

// inOrder returns the arguments of updateAll.
func inOrder(sums map[int64]int64) (ids, amounts []int64) {
	ids = slices.Sorted(maps.Keys(sums))
	amounts = make([]int64, len(ids))
	for i, id := range ids {
		amounts[i] = sums[id]
	}
	return ids, amounts
}

// batches is a service whose handler takes batches.
func batches(name, store string, b batch) system {
	return system{name: name, database: true, fast: true, batch: b, run: func(ctx context.Context, w work) error {
		errs := make(chan error)
		for range max(1, b.instances) {
			go func() { errs <- batchService(ctx, w, stores[store], b) }()
		}
		var err error
		for range max(1, b.instances) {
			if e := <-errs; ctx.Err() == nil { // else an instance may have had no time to start
				err = errors.Join(err, e)
			}
		}
		return err
	}}
}

func batchService(ctx context.Context, w work, s store, b batch) error {
	box, _, stop, err := s.inbox(ctx, w.Database, workers, sql.LevelReadCommitted, inbox.Config{Service: "bench", Logger: errorsOnly})
	if err != nil {
		return err
	}
	defer stop()
	log := errorsOnly
	if b.fails > 0 {
		log = silent
	}
	svc, err := router.New(w.Broker, box, router.Config{Logger: log})
	if err != nil {
		return err
	}
	err = svc.HandleBatch(w.Queue, func(ctx context.Context, msgs []*message.Message) error {
		bodies := make([][]byte, len(msgs))
		for i, msg := range msgs {
			bodies[i] = msg.Payload
		}
		return s.applyAll(ctx, b, bodies)
	})
	if err != nil {
		return err
	}
	svc.Watermill().AddMiddleware(func(h message.HandlerFunc) message.HandlerFunc {
		return func(msg *message.Message) ([]*message.Message, error) {
			defer func() { w.settle(w.took(msg.Payload)) }()
			return h(msg)
		}
	})
	return svc.Run(ctx)
}

// slowly is the number of messages that sendSlowly sends, 200 a second.
const slowly = 2000

// latencies are the systems whose latency is measured at that rate.
var latencies = []system{
	batches("latency at 200 messages/s, batches", "pgxinbox", batch{}),
	{name: "latency at 200 messages/s, by hand", database: true, run: byHand(withClaim)},
}

func sendSlowly(ctx context.Context, conn *amqp.Connection, w work) error {
	ch, err := conn.Channel()
	if err != nil {
		return err
	}
	defer ch.Close()
	tick := time.NewTicker(time.Second / 200)
	defer tick.Stop()
	for n := range w.sent {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return context.Cause(ctx)
		}
		w.sent[n] = time.Now()
		if err := ch.PublishWithContext(ctx, "", w.Queue, true, false, publishing(n, watermill.NewUUID())); err != nil {
			return err
		}
	}
	return nil
}

// plainBatches is the same without Watermill.
func plainBatches(ctx context.Context, w work) error {
	s := stores["pgxinbox"]
	box, _, stop, err := s.inbox(ctx, w.Database, workers, sql.LevelReadCommitted, inbox.Config{Service: "bench", Logger: errorsOnly, Hooks: inbox.Hooks{
		Done: func(_ context.Context, e inbox.Event) {
			if e.Outcome == inbox.Processed {
				w.settle(0)
			}
		},
	}})
	if err != nil {
		return err
	}
	defer stop()
	connection, err := rabbit.NewConnection(w.Broker, rabbit.ConnectionConfig{Logger: errorsOnly})
	if err != nil {
		return err
	}
	defer func() { _ = connection.Close() }()
	pub, err := rabbit.NewPublisher(connection, rabbit.PublisherConfig{})
	if err != nil {
		return err
	}
	defer func() { _ = pub.Close() }()
	run, err := rabbit.HandleBatch(ctx, box, rabbit.HandleConfig{Queue: w.Queue, Letters: pub, Logger: errorsOnly}, func(ctx context.Context, ds []amqp.Delivery, _ []context.Context) error {
		bodies := make([][]byte, len(ds))
		for i, d := range ds {
			bodies[i] = d.Body
		}
		return s.applyAll(ctx, batch{}, bodies)
	})
	if err != nil {
		return err
	}
	conn, err := amqp.Dial(w.Broker)
	if err != nil {
		return err
	}
	defer conn.Close()
	ch, err := conn.Channel()
	if err != nil {
		return err
	}
	return run(ch)
}
