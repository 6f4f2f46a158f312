//go:build long

// Package shop has what the hand-wired program and its successor share. It must use only the API that the previous
// release and the checkout have in common.
package shop

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"strings"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"
	_ "github.com/lib/pq" // driver "postgres"
	"github.com/redis/go-redis/v9"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/redisinbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

const (
	// Name is the Service of the inbox, and the Name of the service.
	Name = "shop"
	// KeepSent makes the handlers derive the IDs of their events from their claims.
	KeepSent = 7 * 24 * time.Hour
)

// The builds. Only the new one can process the orders whose IDs begin with "retry" or "dead".
const (
	Old = "old"
	New = "new"
)

// Shop is one process.
type Shop struct {
	Build     string
	StoreURL  string // of PostgreSQL or Redis
	BrokerURL string

	// The topics. Stock is the private topic for the retries and redrives of a stack on Kafka.
	Orders, Mails, Stock string

	// A role with an SQL database sets these before it handles a message. DB joins the claim's transaction.
	DB     *sql.DB
	Outbox *outbox.Outbox
}

// Role is one way to run the shop. It returns when ctx ends, or when its work is done.
type Role func(ctx context.Context, s *Shop) error

// Main runs a program until its standard input ends. The arguments are a role, the URLs of the store and of the broker,
// and the prefix of the topics.
func Main(build string, roles map[string]Role) {
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	go func() {
		_, _ = io.Copy(io.Discard, os.Stdin)
		stop()
	}()

	prefix := os.Args[4]
	Check(roles[os.Args[1]](ctx, &Shop{
		Build: build, StoreURL: os.Args[2], BrokerURL: os.Args[3],
		Orders: prefix + "orders", Mails: prefix + "mails", Stock: prefix + "stock",
	}))
}

// Check ends the process on an error.
func Check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// Must is Check for a call with a result.
func Must[T any](v T, err error) T {
	Check(err)
	return v
}

// Hooks tell the test which messages were recognised as duplicates, and by which consumer.
var Hooks = inbox.Hooks{Done: func(_ context.Context, e inbox.Event) {
	if e.Outcome == inbox.Duplicate {
		fmt.Printf("duplicate %s of %s.\n", e.Claim.Key, e.Claim.Consumer)
	}
}}

// Pool connects to PostgreSQL.
func (s *Shop) Pool() *sql.DB {
	pool := Must(sql.Open("postgres", s.StoreURL))
	pool.SetMaxOpenConns(8)

	return pool
}

// fault returns the error of an order that this build cannot process, and tells the test.
func (s *Shop) fault(order string) error {
	kind, _, _ := strings.Cut(order, "-")
	if s.Build == New || (kind != "retry" && kind != "dead") {
		return nil
	}

	fmt.Printf("failed %s.\n", order)
	if kind == "dead" {
		return inbox.Permanent(errors.New("unknown item"))
	}

	return errors.New("not yet")
}

// book writes an effect. Its table has no unique key, so only a claim prevents a second row.
func (s *Shop) book(ctx context.Context, kind, order string) error {
	_, err := s.DB.ExecContext(ctx, "INSERT INTO effects VALUES ($1, $2, $3)", kind, order, s.Build)
	return err
}

// Reserve handles an order. It publishes two mails: an event with a derived ID, and a timer.
func (s *Shop) Reserve(ctx context.Context, body []byte) error {
	order := string(body)
	if err := errors.Join(s.book(ctx, "stock", order), s.fault(order)); err != nil {
		return err
	}

	tx, err := s.Outbox.Tx(ctx)
	if err != nil {
		return err
	}
	confirmation := message.NewMessage(watermill.NewUUID(), []byte("confirmation "+order))
	reminder := message.NewMessage(watermill.NewUUID(), []byte("reminder "+order))
	reminder.Metadata.Set("event_id", "reminder-"+order)

	return errors.Join(tx.Publish(s.Mails, confirmation), tx.PublishAt(time.Now().Add(time.Hour), order, s.Mails, reminder))
}

// Mail handles an event of Reserve.
func (s *Shop) Mail(ctx context.Context, body []byte) error {
	kind, order, _ := strings.Cut(string(body), " ")
	return s.book(ctx, kind, order)
}

// OpenRedis returns the inbox of a shop without an SQL database.
func (s *Shop) OpenRedis(ctx context.Context) *inbox.Inbox {
	client := redis.NewClient(Must(redis.ParseURL(s.StoreURL)))
	return Must(redisinbox.Open(ctx, client, redisinbox.Config{Config: inbox.Config{Service: Name, Hooks: Hooks}}))
}

// Notify handles an order in a shop with its claims in Redis. The effect is an element of the list "effects".
func (s *Shop) Notify(ctx context.Context, body []byte) error {
	order := string(body)
	if err := s.fault(order); err != nil {
		return err
	}

	tx, err := redisinbox.Tx(ctx)
	if err != nil {
		return err
	}

	return tx.Do("RPUSH", "effects", order+" "+s.Build)
}

// OnWatermill adapts a handler to a Watermill router.
func OnWatermill(handle func(ctx context.Context, body []byte) error) message.NoPublishHandlerFunc {
	return func(msg *message.Message) error { return handle(msg.Context(), msg.Payload) }
}
