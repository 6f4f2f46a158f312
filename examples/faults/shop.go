package main

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/pubsub/gochannel"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// queue returns the queue of a consumer. Every order goes to all of these queues.
func queue(consumer string) string { return "orders." + consumer }

// deadLetters returns the dead letter queue, with the name that middleware.Stack uses by default.
func deadLetters(queue string) string { return queue + ".dlq" }

// shop is the database, the broker and the consumers.
type shop struct {
	orders  int
	db      *sql.DB
	broker  *gochannel.GoChannel
	router  *message.Router
	letters *dlq.Letters
	outbox  *outbox.Outbox // has the messages that handlers returned, until they are sent
	fixed   atomic.Bool    // the payment service knows all currencies

	published  atomic.Int64
	deliveries atomic.Int64
	outcomes   [inbox.Unclaimed + 1]atomic.Int64
	redriven   redriven
}

// order is what the producer sends.
type order struct {
	ID       int    `json:"id"`
	Cents    int    `json:"cents"`
	Currency string `json:"currency"`
}

// consumer is a handler, and the name under which its keys are remembered. The handlers do not look for
// duplicates. They write through the transaction of the claim, and return errors, or messages for the next consumer.
type consumer struct {
	name      string
	instances int
	handle    func(msg *message.Message, s *shop, tx inbox.DBTX, o order) ([]*message.Message, error)
}

// consumers of orders.
var consumers = []consumer{
	{"payment", 1, func(msg *message.Message, s *shop, tx inbox.DBTX, o order) ([]*message.Message, error) {
		if o.Currency != "EUR" && !s.fixed.Load() {
			return nil, inbox.Permanent(fmt.Errorf("currency %q is not known", o.Currency)) // a dead letter at once
		}
		if _, err := tx.ExecContext(msg.Context(), "INSERT INTO payments (order_id, cents) VALUES (?, ?)", o.ID, o.Cents); err != nil {
			return nil, err
		}
		paid := message.NewMessage(watermill.NewUUID(), msg.Payload)
		return []*message.Message{paid}, nil // to shipping, after the payment is committed
	}},
	{"stock", 2, func(msg *message.Message, _ *shop, tx inbox.DBTX, _ order) ([]*message.Message, error) {
		_, err := tx.ExecContext(msg.Context(), "UPDATE stock SET reserved = reserved + 1 WHERE item = 'lamp'")
		return nil, err
	}},
	{unacked, 1, func(msg *message.Message, _ *shop, tx inbox.DBTX, o order) ([]*message.Message, error) {
		_, err := tx.ExecContext(msg.Context(), "INSERT INTO confirmations (order_id) VALUES (?)", o.ID)
		return nil, err
	}},
}

// shipping gets the messages that the payment handler returns.
var shipping = consumer{"shipping", 1, func(msg *message.Message, _ *shop, tx inbox.DBTX, o order) ([]*message.Message, error) {
	_, err := tx.ExecContext(msg.Context(), "INSERT INTO shipments (order_id) VALUES (?)", o.ID)
	return nil, err
}}

const tables = `
	CREATE TABLE payments (order_id INTEGER NOT NULL, cents INTEGER NOT NULL);
	CREATE TABLE shipments (order_id INTEGER NOT NULL);
	CREATE TABLE confirmations (order_id INTEGER NOT NULL);
	CREATE TABLE stock (item TEXT PRIMARY KEY, reserved INTEGER NOT NULL);
	INSERT INTO stock VALUES ('lamp', 0)`

func openShop(ctx context.Context, path string, orders int) (*shop, error) {
	db, err := sql.Open("sqlite", sqliteinbox.DSN(path))
	if err != nil {
		return nil, err
	}
	s := &shop{orders: orders, db: db}
	if err := s.open(ctx); err != nil {
		return nil, errors.Join(err, db.Close())
	}
	return s, nil
}

