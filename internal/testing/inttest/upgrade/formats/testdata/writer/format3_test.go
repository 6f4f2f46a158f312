//go:build !7a9ae20 && !e3ebfa9

package writer

import (
	"errors"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format2"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format3"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router/service"
)

// newServiceDatabase returns a database with all of Sekali's tables.
func newServiceDatabase(t *testing.T, driver string) shop.Database {
	d := shop.NewDatabase(t, driver)
	app, err := service.Open(t.Context(), d.ForService(), service.Watermill, service.Config{Name: "shop", Migrate: true})
	shop.Must(t, err)
	shop.Must(t, app.Close())

	return d
}

func TestWriteService(t *testing.T) {
	for _, driver := range shop.Drivers {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			ctx := t.Context()
			d := newServiceDatabase(t, driver)
			for _, table := range []string{
				"applied (turn INTEGER NOT NULL, name VARCHAR(50) NOT NULL, version INTEGER NOT NULL)",
				"requests (body VARCHAR(50) NOT NULL, sent_key VARCHAR(200) NOT NULL)",
			} {
				_, err := d.DB.Exec("CREATE TABLE " + table)
				shop.Must(t, err)
			}
			base := shop.Open(t, d)
			base.Connect(shop.VirtualHost)

			s := format3.Open(t, base)
			s.Declare()
			s.AddHandlers()
			stop := s.Run()
			writeKeys(s)
			writeGroups(t, s)
			writeRequests(t, s)
			stop()

			shop.Must(t, private.Of(s.App.Order()).Skip(ctx, format3.Changes.Name, "skipped", 1, shop.Note))
			writeUnsent(t, format3.Open(t, base))

			queues := []string{format3.Events.Name}
			for _, queue := range format3.Consumed {
				queues = append(queues, queue, shop.RetryQueue(queue))
			}
			record(t, "service", base, s.View(), queues...)
		})
	}
}

// retriesOf returns the query for the stored retries of a queue.
func retriesOf(queue string) string {
	return "SELECT id FROM sekali_queued WHERE topic = '" + queue + "' AND metadata NOT LIKE '%sekali-reason=%'"
}

func writeKeys(s *format3.Service) {
	queue := format3.Checkouts.Name
	s.Publish(queue, format3.Plain("printed"))
	s.Publish(queue, format3.Aliased())
	s.Publish(queue, format3.CloudEvent("/north"))
	s.Publish(queue, format3.Plain("cart"))

	s.AwaitRows(4, "SELECT turn FROM applied")
	s.AwaitRows(1, "SELECT id FROM sekali_dead_letters")
}

func writeGroups(t *testing.T, s *format3.Service) {
	shop.Must(t, private.Of(s.App.Order()).Start(t.Context(), format3.Changes.Name, "joined late", 8, shop.Note))
	s.SendNumbered("gap", 1, 4, 3, 3)
	s.SendNumbered(format3.OddGroup, 1, 3)
	s.SendNumbered("typed", 2)
	s.SendNumbered("skipped", 2)
	s.SendNumbered("retried", 1, 2)
	s.SendNumbered("broken", 1, 2)
	s.SendImports(1, 3)
	s.Count(1)
	s.Count(2)
	s.CountInStream(1)

	s.AwaitRows(9, "SELECT turn FROM applied")
	s.AwaitRows(8, "SELECT id FROM sekali_order_held")
	s.AwaitRows(2, "SELECT id FROM sekali_dead_letters")
	s.AwaitRows(0, "SELECT id FROM sekali_outbox")
}

func writeRequests(t *testing.T, s *format3.Service) {
	s.Deliver(format3.Charges.Name, "done", format3.Plain("done"))
	for _, name := range format3.OpenCalls {
		s.Publish(format3.Charges.Name, format3.Plain(name))
	}
	s.AwaitRows(len(format3.OpenCalls), retriesOf(format3.Charges.Name))

	s.Publish(format3.Mails.Name, format3.Plain("mail"))
	shop.Await(t, "an uncertain call", func() bool {
		time.Sleep(time.Second) // its Timeout
		testkit.Exec(t, s.DB, "UPDATE sekali_queued SET due_at = created_at WHERE event_id = 'mail'")
		return len(s.Column(t, "SELECT id FROM sekali_dead_letters")) == 3
	})

	mails, err := s.App.Calls().List(t.Context(), calls.Filter{Key: "mail"})
	shop.Must(t, err)
	answer, metadata := []byte(`{"name":"mail"}`), map[string]string{"receipt": "100% ☕"}
	shop.Must(t, private.Of(s.App.Calls()).ResolveMadeWithMetadata(t.Context(), mails[0].ID, answer, metadata, shop.Note))
	s.AwaitRows(0, "SELECT id FROM sekali_outbox")
}

// writeUnsent leaves one numbered message in the queue and one in the outbox, and the rows of two owners.
func writeUnsent(t *testing.T, s *format3.Service) {
	stop := s.Run()
	s.Count(3)
	s.AwaitRows(0, "SELECT id FROM sekali_outbox")
	stop()
	s.Count(4)

	for owner, box := range map[string]*outbox.Outbox{"shop": s.App.Outbox(), "billing": s.Billing} {
		format2.Write(t, s.Shop, box, func(tx *outbox.Tx) error {
			return errors.Join(
				tx.PublishAt(shop.Past, "due ☕", format3.Events.Name, shop.Event(owner+" due")),
				tx.PublishAt(shop.Past.AddDate(200, 0, 0), "later ☕", format3.Events.Name, shop.Event(owner+" later")),
			)
		})
	}
	format2.Write(t, s.Shop, s.Billing, func(tx *outbox.Tx) error { return tx.Publish(format3.Events.Name, shop.Event("billing now")) })
}
