package calls_test

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/courier"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// dropped, in place of a status, is a charge whose answer is lost.
const dropped = -1

// bank is a provider that charges once for each key, with a service that calls it.
type bank struct {
	*rig

	url       string
	transport calls.Transport
	service   *inbox.Inbox

	mu      sync.Mutex
	script  []int // statuses of the next requests
	keys    map[string]bool
	charges int
}

func newBank(t testing.TB, r *rig, c calls.Config, script ...int) *bank {
	if r == nil {
		r = newRig(t, "sqlite", courier.Config{})
	}
	if c.Timeout == 0 {
		c.Timeout = time.Minute
	}
	own := *r
	own.TB = t
	b := &bank{rig: &own, service: own.process(c), script: script, keys: make(map[string]bool)}

	header := c.Header
	if header == "" && c.Remembers > 0 {
		header = "Idempotency-Key"
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		_, _ = io.Copy(io.Discard, req.Body)
		if strings.HasPrefix(req.URL.Path, "/charges") {
			b.charge(w, req.Header.Get(header))
		}
	}))
	t.Cleanup(server.Close)
	b.url, b.transport.Base = server.URL, server.Client().Transport
	return b
}

func (b *bank) charge(w http.ResponseWriter, key string) {
	b.mu.Lock()
	defer b.mu.Unlock()

	status := http.StatusOK
	if len(b.script) > 0 {
		status, b.script = b.script[0], b.script[1:]
	}
	if status == http.StatusTooManyRequests {
		w.Header().Set("Retry-After", "3600")
	} else if key == "" || !b.keys[key] {
		b.keys[key] = true
		b.charges++
	}
	if status == dropped {
		panic(http.ErrAbortHandler)
	}
	w.WriteHeader(status)
}

func (b *bank) post(ctx context.Context, via http.RoundTripper, path, body, key string) error {
	return b.request(ctx, via, http.MethodPost, path, body, key)
}

func (b *bank) request(ctx context.Context, via http.RoundTripper, method, path, body, key string) error {
	req, err := http.NewRequestWithContext(ctx, method, b.url+path, strings.NewReader(body))
	testkit.Must(b, err)
	if key != "" {
		req.Header.Set("Idempotency-Key", key)
	}
	res, err := (&http.Client{Transport: via}).Do(req)
	if err != nil {
		return err
	}
	_, err = io.Copy(io.Discard, res.Body)

	switch err = errors.Join(err, res.Body.Close()); res.StatusCode {
	case http.StatusOK:
		return err
	case http.StatusTooManyRequests:
		return calls.NotMade(errors.New(res.Status))
	}
	return errors.New(res.Status)
}

func (b *bank) pay(ctx context.Context, body, key string) error {
	return b.post(ctx, b.transport, "/charges", body, key)
}

// attempt delivers the test's message, and skips the Timeout afterwards.
func (b *bank) attempt(handler func(ctx context.Context) error) (inbox.Outcome, error) {
	defer b.exec("UPDATE sekali_calls SET until_at = first_at WHERE first_at IS NOT NULL")
	return b.service.Do(b.Context(), inbox.Claim{Consumer: consumer, Key: b.Name()}, handler)
}

// ends delivers the message until it is settled, and checks the error and the number of charges.
func (b *bank) ends(handler func(ctx context.Context) error, want error, charges int) {
	b.Helper()
	var err error
	b.eventually("a settled call", func() bool {
		_, err = b.attempt(handler)
		return err == nil || errors.Is(err, calls.ErrUncertain) || errors.Is(err, want)
	})

	b.mu.Lock()
	defer b.mu.Unlock()
	if !errors.Is(err, want) || b.charges != charges {
		b.Errorf("%d charges and the error %v, want %d and %v", b.charges, err, charges, want)
	}
}
