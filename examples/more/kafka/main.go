// Kafka runs two instances of a service on Kafka, in one process and without any server.
//
//	go run -C examples/more ./kafka
//
// A third of the orders are sent twice. The first instance commits an order, and hangs before it can
// commit the offset. So Kafka gives its partitions to the second instance, with the same order. Other
// orders fail at first, and one cannot be read. The program ends with 1 if an order was lost or took
// effect twice.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"strconv"
	"sync"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/middleware"
)

func main() {
	slog.SetDefault(slog.New(slog.DiscardHandler)) // the failures are on purpose
	r, err := sell(context.Background(), 60)
	if err != nil {
		fmt.Fprintln(os.Stderr, "kafka:", err)
		os.Exit(1)
	}
	fmt.Print(r)
	if !r.correct() {
		os.Exit(1)
	}
}

// hanging is the order at which the first instance hangs.
const hanging = "10"

// sell runs the service.
func sell(ctx context.Context, orders int) (r report, err error) {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(4, "orders", "stock", "stock.dlq"))
	if err != nil {
		return r, err
	}
	defer cluster.Close()
	dir, err := os.MkdirTemp("", "sekali-kafka-")
	if err != nil {
		return r, err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	s, err := openShop(ctx, cluster.ListenAddrs(), dir)
	if err != nil {
		return r, err
	}
	defer s.db.Close()

	hangs := make(chan struct{})
	hang := sync.OnceFunc(func() {
		close(hangs)
		for key := range s.copies { // until the second instance has skipped the order
			if key == hanging {
				return
			}
		}
	})
	first, err := s.newRouter(func(next message.HandlerFunc) message.HandlerFunc {
		return func(msg *message.Message) ([]*message.Message, error) {
			produced, err := next(msg) // commits
			if msg.Metadata.Get("event_id") == hanging {
				hang()
			}
			return produced, err
		}
	})
	if err != nil {
		return r, err
	}
	second, err := s.newRouter()
	if err != nil {
		return r, err
	}
	var relay, running sync.WaitGroup
	relaying, stopRelay := context.WithCancel(context.WithoutCancel(ctx)) // outlasts the last handler
	defer relay.Wait()
	defer stopRelay()
	defer running.Wait()
	defer cancel()
	relay.Go(func() { _ = s.outbox.Relay(relaying, middleware.Trust(s.publisher)) })
	running.Go(func() { _ = first.Run(ctx) })
	if err := s.send(orders); err != nil {
		return r, err
	}
	<-hangs
	running.Go(func() { _ = second.Run(ctx) })
	for {
		if r, err = s.count(ctx, orders); err != nil || r.lost == 0 && r.unread == 0 {
			return r, err
		}
		time.Sleep(50 * time.Millisecond)
	}
}

// send publishes the orders. A third of them are sent twice, with the same event_id.
func (s *shop) send(orders int) error {
	for id := 1; id <= orders; id++ {
		body, err := json.Marshal(order{ID: id, Late: id%15 == 0})
		if id == orders {
			body = []byte("?")
		}
		for range 1 + id%3/2 {
			msg := message.NewMessage(strconv.Itoa(id), body)
			msg.Metadata.Set("event_id", msg.UUID)
			err = errors.Join(err, s.publisher.Publish("orders", msg))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// report is what the tables and the offsets say.
type report struct {
	orders, reservations, lost, doubled, letters int

	duplicates, unread int64
}

func (s *shop) count(ctx context.Context, orders int) (r report, err error) {
	var distinct int
	if err := s.db.QueryRowContext(ctx, "SELECT count(*), count(DISTINCT order_id) FROM reservations").Scan(&r.reservations, &distinct); err != nil {
		return r, err
	}
	letters, err := s.letters.Count(ctx, dlq.Filter{})
	if err != nil {
		return r, err
	}
	admin, err := kadm.NewOptClient(kgo.SeedBrokers(s.brokers...))
	if err != nil {
		return r, err
	}
	defer admin.Close()
	lags, err := admin.Lag(ctx, "stock")
	if err != nil {
		return r, err
	}
	r.orders, r.letters, r.duplicates, r.unread = orders, int(letters), s.duplicates.Load(), lags["stock"].Lag.Total()
	r.lost, r.doubled = orders-distinct-r.letters, r.reservations-distinct
	return r, lags.Error()
}

// correct reports whether each order took effect once, and the one that cannot be read is a dead letter.
func (r report) correct() bool {
	return r.lost == 0 && r.doubled == 0 && r.unread == 0 && r.letters == 1 && r.duplicates > 0
}

// String has a line for each count.
func (r report) String() string {
	return fmt.Sprintf("orders        %d\nreservations  %d (lost %d, doubled %d)\nduplicates    %d skipped\ndead letters  %d\nunread        %d\n",
		r.orders, r.reservations, r.lost, r.doubled, r.duplicates, r.letters, r.unread)
}
