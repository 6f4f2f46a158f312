//go:build 44de440e

package writer

import (
	"database/sql"
	"errors"
	"flag"
	"os"
	"os/exec"
	"sync"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop/format9"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

// TestWritePlain records only the tables of middleware.Open. The queues have the events that the broker got, and the
// purchases that were committed, but not acknowledged.
func TestWritePlain(t *testing.T) {
	t.Parallel()
	for _, driver := range shop.Drivers {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			s := shop.Open(t, newTables(t, "sqlite", service.Watermill, format9.Columns)) // a shop needs more tables
			s.Connect(shop.VirtualHost)
			s.Database = shop.NewDatabase(t, driver)
			s.Inbox = openPlainInbox(t, s.Database)
			testkit.Exec(t, s.DB, "CREATE TABLE applied ("+format9.PlainColumns+")")
			format9.DeclarePlainQueues(t, s)

			writeSentEvents(t, s)
			unacknowledged := []amqp.Publishing{
				writeFailedPublish(t, s, "failed", format9.Invoices),
				writeFailedPublish(t, s, "half-sent", format9.Shipments),
				writeDeath(t, s, "died"),
			}
			for _, p := range unacknowledged {
				s.Publish(format9.Purchases, p)
			}

			s.AwaitRows(5, "SELECT message_key FROM sekali_responses")
			record(t, "plain", s, s.InboxView(), format9.Purchases, format9.Shipments, format9.Invoices)
		})
	}
}

func openPlainInbox(t *testing.T, d shop.Database) *inbox.Inbox {
	database := d.ForService()
	database.Config.Service = "shop"
	box, err := middleware.Open(t.Context(), database)
	shop.Must(t, err)

	return box
}

func runPlain(t *testing.T, d shop.Database, url string, beforePublish func(topic string) error) (stop func()) {
	once, err := middleware.NewIdempotent(openPlainInbox(t, d), middleware.Config{})
	shop.Must(t, err)

	return format9.Plain{URL: url, Once: once, BeforePublish: beforePublish}.Run(t)
}

// writeSentEvents ends with a purchase without events. The prefetch is 1, so its effect shows that the others were acknowledged.
func writeSentEvents(t *testing.T, s *shop.Shop) {
	stop := runPlain(t, s.Database, s.URL, nil)
	for _, id := range []string{"sent", "by-uuid", format9.Silent} {
		s.Publish(format9.Purchases, format9.Purchase(id))
	}
	s.AwaitRows(3, "SELECT id FROM applied")
	stop()
	s.Take(format9.Purchases) // the stop may have prevented the last ack
}

// writeFailedPublish stops the router while it cannot publish to a topic. The handler's invoice goes before its shipment.
func writeFailedPublish(t *testing.T, s *shop.Shop, id, failingTopic string) amqp.Publishing {
	failed := make(chan struct{})
	noteFailure := sync.OnceFunc(func() { close(failed) })
	stop := runPlain(t, s.Database, s.URL, func(topic string) error {
		if topic != failingTopic {
			return nil
		}
		noteFailure()
		return errors.New("the broker is unavailable")
	})

	s.Publish(format9.Purchases, format9.Purchase(id))
	<-failed
	stop()

	return takeReturned(t, s)
}

func writeDeath(t *testing.T, s *shop.Shop, id string) amqp.Publishing {
	s.Publish(format9.Purchases, format9.Purchase(id))

	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=TestDieBeforePublish", "-test.timeout=2m", s.Driver, s.DSN, s.URL)
	cmd.Stdout = os.Stdout
	err := cmd.Run()
	if cmd.ProcessState.ExitCode() != crashStatus {
		t.Fatalf("the process has not died before its publish: %v", err)
	}

	return takeReturned(t, s)
}

// TestDieBeforePublish is the process of writeDeath.
func TestDieBeforePublish(t *testing.T) {
	if flag.NArg() == 0 {
		t.Skip("only writeDeath runs this")
	}
	db, err := sql.Open(flag.Arg(0), flag.Arg(1))
	shop.Must(t, err)

	runPlain(t, shop.Database{Driver: flag.Arg(0), DB: db}, flag.Arg(2), func(string) error {
		os.Exit(crashStatus)
		return nil
	})
	select {}
}

// takeReturned takes the purchase that was not acknowledged, so that the next router does not get it.
func takeReturned(t *testing.T, s *shop.Shop) amqp.Publishing {
	shop.Await(t, "the returned purchase", func() bool { return s.Depth(format9.Purchases) == 1 })
	return s.Take(format9.Purchases)[0]
}
