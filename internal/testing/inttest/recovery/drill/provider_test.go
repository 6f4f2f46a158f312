//go:build long

package drill

import (
	"net/http"
	"strconv"
	"sync"
)

// provider takes payments. It remembers the keys of charges, but not those of refusals.
type provider struct {
	mu      sync.Mutex
	keys    map[string]bool
	refused map[int]bool
	charges map[int]int // by order
}

func newProvider() *provider {
	return &provider{keys: map[string]bool{}, refused: map[int]bool{}, charges: map[int]int{}}
}

func (p *provider) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	p.mu.Lock()
	defer p.mu.Unlock()

	order, _ := strconv.Atoi(r.FormValue("order"))
	key := r.Header.Get("Idempotency-Key")
	switch {
	case r.Method == http.MethodGet && p.charges[order] == 0:
		w.WriteHeader(http.StatusNotFound)
	case r.Method == http.MethodGet, p.keys[key]:
	case refused(order) && !p.refused[order]:
		p.refused[order] = true
		w.WriteHeader(http.StatusTooManyRequests)
	default:
		p.keys[key] = true
		p.charges[order]++
	}
}

func (p *provider) charged(order int) int {
	p.mu.Lock()
	defer p.mu.Unlock()

	return p.charges[order]
}
