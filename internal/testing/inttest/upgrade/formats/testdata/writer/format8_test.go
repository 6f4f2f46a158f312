//go:build !7a9ae20 && !e3ebfa9 && !dcf7982 && !41204895 && !39ef692b && !bc2cf063 && !37dab8ea

package writer

import (
	"context"
	"errors"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/queued"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format5"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format8"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

func eachConnectedShop(t *testing.T, write func(t *testing.T, base *shop.Shop)) {
	t.Parallel()
	for _, driver := range shop.Drivers {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			base := shop.Open(t, newTables(t, driver, service.Watermill, format8.Columns))
			base.Connect(shop.VirtualHost)
			write(t, base)
		})
	}
}

func TestWriteStored(t *testing.T) {
	eachConnectedShop(t, func(t *testing.T, base *shop.Shop) {
		s := format8.OpenStock(t, base, format8.Booked, format8.Refunded)
		busy := service.RetryAfter(errors.New("busy"), time.Hour)
		rejected := service.Permanent(errors.New("no such account"))
		s.Faults = map[string]error{"held-1": rejected, "retried-1": busy, "leased-1": busy, "typed-1": busy}
		stop := s.Run()

		s.SendMoves("done", 1)
		s.SendMoves("held", 1, 2)
		s.SendMoves("retried", 1, 2, 2, 3) // with a copy
		s.SendMoves("leased", 1, 2)
		s.SendMoves("typed", 1)
		s.AwaitRows(1, "SELECT id FROM applied")
		s.AwaitRows(1, "SELECT id FROM sekali_queued WHERE held_for IS NOT NULL")
		s.AwaitRows(5, "SELECT DISTINCT event_id FROM sekali_queued "+
			"WHERE event_id IN ('held-2', 'retried-3', 'leased-1', 'leased-2', 'typed-1')")
		s.AwaitRows(1, "SELECT name FROM sekali_consumers WHERE worked_at IS NOT NULL")
		s.AwaitRows(1, "SELECT id FROM sekali_outbox_relay WHERE id = 1")
		holder := s.Column(t, "SELECT holder FROM sekali_outbox_relay WHERE id = 1")[0]
		target := s.Column(t, "SELECT target FROM sekali_outbox_relay WHERE id = 1")[0]
		stop()

		writeLeases(t, s, holder, target)
		record(t, "stored", base, s.View(), format8.Moves)
	})
}

// writeLeases leaves the leases of an instance that was killed: on the relay, on the queue, and on a stored retry.
func writeLeases(t *testing.T, s *format8.Stock, relayHolder, relayTarget string) {
	format5.Edit(t, s.Database, func(q *sqldb.Tx) {
		q.Exec("INSERT INTO sekali_outbox_relay (id, holder, target, until) VALUES (1, ?, ?, now())", relayHolder, relayTarget)
		q.Exec("UPDATE sekali_queued SET due_at = ? WHERE event_id = 'leased-1'", -time.Second)
	})

	taken, err := s.Turn().Take(t.Context(), "killed", queued.Lease)
	shop.Must(t, err)
	if turns := s.Column(t, "SELECT holder FROM sekali_turns"); !taken || len(turns) != 1 {
		t.Fatalf("got the turns %q; want to have taken that of the service", turns)
	}

	pages, err := queued.Holder{Queue: s.Queue(), Name: "killed"}.Exchange(t.Context(), nil, queued.Demand{Pages: 1})
	shop.Must(t, err)
	if len(pages) != 1 {
		t.Fatalf("leased %d rows; want one", len(pages))
	}
}

