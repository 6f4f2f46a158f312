package errortext_test

import (
	"slices"
	"testing"

	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
)

func TestTheStoredErrorOfAStartNamesTheQueuesThatItAskedFor(t *testing.T) {
	t.Parallel()
	const first = `the name belongs to queue "orders", and this is queue "orders.v2"`
	if got := errortext.OtherQueue + errortext.AskedFor("orders", "orders.v2"); got != first {
		t.Errorf("the refusal is %s", got)
	}

	stored := first + `; the name belongs to queue "mail", and this is queue "mail.v2"; ` +
		`the name belongs to queue "orders", and this is queue "cut o`
	if got := errortext.AskedQueues(stored, "orders"); !slices.Equal(got, []string{"orders.v2"}) {
		t.Errorf("the start has asked for %q", got)
	}
}
