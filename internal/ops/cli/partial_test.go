package cli

import (
	"fmt"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestAPartialAnswerSaysSoAndLeadsToTheFullAnswer(t *testing.T) {
	t.Parallel()
	d := &desk{shop: newShop(t, places[0])}
	d.create("dlq", "outbox", "replay")
	d.register("orders.stock")
	d.process("orders.stock", "order-1")
	d.keep("label-1", "sekali_cause_consumer=orders.stock&sekali_cause_key=order-1")
	const content = "topic, uuid, payload"
	for range 13 {
		d.exec(fmt.Sprintf("INSERT INTO sekali_sent (event_id, metadata, %[1]s) SELECT 'other', '', %[1]s FROM sekali_sent",
			content+", broker, sent_at, keep_until"))
	}
	d.exec("INSERT INTO sekali_outbox (event_id, metadata, " + content + ") SELECT 'unsent-' || id, '', " + content +
		" FROM sekali_sent ORDER BY id")
	d.exec("UPDATE sekali_outbox SET created_at = created_at - 3600 * 1000") // new messages may just wait for a relay

	d.call("explain", "order-1").wants(exitDone, "newest 5000 sent messages", "newest 5000 retries", "sekali explain order-1 --full")
	d.call("explain", "order-1", "--json", "--full").wants(exitDone, "label-1")
	d.call("explain", "order-1", "--json").wants(exitDone, `"kind":"partial"`, `"of":"sent","newest":5000`)
	d.call("explain", "order-1", "--full").wants(exitDone, "label-1")
	d.call("explain", "label-1").wants(exitDone, "Sent (")
	d.call("explain", "unsent-1").wants(exitDone, "waits for the relay")
	d.call("explain", "order-2").wants(exitFailed, "nothing is known")

	d.call("status").wants(exitLeft, "at least 5000 unsent messages", "sekali status --full")
	d.call("status", "--json", "--full").wants(exitLeft, `:8192,`)
	d.call("status", "--json").wants(exitLeft, `"partial":true`)
	d.call("status", "--full").wants(exitLeft, "8192 unsent messages")
}

// The short --timeout also limits the connecting, and the reads of the tables that are not locked.
func TestTimedASlowServerIsNotCalledUnreachable(t *testing.T) {
	testkit.FullOnly(t)
	s := newShop(t, places[1])
	s.create("dlq", "outbox", "queues")
	lock, err := s.db.BeginTx(t.Context(), nil)
	testkit.Must(t, err)
	defer lock.Rollback()
	_, err = lock.ExecContext(t.Context(), "LOCK TABLE sekali_queued")
	testkit.Must(t, err)

	for _, command := range [][]string{{"status"}, {"explain", "order-1"}} {
		text := s.call(append(command, "--timeout", "2s")...).wants(exitFailed).errText
		testkit.Says(t, text, "--timeout")
		for _, wrong := range []string{"unreachable", "firewalls", "nothing is known"} {
			if strings.Contains(text, wrong) {
				t.Errorf("%s says %q:\n%s", command[0], wrong, text)
			}
		}
		if n := strings.Count(text, "was too slow"); n != 1 {
			t.Errorf("%s calls %d parts too slow, want only the locked one:\n%s", command[0], n, text)
		}
	}
}
