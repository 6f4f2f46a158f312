//go:build !race

package costs

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/pubsub/gochannel"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

// The payloads that a shop knows.
const (
	succeeds    = "1"
	needsVendor = "2" // fails during an outage
	neverWorks  = "3"
)

// busy is the topic of the only handler that gets messages.
var busy = service.Topic[int]{Name: "topic0"}

// shop is a Watermill application, so its retries wait in the database. Each message has a lane of its own.
type shop struct {
	*meter

	handlers     int
	keep         time.Duration
	startTimeout time.Duration

	app     *service.App
	pubSub  *gochannel.GoChannel
	log     testkit.Log
	purges  atomic.Int64
	outage  atomic.Bool
	handled chan struct{}
}

func newShop(t *testing.T, driver string, handlers int) *shop {
	s := &shop{meter: newMeter(t, driver), handlers: handlers, keep: 30 * service.Day, handled: make(chan struct{}, 100)}
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("log:\n%.1500s", &s.log)
		}
	})

	return s
}

func newPubSub() *gochannel.GoChannel {
	return gochannel.NewGoChannel(gochannel.Config{BlockPublishUntilSubscriberAck: true}, nil)
}

func (s *shop) open() {
	s.pubSub = newPubSub()
	s.purges.Store(0)

	database := pginbox.Database(s.pool, pginbox.Config{})
	if s.driver == mysql {
		database = mysqlinbox.Database(s.pool, mysqlinbox.Config{})
	}
	config := service.Config{
		Name: "shop", Migrate: true, Keep: s.keep, Logger: s.log.Logger(),
		Lane: func(msg *message.Message) string { return msg.UUID }, AllowLoss: service.LossOnRestart,
	}
	config.Hooks.Purged = func(context.Context, inbox.Event) { s.purges.Add(1) }
	config.Router.StartTimeout = s.startTimeout
	config.Router.Stack.Delays = []time.Duration{time.Hour}

	app, err := service.Open(s.Context(), database, service.Watermill, config)
	s.must(err)
	s.Cleanup(func() { app.Close() })
	s.app = app

	app.Publisher("default", s.pubSub)
	router, err := app.NewRouter(message.RouterConfig{}, watermill.NopLogger{})
	s.must(err)
	for n := range s.handlers {
		router.AddConsumerHandler(fmt.Sprint("handler", n), fmt.Sprint("topic", n), s.pubSub, s.handle)
	}
}

// start returns after the first purge.
func (s *shop) start() {
	s.must(s.app.Start(s.Context()))
	testkit.Until(s, "the purge", func() bool { return s.purges.Load() >= int64(s.handlers) })
}

func (s *shop) handle(msg *message.Message) error {
	payload := string(msg.Payload)
	if payload == neverWorks || payload == needsVendor && s.outage.Load() {
		return errors.New("the vendor is unavailable")
	}

	s.handled <- struct{}{}
	return nil
}

// send returns when the message is acknowledged.
func (s *shop) send(payload string) {
	s.must(s.pubSub.Publish(busy.Name, message.NewMessage(watermill.NewUUID(), []byte(payload))))
}

func (s *shop) awaitHandled() {
	select {
	case <-s.handled:
	case <-time.After(testkit.Patience):
		s.Fatal("a message was not handled")
	}
}

func (s *shop) awaitNone(rows string) {
	testkit.Until(s, "no "+rows, func() bool { return s.count("SELECT count(*) FROM "+rows) == 0 })
}

func (s *shop) message() {
	s.send(succeeds)
	s.awaitHandled()
}

// retries lets several messages fail, and become due together.
func (s *shop) retries() {
	const together = 10
	these := fmt.Sprint(" WHERE id > ", s.count("SELECT coalesce(max(id), 0) FROM sekali_queued"))

	s.outage.Store(true)
	for range together {
		s.send(needsVendor)
	}
	s.outage.Store(false)

	s.exec("UPDATE sekali_queued SET due_at = created_at" + these)
	for range together {
		s.awaitHandled()
	}
	s.awaitNone("sekali_queued" + these)
}

func (s *shop) event() {
	s.must(s.app.InTx(s.Context(), func(ctx context.Context) error { return busy.Publish(ctx, s.app, 1) }))
	s.awaitHandled()
	s.awaitNone("sekali_outbox")
}

func (s *shop) timer() {
	s.setTimer(100 * time.Millisecond)
	s.awaitHandled()
	s.awaitNone("sekali_outbox")
}

func (s *shop) setTimer(wait time.Duration) {
	s.must(s.app.InTx(s.Context(), func(ctx context.Context) error {
		return busy.PublishAt(ctx, s.app, time.Now().Add(wait), "reminder", 1)
	}))
}
