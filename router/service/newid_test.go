package service_test

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

// The IDs named "payment" of the service "shop" and the consumer "paid", by key. They must never change.
const (
	paymentOf7 = "9f5841cc-3faa-8cce-ae29-76bdb5a15085"
	paymentOf8 = "6a022c50-a05a-8bf0-8963-f24b955d9e93"
)

func (e effects) writeNewID(ctx context.Context) error {
	id, err := service.NewID(ctx, "payment")
	if err != nil {
		return err
	}

	return e.write(ctx, id)
}

func TestNewIDIsTheSameInEachKindOfHandler(t *testing.T) {
	t.Parallel()
	paid, none, o := ofOrder("paid"), service.Topic[Order]{}, service.Options{MaxAttempts: 1}

	for name, add := range map[string]func(e effects){
		"handler": func(e effects) {
			service.Handle(e.App, paid, func(ctx context.Context, _ Order) error { return e.writeNewID(ctx) }, o)
		},
		"InTx in a handler": func(e effects) {
			service.Handle(e.App, paid, func(ctx context.Context, _ Order) error { return e.InTx(ctx, e.writeNewID) }, o)
		},
		"batch that ignores the error": func(e effects) {
			service.HandleBatch(e.App, paid, func(ctx context.Context, orders []Order) (err error) {
				for range orders {
					id, _ := service.NewID(ctx, "payment")
					err = errors.Join(err, e.write(ctx, id))
				}
				return err
			}, o)
		},
		"InTx in a call": func(e effects) {
			service.HandleCall(e.App, paid, none, func(ctx context.Context, v Order) (Order, error) {
				return v, e.InTx(ctx, e.writeNewID)
			}, service.CallConfig{}, o)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			e := openEffects(t, service.InProcess, service.Config{})
			add(e)
			start(t, e.App)

			publish(t, e.App, paid, Order{ID: "7"})
			publish(t, e.App, paid, Order{ID: "8"})
			e.ends(0, paymentOf7, paymentOf8)
		})
	}
}

func TestNewIDIsTheSameAfterARestoreWhateverTheContent(t *testing.T) {
	t.Parallel()
	e, paid := openEffects(t, service.InProcess, service.Config{KeepSent: time.Hour}), ofOrder("paid")
	service.Handle(e.App, paid, func(ctx context.Context, _ Order) error { return e.writeNewID(ctx) }, service.Options{})
	start(t, e.App)

	publish(t, e.App, paid, Order{ID: "7"})
	e.ends(0, paymentOf7)
	e.forgetClaims("paid")
	publish(t, e.App, paid, Order{ID: "7", Item: "lamp"})
	e.ends(0, paymentOf7, paymentOf7)
}

func TestNewIDDiffersByServiceConsumerCallerAndName(t *testing.T) {
	t.Parallel()
	ids := map[string]bool{}
	collect := func(ctx context.Context) error {
		payment, err := service.NewID(ctx, "payment")
		refund, other := service.NewID(ctx, "refund")
		ids[payment], ids[refund] = true, true
		return errors.Join(err, other)
	}

	for _, name := range []string{"shop", "billing", "shop"} { // the second shop must add no ID
		app := open(t, sqlite(t), service.InProcess, service.Config{Name: name, Logger: new(testkit.Log).Logger()})
		for _, who := range []string{"alice", "bob"} {
			_, err := app.Once(t.Context(), who, "7", collect)
			testkit.Must(t, err)

			c := asAlice
			c.Caller = func(*http.Request) string { return who }
			postWithKey(app.Idempotent(c)(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				testkit.Must(t, collect(r.Context()))
				w.WriteHeader(http.StatusOK)
			})), "7")
		}
	}

	if len(ids) != 16 {
		t.Errorf("2 services with 2 jobs, 2 callers and 2 names have %d IDs, want 16", len(ids))
	}
}

func TestNewIDRefusesWhatItCannotDerive(t *testing.T) {
	t.Parallel()
	e, ctx := openEffects(t, service.InProcess, service.Config{}), t.Context()
	refused := func(err error, fix string) {
		t.Helper()
		if err == nil || !strings.Contains(err.Error(), fix) {
			t.Errorf("got %v, want an error with %q", err, fix)
		}
	}

	_, err := service.NewID(ctx, " ")
	refused(err, "name is empty")
	refused(e.writeNewID(ctx), "app.Once")
	refused(e.InTx(ctx, e.writeNewID), "app.Once")

	testkit.Must(t, e.Inbox().Register(ctx, inbox.Consumer{Name: "trial", Mode: inbox.Observe}))
	_, err = e.Inbox().Do(ctx, inbox.Claim{Consumer: "trial", Key: "7"}, e.writeNewID)
	refused(err, "mode Enforce")

	optional := asAlice
	optional.Optional = true
	e.Idempotent(optional)(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		err = e.writeNewID(r.Context())
		w.WriteHeader(http.StatusOK)
	})).ServeHTTP(httptest.NewRecorder(), httptest.NewRequestWithContext(ctx, http.MethodPost, "/", http.NoBody))
	refused(err, "Idempotency-Key")
}
