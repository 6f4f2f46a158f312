package inbox_test

import (
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/middleware/inbox"
	ordering "github.com/sekali-mq/sekali/middleware/order"
)

const byID = "group json:/id; number json:/n"

func (r *registryRig) exec(statement string) {
	r.t.Helper()
	_, err := r.db.Exec(statement)
	r.want(err, "")
}

func TestAnOrderingIsAcceptedOnlyWithoutInstancesAndHeldMessages(t *testing.T) {
	r, ctx := newRegistryRig(t), t.Context()
	r.want(errors.Join(ordering.Migrate(ctx, r.db), private.Of(r).RegisterOrder(ctx, "stock", "")), "")
	r.want(private.Of(r).RegisterOrder(ctx, "stock", byID), "leaves a gap")

	r.heartbeat("stock", 0)
	r.want(r.change("stock", inbox.Change{Order: new(byID)}), "still run (old/1)")
	r.heartbeat("stock", time.Minute)
	r.want(r.change("stock", inbox.Change{Order: new("on")}), "is no rule")
	r.want(r.change("stock", inbox.Change{Order: new(byID)}), "")
	r.want(private.Of(r).RegisterOrder(ctx, "stock", byID), "")
	r.want(private.Of(r).RegisterOrder(ctx, "stock", ""), "--order 'off'")
	r.want(r.change("stock", inbox.Change{Mode: new(inbox.Observe)}), "is ordered")

	const hold = "INSERT INTO sekali_order_held VALUES (1, 'stock', 'g', 3, x'00', 'k', x'00', 0)"
	r.exec(hold)
	r.want(r.change("stock", inbox.Change{Order: new("off")}), "1 held messages")
	r.exec("DELETE FROM sekali_order_held")
	r.want(r.change("stock", inbox.Change{Order: new("off"), Mode: new(inbox.Observe)}), "")
	r.want(private.Of(r).RegisterOrder(ctx, "stock", ""), "")
}

func TestAConsumerWithoutARecordKeepsItsOrderWhileItHasHeldMessages(t *testing.T) {
	r, ctx := newRegistryRig(t), t.Context()
	r.want(ordering.Migrate(ctx, r.db), "")
	r.exec("INSERT INTO sekali_order_held VALUES (1, 'stock', 'g', 3, x'00', 'k', x'00', 0)")

	r.want(private.Of(r).RegisterOrder(ctx, "stock", ""), "1 held messages")
	r.want(private.Of(r).RegisterOrder(ctx, "stock", byID), "")
	r.warned()
}

func TestOfTwoOrderingsThatStartAtOnceOneIsRefused(t *testing.T) {
	r := newRegistryRig(t)
	var starts sync.WaitGroup
	var errs [2]error
	for i, rule := range []string{"", byID} {
		starts.Go(func() { errs[i] = private.Of(r).RegisterOrder(t.Context(), "stock", rule) })
	}
	starts.Wait()

	if (errs[0] == nil) == (errs[1] == nil) {
		t.Errorf("the starts ended with %v", errs)
	}
}
