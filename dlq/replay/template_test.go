package replay_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/sekali-mq/sekali/dlq/replay"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router/service"
)

// restoreBesideACopy sets the counter of "orders" back from 2 to 1. "returns" has the same outbox name, and has given
// three numbers of a stream to a consumer of its own.
func (r *rig) restoreBesideACopy(stream string) replay.Recovery {
	r.t.Helper()
	returns, refunds := r.node("returns"), r.node("refunds")
	r.others = append(r.others, returns, refunds)
	for _, n := range []*node{r.orders, returns} {
		testkit.Must(r.t, outbox.Migrate(r.t.Context(), n.db))
		testkit.Exec(r.t, n.db, "UPDATE sekali_outbox_relay SET holder = 'template' WHERE id = 0")
	}
	r.inOneGroup(order.Config{})
	r.process(2)

	returned := r.topic
	returned.Name, returned.Stream = "returned", stream
	refunds.handle = func(app *service.App) {
		service.Handle(app, returned, func(context.Context, string) error { return nil }, r.options)
	}
	refunds.start()
	returns.start()
	returns.publish(returned, "a", "b", "c")
	refunds.await(countClaims, 3)

	r.orders.stop()
	testkit.Exec(r.t, r.orders.db, "UPDATE sekali_outbox_numbers SET last_number = 1")

	return replay.Recovery{Restored: []string{"orders"}, Skip: []string{"hold", "drain"}}
}

func (r *rig) wantNumbers(want int) {
	r.t.Helper()
	if got := testkit.Count(r.t, r.orders.db, "SELECT sum(last_number) FROM sekali_outbox_numbers"); got != want {
		r.t.Fatalf("the counters of orders add up to %d, want %d", got, want)
	}
}

func TestRecoverLeavesOutTheCountersOfACopyOfTheSameTemplate(t *testing.T) {
	testkit.FullOnly(t)
	onEach(t, uncounted, func(t *testing.T, r *rig) {
		recovery := r.restoreBesideACopy("returned")
		testkit.Must(t, replay.Recover(t.Context(), r.config, recovery, note, r.services()...))
		r.wantNumbers(2)
	})
}

func TestRecoverRefusesCopiesOfATemplateThatNumberTheSameGroups(t *testing.T) {
	testkit.FullOnly(t)
	onEach(t, uncounted, func(t *testing.T, r *rig) {
		recovery := r.restoreBesideACopy(r.topic.Name)
		err := replay.Recover(t.Context(), r.config, recovery, note, r.services()...)
		testkit.Says(t, fmt.Sprint(err), "copies of one database", "without returns and the databases of its consumers")
		r.wantNumbers(1)

		r.others = nil
		testkit.Must(t, replay.Recover(t.Context(), r.config, recovery, note, r.services()...))
		r.wantNumbers(2)
	})
}

func TestACopyOfATemplateWithoutRowZeroGetsItsOwnName(t *testing.T) {
	testkit.FullOnly(t)
	onEach(t, uncounted, func(t *testing.T, r *rig) {
		testkit.Must(t, outbox.Migrate(t.Context(), r.orders.db))
		testkit.Exec(t, r.orders.db, "DELETE FROM sekali_outbox_relay WHERE id = 0")
		r.start().process(1)
	})
}
