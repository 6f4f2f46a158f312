//go:build long

package sdktest

import (
	"fmt"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"sync"
	"time"
)

// rules are what a provider documents about repeated requests. See docs/guides/calls.md#payment-providers.
type rules struct {
	header       string
	remembers    time.Duration
	inProgress   int  // status while an earlier request runs
	savesErrors  bool // a 500 is replayed
	comparesBody bool
}

var providers = map[string]rules{
	"stripe":   {"Idempotency-Key", 24 * time.Hour, http.StatusConflict, true, true},
	"paypal":   {"PayPal-Request-Id", 6 * time.Hour, http.StatusConflict, false, false},
	"midtrans": {"Idempotency-Key", 5 * time.Minute, http.StatusAccepted, false, false},
}

// fault is what happens to one request.
type fault string

const (
	none        fault = "none"
	closeBefore fault = "connection closed before the charge"
	closeAfter  fault = "connection closed after the charge"
	cutBody     fault = "half an answer"
	hangAfter   fault = "silence after the charge"
	failBefore  fault = "500 before the charge"
	failAfter   fault = "500 after the charge"
	limited     fault = "429"
	inProgress  fault = "in progress"
)

// script chooses the fault of an order's nth request, counted from 0 since the script was set.
type script func(order string, n int) fault

func healthy(string, int) fault { return none }

type result struct {
	status      int
	id, request string
	at          time.Time
}

// provider deduplicates only by key, not by order, so every repeat with a wrong key shows as a second charge.
type provider struct {
	rules

	mu       sync.Mutex
	script   script
	requests map[string]int      // by order
	history  map[string][]string // by order
	charges  map[string]int      // by order
	saved    map[string]result   // by key
	index    map[string]result   // by search query
	faults   map[fault]int
}

const searchLag = 4 * time.Second // longer than the Timeout of a call

var orderPattern = regexp.MustCompile(`order-\d+`)

func newProvider(sdk string) *provider {
	name, _, _ := strings.Cut(sdk, "-")
	return &provider{
		rules: providers[name], script: healthy, requests: map[string]int{}, history: map[string][]string{},
		charges: map[string]int{}, saved: map[string]result{}, index: map[string]result{}, faults: map[fault]int{},
	}
}

func (p *provider) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		panic(http.ErrAbortHandler)
	}

	switch r.URL.Path {
	case "/v1/oauth2/token":
		fmt.Fprint(w, `{"access_token": "local", "expires_in": 3600}`)
	case "/v1/payment_intents/search":
		fmt.Fprintf(w, `{"data": [%s]}`, p.search(r.URL.Query().Get("query")))
	default:
		order := orderPattern.FindString(r.URL.Path + " " + string(body))
		f, res := p.receive(order, r.Header.Get(p.header), string(body))
		respond(w, r, f, res)
	}
}

func (p *provider) receive(order, key, body string) (fault, result) {
	p.mu.Lock()
	defer p.mu.Unlock()

	f := p.script(order, p.requests[order])
	p.requests[order]++
	p.faults[f]++
	p.history[order] = append(p.history[order], fmt.Sprintf("key %q: %s", key, f))

	earlier := p.saved[key]
	known := key != "" && time.Since(earlier.at) < p.remembers
	switch {
	case f == closeBefore:
		return f, result{}
	case f == limited: // the rate limiter does not look at keys
		return f, result{status: http.StatusTooManyRequests}
	case known && f == inProgress:
		return f, result{status: p.inProgress}
	case known && p.comparesBody && earlier.request != body:
		return f, result{status: http.StatusBadRequest}
	case known:
		return f, earlier
	}
	return f, p.execute(f, order, key, body)
}

func (p *provider) execute(f fault, order, key, body string) result {
	res := result{http.StatusOK, paymentID(order), body, time.Now()}
	if f != failBefore {
		p.charges[order]++
		p.saved[key] = res
		form, _ := url.ParseQuery(body)
		p.index["metadata['call']:'"+form.Get("metadata[call]")+"'"] = res
	}

	if f == failBefore || f == failAfter {
		res.status = http.StatusInternalServerError
		if p.savesErrors {
			p.saved[key] = res
		}
	}
	return res
}

func paymentID(order string) string { return "payment-of-" + order }

// respond writes JSON that all three SDKs can read.
func respond(w http.ResponseWriter, r *http.Request, f fault, res result) {
	switch f {
	case hangAfter:
		<-r.Context().Done()
		panic(http.ErrAbortHandler)
	case closeBefore, closeAfter:
		panic(http.ErrAbortHandler)
	case cutBody:
		w.Header().Set("Content-Length", "1000")
	default:
	}

	w.WriteHeader(res.status)
	if res.status == http.StatusOK {
		fmt.Fprintf(w, `{"id": %q, "transaction_id": %[1]q, "status_code": "200"}`, res.id)
	} else {
		fmt.Fprintf(w, `{"error": {"type": "api_error"}, "status_code": "%d"}`, res.status)
	}
}

func (p *provider) search(query string) string {
	p.mu.Lock()
	defer p.mu.Unlock()

	if res, ok := p.index[query]; ok && time.Since(res.at) > searchLag {
		return fmt.Sprintf(`{"id": %q}`, res.id)
	}
	return ""
}

func (p *provider) follow(s script) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.script = s
	clear(p.requests)
}

// seen returns the number of orders with a request under the current script.
func (p *provider) seen() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.requests)
}

func (p *provider) count(f fault) int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.faults[f]
}

func (p *provider) statement(order string) (charges int, history []string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.charges[order], p.history[order]
}
