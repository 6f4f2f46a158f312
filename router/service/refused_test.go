package service_test

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/endpoint"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/router/service"
)

var compensations = service.Topic[int]{Name: "compensations", RecordKey: func(int) string { return "k" }}

func errorOf[T any](_ T, err error) error { return err }

func onOtherGoroutine(fn func()) {
	var running sync.WaitGroup
	running.Go(fn)
	running.Wait()
}

// It is not parallel, because functions without a logger of their own use the default one.
func TestARefusedWriteFailsTheRunOfItsGoroutineAndElsewhereWarns(t *testing.T) {
	var log testkit.Log
	defer slog.SetDefault(slog.Default())
	slog.SetDefault(log.Logger())
	e := openEffects(t, service.InProcess, service.Config{Logger: log.Logger()})

	none := context.Background()
	var ended context.Context
	e.inTx(func(ctx context.Context) error {
		ended = context.WithoutCancel(ctx) //nolint:fatcontext // kept beyond its transaction
		return nil
	})
	endedTx, err := e.Outbox().Tx(ended)
	testkit.Must(t, err)

	otherPool := pgxinbox.DB(new(pgxpool.Pool), inbox.DBConfig{Strict: true})
	later := time.Now().Add(time.Hour)
	msg := message.NewMessage("id", nil)
	nothing := func(context.Context) error { return nil }

	for _, c := range []struct {
		name     string
		accessor bool
		call     func() error
	}{
		{"SQL", false, func() error { return e.write(none, "lost") }},
		{"Topic.Publish", false, func() error { return compensations.Publish(none, e.App, 1) }},
		{"Topic.PublishAt", false, func() error { return compensations.PublishAt(none, e.App, later, "timer", 1) }},
		{"Topic.PublishTombstone", false, func() error { return compensations.PublishTombstone(none, e.App, 1) }},
		{"App.Cancel", false, func() error { return errorOf(e.Cancel(none, "timer")) }},
		{"Outbox.Publish", false, func() error { return e.Outbox().Publish("replies", msg) }},
		{"inbox.Savepoint", false, func() error { return inbox.Savepoint(none, nothing) }},
		{"pgxinbox.Queue", false, func() error { return pgxinbox.Queue(none, "DELETE FROM effects") }},
		{"pgxinbox.DB", false, func() error { return errorOf(otherPool.Exec(none, "DELETE FROM effects")) }},
		{"pgxinbox.DB of another pool", false, func() error { return errorOf(otherPool.Exec(ended, "DELETE FROM effects")) }},

		{"late SQL", false, func() error { return e.write(ended, "lost") }},
		{"late Topic.Publish", false, func() error { return compensations.Publish(ended, e.App, 1) }},
		{"late Tx.PublishAt", false, func() error { return endedTx.PublishAt(later, "timer", "replies", msg) }},
		{"late Tx.Cancel", false, func() error { return errorOf(endedTx.Cancel("timer")) }},
		{"late inbox.Savepoint", false, func() error { return inbox.Savepoint(ended, nothing) }},
		{"late InTx", false, func() error { return e.InTx(ended, nothing) }},

		{"inbox.Tx", true, func() error { return errorOf(inbox.Tx(none)) }},
		{"inbox.SQLTx", true, func() error { return errorOf(inbox.SQLTx(none)) }},
		{"inbox.UncheckedTx", true, func() error { return errorOf(inbox.UncheckedTx(none)) }},
		{"inbox.Stmt", true, func() error { return errorOf(inbox.Stmt(none, nil)) }},
		{"pgxinbox.Tx", true, func() error { return errorOf(pgxinbox.Tx(none)) }},
		{"Outbox.Tx", true, func() error { return errorOf(e.Outbox().Tx(none)) }},
		{"NewID", true, func() error { return errorOf(service.NewID(none, "payment")) }},
	} {
		t.Run(c.name, func(t *testing.T) {
			slip := func() {
				if c.call() == nil {
					t.Error("the call was not refused")
				}
			}
			run := func(key string, during func()) error {
				return errorOf(e.Once(t.Context(), "job", key, func(ctx context.Context) error {
					during()
					return e.write(ctx, key)
				}))
			}

			before := log.Count("WARN")
			testkit.Must(t, run(c.name+" elsewhere", func() { onOtherGoroutine(slip) }))
			warnings := log.Count("WARN") - before
			if silent := warnings == 0; silent != c.accessor {
				t.Errorf("%d warnings on another goroutine", warnings)
			}

			err := run(c.name, slip)
			committed := count(t, e.db, "effects WHERE line = '"+c.name+"'") == 1
			if committed != c.accessor || errors.Is(err, inbox.ErrNoTransaction) == c.accessor {
				t.Errorf("committed: %t, error: %v", committed, err)
			}
			if log.Count("WARN") > before+1 {
				t.Errorf("the warning is repeated:\n%s", &log)
			}
		})
	}
}

