//go:build long

package registry_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/kafkakit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	_ "github.com/sekali-mq/sekali/router/kafka"
	"github.com/sekali-mq/sekali/router/service"
)

const maxAttempts = 2

// shop is a service on Kafka that books orders as the guide does. An order without an amount is retried in an hour.
type shop struct {
	t        *testing.T
	app      *service.App
	db       *sql.DB
	producer *kgo.Client
	topic    string

	down       atomic.Bool  // the registry refuses all requests
	refusals   atomic.Int32 // by the registry
	duplicates atomic.Int32
}

func (f format[T]) startShop(t *testing.T) *shop {
	url := testkit.KafkaURL(t)
	s := &shop{t: t, producer: kafkakit.Client(t, url)}
	s.topic = kafkakit.Topic(t, s.producer, 3)
	s.open(url)

	fake, client := startRegistry(t)
	fake.Intercept(func(w http.ResponseWriter, _ *http.Request) bool {
		if !s.down.Load() {
			return false
		}
		s.refusals.Add(1)
		w.WriteHeader(http.StatusServiceUnavailable)
		return true
	})

	orders := service.Topic[T]{Name: s.topic, Codec: f.codec(client)}
	service.Handle(s.app, orders, func(ctx context.Context, v T) error { return s.book(ctx, f.order(v)) }, service.Options{
		KeyFunc:     orders.KeyBy("id", func(v T) string { return f.order(v).ID }),
		Fingerprint: orders.FingerprintBy(func(v T) any { return f.order(v) }),
		MaxAttempts: maxAttempts,
		Concurrency: 8,
	})
	testkit.Serve(t, s.app)

	return s
}

func (s *shop) open(url string) {
	s.db = testkit.Pool(s.t, "sqlite", sqliteinbox.DSN(filepath.Join(s.t.TempDir(), "shop.db")))
	testkit.Exec(s.t, s.db, "CREATE TABLE effects (id TEXT, cents INTEGER)")

	var store sqliteinbox.Config
	store.Hooks.Done = func(_ context.Context, e inbox.Event) {
		if e.Outcome == inbox.Duplicate {
			s.duplicates.Add(1)
		}
	}
	config := service.Config{Name: "shop", Migrate: true, Logger: new(testkit.Log).Logger()}
	app, err := service.Open(s.t.Context(), sqliteinbox.Database(s.db, store), url+"?start=oldest", config)
	testkit.Must(s.t, err)
	s.t.Cleanup(func() { _ = app.Close() })
	s.app = app
}

func (s *shop) book(ctx context.Context, o Order) error {
	if o.Cents == 0 {
		return service.RetryAfter(errors.New("no amount"), time.Hour)
	}
	_, err := s.app.DB().ExecContext(ctx, "INSERT INTO effects VALUES (?, ?)", o.ID, o.Cents)

	return err
}

func (s *shop) send(key, body string) {
	record := &kgo.Record{Topic: s.topic, Key: []byte(key), Value: []byte(body)}
	testkit.Must(s.t, s.producer.ProduceSync(s.t.Context(), record).FirstErr())
}

// sendOrders sends the orders with the numbers first to last. The number is also the amount.
func (s *shop) sendOrders(first, last int64, body func(Order) string) {
	for n := first; n <= last; n++ {
		o := Order{fmt.Sprint("o-", n), n}
		s.send(o.ID, body(o))
	}
}

func (s *shop) count(from string) int { return testkit.Count(s.t, s.db, "SELECT count(*) FROM "+from) }

// until fails at the first dead letter.
func (s *shop) until(what string, condition func() bool) {
	s.t.Helper()
	testkit.Until(s.t, what, func() bool {
		if letters := s.letters(); len(letters) > 0 {
			s.t.Fatalf("dead letters before %s: %q", what, letters)
		}
		return condition()
	})
}

func (s *shop) letters() (causes []string) {
	var anyOrder dlq.Order
	for letter, err := range s.app.Letters().Each(s.t.Context(), dlq.Filter{}, anyOrder) {
		testkit.Must(s.t, err)
		causes = append(causes, letter.Error)
	}

	return causes
}

func TestRecordsTakeEffectOnceThroughANewSchemaAndAnOutage(t *testing.T) {
	t.Parallel()
	t.Run("Avro", avroFormat.takesEffectOnce)
	t.Run("Protobuf", protobufFormat.takesEffectOnce)
	t.Run("JSON", jsonFormat.takesEffectOnce)
}

func (f format[T]) takesEffectOnce(t *testing.T) {
	t.Parallel()
	s := f.startShop(t)
	s.sendOrders(1, 10, f.v1)
	s.until("the first orders", func() bool { return s.count("effects") >= 10 })

	s.down.Store(true)
	s.sendOrders(11, 20, f.v1)
	s.until("the orders of a known schema", func() bool { return s.count("effects") >= 20 })
	s.sendOrders(1, 50, f.v2)
	s.until("the outage outlasts the attempts", func() bool { return s.refusals.Load() > maxAttempts })
	testkit.Says(t, fmt.Sprint(s.app.Ready()), "503", "schema registry")

	s.down.Store(false)
	s.sendOrders(21, 50, f.v1)
	s.until("each resend is a duplicate", func() bool { return s.duplicates.Load() >= 50 && s.app.Ready() == nil })

	s.send("o-30", f.v2(Order{"o-30", 31}))
	testkit.Until(t, "the conflict", func() bool { return len(s.letters()) > 0 })
	testkit.Says(t, s.letters()[0], "o-30", inbox.ErrConflict.Error())

	right := s.count("(SELECT DISTINCT id FROM effects WHERE id = 'o-' || cents)")
	if all := s.count("effects"); all != 50 || right != 50 || len(s.letters()) != 1 {
		t.Errorf("%d effects for %d of 50 orders, and the letters %q", all, right, s.letters())
	}
}

func TestARecordBehindARetryIsStoredWithItsKeyAfterAnOutage(t *testing.T) {
	t.Parallel()
	s := avroFormat.startShop(t)
	s.send("lane", avroFormat.v1(Order{"first", 0}))
	s.until("the retry", func() bool { return s.count("sekali_queued") == 1 })

	s.down.Store(true)
	s.send("lane", avroFormat.v2(Order{"second", 1}))
	s.until("the outage", func() bool { return s.refusals.Load() > 0 })
	s.down.Store(false)
	s.until("the record is stored", func() bool { return s.count("sekali_queued") == 2 })

	if s.count("sekali_queued WHERE instr(metadata, '"+outboxrow.RetryKey+"') AND instr(metadata, 'second')") != 1 {
		t.Error("operators cannot find the stored record by its key")
	}
}
