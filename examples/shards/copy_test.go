package main

import (
	"database/sql"
	"os/exec"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	ordering "github.com/sekali-mq/sekali/middleware/order"
)

// A held message was acknowledged, so its row is its only copy.
func TestAMovedConsumerKeepsItsHeldMessages(t *testing.T) {
	if _, err := exec.LookPath("psql"); err != nil {
		t.Skip("the script needs psql")
	}
	shard := func(consumer string) (string, *sql.DB) {
		url := testkit.NewPostgresDatabase(t)
		db := testkit.Pool(t, "postgres", url)
		testkit.Must(t, pginbox.Migrate(t.Context(), db, pginbox.Config{}))
		testkit.Must(t, ordering.Migrate(t.Context(), db))

		box, err := pginbox.Open(t.Context(), db, pginbox.Config{Config: inbox.Config{Service: "shop"}})
		testkit.Must(t, err)
		testkit.Must(t, box.Register(t.Context(), inbox.Consumer{Name: consumer}))
		testkit.Exec(t, db, "UPDATE sekali_consumers SET paused_since = now()",
			"INSERT INTO sekali_order_groups SELECT name, 'order-7', 1, now() FROM sekali_consumers",
			`INSERT INTO sekali_order_held (consumer, group_key, number, digest, message_key, message, held_at)
			SELECT name, 'order-7', 3, 'd', 'k', 'm', now() FROM sekali_consumers`)

		return url, db
	}
	from, _ := shard("acme")
	to, db := shard("globex")

	if out, err := exec.CommandContext(t.Context(), "./copy-consumer", "acme", from, to).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	for _, table := range []string{"sekali_order_groups", "sekali_order_held"} {
		if n := testkit.Count(t, db, "SELECT count(DISTINCT consumer) FROM "+table); n != 2 {
			t.Errorf("%s has rows of %d consumers, want 2", table, n)
		}
	}
}
