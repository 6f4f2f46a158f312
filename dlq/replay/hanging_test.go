package replay_test

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestTheMessageOfAHangingHandlerIsNotMissing(t *testing.T) {
	r := newRig(t, "postgres", uncounted)
	r.stock.config.Concurrency = 2 // so that a later message passes the hanging one
	r.start()
	r.pass(long)
	defer r.blocks(func(order string) bool { return order == "order-00001" })()
	r.place(1)
	r.pass(long)
	r.process(1)

	// The inbox reports this stall by itself after twice its Deadline.
	recorder, stall := inboxlink.Of(r.stock.Inbox()).History, history.Stall{Part: history.Handlers, Consumer: r.consumer()}
	recorder.Watch(t, func() []history.Stall { return []history.Stall{stall} })
	defer recorder.Unwatch(t)
	testkit.Until(t, "the stall is recorded", func() bool {
		return testkit.Count(t, r.stock.db, "SELECT count(*) FROM sekali_instances WHERE stalls LIKE '%handlers%'") > 0
	})

	r.lists(nil, 1, "a handler hangs")
}
