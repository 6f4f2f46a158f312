package replay_test

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq/replay"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/router/service"
)

// bank counts charges, and can be searched by their references.
type bank struct {
	references sync.Map
	charges    atomic.Int64
}

func (b *bank) charge(_ context.Context, reference string) (any, error) {
	b.references.Store(reference, true)
	b.charges.Add(1)

	return struct{}{}, nil
}

func (b *bank) find(_ context.Context, reference string) (any, bool, error) {
	_, found := b.references.Load(reference)
	return struct{}{}, found, nil
}

func TestFindByDecidesRepeatedWorkOnlyWithAStableReference(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	const orders = 3
	for name, c := range map[string]struct {
		reference                     func(order string, run int64) string
		stable, plainWriter, declared bool
	}{
		"a new ID":                   {reference: func(_ string, run int64) string { return fmt.Sprint(run) }},
		"the ID of another order":    {reference: func(_ string, run int64) string { return fmt.Sprint(run % (orders - 1)) }},
		"a declared order number":    {reference: func(order string, _ int64) string { return order }, stable: true},
		"an operator's word":         {reference: func(order string, _ int64) string { return order }, declared: true},
		"a cause without first time": {reference: func(_ string, run int64) string { return fmt.Sprint(run) }, plainWriter: true},
	} {
		t.Run(name, func(t *testing.T) {
			r, provider := newRig(t, "sqlite", uncounted), new(bank)
			charge, noAnswer := service.Topic[string]{Name: "charge"}, service.Topic[any]{}
			var runs atomic.Int64
			r.setFail(func(ctx context.Context, order string) error {
				return charge.Publish(ctx, r.stock.App, c.reference(order, runs.Add(1)))
			})

			var log testkit.Log
			r.config.Logger, r.stock.config.Logger = log.Logger(), log.Logger()
			r.stock.config.Router.Stack.Delays = []time.Duration{time.Second}
			first := r.stock.handle
			r.stock.handle = func(app *service.App) {
				first(app)
				service.HandleCall(app, charge, noAnswer, provider.charge, calls.Config{
					FindBy: service.FindBy(charge, noAnswer, provider.find), StableReference: c.stable,
					Timeout: 2 * time.Second, FindAfter: time.Millisecond,
				}, service.Options{})
			}

			r.start().place(orders)
			r.awaitClaims(2 * orders)
			r.stock.stop()
			testkit.Exec(t, r.stock.db, "DELETE FROM processed_messages", "DELETE FROM sekali_calls", "DELETE FROM sekali_sent")
			if c.plainWriter {
				testkit.Exec(t, r.orders.db, "UPDATE sekali_sent SET metadata = replace(metadata, 'sekali_first_time', 'other')")
			}

			err := r.recoverStock()
			if n := provider.charges.Load(); n != orders || (err == nil) != c.stable {
				t.Fatalf("%d charges and the error %v after:\n%s", n, err, log.String())
			}
			if warned := log.Count("and set StableReference") > 0; warned == c.stable {
				t.Errorf("the start has warned: %t", warned)
			}
			if !c.stable {
				testkit.Says(t, log.String(), "3 uncertain calls", "do not search by an ID that it generates")
			}
			if c.declared {
				testkit.Says(t, log.String(), "such as:", "order-00001", "--stable-reference 'stock:charge'")
				recovery := replay.Recovery{Restored: []string{"stock"}, StableReferences: []string{"stock:charge"}}
				err := replay.Recover(t.Context(), r.config, recovery, note, r.services()...)
				if n := provider.charges.Load(); n != orders || err != nil || r.claims() != 2*orders {
					t.Fatalf("%d charges and the error %v after:\n%s", n, err, log.String())
				}
			}
		})
	}
}

func TestGroupsGoOnAfterRepeatedEventsWithOtherContent(t *testing.T) {
	onEach(t, uncounted, func(t *testing.T, r *rig) {
		stamped := service.Topic[int64]{Name: "stamped", Group: func(int64) string { return "one" }}
		r.setFail(func(ctx context.Context, _ string) error {
			return stamped.Publish(ctx, r.stock.App, time.Now().UnixNano())
		})
		report := r.node("report")
		report.handle = func(app *service.App) {
			ignore := func(context.Context, int64) error { return nil }
			service.Handle(app, stamped, ignore, service.Options{Order: &service.OrderConfig{}})
		}
		r.others = append(r.others, report)
		report.start()

		orders := r.start().process(3)
		report.await(countClaims, 3)
		r.stock.stop()
		r.lose(orders...)
		testkit.Exec(t, r.stock.db, "DELETE FROM sekali_sent", "DELETE FROM sekali_outbox_numbers")

		var log testkit.Log
		r.config.Logger = log.Logger()
		recovery := replay.Recovery{Restored: []string{"stock"}, Skip: []string{"drain"}, Start: func(context.Context) error {
			r.stock.start()
			return nil
		}}
		if replay.Recover(t.Context(), r.config, recovery, note, r.services()...) == nil {
			t.Fatalf("no error after:\n%s", log.String())
		}
		testkit.Says(t, log.String(), "3 events came again with other content", "report has 3 dead letters",
			"Among them: 3 repeated events", "--in report dlq discard --verdict conflict --header")

		r.process(1)
		report.await(countClaims, 4)
	})
}

func TestSequencesAreNamedBeforeTheServiceStarts(t *testing.T) {
	onEach(t, uncounted, func(t *testing.T, r *rig) {
		column, name := "SERIAL", "parcels"
		if r.driver == "sqlite" {
			column = "INTEGER"
		} else if r.driver != "mysql" {
			name = "parcels_id_seq"
		}
		testkit.Exec(t, r.stock.db, "CREATE TABLE parcels (id "+column+" PRIMARY KEY)")
		r.loseInTurn(1)

		var log testkit.Log
		r.config.Logger = log.Logger()
		recovery := replay.Recovery{Restored: []string{"stock"}, Start: func(context.Context) error {
			log.Line(t, "were set back: "+name+".")
			r.stock.start()
			return nil
		}}
		testkit.Must(t, replay.Recover(t.Context(), r.config, recovery, note, r.services()...))
	})
}
