package cli

import (
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func (c caller) copyClaims(from, to string) result {
	c.t.Helper()
	return c.call("inbox", "copy-claims", from, to, "--yes", "--why", "renamed")
}

func TestCopiedClaimsKeepTheirTimesAndFingerprints(t *testing.T) {
	t.Parallel()
	everywhere(t, func(t *testing.T, s *shop) {
		s.register("orders", "sales", "mail")
		s.process("orders", "early", "both")
		s.process("sales", "both", "late")
		s.process("mail", "unrelated")
		s.box.Ended(t.Context(), "orders")
		s.exec("UPDATE processed_messages SET fingerprint = 'f', content_print = 'c' WHERE consumer_name = 'orders'")

		s.call("inbox", "rename", "orders", "sales", "--stopped", "--why", "x").wants(exitFailed, "inbox copy-claims")
		s.call("inbox", "copy-claims", "orders", "sales", "--why", "x").wants(exitUsage, "--yes")
		s.copyClaims("orders", "sales").wants(exitDone, "Copied 1 claim ", "copy-claims sales orders")
		s.copyClaims("orders", "sales").wants(exitDone, "Copied 0 claims")
		s.call("actions").wants(exitDone, "copy-claims", "renamed")

		var copies int
		testkit.Must(t, s.db.QueryRow(`SELECT COUNT(*) FROM processed_messages a JOIN processed_messages b
			USING (message_key, processed_at, fingerprint, content_print)
			WHERE a.consumer_name = 'orders' AND b.consumer_name = 'sales'`).Scan(&copies))
		if copies != 1 || !s.claimed("sales", "early") || s.claimed("sales", "unrelated") {
			t.Errorf("%d exact copies, want only the claim that sales lacked", copies)
		}
	})
}

func TestClaimsAreCopiedOnlyToASuccessor(t *testing.T) {
	t.Parallel()
	s := newShop(t, places[0])
	for name, rule := range map[string]string{
		"orders": "header:event_id", "sales": "header:event_id", "mail": "json:/id",
		"api": identity.RequestRule, "api2": identity.RequestRule,
	} {
		s.removed(inbox.Consumer{Name: name, KeyRule: rule})
	}

	s.copyClaims("orders", "orders").wants(exitFailed, "the same")
	s.copyClaims("orders", "mail").wants(exitFailed, "key rule")
	s.copyClaims("api", "api2").wants(exitFailed, "endpoint")

	testkit.Must(t, inboxlink.Of(s.box).Store.Report(t.Context(), inbox.Process{Consumer: "orders", Name: "other/1"}))
	s.copyClaims("orders", "sales").wants(exitFailed, "still runs on other/1")

	s.create("order")
	s.exec("INSERT INTO sekali_order_groups (consumer, group_key, done, sweep_at) VALUES ('orders', 'a', 1, 0)")
	s.copyClaims("sales", "orders").wants(exitFailed, "ordered groups")

	s.exec("UPDATE sekali_consumers SET service = 'other' WHERE name = 'sales'")
	s.copyClaims("sales", "orders").wants(exitFailed, "different services")
}

func TestStatusNamesTheRepairOfARename(t *testing.T) {
	t.Parallel()
	s := newShop(t, places[0])
	for _, name := range []string{"orders", "sales"} {
		s.removed(inbox.Consumer{Name: name, Queue: wire.QueueName(wire.Application, name), KeyRule: "header:event_id"})
	}
	if out := s.call("status").wants(exitLeft).out; strings.Contains(out, "copy-claims") {
		t.Errorf("the whole service is down, but status suspects a rename:\n%s", out)
	}

	testkit.Must(t, inboxlink.Of(s.box).Store.Report(t.Context(), inbox.Process{Consumer: "sales", Name: "other/1"}))
	s.call("status").wants(exitLeft, "copy-claims", "sekali inbox retire orders")
}
