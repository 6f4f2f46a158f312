package servicetest

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/sekali-mq/sekali/internal/sekalitest/faults"
	"github.com/sekali-mq/sekali/router/service"
)

// Input is something that happens to a service: [Send], [Request], [Job] or [Elapse].
type Input struct{ input faults.Input }

// Send is a message as another service would publish it with this Topic. headers are pairs of name and value.
// The header "amqp-routing-key", or a Type that TypeFrom puts there, is the routing key with which it arrives.
func Send[T any](topic service.Topic[T], v T, headers ...string) Input {
	return Input{faults.Input{Publish: func(ctx context.Context, s faults.Service) error {
		if len(headers)%2 != 0 {
			return fmt.Errorf("send to %q: header %q has no value: pass pairs of name and value", topic.Name, headers[len(headers)-1])
		}

		metadata := map[string]string{}
		maps.Copy(metadata, topic.Metadata)
		for i := 0; i < len(headers); i += 2 {
			metadata[headers[i]] = headers[i+1]
		}
		topic, app := topic, instanceOf(s).App
		topic.Metadata = metadata

		return app.InTx(ctx, func(ctx context.Context) error { return topic.Publish(ctx, app, v) })
	}}}
}

// Elapse lets time pass for the timers that earlier calls of Deliver have set. Those that become due are delivered.
// A pending message runs again if its delay is over, and is given up if the time of its retry schedule is, see
// [service.NotYet]. Handlers still see the real clock.
func Elapse(d time.Duration) Input { return Input{faults.Input{Elapse: d}} }

// Job is a producer that is run again after every failure, and once more after its success, as by a scheduler that
// lost the result. It must take effect once; events with the same ID and content count as one.
func Job(name string, fn func(ctx context.Context, app *service.App) error) Input {
	run := func(ctx context.Context, s faults.Service) error { return fn(ctx, instanceOf(s).App) }
	return Input{faults.Input{Producer: &faults.Producer{Name: fmt.Sprintf("the job %q", name), Run: run}}}
}

// Request is [Job] for a request to the handler that setUp returns, as httptest.NewRequest makes it. A status of
// 500 or above is a failure, and so are 400, 401, 403, 404, 405 and 415, and any refusal with Retry-After. Other
// refusals are answers. w gets the response of the run whose effects stay; it may be nil.
func Request(w http.ResponseWriter, r *http.Request) Input {
	body := sync.OnceValues(func() ([]byte, error) {
		if r.Body == nil {
			return nil, nil
		}
		return io.ReadAll(r.Body)
	})
	var latest atomic.Pointer[httptest.ResponseRecorder]

	run := func(ctx context.Context, s faults.Service) error {
		content, err := body()
		if err != nil {
			return err
		}
		handler := instanceOf(s).handler
		if handler == nil {
			return errors.New("setUp returned no HTTP handler: return the one that serves the request")
		}

		sent, response := r.Clone(withValues{ctx, r.Context()}), httptest.NewRecorder()
		sent.Body = io.NopCloser(bytes.NewReader(content))
		handler.ServeHTTP(response, sent)
		latest.Store(response)

		return failure(response)
	}
	done := func() {
		if response := latest.Load(); w != nil {
			maps.Copy(w.Header(), response.Header())
			w.WriteHeader(response.Code)
			_, _ = response.Body.WriteTo(w) // it is the test's own writer
		}
	}

	return Input{faults.Input{Producer: &faults.Producer{Name: r.Method + " " + r.URL.Path, Run: run, Done: done}}}
}

// wrongRequest has the statuses with which a request hardly reaches its business logic.
var wrongRequest = []int{
	http.StatusBadRequest, http.StatusUnauthorized, http.StatusForbidden, http.StatusNotFound, http.StatusMethodNotAllowed,
	http.StatusUnsupportedMediaType,
}

// failure returns nil for a final answer, which may be a refusal such as "sold out".
func failure(response *httptest.ResponseRecorder) error {
	err := fmt.Errorf("status %d: %.300s", response.Code, bytes.TrimSpace(response.Body.Bytes()))

	switch retry := response.Header().Get("Retry-After") != ""; {
	case response.Code == http.StatusConflict && retry:
		return fmt.Errorf("%w, or else: %w", faults.ErrInFlight, err)
	case response.Code >= http.StatusInternalServerError, response.Code >= http.StatusBadRequest && retry,
		slices.Contains(wrongRequest, response.Code):
		return err
	}

	return nil
}

// withValues is the context of a run with the values of the user's request, such as its caller.
type withValues struct {
	context.Context

	request context.Context
}

// Value implements context.Context.
func (c withValues) Value(key any) any {
	if v := c.Context.Value(key); v != nil {
		return v
	}

	return c.request.Value(key)
}
