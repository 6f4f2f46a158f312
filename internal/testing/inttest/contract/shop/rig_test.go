//go:build long

package shop

import (
	"context"
	"database/sql"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	_ "github.com/lib/pq"

	"github.com/sekali-mq/sekali/examples/shop/fake"
	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/faultproxy"
	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/process"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// rig is two instances of the shop, whose database is behind a proxy.
type rig struct {
	t       *testing.T
	db      *sql.DB
	proxy   *faultproxy.Proxy
	log     *testkit.Log
	dir     string
	program string
	env     []string
	starts  int

	processes [2]*process.Process
	addresses [2]atomic.Pointer[string]

	mu       sync.Mutex
	payments []fake.Payment
	mails    []fake.Mail
}

// compile returns the path of the shop's program. The flags are those of go build.
func compile(t *testing.T, env []string, flags ...string) string {
	program := filepath.Join(t.TempDir(), "shop")
	cmd := exec.Command("go", append([]string{"build", "-C", folder, "-o", program}, flags...)...)
	cmd.Env = append(os.Environ(), env...)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}

	return program
}

// newRig calls beforeAnswer while the provider has a payment, and has not responded. env names the broker.
func newRig(t *testing.T, program string, beforeAnswer func(r *rig, p fake.Payment), env ...string) *rig {
	r := &rig{t: t, program: program, dir: t.TempDir(), log: new(testkit.Log)}

	direct := testkit.NewPostgresDatabase(t)
	r.db = testkit.PoolOf(t, 2, "postgres", direct)
	proxied, err := url.Parse(direct)
	testkit.Must(t, err)
	r.proxy = faultproxy.New(t, proxied.Host)
	proxied.Host = r.proxy.Addr()

	provider := fake.StartPayments(func(p fake.Payment) {
		beforeAnswer(r, p)
		r.mu.Lock()
		defer r.mu.Unlock()
		r.payments = append(r.payments, p)
	})
	t.Cleanup(func() { provider.Close() })
	smtp, err := fake.StartMail(func(m fake.Mail) {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.mails = append(r.mails, m)
	})
	testkit.Must(t, err)
	t.Cleanup(func() { smtp.Close() })

	r.env = env
	r.env = append(r.env, "DATABASE_URL="+proxied.String(), "PAYMENTS_URL="+provider.URL,
		"SMTP_ADDRESS="+smtp.Addr().String(), "LISTEN=127.0.0.1:0")
	t.Cleanup(func() {
		if text := r.log.String(); t.Failed() {
			t.Log(text[max(0, len(text)-20_000):])
		}
	})
	r.start(0)
	r.start(1)

	return r
}

// start starts an instance, and waits until it is ready. A cut can end a start.
func (r *rig) start(i int) {
	testkit.Until(r.t, "an instance has started", func() bool { return r.try(i) })
}

func (r *rig) try(i int) (ready bool) {
	r.starts++
	cmd := exec.Command(r.program)
	cmd.Env = append([]string{"TRACE_FILE=" + filepath.Join(r.dir, fmt.Sprint(r.starts, ".spans"))}, r.env...)
	cmd.Stderr = r.log
	p := process.Start(r.t, cmd)
	r.processes[i] = p

	testkit.Until(r.t, "an instance is ready or has ended", func() bool {
		_, rest, _ := strings.Cut(p.Out.String(), "curl -i ")
		address, _, found := strings.Cut(rest, "/orders")
		if !found {
			return !p.Alive()
		}

		r.addresses[i].Store(&address)
		ready = process.Ready(address)
		return ready || !p.Alive()
	})

	return ready
}

func (r *rig) count(from string) int { return testkit.Count(r.t, r.db, "SELECT count(*) FROM "+from) }

// traceOf is the trace in which the client of an order posts.
func traceOf(order int) string { return fmt.Sprintf("%032x", order+1) }

func tenantOf(order int) string { return [...]string{"acme", "globex"}[order%2] }

// post sends an order to an instance as a client should: again after status 409 or 5xx, or without a response.
func (r *rig) post(ctx context.Context, instance, order int, conflicts *atomic.Int64) (body string) {
	body = "no response"
	testkit.Poll(10*time.Minute, func() (final bool) {
		req, _ := http.NewRequestWithContext(ctx, http.MethodPost, *r.addresses[instance].Load()+"/orders",
			strings.NewReader(fmt.Sprintf(`{"item": "lamp", "quantity": 1, "email": "%d@example.com"}`, order)))
		req.Header.Set("Tenant", tenantOf(order))
		req.Header.Set("Idempotency-Key", fmt.Sprint("order-", order/2)) // both tenants use each key
		req.Header.Set("Traceparent", "00-"+traceOf(order)+"-0000000000000001-01")

		res, err := http.DefaultClient.Do(req)
		if err != nil {
			return ctx.Err() != nil
		}
		text, err := io.ReadAll(res.Body)
		res.Body.Close()

		switch {
		case res.StatusCode == http.StatusConflict:
			conflicts.Add(1)
		case err == nil && res.StatusCode < http.StatusInternalServerError:
			body, final = fmt.Sprint(res.Status, " ", res.Header.Get("Content-Type"), " ", string(text)), true
		}
		return final
	})

	return body
}
