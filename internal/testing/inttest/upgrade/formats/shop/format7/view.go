package format7

import (
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/tables/environment"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/storage/format/relaylease"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format5"
	"github.com/sekali-mq/sekali/router/service"
)

// Registry is the part of an inbox's store that format 7 has added.
type Registry = sqldb.InboxStore

// Registry returns the store of the instance's inbox.
func (s *Service) Registry() Registry {
	s.t.Helper()
	registry, ok := inboxlink.Of(s.App.Inbox()).Store.(Registry)
	if !ok {
		s.t.Fatal("the store records no topics or no purges")
	}

	return registry
}

// View adds the waiting work, the audit log, the environment, the relay's lease, and the consumers' topics and purges.
func (s *Service) View() shop.View {
	s.t.Helper()
	ctx := s.t.Context()
	v := s.Shop.View()
	s.addWaiting(v)

	actions, err := private.Of(s.Inbox).Actions(ctx, 100)
	shop.Must(s.t, err)
	shop.Add(v, "action", actions)

	mark, err := environment.Read(ctx, outboxlink.Of(s.App.Outbox()).Recovery.Outbox)
	shop.Must(s.t, err)
	v["environment"] = shop.FieldsOf(mark)

	for _, holder := range s.Column(s.t, "SELECT holder FROM sekali_outbox_relay WHERE id = 1") {
		v["lease"] = shop.FieldsOf(relaylease.ParseHolder(holder))
	}

	topics, err := s.Registry().SwapTopics(ctx, nil)
	shop.Must(s.t, err)
	v["topics"] = shop.FieldsOf(topics)

	// No purge is due with so long an interval, so this reserves nothing.
	plan, err := s.Registry().ReservePurges(ctx, []string{Stock, Billing}, sqldb.PurgePolicy{Interval: Keep, Keep: Keep})
	shop.Must(s.t, err)
	v["purges"] = shop.FieldsOf(plan.Fresh)

	return v
}

// addWaiting adds the held lanes, the stored rows and the timers.
func (s *Service) addWaiting(v shop.View) {
	s.t.Helper()
	ctx := s.t.Context()
	format5.AddRows(s.t, v, s.Database, s.App)

	for _, id := range s.Column(s.t, "SELECT event_id FROM sekali_outbox_later") {
		timers, err := s.App.Outbox().Unsent(ctx, id)
		shop.Must(s.t, err)
		shop.Add(v, "timer "+id, timers)
	}

	db, err := queued.Open(ctx, s.DB)
	shop.Must(s.t, err)
	shop.Must(s.t, db.Read(ctx, func(q *sqldb.Tx) {
		v["held lanes"] = shop.FieldsOf(queued.NewQueue(db, service.Watermill, Stock).Held(q))
	}))
}
