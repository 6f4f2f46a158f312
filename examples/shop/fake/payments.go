// Package fake has stand-ins for the shop's payment provider and mail server. They listen on loopback.
package fake

import (
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync"
)

// limit is the largest charge that is accepted, in cents.
const limit = 100_000

// Payment is a charge or a refund that took effect.
type Payment struct {
	Kind     string // "charge" or "refund"
	Merchant string
	Order    string
	Cents    int
	Header   http.Header
}

// Payments is a provider that deduplicates by Idempotency-Key. A request without one takes effect each time.
// Unlike a real provider, it forgets its keys when its process ends.
type Payments struct {
	URL string

	server *httptest.Server
	paid   func(Payment)

	mu      sync.Mutex
	answers map[string]int
}

// StartPayments calls paid for each payment, before it responds.
func StartPayments(paid func(Payment)) *Payments {
	p := &Payments{paid: paid, answers: map[string]int{}}
	p.server = httptest.NewServer(http.HandlerFunc(p.serve))
	p.URL = p.server.URL

	return p
}

// Close stops the provider.
func (p *Payments) Close() error {
	p.server.Close()
	return nil
}

func (p *Payments) serve(w http.ResponseWriter, r *http.Request) {
	r.Body = http.MaxBytesReader(w, r.Body, 1<<10)
	cents, err := strconv.Atoi(r.FormValue("cents"))
	if err != nil {
		w.WriteHeader(http.StatusBadRequest)
		return
	}

	p.mu.Lock()
	defer p.mu.Unlock()

	key := r.Header.Get("Idempotency-Key")
	switch {
	case key != "" && p.answers[key] != 0:
	case cents > limit:
		p.answers[key] = http.StatusPaymentRequired
	default:
		p.answers[key] = http.StatusOK
		p.paid(Payment{
			Kind: strings.TrimPrefix(r.URL.Path, "/"), Merchant: r.FormValue("merchant"), Order: r.FormValue("order"),
			Cents: cents, Header: r.Header,
		})
	}
	w.WriteHeader(p.answers[key])
}
