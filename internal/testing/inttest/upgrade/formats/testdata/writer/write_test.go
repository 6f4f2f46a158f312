//go:build 7a9ae20 || e3ebfa9 || dcf7982 || 41204895 || 39ef692b || bc2cf063 || 37dab8ea || b0b24ad7 || 44de440e

package writer

import (
	"context"
	"errors"
	"log/slog"
	"maps"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router"
	"github.com/sekali-mq/sekali/router/rabbit"
)

var retryTopology = &rabbit.Topology{QueueType: "classic", RetrySteps: []time.Duration{shop.RetryDelay}}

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

// consume is Shop.Consume on router.New, which leaves its retries and dead letters in RabbitMQ.
func consume(t *testing.T, s *shop.Shop, check func(name string, msg *message.Message) error) {
	t.Helper()
	ctx, stop := context.WithTimeout(t.Context(), shop.StartTimeout)
	defer stop()

	service, err := router.New(s.URL, s.Inbox, router.Config{
		Topology: retryTopology, Concurrency: 1, Stack: middleware.StackConfig{InPlace: time.Millisecond},
		StartTimeout: shop.StartTimeout,
		Logger:       slog.New(slog.NewTextHandler(t.Output(), &slog.HandlerOptions{Level: slog.LevelError})),
	})
	shop.Must(t, err)
	shop.Must(t, service.Handle(shop.Orders, func(msg *message.Message) error {
		name := msg.Metadata.Get("name")
		tx, err := inbox.Tx(msg.Context())
		if err != nil {
			return err
		}
		if _, err := tx.ExecContext(msg.Context(), "INSERT INTO effects VALUES ('"+name+"')"); err != nil {
			return err
		}
		return check(name, msg)
	}))

	// Messages are handled in order, so a last one shows that the others are settled.
	s.Publish(shop.Orders, shop.Order("last"))
	service.Watermill().AddMiddleware(func(next message.HandlerFunc) message.HandlerFunc {
		return func(msg *message.Message) ([]*message.Message, error) {
			if msg.Metadata.Get("name") != "last" {
				return next(msg)
			}
			stop()
			return nil, nil
		}
	})

	shop.Must(t, service.Run(ctx))
	if left := s.Take(shop.Orders); len(left) > 0 {
		t.Fatalf("the service left %d messages, first %v", len(left), left[0].Headers)
	}
}

func writeClaims(t *testing.T, s *shop.Shop) {
	ctx := t.Context()
	s.Send(shop.Processed...)
	consume(t, s, shop.Succeed)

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
	consume(t, s, shop.Fail)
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
	consume(t, s, shop.Fail)
	s.Send("healed", "resolved")
	consume(t, s, shop.Succeed)
	s.Send("came-back", "coming-back", "sent", "as-new", "keyless-sent", "run-sent", "run-sending", "run-waiting")
	consume(t, s, shop.Fail)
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
	consume(t, s, shop.Fail)
	s.Collect()
}

// writeQueued leaves messages in each queue, and a run that was interrupted before the confirm of its second letter.
func writeQueued(t *testing.T, s *shop.Shop) {
	s.Redrive(dlq.RedriveConfig{Filter: s.Named("coming-back")})
	s.Send("uncollected")
	consume(t, s, shop.Fail)
	s.Send("retry")
	consume(t, s, func(string, *message.Message) error { return inbox.RetryAfter(errors.New("busy"), time.Hour) })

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
