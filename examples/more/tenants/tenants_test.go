package tenants

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/endpoint"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

func TestTheGuideHasThePolicy(t *testing.T) {
	page, err := os.ReadFile("../../../docs/guides/databases.md")
	testkit.Must(t, err)
	testkit.Says(t, string(page), policy)
}

func TestEachTenantChangesOnlyItsRows(t *testing.T) {
	at := newSite(t)
	onRabbit := variant{rabbit: testkit.NewVirtualHost(t)}
	config := service.Config{Name: "shop", Propagate: []string{"Tenant"}}

	for _, library := range []string{"sql", "pgx", "gorm"} {
		t.Run(library+"/handlers", func(t *testing.T) { handlers(at.open(t, library, config, variant{})) })
		t.Run(library+"/batches", func(t *testing.T) { batches(at.open(t, library, config, onRabbit), true) })
		t.Run(library+"/others", func(t *testing.T) { endpointsJobsAndCalls(at.open(t, library, config, variant{})) })
		t.Run(library+"/control", func(t *testing.T) { onlyAHook(at.open(t, library, config, variant{hook: setFromContext})) })
	}

	config.Propagate = nil
	t.Run("batches without Propagate", func(t *testing.T) { batches(at.open(t, "sql", config, onRabbit), false) })
}

// failingOnce returns a handler whose first run fails after its write.
func (s *shop) failingOnce() func(context.Context, order) error {
	var failed atomic.Bool
	return func(ctx context.Context, _ order) error {
		if err := s.take(ctx); err != nil || failed.Swap(true) {
			return err
		}
		return errors.New("the first run fails")
	}
}

func handlers(s *shop) {
	app := s.app
	orders := s.orders
	set := s.set
	reserve := s.failingOnce()
	service.Handle(app, orders, reserve, service.Options{Key: "join(header:Tenant, json:/id)", Middleware: set})

	forgetful := service.Topic[order]{Name: orders.Name + "-forgetful"}
	anonymous := service.Topic[order]{Name: orders.Name + "-anonymous"}
	service.Handle(app, forgetful, reserve, service.Options{MaxAttempts: 1})
	service.Handle(app, anonymous, reserve, service.Options{Middleware: set})
	s.sellEight()
	s.wantStock(5, 7)

	// Neither message may inherit the last tenant of the connection.
	s.send(forgetful, "acme", 9)
	s.send(anonymous, "", 9)
	s.log.Line(s.t, "dead letter", "app.tenant is not set")
	s.log.Line(s.t, "dead letter", "the header Tenant is missing")
	s.wantStock(5, 7)
}

const key = "join(header:Tenant, json:/id)"

// batches lets the messages of both tenants wait together. Without Propagate, a batch has no tenant, so they run alone.
func batches(s *shop, wantShared bool) {
	var shared atomic.Bool
	reserve := s.failingOnce()
	service.HandleBatch(s.app, s.orders, func(ctx context.Context, all []order) error {
		if !testkit.Poll(time.Minute, func() bool { return s.arrived.Load() >= 9 }) {
			s.t.Error("the other messages have not arrived")
		}
		if len(all) > 1 {
			shared.Store(true)
		}
		for _, o := range all {
			if err := reserve(ctx, o); err != nil {
				return err
			}
		}
		return nil
	}, service.Options{Key: key, Middleware: s.set})

	s.sellEight()
	s.wantStock(5, 7)
	if shared.Load() != wantShared {
		s.t.Errorf("messages have shared a transaction: %t, want %t", shared.Load(), wantShared)
	}
}

func endpointsJobsAndCalls(s *shop) {
	app := s.app
	set := s.set
	work := s.take
	inTx := func(ctx context.Context) error {
		return app.InTx(ctx, func(ctx context.Context) error { return set.Run(ctx, work) })
	}

	reserve := s.failingOnce()
	placeOrder := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if err := reserve(r.Context(), order{}); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		w.WriteHeader(http.StatusCreated)
	})
	caller := func(r *http.Request) string { return service.Header(r.Context(), "Tenant") }
	handler := app.Idempotent(endpoint.Config{Caller: caller})(set.HTTP(placeOrder))

	call := func(ctx context.Context, o order) (order, error) { return o, inTx(ctx) }
	service.HandleCall(app, s.orders, service.Topic[order]{}, call, calls.Config{MayRepeat: true}, service.Options{})
	s.send(s.orders, "globex", 1)
	testkit.Must(s.t, app.Start(s.t.Context()))
	s.await(1, inbox.Processed)
	s.wantStock(10, 9)

	acme := service.WithHeader(s.t.Context(), "Tenant", "acme")
	globex := service.WithHeader(s.t.Context(), "Tenant", "globex")
	for _, ctx := range []context.Context{acme, acme, globex, acme} { // a failure, its retry, another tenant, a duplicate
		r := httptest.NewRequestWithContext(ctx, http.MethodPost, "/orders", nil)
		r.Header.Set("Idempotency-Key", s.orders.Name)
		handler.ServeHTTP(httptest.NewRecorder(), r)
	}
	s.wantStock(9, 8)

	testkit.Must(s.t, inTx(acme))
	_, err := app.Once(acme, s.orders.Name, "acme/monday", func(ctx context.Context) error { return set.Run(ctx, work) })
	testkit.Must(s.t, err)
	if err := set.Run(service.AllowPool(acme), work); err == nil {
		s.t.Error("the tenant has outlived its transaction")
	}
	s.wantStock(7, 8)
}

type tenantKey struct{}

func setFromContext(ctx context.Context, conn *pgx.Conn) (bool, error) {
	tenant, ok := ctx.Value(tenantKey{}).(string)
	if !ok {
		tenant = "nobody"
	}
	_, err := conn.Exec(ctx, "SELECT set_config('app.tenant', $1, false)", tenant)

	return true, err
}

// onlyAHook is the control: all messages commit and change no row, although the hook works outside of handlers.
func onlyAHook(s *shop) {
	reserve := s.failingOnce()
	service.Handle(s.app, s.orders, func(ctx context.Context, o order) error {
		return reserve(context.WithValue(ctx, tenantKey{}, service.Header(ctx, "Tenant")), o)
	}, service.Options{Key: key})

	s.sellEight()
	s.wantStock(10, 10)
	testkit.Says(s.t, s.log.String(), "hook=PrepareConn")

	route := context.WithValue(service.AllowPool(s.t.Context()), tenantKey{}, "acme")
	testkit.Must(s.t, s.take(route))
	s.wantStock(9, 10)
}
