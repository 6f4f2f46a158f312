package cli

import (
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func TestAFormerNameMeansItsNewOwner(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	everywhere(t, func(t *testing.T, s *shop) {
		s.register("changes")
		s.call("inbox", "rename", "changes", "stock", "--stopped", "--why", "x").wants(exitDone)
		if err := s.box.Register(t.Context(), inbox.Consumer{Name: "changes", Queue: "audit", Service: "audit"}); err != nil {
			t.Fatal(err)
		}
		s.call("pause", "changes", "--why", "x").wants(exitDone, "messages wait in queue audit")
	})
}

func TestTheCommandInTheRefusalAcceptsAnOrdering(t *testing.T) {
	t.Parallel()
	everywhere(t, func(t *testing.T, s *shop) {
		const rule = "group json:/id; number json:/n"
		s.register("stock")
		if err := private.Of(s.box).RegisterOrder(t.Context(), "stock", ""); err != nil {
			t.Fatal(err)
		}
		err := private.Of(s.box).RegisterOrder(t.Context(), "stock", rule)
		if err == nil || !strings.Contains(err.Error(), "sekali inbox accept-key-rule --order '"+rule+"' 'stock' --why") {
			t.Fatalf("the start ended with %v", err)
		}
		s.box.Ended(t.Context(), "stock")

		s.call("inbox", "accept-key-rule", "stock", "--why", "x").wants(exitUsage, "RULE")
		s.call("inbox", "accept-key-rule", "--order", rule, "stock", "--why", "x").wants(exitDone, "sekali order start")
		if err := private.Of(s.box).RegisterOrder(t.Context(), "stock", rule); err != nil {
			t.Error(err)
		}

		s.call("inbox", "accept-key-rule", "--order", "off", "stock", "json:/key", "--why", "x").
			wants(exitDone, "the key rule json:/key", "the ordering off")
		s.call("actions").wants(exitDone, "x (off)")
	})
}
