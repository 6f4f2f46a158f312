package sim

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/router/service"
)

const callTimeout = 2 * time.Second

// contract is what a payment provider promises.
type contract struct {
	remembers time.Duration // how long it recognises a key
	findAfter time.Duration // when a search finds a charge; 0 if it has no search
	mayRepeat bool
}

var contracts = []contract{
	{},
	{remembers: service.Day},
	{remembers: callTimeout * 7 / 4}, // a retry can start in time, and arrive too late
	{remembers: callTimeout * 5 / 2},
	{findAfter: 2 * time.Second},
	{mayRepeat: true},
}

// provider is the external service that billing calls. It does no more than its contract says.
type provider struct {
	world *world
	plan  plan

	mu       sync.Mutex
	keys     map[string]time.Time
	charges  map[string]time.Time // the first of each order
	payments map[string][]string  // the orders that were charged with each reference
}

func newProvider(w *world, p plan) *provider {
	return &provider{
		world: w, plan: p,
		keys: map[string]time.Time{}, charges: map[string]time.Time{}, payments: map[string][]string{},
	}
}

func (p *provider) charge(id, reference, key string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if first, known := p.keys[key]; known && time.Since(first) < p.plan.contract.remembers {
		return
	}

	p.keys[key], p.payments[reference] = time.Now(), append(p.payments[reference], id)
	p.world.tracef("provider", "CHARGE %s with key %q", id, key)
	if first, charged := p.charges[id]; !charged {
		p.charges[id] = time.Now()
	} else if !p.plan.contract.mayRepeat {
		p.world.failf("charged twice: %s, %s after the first time", id, time.Since(first))
	}
}

// charged reports whether an order has a charge of at least this age.
func (p *provider) charged(id string, age time.Duration) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	first, found := p.charges[id]

	return found && time.Since(first) >= age
}

// ordersOf returns the orders that were charged with a reference.
func (p *provider) ordersOf(reference string) []string {
	p.mu.Lock()
	defer p.mu.Unlock()

	return slices.Clone(p.payments[reference])
}

// reference is what the provider can search a charge by.
func (e event) reference() string { return cmp.Or(e.Ref, e.ID) }

// providerClient connects a process to the provider. It is an http.RoundTripper without a socket.
type providerClient struct {
	*provider

	process *process
}

func (c providerClient) config() calls.Config {
	config := calls.Config{
		Timeout: callTimeout, OnlyTransport: c.plan.onlyTransport,
		Remembers: c.plan.contract.remembers, FindAfter: c.plan.contract.findAfter, MayRepeat: c.plan.contract.mayRepeat,
	}
	if config.FindAfter > 0 {
		config.FindBy, config.StableReference = service.FindBy(charge, paid, c.search), true
	}

	return config
}

func (c providerClient) search(ctx context.Context, e event) (receipt, bool, error) {
	f, r := c.process.operation(site{atSearch, "charges"}, e.ID)
	if err := c.process.wait(ctx, r.latency()); err != nil || f == refused {
		return receipt{}, false, errors.Join(err, errInjected)
	}

	visible := func(id string) bool { return c.charged(id, c.plan.contract.findAfter) }

	return receipt{e.ID}, slices.ContainsFunc(c.ordersOf(e.reference()), visible), nil
}

func (c providerClient) call(ctx context.Context, e event) (receipt, error) {
	client := http.Client{Transport: calls.Transport{Base: c}}
	req := must(http.NewRequestWithContext(ctx, http.MethodPost, "http://provider.invalid/"+e.ID, http.NoBody))
	req.Header.Set("Reference", e.reference())
	res, err := client.Do(req)
	if err != nil {
		return receipt{}, err
	}
	defer res.Body.Close()

	switch res.StatusCode {
	case http.StatusOK:
		return receipt{e.ID}, nil
	case http.StatusTooManyRequests:
		return receipt{}, calls.NotMade(errInjected)
	default:
		return receipt{}, errInjected
	}
}

func (c providerClient) RoundTrip(req *http.Request) (*http.Response, error) {
	ctx, id, key := req.Context(), req.URL.Path[1:], req.Header.Get("Idempotency-Key")
	apply := func() { c.charge(id, req.Header.Get("Reference"), key) }
	respond := func(status int) (*http.Response, error) {
		return &http.Response{StatusCode: status, Header: http.Header{}, Body: http.NoBody, Request: req}, nil
	}

	// Requests arrive at both ends of the time limit. A repeat arrives late, when its key is most likely forgotten.
	f, r := c.process.operation(site{atCall, "charge"}, id)
	latency := r.upTo(callTimeout / 20)
	if r.chance(c.plan.slowCalls) || c.charged(id, 0) {
		latency += callTimeout * 9 / 10
	}
	if err := c.process.wait(ctx, latency); err != nil {
		return nil, err
	}

	switch f {
	case refused:
		return nil, calls.NotMade(errInjected)
	case throttled:
		return respond(http.StatusTooManyRequests)
	case requestLost:
		return nil, errInjected
	case appliedLate, crashAfter: // still within calls.Config.Timeout
		deadline, _ := ctx.Deadline()
		time.AfterFunc(time.Until(deadline)-5*time.Millisecond-r.upTo(time.Millisecond, callTimeout), apply)
		if f == crashAfter {
			c.process.kill()
		}
		return nil, errInjected
	default:
	}

	apply()
	switch f {
	case responseLost:
		<-ctx.Done()
		return nil, ctx.Err()
	case errorAfter:
		return respond(http.StatusInternalServerError)
	default:
		return respond(http.StatusOK)
	}
}
