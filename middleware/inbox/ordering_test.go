package inbox_test

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"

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
	r.want(errors.Join(ordering.Migrate(ctx, r.db), r.RegisterOrder(ctx, "stock", "")), "")
	r.want(r.RegisterOrder(ctx, "stock", byID), "leaves a gap")

	r.heartbeat("stock", 0)
	r.want(r.change("stock", inbox.Change{Order: new(byID)}), "still run (old/1)")
	r.heartbeat("stock", time.Minute)
	r.want(r.change("stock", inbox.Change{Order: new("on")}), "is no rule")
	r.want(r.change("stock", inbox.Change{Order: new(byID)}), "")
	r.want(r.RegisterOrder(ctx, "stock", byID), "")
	r.want(r.RegisterOrder(ctx, "stock", ""), "--order 'off'")
	r.want(r.change("stock", inbox.Change{Mode: new(inbox.Observe)}), "is ordered")

	const hold = "INSERT INTO sekali_order_held VALUES (1, 'stock', 'g', 3, x'00', 'k', x'00', 0)"
	r.exec(hold)
	r.want(r.change("stock", inbox.Change{Order: new("off")}), "1 held messages")
	r.exec("DELETE FROM sekali_order_held")
	r.want(r.change("stock", inbox.Change{Order: new("off"), Mode: new(inbox.Observe)}), "")
	r.want(r.RegisterOrder(ctx, "stock", ""), "")

	r.exec(hold) // as an older release does, which knows no record
	r.want(r.RegisterOrder(ctx, "stock", ""), "1 held messages")
}

func TestConsumersWithoutARecordStartAndAreWarnedOnce(t *testing.T) {
	r, ctx := newRegistryRig(t), t.Context()
	r.want(ordering.Migrate(ctx, r.db), "")

	for _, c := range []struct {
		name, rule string
		grouped    bool
		warning    []string
	}{
		{"stays unordered", "", false, nil},
		{"stays ordered", byID, true, nil},
		{"becomes ordered", byID, false, []string{"leaves gaps", "old/1"}},
		{"becomes unordered", "", true, []string{"was ordered before", "old/1"}},
	} {
		r.want(r.Register(ctx, inbox.Consumer{Name: c.name}), "")
		_, err := r.Do(ctx, inbox.Claim{Consumer: c.name, Key: "k"}, func(ctx context.Context) error {
			inbox.NoWrites(ctx)
			return nil
		})
		r.want(err, "")
		r.heartbeat(c.name, 0)
		if c.grouped {
			r.exec("INSERT INTO sekali_order_groups VALUES ('" + c.name + "', 'g', 1, 0)")
		}

		r.want(r.RegisterOrder(ctx, c.name, c.rule), "")
		r.warned(c.warning...)
		r.want(r.RegisterOrder(ctx, c.name, c.rule), "")
		r.warned()
	}

	r.want(r.RegisterOrder(ctx, "stock", byID), "") // a new consumer
	r.warned()
}

func TestOfTwoOrderingsThatStartAtOnceOneIsRefused(t *testing.T) {
	r := newRegistryRig(t)
	var starts sync.WaitGroup
	var errs [2]error
	for i, rule := range []string{"", byID} {
		starts.Go(func() { errs[i] = r.RegisterOrder(t.Context(), "stock", rule) })
	}
	starts.Wait()

	if (errs[0] == nil) == (errs[1] == nil) {
		t.Errorf("the starts ended with %v", errs)
	}
}
