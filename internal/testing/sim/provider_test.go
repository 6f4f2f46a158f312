package sim

import (
	"context"
	"errors"
	"net/http"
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

	mu      sync.Mutex
	keys    map[string]time.Time
	charges map[string]time.Time // the first of each order
}

func (p *provider) charge(id, key string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if first, known := p.keys[key]; known && time.Since(first) < p.plan.contract.remembers {
		return
	}

	p.keys[key] = time.Now()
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

	return receipt{e.ID}, c.charged(e.ID, c.plan.contract.findAfter), nil
}

func (c providerClient) call(ctx context.Context, e event) (receipt, error) {
	client := http.Client{Transport: calls.Transport{Base: c}}
	res, err := client.Do(must(http.NewRequestWithContext(ctx, http.MethodPost, "http://provider.invalid/"+e.ID, http.NoBody)))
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
		time.AfterFunc(time.Until(deadline)-5*time.Millisecond-r.upTo(time.Millisecond, callTimeout), func() { c.charge(id, key) })
		if f == crashAfter {
			c.process.kill()
		}
		return nil, errInjected
	default:
	}

	c.charge(id, key)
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
