//go:build long

// Shop is a Watermill application, on a middleware.Stack or as a service. Its arguments are a role, the URLs of
// PostgreSQL and of the broker, and the prefix of its topics. It stops when its standard input ends.
package main

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"
	_ "github.com/lib/pq"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router/service"
)

const keepSent = 7 * service.Day

// delays last until the test makes the retries due.
var delays = []time.Duration{time.Hour}

var roles = map[string]func(*shop, context.Context) error{
	"migrate": (*shop).migrate, "stack": (*shop).runStack, "redrive": (*shop).redrive, "service": (*shop).runService,
}

type shop struct {
	pubSub

	role     string
	pool, db *sql.DB // db joins the claim
	outbox   *outbox.Outbox
}

func main() {
	ctx, stop := context.WithCancel(context.Background())
	go func() {
		_, _ = io.Copy(io.Discard, os.Stdin)
		stop()
	}()

	s := &shop{role: os.Args[1], pool: must(sql.Open("postgres", os.Args[2])), pubSub: connect(os.Args[3], os.Args[4])}
	s.pool.SetMaxOpenConns(8)
	check(roles[s.role](s, ctx))
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func must[T any](v T, err error) T {
	check(err)
	return v
}

func (s *shop) migrate(ctx context.Context) error {
	c := service.Config{Name: "shop", Migrate: true, KeepSent: keepSent}
	return must(service.Open(ctx, pginbox.Database(s.pool, pginbox.Config{}), service.InProcess, c)).Close()
}

// hooks tell the test which messages were recognised.
var hooks = inbox.Hooks{Done: func(_ context.Context, e inbox.Event) {
	if e.Outcome == inbox.Duplicate {
		fmt.Printf("duplicate %s of %s.\n", e.Claim.Key, e.Claim.Consumer)
	}
}}

// fault returns what the test has set for an order or a topic.
func (s *shop) fault(ctx context.Context, subject string) error {
	var permanent bool
	switch err := s.pool.QueryRowContext(ctx, "SELECT permanent FROM faults WHERE subject = $1", subject).Scan(&permanent); {
	case errors.Is(err, sql.ErrNoRows):
		return nil
	case err != nil:
		return err
	case permanent:
		return inbox.Permanent(errors.New("unknown item"))
	default:
		return errors.New("not yet")
	}
}

func (s *shop) book(msg *message.Message, kind string) error {
	_, err := s.db.ExecContext(msg.Context(), "INSERT INTO effects VALUES ($1, $2, $3)", kind, string(msg.Payload), s.role)
	return err
}

// reserve publishes an event with a derived ID, and a timer.
func (s *shop) reserve(msg *message.Message) ([]*message.Message, error) {
	order := string(msg.Payload)
	if err := errors.Join(s.book(msg, "stock"), s.fault(msg.Context(), order)); err != nil {
		return nil, err
	}

	tx, err := s.outbox.Tx(msg.Context())
	if err != nil {
		return nil, err
	}
	reminder := message.NewMessage(watermill.NewUUID(), msg.Payload)
	reminder.Metadata = message.Metadata{"event_id": "reminder-" + order, "about": " reminder"}
	err = tx.PublishAt(time.Now().Add(time.Hour), order, s.prefix+"mails", reminder)

	return []*message.Message{message.NewMessage(watermill.NewUUID(), msg.Payload)}, err
}

func (s *shop) mail(msg *message.Message) error { return s.book(msg, "mail"+msg.Metadata["about"]) }

// collect runs the collector of the stack's dead letter queue on a router of its own.
func (s *shop) collect(ctx context.Context, letters *dlq.Letters) error {
	r := must(message.NewRouter(message.RouterConfig{}, nil))
	r.AddConsumerHandler("letters", s.queue+".dlq", s.deadLetters, letters.Collector(dlq.CollectorConfig{}))

	return r.Run(ctx)
}
