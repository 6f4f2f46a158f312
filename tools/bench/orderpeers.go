package main

import (
	"context"
	"database/sql"
	"errors"
	"time"

	"github.com/jackc/pgx/v5"
	amqp "github.com/rabbitmq/amqp091-go"

	ordering "github.com/sekali-mq/sekali/middleware/order"
)

// One statement checks, locks and advances the position of a group.
const (
	startGroup   = "INSERT INTO by_hand_positions (number, group_key) VALUES ($1 + 1, $2)"
	advanceGroup = "UPDATE by_hand_positions SET number = number + 1 WHERE number = $1 AND group_key = $2"
)

var errEarly = errors.New("the previous message of the group has not committed")

// consumeInOrder repeats a message while handle returns errEarly. previous is the number before the message's own.
func consumeInOrder(ctx context.Context, w work, handle func(ctx context.Context, e event, group string, previous int64) error) error {
	unending := context.WithoutCancel(ctx) // a shutdown lets a message finish

	return consume(ctx, w, w.concurrency(), func(d amqp.Delivery) error {
		e, err := decode(d.Body)
		if err != nil {
			return err
		}
		group, _ := d.Headers[ordering.GroupHeader].(string)
		number, _ := d.Headers[ordering.NumberHeader].(int64)

		for {
			err := handle(unending, e, group, number-1)
			if !errors.Is(err, errEarly) || ctx.Err() != nil {
				return err
			}
			time.Sleep(5 * time.Millisecond)
		}
	})
}

// orderedByHand has a claim, and a position row for each group, on pgx.
func orderedByHand(ctx context.Context, w work) error {
	pool, err := openPgx(ctx, w.Database, workers)
	if err != nil {
		return err
	}
	defer pool.Close()

	return consumeInOrder(ctx, w, func(ctx context.Context, e event, group string, previous int64) error {
		advance := advanceGroup
		if previous == 0 {
			advance = startGroup
		}

		return pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
			claimed, err := tx.Exec(ctx, claimByHand, e.ID)
			if err != nil || claimed.RowsAffected() == 0 {
				return err
			}
			advanced, err := tx.Exec(ctx, advance, previous, group)
			if err != nil {
				return err
			}
			if advanced.RowsAffected() == 0 {
				return errEarly
			}
			_, err = tx.Exec(ctx, update, e.N)

			return err
		})
	})
}

// orderedByHandSQL is orderedByHand on database/sql, with prepared statements.
func orderedByHandSQL(ctx context.Context, w work) error {
	db, err := w.openSQL()
	if err != nil {
		return err
	}
	defer db.Close() // and its statements

	claim, prepared, err := w.prepareByHand(ctx, db, update, startGroup, advanceGroup)
	if err != nil {
		return err
	}

	return consumeInOrder(ctx, w, func(ctx context.Context, e event, group string, previous int64) error {
		advance := prepared[2]
		if previous == 0 {
			advance = prepared[1]
		}

		return withPreparedClaim(ctx, db, claim, e.ID, func(tx *sql.Tx) error {
			advanced, err := tx.StmtContext(ctx, advance).ExecContext(ctx, previous, group)
			if err != nil {
				return err
			}
			if n, _ := advanced.RowsAffected(); n == 0 { // these drivers always know it
				return errEarly
			}
			_, err = tx.StmtContext(ctx, prepared[0]).ExecContext(ctx, e.N)

			return err
		})
	})
}
