package service

import (
	"cmp"
	"context"
	"net/http"
	"time"

	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/storage/jobs"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/endpoint"
)

// Idempotent returns net/http middleware for the header Idempotency-Key, see docs/guides/http.md. With the context of the
// request, repositories and [Topic.Publish] work as in a message handler, and commit with the key and the response.
// [endpoint.Store.Middleware] has the details. During a recovery from a restore, requests get status 503.
//
// [App.Run] reports a wrong Config, and requests then get status 500. Idempotent panics if Run was
// called already.
func (a *App) Idempotent(c endpoint.Config) func(http.Handler) http.Handler {
	if a.life.Load() != nil {
		panic("make an idempotent endpoint: Run was called already: call Idempotent before")
	}

	ctx, cancel := context.WithTimeout(context.Background(), sqldb.ServiceTimeout)
	defer cancel()

	c.Logger = cmp.Or(c.Logger, a.config.Logger)
	c.Admit = a.beforeRequest(c.Admit)
	middleware, err := a.addEndpoint(ctx, c)
	if err == nil {
		return middleware
	}

	a.refused = append(a.refused, err)
	return func(http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			c.Logger.ErrorContext(r.Context(), "an idempotent endpoint could not be started", "err", err)
			http.Error(w, "the endpoint is not configured: see the log", http.StatusInternalServerError)
		})
	}
}

// beforeRequest extends admit, which may be nil. It refuses requests until a replay is done, because a handler would see
// the backup's data.
func (a *App) beforeRequest(admit func(context.Context) error) func(context.Context) error {
	return func(ctx context.Context) error {
		a.registerRelease(ctx)
		if err := a.link.Check(ctx); err != nil || admit == nil {
			return err
		}

		return admit(ctx)
	}
}

func (a *App) addEndpoint(ctx context.Context, c endpoint.Config) (func(http.Handler) http.Handler, error) {
	store, err := endpoint.Open(ctx, a.pool)
	if err != nil {
		return nil, err
	}
	middleware, err := store.Middleware(ctx, a.inbox, c)
	if err != nil {
		return nil, err
	}

	a.endpoints = append(a.endpoints, cmp.Or(c.Name, identity.EndpointName(a.config.Name)))
	return middleware, nil
}

// endEndpoints tells operators that this process serves no more requests and jobs. The HTTP server can outlive Run.
func (a *App) endEndpoints(shutdown *jobs.Shutdown) {
	const limit = 2 * time.Second
	consumers := append(a.once.all(), a.endpoints...)
	if len(consumers) == 0 {
		return
	}

	shutdown.Finish("the last heartbeat", func() {
		ctx, cancel := context.WithTimeout(context.Background(), limit)
		defer cancel()
		a.inbox.Ended(ctx, consumers...)
	})
}
