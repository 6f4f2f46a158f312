package main

import (
	"database/sql"
	"os/exec"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/broker/sqlqueue"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	ordering "github.com/sekali-mq/sekali/middleware/order"
)

// A held message was acknowledged, so its row is its only copy. So is the row of a retry.
func TestAMovedConsumerKeepsItsHeldMessagesAndPositions(t *testing.T) {
	if _, err := exec.LookPath("psql"); err != nil {
		t.Skip("the script needs psql")
	}
	shard := func(consumer string) (string, *sql.DB) {
		url := testkit.NewPostgresDatabase(t)
		db := testkit.Pool(t, "postgres", url)
		testkit.Must(t, pginbox.Migrate(t.Context(), db, pginbox.Config{}))
		testkit.Must(t, ordering.Migrate(t.Context(), db))
		testkit.Must(t, sqlqueue.Migrate(t.Context(), db))

		box, err := pginbox.Open(t.Context(), db, pginbox.Config{Config: inbox.Config{Service: "shop"}})
		testkit.Must(t, err)
		testkit.Must(t, box.Register(t.Context(), inbox.Consumer{Name: consumer, Queue: "/kafka:eu/é @" + consumer}))
		testkit.Exec(t, db, "UPDATE sekali_consumers SET paused_since = now()",
			"INSERT INTO sekali_order_groups SELECT name, 'order-7', 1, now() FROM sekali_consumers",
			`INSERT INTO sekali_order_held (consumer, group_key, number, digest, message_key, message, held_at)
			SELECT name, 'order-7', 3, 'd', 'k', 'm', now() FROM sekali_consumers`)

		return url, db
	}
	from, old := shard("acme")
	to, db := shard("globex")

	testkit.Exec(t, old,
		`INSERT INTO sekali_offsets SELECT 'kafka%3Aeu', queue, 0, 'orders', '', 0, 7, '', '', 0, 0, 0, 1, now()
		FROM unnest(ARRAY['%C3%A9+%40acme', 'other']) queue`,
		`INSERT INTO sekali_queued (broker, topic, lane, lane_name, behind, event_id, uuid, metadata, payload, created_at)
		SELECT broker, queue, '', '', 0, '', '', '', '', now() FROM sekali_offsets`)
	out, err := exec.CommandContext(t.Context(), "./copy-consumer", "acme", from, to).CombinedOutput()
	if err == nil || !strings.Contains(string(out), "has retries") {
		t.Fatalf("with a retry: %v: %s", err, out)
	}
	testkit.Exec(t, old, "DELETE FROM sekali_queued WHERE topic <> 'other'")

	if out, err := exec.CommandContext(t.Context(), "./copy-consumer", "acme", from, to).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	if n := testkit.Count(t, db, "SELECT count(*) FROM sekali_offsets"); n != 1 {
		t.Errorf("%d positions were copied, want 1", n)
	}
	for _, table := range []string{"sekali_order_groups", "sekali_order_held"} {
		if n := testkit.Count(t, db, "SELECT count(DISTINCT consumer) FROM "+table); n != 2 {
			t.Errorf("%s has rows of %d consumers, want 2", table, n)
		}
	}
}
