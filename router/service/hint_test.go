package service_test

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

// whereverRetriesWait runs a test with one retry delay, in process and on RabbitMQ.
func whereverRetriesWait(t *testing.T, delay time.Duration, test func(t *testing.T, e effects)) {
	t.Parallel()
	delays := []time.Duration{delay}

	for _, place := range []string{"in process", "RabbitMQ"} {
		t.Run(place, func(t *testing.T) {
			t.Parallel()
			broker := service.InProcess
			if place != "in process" {
				broker = testkit.NewVirtualHost(t)
			}

			var config service.Config
			config.Router.Stack.Delays = delays
			config.Router.Stack.InPlace = 2 * time.Hour // so that any wait of these tests could be made in place
			test(t, openEffects(t, broker, config))
		})
	}
}

func TestOtherMessagesGoOnWhileOneWaitsForItsHint(t *testing.T) {
	whereverRetriesWait(t, time.Hour, func(t *testing.T, e effects) {
		service.Handle(e.App, placed, func(ctx context.Context, o Order) error {
			if o.ID == "throttled" {
				return service.RetryAfter(errors.New("too many requests"), time.Hour)
			}
			return e.write(ctx, o.ID)
		}, service.Options{})
		start(t, e.App)

		for _, id := range []string{"throttled", "healthy"} {
			e.inTx(func(ctx context.Context) error { return placed.Publish(ctx, e.App, Order{ID: id}) })
		}

		e.ends(0, "healthy")
	})
}

func TestShortHintsDoNotUseUpTheTimeOfAMessage(t *testing.T) {
	const maxAttempts = 3
	whereverRetriesWait(t, 100*time.Millisecond, func(t *testing.T, e effects) {
		service.Handle(e.App, placed, func(ctx context.Context, o Order) error {
			if inbox.Attempt(ctx) <= maxAttempts {
				return service.RetryAfter(errors.New("too many requests"), 0)
			}
			return e.write(ctx, o.ID)
		}, service.Options{MaxAttempts: maxAttempts})
		start(t, e.App)

		e.inTx(func(ctx context.Context) error { return placed.Publish(ctx, e.App, Order{ID: "throttled"}) })

		e.ends(0, "throttled")
	})
}

func TestACallOutlastsARateLimitWithRetryAfter(t *testing.T) {
	const maxAttempts = 2
	whereverRetriesWait(t, 1100*time.Millisecond, func(t *testing.T, e effects) {
		var requests atomic.Int32
		provider := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			if requests.Add(1) <= maxAttempts {
				w.Header().Set("Retry-After", "1")
				w.WriteHeader(http.StatusTooManyRequests)
			}
		}))
		t.Cleanup(provider.Close)

		charged := service.Topic[Order]{Name: "charged"}
		service.HandleCall(e.App, placed, charged, func(ctx context.Context, o Order) (Order, error) {
			return o, postTo(ctx, provider.URL)
		}, calls.Config{OnlyTransport: true}, service.Options{MaxAttempts: maxAttempts})
		service.Handle(e.App, charged, e.writes("charged"), service.Options{})
		start(t, e.App)

		e.inTx(func(ctx context.Context) error { return placed.Publish(ctx, e.App, Order{ID: "a"}) })

		if written, _ := e.settled(1, 0); !slices.Equal(written, []string{"charged a"}) || requests.Load() != maxAttempts+1 {
			t.Errorf("%q after %d requests", written, requests.Load())
		}
	})
}

// postTo sends the request of a call to a provider that refuses requests without an effect.
func postTo(ctx context.Context, url string) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, url, http.NoBody)
	if err != nil {
		return err
	}
	response, err := (&http.Client{Transport: calls.Transport{}}).Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()

	if response.StatusCode != http.StatusOK {
		return calls.NotMade(errors.New(response.Status))
	}
	return nil
}
