// Package writer runs the shop at a release, and records what it leaves. See ../record.
package writer

import (
	"context"
	"errors"
	"maps"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func TestWrite(t *testing.T) {
	for _, driver := range shop.Drivers {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			d := shop.NewDatabase(t, driver)
			shop.Must(t, d.MigrateInbox(t.Context()))
			shop.Must(t, dlq.Migrate(t.Context(), d.DB))
			_, err := d.DB.Exec("CREATE TABLE effects (name VARCHAR(50) NOT NULL)")
			shop.Must(t, err)
			s := shop.Open(t, d)
			s.Connect(shop.VirtualHost)

			writeClaims(t, s)
			writeLetters(t, s)
			writeQueued(t, s)
			view := writeRelease(t, s)

			maps.Copy(view, s.View())
			record(t, ".", s, view, shop.Orders, shop.Retries, shop.Dead)
		})
	}
}

func writeClaims(t *testing.T, s *shop.Shop) {
	ctx := t.Context()
	s.Send(shop.Processed...)
	s.Consume(shop.Succeed)

	for _, name := range []string{"invoices", "mail"} {
		shop.Must(t, s.Inbox.Register(ctx, inbox.Consumer{Name: name, Queue: name, KeyRule: "json:/order"}))
		for _, key := range []string{"plain", "forgotten"} {
			_, err := s.Inbox.Do(ctx, shop.Claim(name, key), func(context.Context) error { return nil })
			shop.Must(t, err)
		}
	}
	_, err := private.Of(s.Inbox).Forget(ctx, shop.Claim("invoices", "forgotten"), shop.Note)
	shop.Must(t, err)

	_, err = s.Inbox.Rename(ctx, "invoices", "billing", inbox.Note{Who: "budi", Why: "a better name", Stopped: true})
	shop.Must(t, err)
	_, err = s.Inbox.Change(ctx, "billing", pause(true), shop.Note)
	shop.Must(t, err)
	for _, change := range []inbox.Change{pause(true), pause(false), {Mode: new(inbox.Observe)}} {
		_, err = s.Inbox.Change(ctx, "mail", change, shop.Note)
		shop.Must(t, err)
	}
}

func writeLetters(t *testing.T, s *shop.Shop) {
	ctx := t.Context()
	s.Send("keyless")
	s.Consume(shop.Fail)
	keyless := s.Take(shop.Dead)[0] // delivered three times: twice now, and once after the upgrade
	defer s.Publish(shop.Dead, keyless)
	s.Publish(shop.Dead, keyless)
	s.Publish(shop.Dead, keyless)

	s.Send("rejected")
	d, _, err := s.Channel.Get(shop.Orders, false)
	shop.Must(t, err)
	shop.Must(t, d.Reject(false))
	shop.Await(t, "the broker's dead letter", func() bool { return s.Depth(shop.Dead) == 3 })

	s.Send("typed", "twice", "twice", "ce-dead", "conflict", "parked", "discarded", "healed", "resolved")
	s.Consume(shop.Fail)
	s.Send("healed", "resolved")
	s.Consume(shop.Succeed)
	s.Send("came-back", "coming-back", "sent", "as-new", "keyless-sent", "run-sent", "run-sending", "run-waiting")
	s.Consume(shop.Fail)
	s.Collect()

	// From Watermill's poison queue on another transport.
	poisoned := message.NewMessage("uuid-poisoned", nil)
	poisoned.Metadata = message.Metadata{
		"name": "poisoned", "event_id": "poisoned", "topic_poisoned": "stock", "reason_poisoned": `item 4711 "kopi" is sold out`,
	}
	shop.Must(t, s.Letters.Collector(dlq.CollectorConfig{})(poisoned))

	_, err = s.Letters.Park(ctx, s.Named("parked"), shop.Note)
	shop.Must(t, err)
	_, err = s.Letters.Discard(ctx, s.Named("discarded"), shop.Note)
	shop.Must(t, err)
	s.Redrive(dlq.RedriveConfig{Filter: s.Named("resolved", "came-back", "conflict")})
	s.Consume(shop.Fail)
	s.Collect()
}

// writeQueued leaves messages in each queue, and a run that was interrupted before the confirm of its second letter.
func writeQueued(t *testing.T, s *shop.Shop) {
	s.Redrive(dlq.RedriveConfig{Filter: s.Named("coming-back")})
	s.Send("uncollected")
	s.Consume(shop.Fail)
	s.Send("retry")
	s.Consume(func(string, *message.Message) error { return inbox.RetryAfter(errors.New("busy"), time.Hour) })

	s.Redrive(dlq.RedriveConfig{Filter: s.Named("sent")})
	s.Redrive(dlq.RedriveConfig{Filter: s.Named("as-new"), AsNew: true})
	s.Redrive(dlq.RedriveConfig{Filter: s.Named("keyless-sent"), AcceptUnknown: true})

	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	run, err := s.Letters.Redrive(ctx, interrupted{s.Publisher.ToQueues(), cancel}, dlq.RedriveConfig{
		Filter: s.Named("run-sent", "run-sending", "run-waiting"), Note: shop.Note, Batch: 1,
	})
	if run.State != dlq.Paused {
		t.Fatalf("the run is %s: %v", run.State, err)
	}
}

type interrupted struct {
	broker middleware.Confirmed
	cancel context.CancelFunc
}

func (p interrupted) PublishEach(ctx context.Context, topic string, msgs ...*message.Message) []error {
	errs := p.broker.PublishEach(ctx, topic, msgs...)
	if msgs[0].Metadata.Get("name") == "run-sending" {
		p.cancel()
		errs[0] = context.Canceled
	}
	return errs
}