func TestAnIgnoredRefusalFailsEachKindOfHandler(t *testing.T) {
	t.Parallel()
	e := openEffects(t, service.InProcess, service.Config{})
	topic := func(name string) service.Topic[int] { return service.Topic[int]{Name: name} }
	slip := func(ctx context.Context) error {
		_ = compensations.Publish(context.Background(), e.App, 1)
		return e.write(ctx, "committed")
	}

	once := service.Options{MaxAttempts: 1}
	service.Handle(e.App, topic("single"), func(ctx context.Context, _ int) error { return slip(ctx) }, once)
	service.HandleBatch(e.App, topic("batch"), func(ctx context.Context, _ []int) error { return slip(ctx) }, once)

	service.Handle(e.App, topic("mixed"), func(ctx context.Context, _ int) error {
		_ = e.Outbox().Publish("replies", message.NewMessage("a", nil), message.NewMessageWithContext(ctx, "b", nil))
		return nil
	}, once)

	moved := once
	moved.Middleware = service.MiddlewareFunc(func(ctx context.Context, _ service.Incoming, next func(context.Context) error) (err error) {
		onOtherGoroutine(func() { err = next(ctx) })
		return err
	})
	service.Handle(e.App, topic("moved"), func(ctx context.Context, _ int) error { return slip(ctx) }, moved)

	var requests atomic.Int32
	for name, write := range map[string]func(ctx context.Context) error{
		"call":        func(context.Context) error { return compensations.Publish(context.Background(), e.App, 1) },
		"call.sql":    func(ctx context.Context) error { return e.write(ctx, "lost") },
		"call.timer":  func(ctx context.Context) error { return compensations.PublishAt(ctx, e.App, time.Now(), "", 1) },
		"call.cancel": func(ctx context.Context) error { return errorOf(e.Cancel(ctx, "timer")) },
	} {
		service.HandleCall(e.App, topic(name), topic(""), func(ctx context.Context, _ int) (int, error) {
			requests.Add(1)
			_ = write(ctx)
			return 0, nil
		}, calls.Config{MayRepeat: true}, service.Options{})
	}

	route := e.Idempotent(endpoint.Config{Name: "api", Caller: func(*http.Request) string { return "client" }})(
		http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			_ = slip(r.Context())
			w.WriteHeader(http.StatusCreated)
		}))
	start(t, e.App)

	request := httptest.NewRequest(http.MethodPost, "/", nil)
	request.Header.Set("Idempotency-Key", "k")
	response := httptest.NewRecorder()
	route.ServeHTTP(response, request)
	if response.Code < http.StatusInternalServerError {
		t.Errorf("the endpoint answered %d", response.Code)
	}

	topics := []string{"single", "batch", "mixed", "moved", "call", "call.sql", "call.timer", "call.cancel"}
	for _, name := range topics {
		send(t, e.App, name, "1")
	}
	until(t, "each message is a dead letter", func() bool {
		if n := count(t, e.db, "processed_messages"); n > 0 {
			t.Fatalf("%d runs have committed", n)
		}
		return count(t, e.db, "sekali_dead_letters") == len(topics)
	})
	testkit.Says(t, e.ends(len(topics)), "the handler ignored", "pass the handler's context")
	if n := requests.Load(); n != 4 {
		t.Errorf("4 calls made %d requests", n)
	}
}

func TestAWriteThatIsQueuedInAnEndedRunFailsTheCurrentOne(t *testing.T) {
	t.Parallel()
	database := testkit.NewPostgresDatabase(t)
	p := openPipelined(t, database, database, service.Config{})

	var queue func() error
	testkit.Must(t, p.do(func(ctx context.Context) error {
		queue = func() error { return pgxinbox.Queue(ctx, "DELETE FROM sekali_outbox") }
		return nil
	}))

	err := p.do(func(context.Context) error {
		_ = queue()
		return nil
	})
	if !errors.Is(err, inbox.ErrNoTransaction) {
		t.Errorf("the run returned %v", err)
	}
}
