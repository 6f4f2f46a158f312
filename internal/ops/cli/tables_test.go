package cli

import (
	"errors"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// collects stores a dead letter in the shop's own table.
func (s *shop) collects(consumer, key string) {
	s.t.Helper()
	s.collectsWith(consumer, key, nil)
}

func (s *shop) collectsWith(consumer, key string, headers message.Metadata) {
	s.t.Helper()
	letters, err := dlq.Open(s.t.Context(), s.db, dlq.Config{
		Inboxes: map[string]*inbox.Inbox{"own": s.box}, AllowLossOnCrash: true, Logger: silent.Logger,
	})
	testkit.Must(s.t, err)

	msg := message.NewMessage(key, []byte("for "+consumer))
	maps.Copy(msg.Metadata, headers)
	msg.Metadata.Set("event_id", key)
	wire.Facts{
		Attempts: 1, Queue: consumer, Consumer: consumer, Key: key, Fingerprint: inbox.Fingerprint(msg.Payload),
		Reason: errors.New("broken"), ClaimedAt: time.Now(),
	}.Write(msg.Metadata)
	testkit.Must(s.t, letters.Collector(dlq.CollectorConfig{})(msg))
}

func TestTheListOfLettersShowsTheirTypes(t *testing.T) {
	t.Parallel()
	_, mail, c := twoServices(t, places[0])
	mail.collectsWith("orders.mail", "order-2", message.Metadata{"event_type": "OrderPlaced"})

	if out := c.call("dlq", "list").wants(exitDone, "Type: OrderPlaced").out; strings.Count(out, "Type:") != 1 {
		t.Errorf("only one letter has a type:\n%s", out)
	}
	c.call("dlq", "list", "--json").wants(exitDone, `"type":"OrderPlaced"`)
}

// twoServices have a letter of order-1 each, with the id 1.
func twoServices(t *testing.T, p place) (stock, mail *shop, c caller) {
	t.Helper()
	stock, mail = newShop(t, p), newShop(t, p)
	stock.register("orders.stock")
	stock.collects("orders.stock", "order-1")
	mail.register("orders.mail")
	mail.collects("orders.mail", "order-1")

	return stock, mail, caller{t: t, env: []string{"SEKALI_INBOX_STOCK=" + stock.dsn, "SEKALI_INBOX_MAIL=" + mail.dsn, "SEKALI_WHO=ada"}}
}

func (c caller) with(env ...string) caller {
	c.env = slices.Concat(c.env, env)
	return c
}

// respelled returns another DSN of the same database.
func (s *shop) respelled() string {
	if s.place.name == "SQLite" {
		return strings.Replace(s.dsn, "/shop.db", "/./shop.db", 1)
	}

	return strings.Replace(s.dsn, "127.0.0.1", "localhost", 1)
}

func TestStatusCountsTheLettersOfEveryDatabaseOnce(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	atEvery(t, func(t *testing.T, p place) {
		stock, mail, c := twoServices(t, p)
		for name, c := range map[string]caller{
			"no --db":          c,
			"--db is an inbox": c.with("SEKALI_DB=" + stock.respelled()),
			"an inbox twice":   c.with("SEKALI_INBOX_POST=" + mail.respelled()),
		} {
			letters := 0.0
			for _, line := range c.call("status", "--json").wants(exitLeft).lines() {
				n, _ := line["letters"].(float64)
				letters += n
			}
			if letters != 2 {
				t.Errorf("%s: %v letters, want 2", name, letters)
			}
		}
	})
}

func TestCommandsForAServicesOwnTableAreSuggestedWithItsName(t *testing.T) {
	t.Parallel()
	stock, mail, c := twoServices(t, places[0])
	c.call("status").wants(exitLeft, "sekali dlq show mail:1", "sekali dlq show stock:1")
	c.call("explain", "order-1").wants(exitDone, "sekali dlq redrive mail:1", "sekali dlq redrive stock:1")

	shared := c.with("SEKALI_DB=" + stock.dsn)
	shared.call("status").wants(exitLeft, "Next: sekali dlq show mail:1", "Next: sekali dlq show shared:1")
	shared.call("status", "--in", "mail").wants(exitLeft, "Next: sekali --in mail dlq show mail:1")
	shared.call("explain", "order-1").wants(exitDone, "sekali dlq redrive mail:1", "sekali dlq redrive shared:1")
	shared.call("--in", "mail", "dlq", "show", "mail:1").wants(exitDone, "for orders.mail")

	mail.exec("ALTER TABLE sekali_dead_letters RENAME COLUMN envelope TO other")
	c.call("status").wants(exitFailed, "0+", "the table of dead letters of mail is unreachable")
	c.call("erase", "order-1", "--why", "x").wants(exitFailed, "1 dead letter", "data may be left there")
}

func TestEraseReachesTheLettersOfEveryDatabase(t *testing.T) {
	t.Parallel()
	for _, withDB := range []bool{false, true} {
		stock, _, c := twoServices(t, places[0])
		erasing := c
		if withDB {
			erasing = c.with("SEKALI_DB=" + stock.dsn)
		}
		erasing.call("erase", "order-1", "--why", "x").wants(exitDone, "Erased order-1: 2 dead letters")
		for _, name := range []string{"stock", "mail"} {
			c.call("--in", name, "dlq", "show", "1").wants(exitFailed, "there is no letter")
		}
	}
}
