package main

import (
	"context"
	"crypto/rand"
	"database/sql"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"os"
	"sync/atomic"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	wamqp "github.com/ThreeDotsLabs/watermill-amqp/v3/pkg/amqp"
	"github.com/ThreeDotsLabs/watermill/message"
	_ "github.com/lib/pq"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/rabbit"
)

const (
	postgresVariable = "SEKALI_POSTGRES_URL"
	rabbitVariable   = "SEKALI_RABBITMQ_URL"
)

const tables = "CREATE TABLE reservations (order_id INTEGER NOT NULL, item TEXT NOT NULL)"

// shop is the service, with a database and two queues of its own.
type shop struct {
	server, name string // of the database
	queue        string
	url          string // of the broker
	db           *sql.DB
	broker       *amqp.Connection // of the producer and of the check

	conn        *rabbit.Connection
	letters     *rabbit.Publisher
	subscribers []*wamqp.Subscriber
	router      *message.Router

	settled  atomic.Int64 // messages that will be acked
	lostAcks atomic.Int64
	outcomes [inbox.Unclaimed + 1]atomic.Int64

	lostLetterAcks atomic.Int64 // those of lostAcks that followed a dead letter
}

func openShop(ctx context.Context) (*shop, error) {
	s := &shop{server: os.Getenv(postgresVariable), url: os.Getenv(rabbitVariable)}
	for _, v := range [][2]string{{postgresVariable, s.server}, {rabbitVariable, s.url}} {
		if v[1] == "" {
			return nil, fmt.Errorf(`%s is not set: run scripts/services up && eval "$(scripts/services env)", or set it to the URL of a server of your own`, v[0])
		}
	}
	var token [4]byte
	_, _ = rand.Read(token[:]) // never fails
	s.name = "sekali_watermill_amqp_" + hex.EncodeToString(token[:])
	s.queue = s.name
	err := s.prepare(ctx)
	if err == nil {
		err = s.start(ctx)
	}
	if err != nil {
		s.close()
		return nil, err
	}
	return s, nil
}

// start opens the service. The numbers show what Sekali adds to a service on watermill-amqp.
func (s *shop) start(ctx context.Context) error {
	config := wamqp.NewDurableQueueConfig(s.url)
	config.Marshaler = rabbit.DefaultMarshaler{} // 1: reads the messages of every producer

	// 2: the inbox, in the database of the service.
	box, err := pginbox.Open(ctx, s.db, pginbox.Config{Config: inbox.Config{
		Service: "shop",
		Hooks:   inbox.Hooks{Done: func(_ context.Context, e inbox.Event) { s.outcomes[e.Outcome].Add(1) }},
	}})
	if err != nil {
		return err
	}
	// 3: a publisher for dead letters. That of watermill-amqp reports success even if the queue is missing.
	if s.conn, err = rabbit.NewConnection(s.url, rabbit.ConnectionConfig{Name: "shop"}); err != nil {
		return err
	}
	if s.letters, err = rabbit.NewPublisher(s.conn, rabbit.PublisherConfig{}); err != nil {
		return err
	}
	// 4: the stack. watermill-amqp does not say which queue a message came from, so name the consumer.
	stack, err := middleware.NewStack(box, s.letters.ToQueues(), middleware.StackConfig{
		Config: middleware.Config{Consumer: s.queue, Queue: s.queue},
	})
	if err != nil {
		return err
	}
	if s.router, err = message.NewRouter(message.RouterConfig{}, watermill.NopLogger{}); err != nil {
		return err
	}
	for instance := range 2 {
		sub, err := wamqp.NewSubscriber(config, watermill.NopLogger{})
		if err != nil {
			return fmt.Errorf("connect to the broker of %s: %w", rabbitVariable, err)
		}
		s.subscribers = append(s.subscribers, sub)
		handler := s.router.AddConsumerHandler(fmt.Sprintf("stock-%d", instance+1), s.queue, sub, s.reserve)
		handler.AddMiddleware(s.loseAcks(), stack.Middleware)
	}
	return nil
}

