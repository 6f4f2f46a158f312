package service_test

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/memorybroker"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/endpoint"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/router/service"
)

func readHistory(t *testing.T, app *service.App) history.Report {
	t.Helper()
	r, err := history.Read(t.Context(), inboxlink.Of(app.Inbox()).History, history.Hour)
	testkit.Must(t, err)
	return r
}

func TestEveryKindOfHandlerIsCounted(t *testing.T) {
	db, config := sqlite(t), fewQueues()
	config.Stack.Delays, config.Stack.MaxAttempts = []time.Duration{time.Millisecond}, 2
	app := open(t, db, service.InProcess, service.Config{Name: "shop", Router: config})
	check := func(_ context.Context, o Order) error {
		if o.Item == "pear" {
			return errors.New("no pears")
		}
		return nil
	}

	service.Handle(app, service.Topic[Order]{Name: "single"}, func(ctx context.Context, o Order) error {
		if check(ctx, o) != nil {
			panic("no pears")
		}
		return nil
	}, byID)
	service.HandleBatch(app, service.Topic[Order]{Name: "batch"}, func(ctx context.Context, all []Order) (err error) {
		for _, o := range all {
			err = errors.Join(err, check(ctx, o))
		}
		return err
	}, byID)
	service.HandleCall(app, service.Topic[Order]{Name: "call"}, placed, func(ctx context.Context, o Order) (Order, error) {
		return Order{ID: "answer"}, calls.NotMade(check(ctx, o))
	}, calls.Config{}, byID)
	service.Handle(app, placed, ignore, byID)

	changes := service.Topic[int]{Name: "ordered", Group: func(int) string { return "order-7" }}
	service.Handle(app, changes, func(context.Context, int) error { return nil }, service.Options{Order: &order.Config{}, Concurrency: 1})
	for n := range 2 {
		testkit.Must(t, app.InTx(t.Context(), func(ctx context.Context) error { return changes.Publish(ctx, app, n) }))
	}
	testkit.Exec(t, db.Pool, "UPDATE sekali_outbox SET id = 3 WHERE id = 1") // the second comes first, and is held

	post := app.Idempotent(endpoint.Config{Name: "http", Caller: func(*http.Request) string { return "ana" }})(
		http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.Header.Get("Idempotency-Key") == "pear" {
				w.WriteHeader(http.StatusBadGateway)
			}
		}))
	for _, key := range []string{"1", "1", "pear"} {
		r := httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/", strings.NewReader("x"))
		r.Header.Set("Idempotency-Key", key)
		post.ServeHTTP(httptest.NewRecorder(), r)
	}

	testkit.Exec(t, db.Pool, "UPDATE sqlite_sequence SET seq = 3 WHERE name = 'sekali_outbox'")
	for _, topic := range []string{"single", "batch", "call"} {
		send(t, app, topic, `{"id":"1"}`, `{"id":"2","item":"pear"}`)
	}
	stop := start(t, app)
	until(t, "all are settled", func() bool {
		return count(t, db.Pool, "sekali_dead_letters") == 3 &&
			count(t, db.Pool, "processed_messages WHERE consumer_name LIKE '%ordered' OR message_key IN ('1', 'answer')") == 6
	})
	stop()

	failing := history.Counts{Processed: 1, Failed: 2, FirstFailed: 1, Dead: 1}
	want := map[string]history.Counts{
		"single": failing, "batch": failing, "call": failing, "placed": {Processed: 1}, "ordered": {Processed: 2},
		"http": {Processed: 1, Duplicate: 1, Failed: 1, FirstFailed: 1},
	}
	consumers := readHistory(t, app).Consumers
	for name, c := range consumers {
		var got history.Counts
		for _, b := range c.Buckets {
			got.Add(b.Counts)
		}
		kind := name[strings.LastIndexAny(name, ".:")+1:]
		if got != want[kind] || got.Dead > 0 && !strings.Contains(c.Errors[0].Text, "no pears") {
			t.Errorf("%s: %+v with %+v, want %+v", name, got, c.Errors, want[kind])
		}
	}
	if len(consumers) != len(want) {
		t.Errorf("got %+v", consumers)
	}
}

func TestABrokersStallReachesTheLogAndOperators(t *testing.T) {
	for name, handles := range map[string]bool{"consumer": true, "only publishes": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			log, broker := new(testkit.Log), memorybroker.New(memorybroker.Faults{}).Connect("shop")
			app, err := service.OpenOn(t.Context(), sqlite(t), faulty{broker}, service.Config{Name: "shop", Migrate: true, Logger: log.Logger()})
			testkit.Must(t, err)
			t.Cleanup(func() { testkit.Must(t, app.Close()) })
			if handles {
				service.Handle(app, placed, ignore, byID)
			}

			running := make(chan struct{})
			close(running)
			stop := testkit.Run(t, app.Run, running)
			until(t, "the stall is stored", func() bool {
				all := readHistory(t, app).Instances
				return len(all) == 1 && all[0].Running && len(all[0].Stalls) == 1 && all[0].Stalls[0].Part == history.Broker
			})
			log.Line(t, "a stall has begun", "flow control")

			stop()
			if in := readHistory(t, app).Instances[0]; in.Running || len(in.Stalls) > 0 {
				t.Errorf("after the shutdown: %+v", in)
			}
		})
	}
}

type faulty struct{ *memorybroker.Broker }

func (faulty) Ready() error { return errors.New("flow control") }

func TestARefusedStartEndsItsInstanceWithoutClose(t *testing.T) {
	t.Parallel()
	for name, run := range map[string]func(*service.App, context.Context) error{
		"Run": (*service.App).Run, "Start": (*service.App).Start,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			db := sqlite(t)
			start(t, shopOn(t, db, service.InProcess, service.Config{}, placed.Name))()
			testkit.Exec(t, db.Pool, claimForEachConsumer)

			app := shopOn(t, db, service.InProcess, service.Config{})
			service.Handle(app, placed, ignore, service.Options{Key: "header:other"})
			app.Idempotent(endpoint.Config{Caller: func(*http.Request) string { return "ana" }})
			mentions(t, run(app, t.Context()), "accept-key-rule")

			for _, in := range readHistory(t, app).Instances {
				if in.Running {
					t.Errorf("an exit now would count as a crash of %+v", in)
				}
			}
		})
	}
}
