package blackbox

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/courier"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/service"
)

// calling returns a service whose calls have no answers.
func (s *shipping) calling(concurrency int, c calls.Config, h handler) *service.App {
	s.Helper()
	config := router.Config{CallConcurrency: concurrency, CloseTimeout: c.Timeout + time.Minute}
	app := s.open(s.store(8), service.Config{Router: config})
	call := func(ctx context.Context, body []byte) ([]byte, error) { return nil, h(ctx, body) }
	service.HandleCall(app, orders, service.Topic[[]byte]{}, call, c, service.Options{})

	return app
}

func TestProviderOutageOpensTheCircuitBreaker(t *testing.T) {
	t.Parallel()
	providerOutage(t, 60, 10, 0)
}

// providerOutage has a provider without keys answer 503: until the circuit breaker opens, and for some time more.
func providerOutage(t *testing.T, n, concurrency int, lasts time.Duration) {
	s := newRig(t).shipping(courier.Config{})
	s.call.Timeout = 5 * time.Second // a call that has failed stays open for this long

	var up atomic.Bool
	var asked sync.Map
	provider := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, again := asked.LoadOrStore(r.URL.Path, true); again {
			t.Errorf("%s was sent twice", r.URL.Path)
		}
		if !up.Load() {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	}))
	t.Cleanup(provider.Close)

	post := func(ctx context.Context, body []byte) error {
		req, _ := http.NewRequestWithContext(ctx, http.MethodPost, provider.URL+"/"+string(body), http.NoBody)
		res, err := calls.Transport{}.RoundTrip(req)
		if err != nil {
			return err
		}
		if err := res.Body.Close(); res.StatusCode == http.StatusOK {
			return err
		}
		return errors.New(res.Status)
	}
	s.run(s.calling(concurrency, s.call, post))() // declares the queue
	for i := range n {
		s.send(event(fmt.Sprint(i), fmt.Sprint(i)))
	}

	testkit.Run(t, s.calling(concurrency, s.call, post).Run, nil) // an open circuit breaker is not ready
	s.eventually("an open circuit breaker", func() bool { return strings.Contains(s.log.String(), "circuit breaker") })
	defer time.AfterFunc(lasts, func() { up.Store(true) }).Stop()
	for ended := n / 10; ended <= n; ended += n / 10 {
		s.eventually("ended calls", func() bool {
			return s.count("SELECT count(*) FROM sekali_calls WHERE state <> 'open'") >= ended
		})
	}

	uncertain := s.count("SELECT count(*) FROM sekali_calls WHERE state = 'uncertain'")
	t.Logf("%d of %d calls are uncertain at a concurrency of %d", uncertain, n, concurrency)
	if uncertain > 2*concurrency {
		t.Error("too many")
	}
}

func TestProviderIsSearchedBeforeADeadLetter(t *testing.T) {
	t.Parallel()
	s := newRig(t).shipping(courier.Config{})
	find := func(ctx context.Context, _ string) (found *message.Message, err error) {
		switch claim, _ := inbox.Current(ctx); claim.Key {
		case "made":
			found = message.NewMessage("", nil)
		case "unknown", "panics":
			err = errors.New("the search is unavailable")
		}
		return found, err
	}
	config := calls.Config{Timeout: 20 * time.Millisecond, Remembers: time.Hour, Find: find, FindAfter: time.Millisecond, Rate: 200}
	app := s.calling(4, config, func(ctx context.Context, body []byte) error {
		err := errors.New("500 for " + calls.Key(ctx))
		if string(body) == "panics" {
			panic(err)
		}
		return err
	})
	s.run(app)

	want := map[string]string{"made": "done", "not made": "open", "unknown": "uncertain", "panics": "uncertain"}
	for key := range want {
		s.send(event(key, key))
	}
	s.eventually("three dead letters and an answer", func() bool {
		return s.count("SELECT count(*) FROM sekali_dead_letters") == 3 &&
			s.count("SELECT count(*) FROM sekali_calls WHERE state = 'done'") == 1
	})

	all, err := app.Calls().List(t.Context(), calls.Filter{})
	s.must(err)
	for _, c := range all {
		if c.State != want[c.Key] || c.First.IsZero() != (c.Key == "not made") {
			t.Errorf("%+v", c)
		}
	}
}
