package service_test

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

// restoredShop returns a service with a finished recovery, and a func that sets the phase and lets the service read it.
func restoredShop(t *testing.T) (*service.App, func(recovery.Phase)) {
	db, config := sqlite(t), service.Config{Name: "shop", KeepSent: time.Hour, Logger: new(testkit.Log).Logger()}
	app := open(t, db, service.InProcess, config)
	restoredNow(t, app)

	return app, func(p recovery.Phase) {
		testkit.Exec(t, db.Pool, "UPDATE sekali_restores SET phase = '"+string(p)+"'")
		_, err := outboxlink.Of(app.Outbox()).Recovery.RestoreSince(t.Context(), time.Now())
		testkit.Must(t, err)
	}
}

func TestEndpointsAndOnceRunNothingDuringARecovery(t *testing.T) {
	t.Parallel()
	app, enter := restoredShop(t)
	config, runs := asAlice, 0
	config.Optional = true
	job := func(context.Context) error { runs++; return nil }
	h := app.Idempotent(config)(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost {
			runs++
		}
		w.WriteHeader(http.StatusOK)
	}))

	for _, phase := range []recovery.Phase{recovery.Hold, recovery.Replay} {
		enter(phase)
		keyless, get := httptest.NewRecorder(), httptest.NewRecorder()
		h.ServeHTTP(keyless, httptest.NewRequest(http.MethodPost, "/orders", nil))
		h.ServeHTTP(get, httptest.NewRequest(http.MethodGet, "/orders", nil))
		if keyless.Code != http.StatusServiceUnavailable || keyless.Header().Get("Retry-After") == "" {
			t.Errorf("%s: a POST without a key got %d, %v", phase, keyless.Code, keyless.Header())
		}
		if got := postWithKey(h, "k"); got != "503 " || get.Code != http.StatusOK {
			t.Errorf("%s: POST got %q, and GET %d", phase, got, get.Code)
		}
		if ran, err := app.Once(t.Context(), "job", "k", job); ran || !errors.Is(err, recovery.ErrInProgress) {
			t.Errorf("%s: Once returned %t, %v", phase, ran, err)
		}
		testkit.Must(t, app.InTx(t.Context(), nothing))
	}

	enter(recovery.Done)
	ran, err := app.Once(t.Context(), "job", "k", job)
	if got := postWithKey(h, "k"); got != "200 " || !ran || runs != 2 {
		t.Errorf("afterwards POST got %q, and Once returned %t, %v; %d runs, want 2", got, ran, err, runs)
	}
}

func TestARequestThatFailsAsARecoveryBeginsGets503(t *testing.T) {
	t.Parallel()
	app, enter := restoredShop(t)
	config := asAlice
	config.Admit = func(context.Context) error { enter(recovery.Hold); return nil } // after the service's own check

	var err error
	numbered := service.Topic[string]{Name: "placed", Group: func(id string) string { return id }}
	h := app.Idempotent(config)(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		err = numbered.Publish(r.Context(), app, "o-1")
		w.WriteHeader(http.StatusInternalServerError)
	}))

	if got := postWithKey(h, "k"); got != "503 " || !errors.Is(err, recovery.ErrInProgress) {
		t.Errorf("POST got %q, and Publish returned %v", got, err)
	}
}

func TestAHoldIsNotBlamedOnTheHandler(t *testing.T) {
	t.Parallel()
	var cause atomic.Pointer[string]
	db, config := sqlite(t), service.Config{Name: "shop", KeepSent: time.Hour, Logger: new(testkit.Log).Logger()}
	config.Hooks.State = func(_ context.Context, e inbox.Event) {
		if e.Err != nil {
			cause.Store(new(e.Cause()))
		}
	}
	app := open(t, db, service.InProcess, config)
	service.Handle(app, ofOrder("placed"), func(context.Context, Order) error { return nil }, service.Options{})
	restoredNow(t, app)
	start(t, app)

	testkit.Exec(t, db.Pool, "UPDATE sekali_restores SET phase = '"+string(recovery.Hold)+"'")
	until(t, "the consumer is paused", func() bool { return cause.Load() != nil })
	testkit.Says(t, *cause.Load(), "database")
}
