package console

import (
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/trace"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestAnOverviewWithoutConsumersSaysThatNoQueueWasChecked(t *testing.T) {
	testkit.Says(t, render(t, busy(history.Hour, 0, 0), ""), "no queue was checked", "dead letters may wait in the broker unseen")
}

func TestARenamedQueueExplainsItsFailuresItsLanesAndItsConsumer(t *testing.T) {
	s := busy(history.Hour, 1, 1)
	q := &s.Queues[0]
	q.Consumer = "payments"
	q.Former = "/shop/payments"
	q.Failing = &queues.Failing{Failed: 60, Of: 203}
	q.Retries.Behind = 2
	q.Retries.Groups = []queued.Blocked{{Group: "58213", Behind: 2, Letter: 7}}

	testkit.Says(t, render(t, s, scope{}.ToQueue(*q)), "stops counting as failing a minute after the last failure", "payments.retry.",
		"its consumer, which is named payments", "of their lanes", "<small>Lane <a")
}

func TestTheKeyPageDoesNotCallATextThatIsNoKeyUnprocessed(t *testing.T) {
	for _, found := range []bool{false, true} {
		var claim trace.Claim
		claim.Found = found
		p := keyPage{Key: "58213", Explanation: trace.Explanation{Claims: []trace.Claim{claim}}}

		var page strings.Builder
		testkit.Must(t, templates.ExecuteTemplate(&page, "page", view{Name: "key", Data: &p}))
		if strings.Contains(page.String(), "may still have been processed") == found {
			t.Errorf("with a claim: %t, the page is:\n%s", found, &page)
		}
	}
}
