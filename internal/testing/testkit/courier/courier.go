// Package courier is a courier company for tests and examples. It books labels over HTTP, as real ones do: it may
// ignore idempotency keys or forget them, answer late, refuse, or die in the middle of a request.
package courier

import (
	"bytes"
	"cmp"
	"encoding/json"
	"io"
	"maps"
	"net"
	"net/http"
	"strconv"
	"sync"
	"time"
)

// Config says what the courier promises.
type Config struct {
	// Remembers is how long it honours a key. Zero means that it ignores keys.
	Remembers time.Duration
	// Search allows GET /labels?reference=KEY.
	Search bool
	// Takes is how long a request takes. The label is booked after half of it.
	Takes time.Duration
}

// Label is the answer to POST /labels.
type Label struct {
	Number int    `json:"number"`
	Order  string `json:"order"`
}

// Fault is what happens to one request.
type Fault struct {
	// Status to answer with. Zero closes the connection without an answer.
	Status int
	// RetryAfter is the header with status 429 or 503, in seconds.
	RetryAfter int
	// Booked: the label is booked all the same.
	Booked bool
}

// Courier is an http.Handler. POST /labels?order=ID&reference=KEY books a label.
type Courier struct {
	config Config

	mu       sync.Mutex
	faults   []Fault
	keys     map[string]*remembered
	found    map[string]Label // by reference
	orders   map[string]int   // labels of an order
	number   int
	requests int
	open     int
	cut      int

	server *http.Server
	served chan struct{}
}

// remembered is what the courier knows about a key.
type remembered struct {
	order, body string
	until       time.Time
	label       *Label // nil while the first request runs
}

// New returns a courier without labels.
func New(c Config) *Courier {
	return &Courier{config: c, keys: make(map[string]*remembered), found: make(map[string]Label), orders: make(map[string]int)}
}

// Next says what happens to the next requests for a label.
func (c *Courier) Next(faults ...Fault) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.faults = append(c.faults, faults...)
}

// Labels returns how many labels each order has.
func (c *Courier) Labels() map[string]int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return maps.Clone(c.orders)
}

// Counts returns the number of requests for a label so far, of those that are open now, and of those whose client
// left before the answer.
func (c *Courier) Counts() (requests, open, cut int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.requests, c.open, c.cut
}

// Forget makes the courier forget all keys, as if their time were over.
func (c *Courier) Forget() {
	c.mu.Lock()
	defer c.mu.Unlock()
	clear(c.keys)
}

// Start serves at an address, and returns it. Use it again after Stop to restart.
func (c *Courier) Start(addr string) (string, error) {
	l, err := net.Listen("tcp", cmp.Or(addr, "127.0.0.1:0"))
	if err != nil {
		return "", err
	}
	c.server, c.served = &http.Server{Handler: c, ReadHeaderTimeout: time.Minute}, make(chan struct{})
	go func(s *http.Server, served chan struct{}) {
		_ = s.Serve(l)
		close(served)
	}(c.server, c.served)
	return l.Addr().String(), nil
}

// Stop closes all connections at once. Requests that it has begun still book their labels.
func (c *Courier) Stop() {
	_ = c.server.Close()
	<-c.served
}

// ServeHTTP implements http.Handler.
func (c *Courier) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	switch {
	case r.URL.Path != "/labels":
		http.NotFound(w, r)
	case r.Method == http.MethodPost:
		c.post(w, r)
	case !c.config.Search:
		http.Error(w, "labels cannot be searched", http.StatusMethodNotAllowed)
	default:
		c.mu.Lock()
		label, ok := c.found[r.FormValue("reference")]
		c.mu.Unlock()
		if !ok {
			http.NotFound(w, r)
			return
		}
		answer(w, label)
	}
}

func (c *Courier) post(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body) // afterwards, the context ends if the client leaves
	query := r.URL.Query()
	order, reference := query.Get("order"), query.Get("reference")
	c.mu.Lock()
	c.requests++
	c.open++
	var fault *Fault
	if len(c.faults) > 0 {
		fault, c.faults = &c.faults[0], c.faults[1:]
	}
	c.mu.Unlock()
	defer func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.open--
		if r.Context().Err() != nil {
			c.cut++
		}
	}()
	status, label := http.StatusOK, Label{}
	if fault == nil || fault.Booked {
		status, label = c.book(r.Header.Get("Idempotency-Key"), order, reference, string(bytes.TrimSpace(body)))
	} else {
		time.Sleep(c.config.Takes)
	}
	switch {
	case fault != nil && fault.Status == 0:
		panic(http.ErrAbortHandler)
	case fault != nil:
		if fault.RetryAfter > 0 {
			w.Header().Set("Retry-After", strconv.Itoa(fault.RetryAfter))
		}
		http.Error(w, "the courier has a problem", fault.Status)
	case status != http.StatusOK:
		http.Error(w, "the key was used before", status)
	default:
		answer(w, label)
	}
}

// book books a label, or returns that of an earlier request with the same key. 409 means that this request still
// runs, 422 that it was another one.
func (c *Courier) book(key, order, reference, body string) (status int, label Label) {
	c.mu.Lock()
	known := c.keys[key]
	if c.config.Remembers > 0 && key != "" && known != nil && time.Now().Before(known.until) {
		defer c.mu.Unlock()
		switch {
		case known.order != order || known.body != body:
			return http.StatusUnprocessableEntity, label
		case known.label == nil:
			return http.StatusConflict, label
		}
		return http.StatusOK, *known.label
	}
	known = &remembered{order: order, body: body, until: time.Now().Add(c.config.Remembers)}
	c.keys[key] = known
	c.mu.Unlock()

	time.Sleep(c.config.Takes / 2)
	c.mu.Lock()
	c.number++
	c.orders[order]++
	label = Label{Number: c.number, Order: order}
	c.found[reference], known.label = label, &label
	c.mu.Unlock()
	time.Sleep(c.config.Takes / 2)
	return http.StatusOK, label
}

func answer(w http.ResponseWriter, label Label) {
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(label) //nolint:errchkjson // the client has left
}
