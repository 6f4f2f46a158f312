package main

import (
	"context"
	"slices"

	"github.com/jackc/pgx/v5"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/delivery/settle"
)

// batchPrefetch is the prefetch of Sekali's batch handlers, which the peers get, too.
const batchPrefetch = 2 * settle.BatchMessages

// consumeBatches calls handle with the deliveries that have arrived, and acknowledges them with one frame. Prefetch
// and batch size are those of Sekali.
func consumeBatches(ctx context.Context, w work, handle func(ds []amqp.Delivery) error) error {
	conn, err := amqp.Dial(w.Broker)
	if err != nil {
		return err
	}
	defer conn.Close()
	ch, deliveries, err := subscribe(conn, w.Queue, batchPrefetch)
	if err != nil {
		return err
	}

	arrived := make(chan amqp.Delivery, batchPrefetch) // amqp091-go's channel does not tell how many wait
	go func() {
		defer close(arrived)
		for d := range deliveries {
			arrived <- d
		}
	}()
	defer context.AfterFunc(ctx, func() { _ = ch.Cancel("bench", false) })()

	var batch []amqp.Delivery
	for first := range arrived {
		for batch = append(batch[:0], first); len(arrived) > 0 && len(batch) < settle.BatchMessages; {
			batch = append(batch, <-arrived)
		}

		if err := handle(batch); err != nil {
			return err
		}
		if err := batch[len(batch)-1].Ack(true); err != nil {
			return err
		}
		for range batch {
			w.settle()
		}
	}
	return ch.Close()
}

const claimAllByHand = "INSERT INTO by_hand (event_id) SELECT unnest($1::text[]) ON CONFLICT DO NOTHING RETURNING event_id"

// batchesByHand claims all keys with one statement, and applies the new events with another.
func batchesByHand(ctx context.Context, w work) error {
	pool, err := openPgx(ctx, w.Database, workers)
	if err != nil {
		return err
	}
	defer pool.Close()

	return consumeBatches(ctx, w, func(ds []amqp.Delivery) error {
		keys, rows := make([]string, len(ds)), make(map[string]int64, len(ds))
		for i, d := range ds {
			e, err := decode(d.Body)
			if err != nil {
				return err
			}
			keys[i], rows[e.ID] = e.ID, int64(e.N)
		}
		slices.Sort(keys)

		return pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
			var key string
			sums := make(map[int64]int64, len(ds))
			claimed, _ := tx.Query(ctx, claimAllByHand, keys) // the rows have the error
			if _, err := pgx.ForEachRow(claimed, []any{&key}, func() error { sums[rows[key]]++; return nil }); err != nil {
				return err
			}

			ids, amounts := inOrder(sums)
			_, err := tx.Exec(ctx, updateAll, ids, amounts)
			return err
		})
	})
}
