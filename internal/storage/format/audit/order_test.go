package audit_test

import (
	"fmt"
	"testing"

	"github.com/sekali-mq/sekali/internal/storage/format/audit"
)

func TestOrderEntriesKeepTheirReleasedBytes(t *testing.T) {
	for i, tt := range []struct{ got, want any }{
		{audit.ActionFirstOrdering, "first-ordering"},
		{audit.ActionOrdering, "ordering"},
		{audit.ActionOrderStart, "order-start"},
		{audit.ActionOrderSkip, "order-skip"},
		{audit.ActionOrderRelease, "order-release"},
		{audit.ActionOrderErase, "order-erase"},
		{audit.OrderingOff, "off"},
		{audit.Ordering{Group: "json:/id", Number: "json:/n"}.Detail(), "group json:/id; number json:/n"},
		{audit.IsOrdering("group json:/id; number json:/n"), true},
		{audit.IsOrdering("off"), false},
		{audit.Advance{From: 2, To: 5}.Detail(), "next number 2 -> 5"},
		{fmt.Sprint(audit.ParseAdvance("next number 2 -> 5")), "{2 5} true"},
		{fmt.Sprint(audit.ParseAdvance("held messages: 2")), "{0 0} false"},
	} {
		if tt.got != tt.want {
			t.Errorf("case %d: got %#v, want %#v", i, tt.got, tt.want)
		}
	}
}
