package format3

import (
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/orderview"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/middleware/calls"
)

// View adds the groups, held messages, calls and unsent messages, and the letters that their links find.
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

	for _, name := range []string{"shop due", "shop later", "billing due", "billing later", "billing now"} {
		unsent, err := s.App.Outbox().Unsent(ctx, shop.Event(name).Metadata.Get("event_id"))
		shop.Must(t, err)
		shop.Add(v, "unsent "+name, unsent)
	}

	for _, key := range []string{"cart", "visit of cart", "visit of mail"} {
		for relative, err := range private.Of(s.App.Letters()).Related(ctx, key) {
			shop.Must(t, err)
			fields := shop.FieldsOf(relative)
			v["related to "+key+" #"+fields["Letter.ID"]] = fields
		}
	}
	return v
}
