package sim

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strconv"
	"time"
)

// submitFunc makes one attempt to place an order, and reports whether it has succeeded.
type submitFunc func(context.Context, *instance, event) bool

// startClients starts one or two clients that place the same order, and retry until they succeed.
func (s *scenario) startClients(id string) {
	s.orders = append(s.orders, id)

	r := seeded(s.seed, "client", id)
	e := event{ID: id, Account: fmt.Sprint("a", r.intN(s.plan.accounts))}
	start, via := r.upTo(s.plan.load), pick(r, "HTTP", "HTTP", "Once")
	submit := map[string]submitFunc{"HTTP": s.post, "Once": s.once}[via]
	for range pick(r, 1, 1, 2) {
		wait := start + r.upTo(5*time.Millisecond, 5*time.Millisecond, 2*time.Second)
		s.clients.Add(1)
		s.tasks.Go(func() {
			defer s.clients.Add(-1)

			retries := seeded(uint64(wait))
			for s.sleep(wait) && !s.attempt(site{atClient, via}, submit, e) {
				wait = retries.between(10*time.Millisecond, 2*time.Second)
			}
		})
	}
}

func (s *scenario) attempt(at site, submit submitFunc, e event) bool {
	in := s.shop.anyInstance(s.rand(e.ID))
	if in == nil {
		return false
	}

	f, r := in.operation(at, e.ID)
	limit := 20*time.Second + r.latency()
	if f == timeout {
		limit = r.upTo(30 * time.Millisecond)
	}
	ctx, cancel := context.WithTimeout(in.life, limit)
	defer cancel()

	defer func() { // as a server does
		v := recover()
		if err, _ := v.(error); v != nil && !errors.Is(err, errInjected) {
			s.failf("panic: %v", v)
		}
	}()

	return submit(ctx, in, e) && ctx.Err() == nil && f != responseLost
}

func (s *scenario) post(ctx context.Context, in *instance, e event) bool {
	req := httptest.NewRequestWithContext(ctx, http.MethodPost, "/orders", bytes.NewReader(must(json.Marshal(e))))
	req.Header.Set("Idempotency-Key", e.ID)
	res := httptest.NewRecorder()
	in.handler.ServeHTTP(res, req)
	s.tracef(in.name, "POST %s: %d %s", e.ID, res.Code, res.Body)

	switch {
	case res.Code == http.StatusCreated:
		if token := s.committedToken(e.ID); strconv.FormatInt(token, 10) != res.Body.String() {
			s.failf("wrong response: %s got %s, but %d is committed", e.ID, res.Body, token)
		}
		return true
	case ctx.Err() == nil && res.Code != http.StatusConflict && res.Code < http.StatusInternalServerError:
		s.failf("wrong status: %s got %d: %s", e.ID, res.Code, res.Body)
	}

	return false
}

func (s *scenario) once(ctx context.Context, in *instance, e event) bool {
	ran, err := in.app.Once(ctx, "orders", e.ID, func(ctx context.Context) error { return s.placeOrder(ctx, in, &e) })
	s.tracef(in.name, "ONCE %s: %t, %v", e.ID, ran, err)
	if err != nil {
		return false
	}

	if token := s.committedToken(e.ID); token == 0 || ran != (token == e.Token) {
		s.failf("wrong result: Once returned %t for %s with token %d, but %d is committed", ran, e.ID, e.Token, token)
	}

	return true
}
