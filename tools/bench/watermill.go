package main

import (
	"context"
	"database/sql"

	"github.com/ThreeDotsLabs/watermill"
	wamqp "github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/jackc/pgx/v5"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

// The rows are added here, because -against leaves this file out for a commit without service.Watermill.
func init() {
	for _, on := range watermillDatabases {
		own := on.watermillRow("Watermill", "router/service/watermill.go", watermillService(stockSubscriber))

		peer := own
		peer.name = own.peer
		peer.peer = ""
		peer.run = onNewRouter(claimOnSQL)
		if on.store == onPgx {
			peer.run = onNewRouter(claimOnPgx)
		}

		systems = append(systems, withDistant(own, own.afterKill(), peer)...)
	}
}

// watermillDatabases have a row for each subscriber.
var watermillDatabases = []system{
	{name: "lib/pq", store: onPQ},
	{name: "pgx", store: onPgx},
	{name: "MariaDB", store: onMariaDB},
	{name: "MySQL", store: onMariaDB, mySQL: true},
}

// watermillRow returns a row on one of watermillDatabases. It has one loop, as its peer has: watermill-amqp waits for
// each ack before the next message.
func (s system) watermillRow(subscriber, needs string, run func(context.Context, work) error) system {
	return system{
		name: subscriber + ", " + s.name, peer: "Watermill, " + s.name + " by hand",
		store: s.store, mySQL: s.mySQL, needs: needs, run: run, slow: true, oneLoop: true,
	}
}

// newSubscriber opens the subscriber of a Watermill application.
type newSubscriber func(wamqp.Config) (message.Subscriber, error)

func stockSubscriber(config wamqp.Config) (message.Subscriber, error) {
	config.Marshaler = rabbit.TextHeaders(config.Marshaler)
	return wamqp.NewSubscriber(config, watermill.NopLogger{})
}

// runWatermill is what both sides of a pair share: the subscriber's settings and the handler. run starts the router.
func runWatermill(
	ctx context.Context, w work, open newSubscriber, r *message.Router, write repository, run func(context.Context) error,
) error {
	config := wamqp.NewDurableQueueConfig(w.Broker)
	config.Queue.Arguments = amqp.Table{"x-queue-type": "quorum"}
	config.Consume.Qos.PrefetchCount = prefetch // with the default of 1, waiting for the broker would hide the claim's cost
	subscriber, err := open(config)
	if err != nil {
		return err
	}
	defer func() { _ = subscriber.Close() }()

	statement := w.store.text(update)
	r.AddConsumerHandler("effects", w.Queue, subscriber, func(msg *message.Message) error {
		e, err := decode(msg.Payload)
		if err != nil {
			return err
		}
		return write(msg.Context(), statement, e.N)
	})

	return run(ctx)
}

// asPlainWatermill makes the choices that the start demands: no lane, and watermill-amqp on a quorum queue.
func asPlainWatermill(config *service.Config) {
	config.Lane = service.NoLane
	config.AllowLoss = service.LossAtDeliveryLimit
}

// watermillService has the default key, which is the header event_id.
func watermillService(open newSubscriber) func(context.Context, work) error {
	return func(ctx context.Context, w work) error {
		hosted := w
		hosted.Broker = service.Watermill
		svc, write, closeAll, err := app{adjust: asPlainWatermill}.open(ctx, hosted)
		if err != nil {
			return err
		}
		defer closeAll()

		r, err := svc.NewRouter(message.RouterConfig{}, watermill.NopLogger{})
		if err != nil {
			return err
		}

		return runWatermill(ctx, w, open, r, write, svc.Run)
	}
}

// txKey is the context key under which a hand-written middleware passes its transaction to the repository.
type txKey struct{}

// claimer inserts a key, and calls handle in the same transaction if the key is new.
type claimer[Tx any] func(ctx context.Context, key string, handle func(Tx) error) error

// onNewRouter calls run with a router of message.NewRouter.
func onNewRouter(run func(context.Context, work, *message.Router) error) func(context.Context, work) error {
	return func(ctx context.Context, w work) error {
		r, err := message.NewRouter(message.RouterConfig{}, watermill.NopLogger{})
		if err != nil {
			return err
		}
		return run(ctx, w, r)
	}
}

// runPlainRouter runs a router of message.NewRouter, with claim as its last middleware.
func runPlainRouter[Tx any](
	ctx context.Context, w work, r *message.Router, claim claimer[Tx], write func(context.Context, Tx, ...any) error,
) error {
	r.AddMiddleware(func(next message.HandlerFunc) message.HandlerFunc {
		return func(msg *message.Message) (produced []*message.Message, err error) {
			unending := context.WithoutCancel(msg.Context()) // a shutdown lets a message finish
			err = claim(unending, msg.Metadata.Get("event_id"), func(tx Tx) (err error) {
				msg.SetContext(context.WithValue(unending, txKey{}, tx))
				produced, err = next(msg)
				return err
			})
			if err == nil {
				w.settle()
			}
			return produced, err
		}
	})
	inClaim := func(ctx context.Context, _ string, args ...any) error {
		tx, _ := ctx.Value(txKey{}).(Tx) // the middleware has set it
		return write(ctx, tx, args...)
	}

	return runWatermill(ctx, w, stockSubscriber, r, inClaim, r.Run)
}

// claimOnPgx claims on pgx, which prepares the statements by itself.
func claimOnPgx(ctx context.Context, w work, r *message.Router) error {
	pool, err := openPgx(ctx, w.Database, workers)
	if err != nil {
		return err
	}
	defer pool.Close()

	claim := func(ctx context.Context, key string, handle func(pgx.Tx) error) error {
		return pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
			tag, err := tx.Exec(ctx, claimByHand, key)
			if err != nil || tag.RowsAffected() == 0 {
				return err
			}
			return handle(tx)
		})
	}

	return runPlainRouter(ctx, w, r, claim, func(ctx context.Context, tx pgx.Tx, args ...any) error {
		_, err := tx.Exec(ctx, update, args...)
		return err
	})
}

// claimOnSQL claims on database/sql, with prepared statements.
func claimOnSQL(ctx context.Context, w work, r *message.Router) error {
	db, err := w.openSQL()
	if err != nil {
		return err
	}
	defer func() { _ = db.Close() }() // and its statements

	insert, writes, err := w.prepareByHand(ctx, db, update)
	if err != nil {
		return err
	}
	claim := func(ctx context.Context, key string, handle func(*sql.Tx) error) error {
		return withPreparedClaim(ctx, db, insert, key, handle)
	}

	return runPlainRouter(ctx, w, r, claim, func(ctx context.Context, tx *sql.Tx, args ...any) error {
		_, err := tx.StmtContext(ctx, writes[0]).ExecContext(ctx, args...)
		return err
	})
}
