package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/examples/shop/fake"
)

// running is the whole program, without servers.
type running struct {
	t        *testing.T
	url      string
	payments chan fake.Payment // the provider responds when the test has received the payment
	mails    chan fake.Mail
}

func start(t *testing.T) running {
	s := running{t: t, payments: make(chan fake.Payment), mails: make(chan fake.Mail, 10)}

	payments := fake.StartPayments(func(p fake.Payment) {
		select {
		case s.payments <- p:
		case <-t.Context().Done():
		}
	})
	t.Cleanup(func() { payments.Close() })
	mails, err := fake.StartMail(func(m fake.Mail) { s.mails <- m })
	must(t, err)
	t.Cleanup(func() { mails.Close() })

	t.Chdir(t.TempDir()) // for shop.db
	t.Setenv("DATABASE_URL", "")
	t.Setenv("BROKER_URL", "")
	t.Setenv("AMQP_URL", "")
	t.Setenv("PAYMENTS_URL", payments.URL)
	t.Setenv("SMTP_ADDRESS", mails.Addr().String())

	before := slog.Default()
	slog.SetDefault(slog.New(slog.NewTextHandler(failing{t}, &slog.HandlerOptions{Level: slog.LevelWarn})))
	t.Cleanup(func() { slog.SetDefault(before) })

	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	s.url = "http://" + listener.Addr().String()

	ctx, stop := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- run(ctx, listener) }()
	t.Cleanup(func() { stop(); must(t, <-ended) })

	return s
}

// failing fails the test for each line of the log.
type failing struct{ t *testing.T }

func (f failing) Write(line []byte) (int, error) {
	f.t.Errorf("the log has: %s", line)
	return len(line), nil
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func next[T any](t *testing.T, from <-chan T) (v T) {
	t.Helper()
	select {
	case v = <-from:
	case <-time.After(time.Minute):
		t.Fatalf("no %T came", v)
	}
	return v
}

func (s running) request(method, path, tenant, key, body string, want int) (got status) {
	s.t.Helper()
	req, err := http.NewRequestWithContext(s.t.Context(), method, s.url+path, strings.NewReader(body))
	must(s.t, err)
	req.Header.Set(tenantHeader, tenant)
	req.Header.Set("Idempotency-Key", key)

	res, err := http.DefaultClient.Do(req)
	must(s.t, err)
	defer res.Body.Close()
	text, err := io.ReadAll(res.Body)
	must(s.t, err)

	if res.StatusCode != want {
		s.t.Fatalf("%s %s: %s, want %d: %s", method, path, res.Status, want, text)
	}
	if want < http.StatusBadRequest {
		must(s.t, json.Unmarshal(text, &got))
	}
	return got
}

func (s running) order(tenant, key, item string, quantity, want int) (id string) {
	s.t.Helper()
	body := fmt.Sprintf(`{"item": %q, "quantity": %d, "email": "ana@example.com"}`, item, quantity)
	return s.request(http.MethodPost, "/orders", tenant, key, body, want).ID
}

// ends waits for the mail of an order, and checks its state.
func (s running) ends(tenant, id, state string) {
	s.t.Helper()
	if m := next(s.t, s.mails); !strings.Contains(m.Subject, id) || !strings.HasSuffix(m.Subject, state) {
		s.t.Errorf("the mail says %q, want order %s and %q", m.Subject, id, state)
	}
	if got := s.request(http.MethodGet, "/orders/"+id, tenant, "", "", http.StatusOK); got.State != state {
		s.t.Errorf("order %s is %s, want %s", id, got.State, state)
	}
}

func TestAnOrderThatIsPostedTwiceIsChargedOnce(t *testing.T) {
	s := start(t)

	for tenant, cents := range map[string]int{"acme": 3800, "globex": 4800} { // with the same key
		id := s.order(tenant, "first", "lamp", 2, http.StatusCreated)
		if again := s.order(tenant, "first", "lamp", 2, http.StatusCreated); again != id {
			t.Errorf("the orders %s and %s were made", id, again)
		}
		s.order(tenant, "first", "lamp", 3, http.StatusUnprocessableEntity)

		if p := next(t, s.payments); p.Order != id || p.Merchant != tenant || p.Cents != cents {
			t.Errorf("charged %+v, want %d cents for order %s of %s", p, cents, id, tenant)
		}
		s.ends(tenant, id, "paid")
		s.request(http.MethodGet, "/orders/"+id, "initech", "", "", http.StatusNotFound)
	}
}

func TestOrdersThatCannotBeFilled(t *testing.T) {
	s := start(t)

	s.order("", "0", "lamp", 1, http.StatusUnauthorized)
	s.order("acme", "1", "sofa", 1, http.StatusNotFound)
	s.order("acme", "1", "lamp", 0, http.StatusBadRequest)
	s.ends("acme", s.order("acme", "1", "piano", 2, http.StatusCreated), "sold out")
	s.ends("acme", s.order("acme", "2", "piano", 1, http.StatusCreated), "declined")
}