func TestWriteAliases(t *testing.T) {
	eachConnectedShop(t, func(t *testing.T, base *shop.Shop) {
		testkit.Exec(t, base.DB, "CREATE TABLE requests (id VARCHAR(50), sent_key VARCHAR(200))")
		s := format8.OpenTill(t, base)
		stop := s.Run()

		s.Sell(format8.GzippedSale("both", "alias of both"))
		s.Sell(format8.GzippedSale("forgotten", "alias of forgotten"))

		// The key of the second sale is the alias of the first. Up to format 8, the second got a spare row.
		s.Sell(format8.GzippedSale("first", "spare"))
		s.Sell(format8.PlainSale("spare"))
		s.AwaitRows(1, "SELECT message_key FROM processed_messages WHERE message_key = 'spare'")

		// Format 2 claimed only the message ID. A release that has never seen a copy has kept that claim as it was.
		old := format8.GzippedSale("old", "only key of old")
		claim := inbox.Claim{Consumer: format8.Sales, Key: old.MessageId, Fingerprint: inbox.Fingerprint(old.Body)}
		_, err := s.App.Inbox().Do(t.Context(), claim, func(ctx context.Context) error {
			_, err := s.App.DB().ExecContext(ctx, "INSERT INTO applied VALUES ('old', 'old', 0)")
			return err
		})
		shop.Must(t, err)

		s.Publish(format8.Sales, format8.GzippedSale("retried", "alias of retried"))
		s.Publish(format8.Charges, format8.GzippedSale("open", "alias of open"))
		s.AwaitRows(1, retriesOf(format8.Sales))
		s.AwaitRows(1, retriesOf(format8.Charges))
		s.AwaitRows(1, "SELECT id FROM sekali_calls WHERE message_key = 'open' AND requests = 1")
		stop()

		record(t, "aliases", base, s.View())
	})
}

// TestWriteOpenCalls leaves a call without an answer in each place where a message with an alias could have one.
func TestWriteOpenCalls(t *testing.T) {
	eachConnectedShop(t, func(t *testing.T, base *shop.Shop) {
		testkit.Exec(t, base.DB, "CREATE TABLE requests (id VARCHAR(50), sent_key VARCHAR(200))")
		charge := func(answered bool, messages ...amqp.Publishing) *format8.Till {
			s := format8.OpenTill(t, base)
			s.Repaired = answered
			defer s.Run()()

			settled := func() int { return s.Depth(format8.Receipts) + len(s.Column(t, retriesOf(format8.Charges))) }
			for _, p := range messages {
				before := settled()
				s.Publish(format8.Charges, p)
				shop.Await(t, "an answer or a retry", func() bool { return settled() > before })
			}
			return s
		}

		// Format 2 read only the message ID. A given key has the same effect: a row without a pointer or an origin.
		old := format8.GzippedSale("old", "only key of old")
		old.Headers = amqp.Table{wire.HeaderKey: wire.GivenKey(format8.Charges, old.MessageId)}

		charge(false, format8.GzippedSale("both", "alias of both"), old, format8.PlainSale("taken"))
		charge(true, format8.GzippedSale("first", "spare"), format8.GzippedSale("second", "taken"))
		s := charge(false, format8.PlainSale("spare"))
		s.AwaitRows(1, "SELECT id FROM sekali_calls WHERE message_key = 'spare' AND state = 'open'")

		testkit.Exec(t, s.DB, "DELETE FROM sekali_queued") // the tests deliver each message themselves
		record(t, "calls", base, s.View())
	})
}

func TestWriteAside(t *testing.T) {
	eachConnectedShop(t, func(t *testing.T, base *shop.Shop) {
		s := format8.OpenDesk(t, base)
		s.DeclareQueue(format8.Audits)
		stop := s.Run()

		s.SendTicket("sent", format8.Audits)
		shop.Await(t, "the first event", func() bool { return s.Depth(format8.Audits) == 1 })
		s.AwaitRows(0, "SELECT id FROM sekali_outbox")
		_, err := s.Channel.QueueDelete(format8.Audits, false, false, false)
		shop.Must(t, err)

		s.SendTicket("refused", format8.Audits)
		s.SendTicket("first", format8.Unread)
		s.SendTicket("second", format8.Unread)
		s.SendTicket("unreadable", format8.Audits)
		s.AwaitRows(3, "SELECT id FROM sekali_outbox_aside")
		s.AwaitRows(1, "SELECT id FROM sekali_dead_letters")
		s.AwaitRows(0, "SELECT id FROM sekali_queued")
		stop()

		record(t, "aside", base, s.View(), format8.Tickets)
	})
}