func (s *shop) open(ctx context.Context) error {
	if err := errors.Join(sqliteinbox.Migrate(ctx, s.db, sqliteinbox.Config{}), outbox.Migrate(ctx, s.db), dlq.Migrate(ctx, s.db)); err != nil {
		return err
	}
	if _, err := s.db.ExecContext(ctx, tables); err != nil {
		return err
	}
	box, err := sqliteinbox.Open(ctx, s.db, sqliteinbox.Config{Config: inbox.Config{
		Service: "shop",
		Hooks:   inbox.Hooks{Done: func(_ context.Context, e inbox.Event) { s.outcomes[e.Outcome].Add(1) }},
	}})
	if err != nil {
		return err
	}
	if s.outbox, err = outbox.Open(ctx, s.db, outbox.Config{}); err != nil {
		return err
	}
	// Publish returns after every subscriber has acknowledged the message.
	s.broker = gochannel.NewGoChannel(gochannel.Config{BlockPublishUntilSubscriberAck: true}, watermill.NopLogger{})
	if s.router, err = message.NewRouter(message.RouterConfig{}, watermill.NopLogger{}); err != nil {
		return err
	}
	if s.letters, err = dlq.Open(ctx, s.db, dlq.Config{Inboxes: map[string]*inbox.Inbox{"shop": box}}); err != nil {
		return err
	}
	for _, c := range slices.Concat(consumers, []consumer{shipping}) {
		stack, err := middleware.NewStack(box, middleware.Trust(s.broker), middleware.StackConfig{
			Config: middleware.Config{Consumer: c.name, Queue: queue(c.name), Outbox: s.outbox},
		})
		if err != nil {
			return err
		}
		for i := range c.instances {
			name := fmt.Sprintf("%s-%d", c.name, i+1)
			h := s.router.AddHandler(name, queue(c.name), s.broker, queue(shipping.name), s.outbox, s.handler(c))
			h.AddMiddleware(s.crash(c.name), stack.Middleware)
		}
		s.router.AddConsumerHandler(c.name+"-letters", deadLetters(queue(c.name)), s.broker, s.letters.Collector(dlq.CollectorConfig{}))
	}
	return nil
}

// handler reads the order, and gets the transaction.
func (s *shop) handler(c consumer) message.HandlerFunc {
	return func(msg *message.Message) ([]*message.Message, error) {
		var o order
		if err := json.Unmarshal(msg.Payload, &o); err != nil {
			return nil, inbox.Permanent(fmt.Errorf("order cannot be read: %w", err))
		}
		tx, err := inbox.Tx(msg.Context())
		if err != nil {
			return nil, err
		}
		return c.handle(msg, s, tx, o)
	}
}

var errCrash = errors.New("crashed between commit and ack")

const (
	// unacked is the consumer that crashes each time it gets unackedOrder.
	unacked      = "confirmation"
	unackedOrder = "order-1"
	// deliveryLimit is how often the broker delivers a message that is not acknowledged.
	deliveryLimit = 3
)

// crash is middleware around the stack. It counts deliveries, and loses the first ack of every fifth message, as a
// crash right after the commit does. It loses every ack of unackedOrder. At the delivery limit, the broker makes a
// dead letter of that order, as RabbitMQ does, although it was processed.
func (s *shop) crash(consumer string) message.HandlerMiddleware {
	var seen, given atomic.Int64
	var crashed sync.Map
	return func(h message.HandlerFunc) message.HandlerFunc {
		return func(msg *message.Message) ([]*message.Message, error) {
			s.deliveries.Add(1)
			produced, err := h(msg)
			switch {
			case err != nil:
			case consumer == unacked && msg.Metadata["event_id"] == unackedOrder:
				if given.Add(1) < deliveryLimit {
					return nil, errCrash
				}
				return nil, s.broker.Publish(deadLetters(queue(consumer)), msg.Copy())
			case seen.Add(1)%5 == 0:
				if _, twice := crashed.LoadOrStore(msg.UUID, true); !twice {
					return nil, errCrash
				}
			}
			return produced, err
		}
	}
}

func (s *shop) close() {
	if s.router != nil {
		_ = s.router.Close()
	}
	_ = s.broker.Close()
	_ = s.db.Close()
}