// reserve does not look for duplicates.
func (s *shop) reserve(msg *message.Message) error {
	var o order
	if err := json.Unmarshal(msg.Payload, &o); err != nil {
		return inbox.Permanent(fmt.Errorf("order cannot be read: %w", err)) // a dead letter at once
	}
	tx, err := inbox.Tx(msg.Context())
	if err != nil {
		return err
	}
	_, err = tx.ExecContext(msg.Context(), "INSERT INTO reservations (order_id, item) VALUES ($1, $2)", o.ID, o.Item)
	return err
}

var errCrash = errors.New("crashed between commit and ack")

// loseAcks is middleware around the stack. It returns every fifth message to its queue, although it was handled.
func (s *shop) loseAcks() message.HandlerMiddleware {
	var seen atomic.Int64
	return func(h message.HandlerFunc) message.HandlerFunc {
		return func(msg *message.Message) ([]*message.Message, error) {
			produced, err := h(msg)
			if err == nil && seen.Add(1)%5 == 0 {
				s.lostAcks.Add(1)
				if !json.Valid(msg.Payload) {
					s.lostLetterAcks.Add(1)
				}
				return nil, errCrash
			}
			if err == nil {
				s.settled.Add(1)
			}
			return produced, err
		}
	}
}

// prepare creates what a service without Sekali has, too.
func (s *shop) prepare(ctx context.Context) error {
	u, err := url.Parse(s.server)
	if err != nil || u.Host == "" {
		return fmt.Errorf("%s cannot be read as postgres://user:password@host:port/database", postgresVariable)
	}
	if err := s.onServer(ctx, "CREATE DATABASE "+s.name); err != nil {
		return fmt.Errorf("create a database on the server of %s: %w", postgresVariable, err)
	}
	u.Path = "/" + s.name
	if s.db, err = sql.Open("postgres", u.String()); err != nil {
		return err
	}
	if err := pginbox.Migrate(ctx, s.db, pginbox.Config{}); err != nil {
		return err
	}
	// There is no unique key, so a second effect would be counted, not refused.
	if _, err := s.db.ExecContext(ctx, tables); err != nil {
		return err
	}
	if s.broker, err = amqp.Dial(s.url); err != nil {
		return fmt.Errorf("connect to the broker of %s: %w", rabbitVariable, err)
	}
	return s.onChannel(func(ch *amqp.Channel) error {
		for _, name := range s.queues() {
			if _, err := ch.QueueDeclare(name, true, false, false, false, nil); err != nil {
				return err
			}
		}
		return nil
	})
}

func (s *shop) queues() []string { return []string{s.queue, rabbit.DeadLetterQueue(s.queue)} }

func (s *shop) onServer(ctx context.Context, statement string) error {
	db, err := sql.Open("postgres", s.server)
	if err != nil {
		return err
	}
	defer db.Close()
	_, err = db.ExecContext(ctx, statement)
	return err
}

func (s *shop) onChannel(f func(ch *amqp.Channel) error) error {
	ch, err := s.broker.Channel()
	if err != nil {
		return err
	}
	return errors.Join(f(ch), ch.Close())
}

// end stops the service. Messages that were not acknowledged are then in the queue again.
func (s *shop) end() error {
	var errs []error
	if s.router != nil {
		errs = append(errs, s.router.Close())
	}
	for _, sub := range s.subscribers {
		errs = append(errs, sub.Close())
	}
	s.subscribers = nil
	return errors.Join(errs...)
}

// close deletes the database and the queues.
func (s *shop) close() {
	_ = s.end()
	if s.letters != nil {
		_ = s.letters.Close()
	}
	if s.conn != nil {
		_ = s.conn.Close()
	}
	if s.broker != nil {
		_ = s.onChannel(func(ch *amqp.Channel) error {
			for _, name := range s.queues() {
				if _, err := ch.QueueDelete(name, false, false, false); err != nil {
					return err
				}
			}
			return nil
		})
		_ = s.broker.Close()
	}
	if s.db != nil {
		_ = s.db.Close()
	}
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	_ = s.onServer(ctx, "DROP DATABASE IF EXISTS "+s.name+" WITH (FORCE)")
}
