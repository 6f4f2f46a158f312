package dlq_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/pubsub/gochannel"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
)

// exampleShop is a Watermill router on SQLite and GoChannel. Its handler of "orders.stock" sells apples, and other items only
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
	check(s.box.Register(ctx, inbox.Consumer{Name: "orders.stock", Queue: "orders.stock", KeyRule: inbox.DefaultKey.String()}))
	s.router, err = message.NewRouter(message.RouterConfig{}, watermill.NopLogger{})
	check(err)
	s.router.AddConsumerHandler("stock", "orders.stock", s.broker, s.sellOnce).AddMiddleware(s.deadLetters)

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

// deadLetters publishes a failed message to "orders.stock.dlq", with the headers that a service gives its dead letters.
func (s *exampleShop) deadLetters(next message.HandlerFunc) message.HandlerFunc {
	return func(msg *message.Message) ([]*message.Message, error) {
		produced, err := next(msg)
		failure, failed := errors.AsType[*inbox.Error](err)
		if !failed {
			return produced, err
		}

		letter := msg.Copy()
		wire.Facts{
			Attempts: 1, FirstFailure: time.Now(), Queue: "orders.stock", Reason: err, ClaimedAt: failure.ClaimedAt,
			Consumer: failure.Claim.Consumer, Key: failure.Claim.Key, Fingerprint: failure.Claim.Fingerprint,
		}.Write(letter.Metadata)

		return nil, s.broker.Publish("orders.stock.dlq", letter)
	}
}

func (s *exampleShop) sellOnce(msg *message.Message) error {
	claim := inbox.Claim{Consumer: "orders.stock", Key: msg.Metadata.Get("event_id"), Fingerprint: inbox.Fingerprint(msg.Payload)}
	_, err := s.box.Do(msg.Context(), claim, func(ctx context.Context) error { return s.sell(ctx, msg) })

	return err
}

func (s *exampleShop) sell(ctx context.Context, msg *message.Message) error {
	item := string(msg.Payload)
	if item != "apple" && !s.fixed.Load() {
		return inbox.Permanent(errors.New("no such item"))
	}

	inbox.NoWrites(ctx) // a real handler writes to inbox.Tx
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
