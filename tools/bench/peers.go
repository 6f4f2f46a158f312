package main

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"
	"sync"

	"github.com/ThreeDotsLabs/watermill"
	wamqp "github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	amqp "github.com/rabbitmq/amqp091-go"
)

// prefetch is what router.New asks of the broker for 32 workers.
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
				w.settle(w.took(d.Body))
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
		pool, err := openPgx(ctx, w.Database)
		if err != nil {
			return err
		}
		defer pool.Close()
		return consume(ctx, w, workers, func(d amqp.Delivery) error {
			e, err := decode(d.Body)
			if err != nil {
				return err
			}
			return handle(context.WithoutCancel(ctx), pool, e) // a shutdown lets it finish
		})
	}
}

func openPgx(ctx context.Context, url string) (*pgxpool.Pool, error) {
	c, err := pgxpool.ParseConfig(url)
	if err != nil {
		return nil, err
	}
	c.MaxConns = workers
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
	return pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
		tag, err := tx.Exec(ctx, claimByHand, e.ID)
		if err != nil || tag.RowsAffected() == 0 {
			return err
		}
		_, err = tx.Exec(ctx, update, e.N)
		return err
	})
}

// oneTrip sets an option with which lib/pq needs one round trip for a statement with arguments,
// instead of two.
func oneTrip(database string) string {
	separator := "?"
	if strings.Contains(database, "?") {
		separator = "&"
	}
	return database + separator + "binary_parameters=yes"
}

// byHandWatermill is the same recipe in Watermill's router. A subscriber of watermill-amqp
// delivers one message at a time, so there are as many as workers.
func byHandWatermill(ctx context.Context, w work) (err error) {
	db, err := sql.Open("postgres", oneTrip(w.Database))
	if err != nil {
		return err
	}
	defer db.Close()
	db.SetMaxOpenConns(workers)
	db.SetMaxIdleConns(workers)
	claim, err := db.PrepareContext(ctx, claimByHand)
	if err != nil {
		return err
	}
	write, err := db.PrepareContext(ctx, update)
	if err != nil {
		return err
	}
	config := wamqp.NewDurableQueueConfig(w.Broker)
	config.Queue.Arguments = amqp.Table{"x-queue-type": "quorum"}
	config.Consume.Qos.PrefetchCount = 1 + prefetch/workers
	sub, err := wamqp.NewSubscriber(config, watermill.NopLogger{})
	if err != nil {
		return err
	}
	router, err := message.NewRouter(message.RouterConfig{}, watermill.NopLogger{})
	if err != nil {
		return err
	}
	for i := range workers {
		router.AddConsumerHandler(fmt.Sprint(i), w.Queue, sub, func(msg *message.Message) error {
			e, err := decode(msg.Payload)
			if err != nil {
				return err
			}
			ctx := context.WithoutCancel(msg.Context())
			tx, err := db.BeginTx(ctx, nil)
			if err != nil {
				return err
			}
			defer tx.Rollback() // after Commit it does nothing
			result, err := tx.StmtContext(ctx, claim).ExecContext(ctx, e.ID)
			if err != nil {
				return err
			}
			if n, err := result.RowsAffected(); err != nil || n == 0 {
				return err
			}
			if _, err := tx.StmtContext(ctx, write).ExecContext(ctx, e.N); err != nil {
				return err
			}
			if err := tx.Commit(); err != nil {
				return err
			}
			w.settle(0)
			return nil
		})
	}
	return errors.Join(router.Run(ctx), sub.Close())
}
