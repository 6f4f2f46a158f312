// Shards is a service with queues for each tenant and a PostgreSQL database for each shard. See the [guide].
//
//	AMQP_URL=amqp://localhost go run ./examples/shards acme,globex=postgres:///east initech=postgres:///west
//
// Producers publish {"id": 1} to the exchange "orders" with a routing key such as "acme.paid". They know no shards.
//
// # Move a tenant
//
// A tenant's claims must move with its business data, or a late duplicate takes effect again.
//
//  1. Redrive or discard the tenant's dead letters, and wait for its retries in sekali_queued. Neither of them moves.
//  2. Run "sekali pause" for the tenant's consumers in the old database. Deploy without the tenant, and wait until all
//     old instances have exited.
//  3. Copy the business data. Then copy each consumer with its claims, calls, ordered groups, held messages and Kafka
//     positions, as in "./copy-consumer shop.acme.paid@orders OLD_DATABASE_URL NEW_DATABASE_URL".
//  4. Resume the consumers in the new database, and deploy the tenant there. Leave them paused in the old database, to
//     stop outdated instances.
//  5. Keep an outbox relay running on the old database until the tenant's events and timers are sent. Cancel in the new
//     database does not reach these timers.
//
// [guide]: https://github.com/sekali-mq/sekali/blob/main/docs/operations/production.md
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"log/slog"
	"os"
	"os/signal"
	"strings"
	"sync"
	"syscall"
	"time"

	_ "github.com/jackc/pgx/v5/stdlib"

	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

const schema = `CREATE TABLE IF NOT EXISTS history (
	tenant TEXT NOT NULL, order_id INT NOT NULL, step TEXT NOT NULL, at TIMESTAMPTZ NOT NULL DEFAULT clock_timestamp())`

type order struct {
	ID int `json:"id"`
}

type shard struct {
	tenants  []string
	database string
}

func main() {
	shards, err := parse(os.Args[1:])
	if err != nil {
		log.Fatal(err)
	}

	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()

	var running sync.WaitGroup
	for _, s := range shards {
		running.Go(func() { s.supervise(ctx, os.Getenv("AMQP_URL")) })
	}
	running.Wait()
}

func parse(args []string) (shards []shard, err error) {
	usage := errors.New("usage: shards TENANT[,TENANT]=DATABASE_URL, once for each shard")
	if len(args) == 0 {
		return nil, usage
	}

	placed := map[string]bool{}
	for _, arg := range args {
		names, database, _ := strings.Cut(arg, "=")
		s := shard{strings.Split(names, ","), database}
		for _, tenant := range s.tenants {
			if database == "" || tenant == "" || strings.ContainsAny(tenant, ".*#:") {
				return nil, usage
			}
			if placed[tenant] { // two databases cannot see each other's claims
				return nil, fmt.Errorf("tenant %q is listed twice: give it one shard", tenant)
			}
			placed[tenant] = true
		}
		shards = append(shards, s)
	}

	return shards, nil
}

// supervise retries the start, so that one unavailable database does not keep the other shards from starting.
// Once a shard runs, it survives outages by itself.
func (s shard) supervise(ctx context.Context, broker string) {
	logger := slog.Default().With("tenants", s.tenants)
	for ctx.Err() == nil {
		if err := s.run(ctx, broker, logger); err != nil {
			logger.ErrorContext(ctx, "the shard is not running", "err", err)
		}

		select {
		case <-ctx.Done():
		case <-time.After(2 * time.Second):
		}
	}
}

func (s shard) run(ctx context.Context, broker string, logger *slog.Logger) error {
	app, err := service.Open(ctx, pginbox.Connect("pgx", s.database, pginbox.Config{}), broker, service.Config{
		Name: "shop", Migrate: true, Keep: 30 * service.Day, Logger: logger,
		Router: router.Config{Topics: rabbit.TopicExchange("orders", "shop")},
	})
	if err != nil {
		return err
	}
	defer app.Close()

	if _, err := app.DB().ExecContext(service.AllowPool(ctx), schema); err != nil {
		return err
	}
	for _, tenant := range s.tenants {
		handle(app, tenant)
	}

	return app.Run(ctx)
}

// handle adds the consumers of a tenant. Their names do not contain the shard, so they stay the same after a move.
func handle(app *service.App, tenant string) {
	paid := service.Topic[order]{Name: tenant + ".paid"}
	packed := service.Topic[order]{Name: tenant + ".packed"}
	options := service.Options{Key: "json:/id", Concurrency: 4}

	record := func(ctx context.Context, o order, step string) error {
		_, err := app.DB().ExecContext(ctx, "INSERT INTO history VALUES ($1, $2, $3)", tenant, o.ID, step)
		return err
	}

	service.Handle(app, paid, func(ctx context.Context, o order) error {
		if err := record(ctx, o, "packed"); err != nil {
			return err
		}
		return packed.Publish(ctx, app, o)
	}, options)

	service.Handle(app, packed, func(ctx context.Context, o order) error { return record(ctx, o, "shipped") }, options)
}
