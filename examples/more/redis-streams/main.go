// Redis-streams runs a shop whose orders come through Redis Streams.
//
//	scripts/services up redis && eval "$(scripts/services env redis)"
//	go run -C examples/more ./redis-streams
//
// Two consumers read the orders. The stock is critical, so its claims are in the SQL database, with the
// reservations. The mails are not, so their claims are in Redis. A third of the orders are sent twice, and
// every fifth ack gets lost. The program ends with 1 if an order was lost or took effect twice.
package main

import (
	"context"
	"crypto/rand"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill-redisstream/pkg/redisstream"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/redis/go-redis/v9"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/redisinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
)

func main() {
	slog.SetDefault(slog.New(slog.DiscardHandler)) // the failures are on purpose
	r, err := sell(context.Background(), os.Getenv("SEKALI_REDIS_URL"), 60)
	if err != nil {
		fmt.Fprintln(os.Stderr, "redis-streams:", err)
		os.Exit(1)
	}
	fmt.Print(r)
	if !r.correct() {
		os.Exit(1)
	}
}

// shop has the database, the streams and the consumers.
type shop struct {
	options *redis.Options
	client  *redis.Client
	db      *sql.DB
	run     string // makes the names of this run unique
	orders  int
}

// sell runs the shop.
func sell(ctx context.Context, url string, orders int) (r report, err error) {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	s := &shop{run: rand.Text(), orders: orders}
	if s.options, err = redis.ParseURL(url); err != nil {
		return r, fmt.Errorf("SEKALI_REDIS_URL: %w", err)
	}
	s.client = redis.NewClient(s.options)
	defer func() { _ = s.client.Close() }()
	defer s.client.Del(context.WithoutCancel(ctx), s.run, s.run+"-mails", s.run+"-stock.dlq", s.run+"-mails.dlq")
	dir, err := os.MkdirTemp("", "sekali-redis-")
	if err != nil {
		return r, err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	if s.db, err = sql.Open("sqlite", sqliteinbox.DSN(filepath.Join(dir, "shop.db"))); err != nil {
		return r, err
	}
	defer s.db.Close()
	_, err = s.db.ExecContext(ctx, "CREATE TABLE reservations (order_id TEXT NOT NULL)") // without a unique key, so a second effect is counted
	if err := errors.Join(err, sqliteinbox.Migrate(ctx, s.db, sqliteinbox.Config{})); err != nil {
		return r, err
	}
	router, err := s.newRouter(ctx)
	if err != nil {
		return r, err
	}
	var running sync.WaitGroup
	defer running.Wait()
	defer cancel()
	running.Go(func() { _ = router.Run(ctx) })
	<-router.Running()
	if err := s.send(ctx); err != nil {
		return r, err
	}
	for {
		if r, err = s.count(ctx); err != nil || r.unread == 0 {
			return r, err
		}
		time.Sleep(50 * time.Millisecond)
	}
}

// newRouter returns the service with its two consumers.
func (s *shop) newRouter(ctx context.Context) (*message.Router, error) {
	router, err := message.NewRouter(message.RouterConfig{}, watermill.NopLogger{})
	if err != nil {
		return nil, err
	}
	critical, err := sqliteinbox.Open(ctx, s.db, sqliteinbox.Config{Config: inbox.Config{Service: "shop"}})
	if err != nil {
		return nil, err
	}
	other, err := redisinbox.Open(ctx, s.client, redisinbox.Config{Config: inbox.Config{Service: "shop"}})
	if err != nil {
		return nil, err
	}
	return router, errors.Join(s.consume(router, "stock", critical, s.reserve), s.consume(router, "mails", other, s.mail))
}

// send publishes the orders. A third of them are sent twice, with the same event_id. The last message comes
// from a program that does not use Watermill.
func (s *shop) send(ctx context.Context) error {
	publisher, err := redisstream.NewPublisher(redisstream.PublisherConfig{Client: s.client}, nil)
	if err != nil {
		return err
	}
	for i := range s.orders {
		for range 1 + i%3/2 {
			msg := message.NewMessage(fmt.Sprint(s.run, i), fmt.Append(nil, i))
			msg.Metadata.Set("event_id", msg.UUID)
			err = errors.Join(err, publisher.Publish(s.run, msg))
		}
	}
	return errors.Join(err, s.client.XAdd(ctx, &redis.XAddArgs{Stream: s.run, Values: []string{"order", "?"}}).Err())
}
