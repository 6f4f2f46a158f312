package format4

import (
	"github.com/sekali-mq/sekali/dlq/replay"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/orderview"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/middleware/calls"
)

// View adds the groups, held messages and calls, and how many sent messages each consumer has to account for.
func (s *Service) View() shop.View {
	t, ctx, v := s.t, s.t.Context(), s.Shop.View()
	t.Helper()

	gaps, err := private.Of(s.App.Order()).Waiting(ctx, orderview.Filter{})
	shop.Must(t, err)
	shop.Add(v, "gap", gaps)
	held, err := private.Of(s.App.Order()).Held(ctx, orderview.Filter{})
	shop.Must(t, err)
	shop.Add(v, "held", held)

	all, err := s.App.Calls().List(ctx, calls.Filter{})
	shop.Must(t, err)
	shop.Add(v, "call", all)

	c, service := s.Services()
	results, err := replay.Reconcile(ctx, c, nil, service)
	shop.Must(t, err)
	for _, r := range results { // the clock decides whether an open message is missing or on its way
		v["sent to "+r.Consumer] = shop.FieldsOf(struct{ Sent, Open int64 }{r.Sent, r.Missing + r.Undecided})
	}
	return v
}
