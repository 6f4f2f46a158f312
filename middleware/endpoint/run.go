package endpoint

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"sync/atomic"

	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// run is one call of the handler.
type run struct {
	*exchange

	keepRefusal atomic.Bool
	rollback    atomic.Pointer[error] // the argument of Rollback; nil if it was not called
	pattern     string                // of the request, as a router inside has left it
}

type runKey struct{}

func runOf(ctx context.Context) *run {
	r, _ := ctx.Value(runKey{}).(*run)
	return r
}

// KeepRefusal makes a status from 400 to 499 final, as for a declined payment: the response is replayed, and the
// handler's writes and events are committed. Use [inbox.Savepoint] to undo some of them. A status of 500 or above still
// rolls back. It also keeps status 307 or 308, and a gRPC code that blames the client. Outside of the middleware,
// KeepRefusal does nothing.
func KeepRefusal(ctx context.Context) {
	if r := runOf(ctx); r != nil {
		r.keepRefusal.Store(true)
		inbox.NoWrites(ctx)
	}
}

// Rollback discards the handler's writes and events when it returns, whatever its status, and frees the key. The client
// gets the response, which is not stored. Call it where a failure has status 200, as in GraphQL and JSON-RPC.
//
// With a cause, the request counts as failed unless its status is a 4xx, and "sekali status" shows the cause. Pass nil
// for a mistake of the client. Rollback overrides [KeepRefusal], and does nothing outside of the middleware.
func Rollback(ctx context.Context, cause error) {
	if r := runOf(ctx); r != nil && !r.rollback.CompareAndSwap(nil, &cause) && cause != nil {
		r.rollback.Store(&cause)
	}
}

var (
	errServerError = errors.New("the handler answered with a server error")

	// A router such as chi keeps its position in the request's context, so a second run can end elsewhere. The client's
	// retry has a new one.
	errNoRoute    = errors.New("a second run of the request found nothing")
	errOtherRoute = errors.New("a second run of the request took another route, so the client must retry: " +
		"put the middleware on single routes, as with chi's With, or around the whole router")
)

// handle calls the handler in the transaction of ctx, and stores the response. An error rolls back.
func (x *exchange) handle(ctx context.Context) error {
	if err := x.call(ctx); err != nil || x.claim.Key == "" {
		return err
	}

	return x.store.save(ctx, x.claim, x.response)
}

// call runs the handler once. It returns nil if the response is final.
func (x *exchange) call(ctx context.Context) (err error) {
	x.started.Store(true)
	txn.From(ctx).AllowIdle()
	current := &run{exchange: x}
	x.attempt = attempt{}
	x.response, err = current.record(ctx)
	if x.first == nil {
		x.first = current
	}

	switch {
	case x.r.Context().Err() != nil:
		return fmt.Errorf("the request ended before the commit: %w", context.Cause(x.r.Context()))
	case current.pattern != x.first.pattern:
		return errOtherRoute
	case err != nil:
		return err
	}

	status := x.response.status
	if current != x.first && (status == http.StatusNotFound || status == http.StatusMethodNotAllowed) {
		return errNoRoute
	}
	if what := current.serverError(); what != "" {
		x.reportsError = true
		return fmt.Errorf("%w: %s", errServerError, what)
	}

	keep, code := current.keepRefusal.Load(), x.response.grpcStatus()
	refused := status >= http.StatusBadRequest || code != "" && code != "0"
	x.redirected = !keep && x.claim.Key != "" && x.response.redirectsHere(x.r)
	if x.redirected || refused && !keep || current.rollback.Load() != nil {
		return inbox.Skip
	}

	return nil
}

// serverError describes the failure that the handler has reported, or returns "".
func (r *run) serverError() (what string) {
	status, cause := r.response.status, r.rollback.Load()
	switch grpcError := grpcServerErrors[r.response.grpcStatus()]; {
	case status >= http.StatusBadRequest && status < http.StatusInternalServerError:
		return ""
	case cause != nil && *cause != nil:
		what = fmt.Sprint(*cause)
	case status >= http.StatusInternalServerError:
		what = fmt.Sprintf("status %d %s", status, http.StatusText(status))
	case grpcError != "":
		what = "gRPC status " + grpcError
	default:
		return ""
	}

	return fmt.Sprintf("%s (%s)", what, cmp.Or(r.pattern, r.r.Method))
}

// record gives the handler a copy of the request, so that nothing remains of an earlier run.
func (r *run) record(ctx context.Context) (*response, error) {
	// It ends with the request or the transaction. Ending it earlier could close the connection under an open result.
	ctx, cancel := context.WithCancelCause(context.WithValue(ctx, runKey{}, r))
	stop := context.AfterFunc(r.r.Context(), func() { cancel(context.Cause(r.r.Context())) })
	defer stop()

	request := r.r.Clone(ctx)
	request.Body = io.NopCloser(bytes.NewReader(r.body))
	request.Header.Set("Accept-Encoding", "identity") // the retry may not accept what this request does
	defer func() {
		if r.r.MultipartForm == nil && request.MultipartForm != nil {
			_ = request.MultipartForm.RemoveAll() // the server does that only for its own request
		}
	}()

	w := newRecorder(r.w, r.MaxResponse)
	r.next.ServeHTTP(w, request)
	r.pattern = request.Pattern

	return w.result(func() {
		r.Logger.Error("an idempotent request may have committed after a failure",
			"consumer", r.Name, "method", request.Method, "path", request.URL.Path, "err", errLateResponse)
	})
}
