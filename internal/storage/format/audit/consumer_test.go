package audit_test

import (
	"fmt"
	"testing"

	"github.com/sekali-mq/sekali/internal/storage/format/audit"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

func TestConsumerEntriesKeepTheirReleasedBytes(t *testing.T) {
	for i, tt := range []struct{ got, want any }{
		{audit.ActionRename, "rename"},
		{audit.ActionQueue, "queue"},
		{audit.ActionKeyRule, "key-rule"},
		{audit.ActionResume, "resume"},
		{audit.ActionUpgrade, "upgrade"},
		{audit.ActionHost, "host"},
		{audit.Change{From: "a", To: "b"}.Detail(), "a -> b"},
		{audit.ParseChange("a -> b -> c"), audit.Change{From: "a", To: "b -> c"}},
		{audit.ChangedFrom("a -> b -> c", "a -> b"), true},
		{audit.ChangedFrom("ab -> c", "a"), false},
		{fmt.Sprintln(audit.FormerName(driver.Action{Action: "rename", Consumer: "b", Detail: "a -> b"})), "a true\n"},
		{fmt.Sprintln(audit.FormerName(driver.Action{Action: "queue", Consumer: "b", Detail: "a -> b"})), "a false\n"},
	} {
		if tt.got != tt.want {
			t.Errorf("case %d: got %#v, want %#v", i, tt.got, tt.want)
		}
	}
}
