package console

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	_ "github.com/lib/pq"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/dlq/console"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

const queue = "orders.stock"

var silent = slog.New(slog.DiscardHandler)

// shop is a service whose handler fails until it is fixed, with its dead letters.
type shop struct {
	*testing.T

	dsn     string
	broker  string
	db      *sql.DB
	box     *inbox.Inbox
	letters *dlq.Letters
	ledger  *calls.Ledger
	outbox  *outbox.Outbox
	conn    *rabbit.Connection
	pub     *rabbit.Publisher
	sub     *rabbit.Subscriber
	fixed   atomic.Bool
	stuck   sync.RWMutex // while it is locked, handlers wait
	handled atomic.Int64
	ran     chan struct{} // has a signal after the handler ran
}

func newShop(t *testing.T) *shop {
	t.Helper()
	s := &shop{T: t, ran: make(chan struct{}, 1)}
	var err error
	s.dsn = testinbox.NewServiceSource(t, "postgres")
	s.db = testkit.Pool(t, "postgres", s.dsn)
	s.ledger, err = calls.Open(t.Context(), s.db)
	s.must(err)
	s.outbox, err = outbox.Open(t.Context(), s.db, outbox.Config{Logger: silent})
	s.must(err)

	broker := testkit.NewVirtualHost(t)
	s.broker = broker
	s.conn, err = rabbit.NewConnection(broker, rabbit.ConnectionConfig{Logger: silent})
	s.must(err)
	t.Cleanup(func() { s.conn.Close() })
	s.pub, err = rabbit.NewPublisher(s.conn, rabbit.PublisherConfig{})
	s.must(err)
	s.sub, err = rabbit.NewSubscriber(s.conn, rabbit.SubscriberConfig{Concurrency: 8})
	s.must(err)

	// With an owner of its own, this program does not relay the events that a test leaves in the outbox.
	app := s.open(service.Config{Concurrency: 4, Outbox: outbox.Config{Owner: "stock"}})
	service.Handle(app, service.Topic[[]byte]{Name: queue}, func(ctx context.Context, _ []byte) error {
		if text := service.Metadata(ctx).Get("fails"); text != "" && !s.fixed.Load() {
			return inbox.Permanent(errors.New(text))
		}
		s.stuck.RLock()
		defer s.stuck.RUnlock()
		s.handled.Add(1)
		select {
		case s.ran <- struct{}{}:
		default:
		}
		return nil
	}, service.Options{})
	testkit.Serve(t, app)
	s.box = app.Inbox()
	s.letters = app.Letters()

	return s
}

// open opens a program of the shop.
func (s *shop) open(c service.Config) *service.App {
	s.Helper()
	c.Name = "shop"
	c.Logger = silent
	c.Router.CloseTimeout = 5 * time.Second

	app, err := service.Open(s.Context(), pginbox.Database(s.db, pginbox.Config{}), s.broker, c)
	s.must(err)
	s.Cleanup(func() { app.Close() })

	return app
}

func (s *shop) must(err error) { s.Helper(); testkit.Must(s, err) }

// die makes n dead letters with this error. Each has the metadata.
func (s *shop) die(n int, text, body string, metadata map[string]string) {
	s.Helper()
	before := s.count()
	for i := range n {
		if i%8 == 0 { // if all messages die, the consumer stops itself
			s.must(s.pub.Publish(queue, message.NewMessage(fmt.Sprintf("good-%d-%d", before, i), nil)))
		}
		msg := message.NewMessage(fmt.Sprintf("order-%d", before+int64(i)+4711), []byte(strings.ReplaceAll(body, "#", fmt.Sprint(before+int64(i)+4711))))
		msg.Metadata.Set("fails", text)
		for name, value := range metadata {
			msg.Metadata.Set(name, value)
		}
		s.must(s.pub.ToQueues().PublishEach(s.Context(), queue, msg)[0])
	}
	testkit.Until(s, "all are dead", func() bool { return s.count() == before+int64(n) })
}

// strand leaves n letters in the dead letter queue of a consumer that does not run, so only an operator collects them.
func (s *shop) strand(n int) {
	s.Helper()
	const imports = "orders.import"
	dead := rabbit.DeadLetterQueue(imports)
	testkit.Declare(s, testkit.Channel(s, s.broker), nil, imports, dead)
	s.must(s.box.Register(s.Context(), inbox.Consumer{
		Name: imports, Queue: wire.QueueName(s.conn.VirtualHost(), imports), KeyRule: inbox.DefaultKey.String(),
	}))

	for i := range n {
		msg := message.NewMessage(fmt.Sprint("import-", i), []byte("{}"))
		s.must(s.pub.ToQueues().PublishEach(s.Context(), dead, msg)[0])
	}
	testkit.Until(s, "the broker counts the letters", func() bool {
		d, err := s.conn.Depth(s.Context(), imports)
		s.must(err)
		return d.Dead == n
	})
}

func (s *shop) count(states ...dlq.State) int64 {
	s.Helper()
	n, err := s.letters.Count(s.Context(), dlq.Filter{States: states})
	s.must(err)
	return n
}

func asViewer(*http.Request) (string, error) { return "vic", console.ErrViewer }

func asOperator(name string) func(*http.Request) (string, error) {
	return func(*http.Request) (string, error) { return name, nil }
}

// page serves the page for an operator, who may only look if the name is empty.
func (s *shop) page(operator string) *httptest.Server {
	s.Helper()
	c := console.Config{Broker: s.conn, Publisher: s.pub.ToQueues(), DeadLetters: s.sub, Calls: []*calls.Ledger{s.ledger}, Outboxes: []console.Outbox{s.outbox}, Logger: silent}
	c.Authorize = asViewer
	if operator != "" {
		c.Authorize = asOperator(operator)
	}
	handler, err := console.New(s.letters, c)
	s.must(err)
	mux := http.NewServeMux()
	mux.Handle("/ops/letters/", handler)
	server := httptest.NewServer(mux)
	s.Cleanup(func() {
		server.CloseClientConnections()
		server.Close()
		handler.Close()
	})
	server.URL += "/ops/letters/"
	return server
}

// trace gives a message an uncertain call to another service, and an event that is not sent yet.
func (s *shop) trace(key, callKey, topic string) {
	s.Helper()
	_, err := s.db.Exec("INSERT INTO sekali_calls (consumer, message_key, fingerprint, call_key, requests, first_at, until_at, searchable, ahead, state) VALUES ($1, $2, '', $3, 1, now(), now(), FALSE, 0, 'uncertain')", queue, key, callKey)
	s.must(err)
	tx, err := s.db.Begin()
	s.must(err)
	msg := message.NewMessage("", nil)
	msg.Metadata.Set("correlation_id", key)
	s.must(s.outbox.In(tx).Publish(topic, msg))
	s.must(tx.Commit())
}
