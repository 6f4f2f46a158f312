package dlq_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/pubsub/gochannel"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
)

// exampleShop is a service on SQLite and GoChannel. Its handler of "orders.stock" sells apples, and other items only
// once fixed is set.
type exampleShop struct {
	dir     string
	db      *sql.DB
	box     *inbox.Inbox
	broker  *gochannel.GoChannel
	router  *message.Router
	running sync.WaitGroup
	fixed   atomic.Bool
}

// newShop returns a shop that does not collect its dead letters.
func newShop() *exampleShop {
	ctx := context.Background()
	dir, err := os.MkdirTemp("", "sekali-")
	check(err)
	s := &exampleShop{dir: dir}

	s.db, err = sql.Open("sqlite", sqliteinbox.DSN(filepath.Join(dir, "shop.db")))
	check(err)
	check(sqliteinbox.Migrate(ctx, s.db, sqliteinbox.Config{}))
	s.box, err = sqliteinbox.Open(ctx, s.db, sqliteinbox.Config{Config: inbox.Config{Service: "shop"}})
	check(err)

	s.broker = gochannel.NewGoChannel(gochannel.Config{BlockPublishUntilSubscriberAck: true}, watermill.NopLogger{})
	stack, err := middleware.NewStack(s.box, middleware.Trust(s.broker), middleware.StackConfig{
		Config: middleware.Config{Consumer: "orders.stock"}, Logger: slog.New(slog.DiscardHandler),
	})
	check(err)
	check(stack.Register(ctx, "orders.stock"))
	s.router, err = message.NewRouter(message.RouterConfig{}, watermill.NopLogger{})
	check(err)
	s.router.AddConsumerHandler("stock", "orders.stock", s.broker, s.sell).AddMiddleware(stack.Middleware)

	return s
}

// openShop returns a shop with a collector.
func openShop() (*dlq.Letters, *exampleShop) {
	ctx := context.Background()
	s := newShop()

	check(dlq.Migrate(ctx, s.db))
	letters, err := dlq.Open(ctx, s.db, dlq.Config{Inboxes: map[string]*inbox.Inbox{"shop": s.box}})
	check(err)
	s.router.AddConsumerHandler("letters", "orders.stock.dlq", s.broker, letters.Collector(dlq.CollectorConfig{}))

	return letters, s
}

func (s *exampleShop) sell(msg *message.Message) error {
	item := string(msg.Payload)
	if item != "apple" && !s.fixed.Load() {
		return inbox.Permanent(errors.New("no such item"))
	}

	inbox.NoWrites(msg.Context()) // a real handler writes to inbox.Tx
	fmt.Println("sold:", msg.Metadata.Get("event_id"), item)
	return nil
}

// order starts the router if necessary, and returns when the order is processed or a dead letter.
func (s *exampleShop) order(eventID, item string) {
	if !s.router.IsRunning() {
		s.running.Go(func() { check(s.router.Run(context.Background())) })
		<-s.router.Running()
	}

	msg := message.NewMessage(watermill.NewUUID(), []byte(item))
	msg.Metadata.Set("event_id", eventID)
	check(s.broker.Publish("orders.stock", msg))
}

// ageClaims makes all claims older by d.
func (s *exampleShop) ageClaims(d time.Duration) {
	_, err := s.db.Exec("UPDATE processed_messages SET processed_at = processed_at - $1", d.Milliseconds())
	check(err)
}

func (s *exampleShop) close() {
	check(s.router.Close())
	s.running.Wait()
	check(errors.Join(s.broker.Close(), s.db.Close(), os.RemoveAll(s.dir)))
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
