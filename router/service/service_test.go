package service_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/dlq/console"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/rabbit"
	"github.com/sekali-mq/sekali/router/service"
)

var (
	placed = service.Topic[Order]{Name: "placed"}
	byID   = service.Options{Key: "json:/id"}
)

func fewQueues() router.Config {
	return router.Config{Topology: &rabbit.Topology{QueueType: "classic"}}
}

type hexCodec struct{}

func (hexCodec) ContentType() string               { return "text/plain" }
func (hexCodec) Encode(n int64) ([]byte, error)    { return strconv.AppendInt(nil, n, 16), nil }
func (hexCodec) Decode(body []byte) (int64, error) { return strconv.ParseInt(string(body), 16, 64) }

func TestAnOrderPassesEveryKindOfHandlerOnce(t *testing.T) {
	t.Run("sqlite", func(t *testing.T) { passOrders(t, sqlite(t), service.InProcess) })
	t.Run("postgres and RabbitMQ", func(t *testing.T) {
		db := testinbox.Open(t, "postgres", testkit.NewPostgresDatabase(t))
		passOrders(t, pginbox.Database(db, pginbox.Config{}), testkit.NewVirtualHost(t))
	})
	t.Run("mariadb", func(t *testing.T) {
		db := testinbox.Open(t, "mysql", testkit.NewMariaDBDatabase(t))
		passOrders(t, mysqlinbox.Database(db, mysqlinbox.Config{}), service.InProcess)
	})
}

func passOrders(t *testing.T, db inbox.Database, broker string) {
	_, err := db.Pool.Exec("CREATE TABLE labels (n INT)")
	testkit.Must(t, err)
	config := fewQueues()
	if broker == service.InProcess {
		config.Stack.Delays = []time.Duration{time.Millisecond}
	}
	app := open(t, db, broker, service.Config{Name: "shop", Router: config})
	booked := service.Topic[int64]{Name: "booked", Codec: hexCodec{}}
	book := service.Topic[Order]{
		Name: "book", EventID: func(o Order) string { return "book-" + o.ID },
		Metadata: map[string]string{rabbit.MetadataType: "booking"},
	}

	var failures, requests atomic.Int64
	service.Handle(app, placed, func(ctx context.Context, o Order) error {
		err := book.Publish(ctx, app, o)
		if o.Item == "pear" {
			failures.Add(1)
			return errors.New("no pears")
		}
		return err
	}, service.Options{Key: "json:/id", MaxAttempts: 2, Concurrency: 1})
	service.HandleCall(app, book, booked, func(ctx context.Context, _ Order) (int64, error) {
		if m := service.Metadata(ctx); m["event_id"] != "book-1" || m[rabbit.MetadataType] != "booking" {
			t.Errorf("metadata %v", m)
		}
		requests.Add(1)
		return 255, nil
	}, calls.Config{}, service.Options{})
	service.HandleBatch(app, booked, func(ctx context.Context, labels []int64) error {
		for _, n := range labels {
			if _, err := app.DB().ExecContext(ctx, "INSERT INTO labels VALUES ("+strconv.FormatInt(n, 10)+")"); err != nil {
				return err
			}
		}
		return nil
	}, service.Options{})

	send(t, app, "placed", "\ufeff"+`{"id":"1"}`, `{"id":"1"}`, `{"id":"2","item":7}`, `{"id":"3","item":"pear"}`)
	send(t, app, "book", "null")
	send(t, app, "booked", "xyz")
	stop := start(t, app)
	until(t, "all are settled", func() bool {
		return count(t, db.Pool, "sekali_dead_letters") == 4 && count(t, db.Pool, "labels") > 0
	})
	stop()

	if n := count(t, db.Pool, "labels WHERE n = 255"); n != 1 || requests.Load() != 1 || failures.Load() != 2 {
		t.Errorf("%d labels, %d requests, %d failures: want 1, 1, 2", n, requests.Load(), failures.Load())
	}

	var causes strings.Builder
	var anyOrder dlq.Order
	for letter, err := range app.Letters().Each(t.Context(), dlq.Filter{}, anyOrder) {
		testkit.Must(t, err)
		causes.WriteString(letter.Error + "\n")
	}
	mentions(t, errors.New(causes.String()), "Order.item", "no pears", "is null", "xyz")
}

func mentions(t *testing.T, err error, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if err == nil || !strings.Contains(err.Error(), part) {
			t.Errorf("want %q in: %v", part, err)
		}
	}
}

func TestAProducerReachesAHandlerWithItsOwnConcurrency(t *testing.T) {
	testkit.FullOnly(t)
	pool, err := pgxpool.New(t.Context(), testkit.NewPostgresDatabase(t))
	testkit.Must(t, err)
	t.Cleanup(pool.Close)
	db, broker, config := pgxinbox.Database(pool, pgxinbox.Config{}), testkit.NewVirtualHost(t), fewQueues()
	config.Concurrency = 1

	app := open(t, db, broker, service.Config{Name: "shop", Router: config})
	mentions(t, app.DB().Ping(), "pgx")
	meet := make(chan struct{})
	service.Handle(app, placed, func(ctx context.Context, _ Order) error {
		select {
		case meet <- struct{}{}:
		case <-meet:
		case <-ctx.Done():
		}
		return ctx.Err()
	}, service.Options{Concurrency: 2})
	start(t, app)

	producer := open(t, sqlite(t), broker, service.Config{Name: "web", Router: config})
	start(t, producer)
	send(t, producer, "placed", lampJSON, lampJSON)
	until(t, "both handlers have met", func() bool { return count(t, db.Pool, "processed_messages") == 2 })
}

