package sim

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"time"

	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/endpoint"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/router/service"
)

// item has event IDs, which KeepSent needs for several messages of one request.
var item = service.Topic[event]{Name: placed.Name, EventID: func(e event) string { return e.ID }}

// defect runs before the work of a handler.
type defect func(context.Context, *instance) error

func (s *shift) runDefect(ctx context.Context, in *instance, kind string) error {
	found, _ := s.defects.Load(kind)
	if d, ok := found.(defect); ok {
		return d(ctx, in)
	}

	return nil
}

// book records work in the service's own table.
func (s *shift) book(ctx context.Context, in *instance, w work) error {
	if err := s.runDefect(ctx, in, w.kind); err != nil {
		return err
	}
	_, err := in.app.DB().ExecContext(ctx, "INSERT INTO effects (kind, id) VALUES (?, ?)", w.kind, w.id)

	return err
}

// items returns the IDs of the N items of an order. Each is billed by a message of its own.
func (e event) items() (ids []string) {
	for i := range e.N {
		ids = append(ids, fmt.Sprint(e.ID, "/", i))
	}

	return ids
}

func (s *shift) setUpShop(in *instance) {
	idempotent := in.app.Idempotent(endpoint.Config{Caller: func(*http.Request) string { return "alice" }})
	in.handler = idempotent(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var e event
		check(json.NewDecoder(r.Body).Decode(&e))

		ctx := r.Context()
		err := s.book(ctx, in, work{"placed", e.ID})
		if err == nil {
			err = errors.Join(posted.Publish(ctx, in.app, e), charge.Publish(ctx, in.app, e))
			for _, id := range e.items() {
				err = errors.Join(err, item.Publish(ctx, in.app, event{ID: id}))
			}
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	}))
}

func (s *shift) setUpBilling(in *instance) {
	service.Handle(in.app, item, func(ctx context.Context, e event) error {
		return s.book(ctx, in, work{"billed", e.ID})
	}, service.Options{})

	service.Handle(in.app, posted, func(ctx context.Context, e event) error {
		return s.book(ctx, in, work{"posted", e.ID})
	}, service.Options{Order: &order.Config{}})

	service.HandleCall(in.app, charge, paid, func(ctx context.Context, e event) (receipt, error) {
		return receipt{e.ID}, s.runDefect(ctx, in, "call")
	}, calls.Config{Timeout: callTimeout, Remembers: service.Day}, service.Options{})

	service.Handle(in.app, paid, func(ctx context.Context, r receipt) error {
		return s.book(ctx, in, work{"paid", r.ID})
	}, service.Options{})
}

// startOrder starts a customer who retries until the shop accepts the order. Billing's work is due from then on.
func (s *shift) startOrder(items int64) {
	e := event{ID: fmt.Sprint("o", s.orders.Add(1)), Account: "a", N: items}
	s.due.Store(work{"placed", e.ID}, time.Now())

	s.tasks.Go(func() {
		for !s.post(e) {
			if !s.sleep(s.rand(e.ID).between(20*time.Second, time.Minute)) {
				return
			}
		}

		s.due.Store(work{"posted", e.ID}, time.Now())
		s.due.Store(work{"paid", e.ID}, time.Now())
		for _, id := range e.items() {
			s.due.Store(work{"billed", id}, time.Now())
		}
	})
}

func (s *shift) post(e event) bool {
	in := s.shop.anyInstance(s.rand(e.ID))
	if in == nil {
		return false
	}

	req := httptest.NewRequestWithContext(in.life, http.MethodPost, "/orders", bytes.NewReader(must(json.Marshal(e))))
	req.Header.Set("Idempotency-Key", e.ID)
	res := httptest.NewRecorder()
	in.handler.ServeHTTP(res, req)
	s.tracef(in.name, "POST %s: %d %s", e.ID, res.Code, res.Body)

	return res.Code == http.StatusOK && in.alive()
}
