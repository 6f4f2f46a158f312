package cli

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestMigrateWithASharedTableAlsoUpgradesTheInboxesOwn(t *testing.T) {
	t.Parallel()
	s, shared := newShop(t, places[0]), places[0].dsn(t)
	s.call("migrate", "--apply", "--db", shared).wants(exitDone)
	testkit.Exec(t, s.db, "DROP TABLE sekali_letter_links")

	s.call("migrate", "--db", shared).wants(exitLeft, "migrations are due")
	s.call("migrate", "--db", shared, "--apply").wants(exitDone)
	s.call("migrate").wants(exitDone)
}

func TestEraseAndOrderTakeAProducerWithoutAnInbox(t *testing.T) {
	t.Parallel()
	s, producer := newShop(t, places[0]), newTranscript(t)
	producer.create("outbox")
	producer.write("mails", "mail-1")
	producer.write("mails", "mail-2")
	for _, table := range []string{"processed_messages", "sekali_actions"} {
		producer.exec("DROP TABLE " + table)
	}
	s.env = append(s.env, "SEKALI_INBOX_SHOP="+producer.dsn)

	s.call("order", "advance", "shop", "--dry-run").wants(exitLeft, "ordered consumer")
	s.call("erase", "mail-1", "--why", "x").wants(exitDone, "1 unsent message")

	s.env = append(s.env, "SEKALI_INBOX_GONE="+places[0].dsn(t))
	s.call("order", "advance", "shop", "--dry-run").wants(exitFailed, "gone")
	s.call("erase", "mail-2", "--why", "x").wants(exitFailed, "1 unsent message", "data may be left there")
}
