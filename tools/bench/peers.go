package main

import (
	"context"
	"database/sql"
	"errors"
	"sync"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
	amqp "github.com/rabbitmq/amqp091-go"
)

// prefetch keeps 32 workers busy.
const prefetch = 40

// consume runs handle for each delivery, on so many goroutines.
func consume(ctx context.Context, w work, goroutines int, handle func(d amqp.Delivery) error) (err error) {
	conn, err := amqp.Dial(w.Broker)
	if err != nil {
		return err
	}
	defer conn.Close()
	ch, deliveries, err := subscribe(conn, w.Queue, prefetch)
	if err != nil {
		return err
	}
	errs := make(chan error, goroutines)
	var working sync.WaitGroup
	for range goroutines {
		working.Go(func() {
			for d := range deliveries {
				err := handle(d)
				if err == nil {
					err = d.Ack(false)
				}
				if err != nil {
					errs <- err
					return
				}
				w.settle()
			}
		})
	}
	select {
	case <-ctx.Done():
	case err = <-errs:
	}
	err = errors.Join(err, ch.Cancel("bench", false)) // deliveries ends
	working.Wait()
	return errors.Join(err, ch.Close())
}

// subscribe starts the consumer "bench" on a new channel.
func subscribe(conn *amqp.Connection, queue string, prefetch int) (*amqp.Channel, <-chan amqp.Delivery, error) {
	ch, err := conn.Channel()
	if err != nil {
		return nil, nil, err
	}
	if err := ch.Qos(prefetch, 0, false); err != nil {
		return nil, nil, err
	}
	deliveries, err := ch.Consume(queue, "bench", false, false, false, false, nil)
	return ch, deliveries, err
}

// byHand is a consumer on amqp091-go and pgx, which prepares the statements by itself.
func byHand(handle func(ctx context.Context, pool *pgxpool.Pool, e event) error) func(ctx context.Context, w work) error {
	return func(ctx context.Context, w work) error {
		pool, err := openPgx(ctx, w.Database, workers)
		if err != nil {
			return err
		}
		defer pool.Close()
		return consume(ctx, w, w.concurrency(), func(d amqp.Delivery) error {
			e, err := decode(d.Body)
			if err != nil {
				return err
			}
			return handle(context.WithoutCancel(ctx), pool, e) // a shutdown lets it finish
		})
	}
}

func openPgx(ctx context.Context, url string, connections int32) (*pgxpool.Pool, error) {
	c, err := pgxpool.ParseConfig(url)
	if err != nil {
		return nil, err
	}
	c.MaxConns = connections
	return pgxpool.NewWithConfig(ctx, c)
}

// withoutClaim lets duplicates take effect again.
func withoutClaim(ctx context.Context, pool *pgxpool.Pool, e event) error {
	_, err := pool.Exec(ctx, update, e.N)
	return err
}

const claimByHand = "INSERT INTO by_hand (event_id) VALUES ($1) ON CONFLICT DO NOTHING"

// withClaim is the recipe that many write: the key and the effect in one transaction.
func withClaim(ctx context.Context, pool *pgxpool.Pool, e event) error {
	return claimAnd(ctx, pool, e, func(pgx.Tx) error { return nil })
}

// withClaimAndRecord has a second statement.
func withClaimAndRecord(ctx context.Context, pool *pgxpool.Pool, e event) error {
	return claimAnd(ctx, pool, e, func(tx pgx.Tx) error {
		_, err := tx.Exec(ctx, record, e.N)
		return err
	})
}

func claimAnd(ctx context.Context, pool *pgxpool.Pool, e event, more func(tx pgx.Tx) error) error {
	return pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
		tag, err := tx.Exec(ctx, claimByHand, e.ID)
		if err != nil || tag.RowsAffected() == 0 {
			return err
		}
		if _, err = tx.Exec(ctx, update, e.N); err != nil {
			return err
		}
		return more(tx)
	})
}

// pipelined is withClaim in two round trips, which is the least that lets a handler see the claim's result.
func pipelined(ctx context.Context, pool *pgxpool.Pool, e event) error {
	return pool.AcquireFunc(ctx, func(conn *pgxpool.Conn) error { // the pool drops a connection that is left in a transaction
		var begin, end pgx.Batch
		begin.Queue("BEGIN")
		begin.Queue(claimByHand, e.ID).Exec(func(tag pgconn.CommandTag) error {
			if tag.RowsAffected() == 1 {
				end.Queue(update, e.N)
			}
			return nil
		})
		if err := conn.SendBatch(ctx, &begin).Close(); err != nil {
			return err
		}

		end.Queue("COMMIT")
		return conn.SendBatch(ctx, &end).Close()
	})
}

// byHandSQL is withClaim on database/sql, with prepared statements.
func byHandSQL(writes ...string) func(ctx context.Context, w work) error {
	return func(ctx context.Context, w work) error {
		db, err := w.openSQL()
		if err != nil {
			return err
		}
		defer func() { _ = db.Close() }() // and its statements

		claim, prepared, err := w.prepareByHand(ctx, db, writes...)
		if err != nil {
			return err
		}

		unending := context.WithoutCancel(ctx) // a shutdown lets a message finish
		return consume(ctx, w, w.concurrency(), func(d amqp.Delivery) error {
			e, err := decode(d.Body)
			if err != nil {
				return err
			}
			return withPreparedClaim(unending, db, claim, e.ID, func(tx *sql.Tx) error {
				for _, write := range prepared {
					if _, err := tx.StmtContext(unending, write).ExecContext(unending, e.N); err != nil {
						return err
					}
				}
				return nil
			})
		})
	}
}

// prepareByHand returns the statements of a claim and of its writes.
func (w work) prepareByHand(ctx context.Context, db *sql.DB, writes ...string) (claim *sql.Stmt, rest []*sql.Stmt, err error) {
	texts := append([]string{claimByHand}, writes...)
	if w.store.name == onMariaDB {
		texts[0] = "INSERT IGNORE INTO by_hand (event_id) VALUES (?)"
	}

	prepared := make([]*sql.Stmt, len(texts))
	for i, text := range texts {
		if prepared[i], err = db.PrepareContext(ctx, w.store.text(text)); err != nil {
			return nil, nil, err
		}
	}
	return prepared[0], prepared[1:], nil
}

func withPreparedClaim(ctx context.Context, db *sql.DB, claim *sql.Stmt, key string, handle func(*sql.Tx) error) error {
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer func() { _ = tx.Rollback() }() // after Commit it does nothing

	result, err := tx.StmtContext(ctx, claim).ExecContext(ctx, key)
	if err != nil {
		return err
	}
	if n, err := result.RowsAffected(); err != nil || n == 0 {
		return err
	}
	if err := handle(tx); err != nil {
		return err
	}
	return tx.Commit()
}