// logWatch notes that a text was logged.
type logWatch struct {
	text string
	seen atomic.Bool
}

func (w *logWatch) Write(line []byte) (int, error) {
	w.seen.CompareAndSwap(false, strings.Contains(string(line), w.text))
	return len(line), nil
}

func TestRetentionIsExplicitAndSparesOtherServices(t *testing.T) {
	testkit.FullOnly(t)
	db, broker := testinbox.Open(t, "postgres", testkit.NewPostgresDatabase(t)), testkit.NewVirtualHost(t)
	run := func(name string, keep time.Duration, logged string) (*service.App, func()) {
		watch := &logWatch{text: logged}
		app := open(t, pginbox.Database(db, pginbox.Config{}), broker, service.Config{
			Name: name, Keep: keep, Router: fewQueues(), Logger: slog.New(slog.NewTextHandler(watch, nil)),
		})
		service.Handle(app, service.Topic[Order]{Name: name}, ignore, byID)
		stop := start(t, app)
		until(t, "the log says "+logged, watch.seen.Load)

		return app, stop
	}

	for i, name := range []string{"shop", "bank"} {
		app, stop := run(name, 0, "grows")
		send(t, app, name, `{"id":"old"}`, `{"id":"new"}`)
		until(t, "both are claimed", func() bool { return count(t, db, "processed_messages") == 2*(i+1) })
		stop()
	}
	_, err := db.Exec("UPDATE processed_messages SET processed_at = now() - interval '3 days' WHERE message_key = 'old'")
	testkit.Must(t, err)

	run("shop", 2*service.Day, "purged")
	due := count(t, db, "processed_messages WHERE consumer_name = 'shop' AND message_key = 'old'")
	if all := count(t, db, "processed_messages"); all != 3 || due != 0 {
		t.Errorf("%d claims are left, %d of them due: want 3 and 0", all, due)
	}
}

func TestMistakesAreRefusedWithTheirFix(t *testing.T) {
	_, err := service.Open(t.Context(), inbox.Database{}, service.InProcess, service.Config{Keep: 30})
	mentions(t, err, "pginbox.Connect", "Name is empty", "service.Day")

	app := open(t, sqlite(t), service.InProcess, service.Config{Name: "shop", DB: inbox.DBConfig{MaxBuffer: 1 << 20}})
	mentions(t, placed.Publish(t.Context(), app, Order{}), "app.InTx")
	if _, err := app.DB().Exec("CREATE TABLE escaped (n INT)"); !errors.Is(err, inbox.ErrNoTransaction) {
		t.Errorf("a statement without a context: %v", err)
	}

	service.Handle(app, placed, ignore, service.Options{Key: "jsn:/id"})
	service.Handle(app, placed, ignore, byID)
	service.Handle(app, service.Topic[Order]{}, ignore, byID)
	mentions(t, app.Run(t.Context()), "jsn", "already has a handler", "no Name")
}

func TestTheConsoleNeedsAnOperatorAndTheProbeDoesNot(t *testing.T) {
	app := open(t, sqlite(t), service.InProcess, service.Config{Name: "shop"})
	service.Handle(app, placed, ignore, byID)
	get := func(pages http.Handler, path string, want int) {
		t.Helper()
		w := httptest.NewRecorder()
		app.Handler(pages).ServeHTTP(w, httptest.NewRequest(http.MethodGet, path, nil))
		if w.Code != want {
			t.Errorf("%s: status %d, want %d", path, w.Code, want)
		}
	}
	operator := console.For(app, func(*http.Request) (string, error) { return "ana", nil })
	expired := console.For(app, func(*http.Request) (string, error) { return "ana", errors.New("expired") })

	get(nil, "/sekali/ready", http.StatusServiceUnavailable)
	stop := start(t, app)
	get(nil, "/sekali/ready", http.StatusOK)
	get(expired, "/sekali/ready", http.StatusOK)
	get(nil, "/sekali/", http.StatusForbidden)
	get(console.For(app, nil), "/sekali/", http.StatusForbidden)
	get(expired, "/sekali/", http.StatusForbidden)
	get(operator, "/sekali/", http.StatusOK)
	stop()
	get(nil, "/sekali/ready", http.StatusServiceUnavailable)
}

func TestAViewerOfTheConsoleReadsAndChangesNothing(t *testing.T) {
	app := open(t, sqlite(t), service.InProcess, service.Config{Name: "shop"})
	viewer := func(*http.Request) (string, error) { return "ana", fmt.Errorf("not on call: %w", console.ErrViewer) }
	page := app.Handler(console.For(app, viewer))
	for request, want := range map[string]int{"GET /sekali/": http.StatusOK, "POST /sekali/consumer": http.StatusForbidden} {
		method, path, _ := strings.Cut(request, " ")
		w := httptest.NewRecorder()
		page.ServeHTTP(w, httptest.NewRequest(method, path, nil))
		if w.Code != want || !strings.Contains(w.Body.String(), "ana · viewer") {
			t.Errorf("%s: status %d, want %d:\n%s", request, w.Code, want, w.Body)
		}
	}
}
