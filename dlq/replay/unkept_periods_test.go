package replay_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq/replay"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/router/service"
)

const unkeptWords = "without KeepSent between"

// processUnkept deploys the producer without KeepSent for one order.
func (r *rig) processUnkept(order string) {
	r.t.Helper()
	deploy := func(keep time.Duration) {
		r.orders.stop()
		r.orders.config.KeepSent = keep
		r.orders.start()
	}

	deploy(0)
	before := r.claims()
	testkit.Must(r.t, r.orders.InTx(r.t.Context(), func(ctx context.Context) error {
		return r.topic.Publish(ctx, r.orders.App, order)
	}))
	r.awaitClaims(before + 1)
	deploy(service.Day)
}

// passUnkept is pass, also for the periods without KeepSent.
func (r *rig) passUnkept(d time.Duration) {
	r.t.Helper()
	r.pass(d)
	r.orders.shift("sekali_receipts.noted_at", d, "1 = 1")
}

// recoveryLog returns the log of a recovery, and fails unless that leaves one problem or none, as wanted.
func (r *rig) recoveryLog(recovery replay.Recovery, problem bool) *testkit.Log {
	r.t.Helper()
	log := new(testkit.Log)
	r.config.Logger = log.Logger()
	err := replay.Recover(r.t.Context(), r.config, recovery, note, r.services()...)
	if problem && !strings.Contains(fmt.Sprint(err), "1 problem") || !problem && err != nil {
		r.t.Fatalf("Recover returns %v after:\n%s", err, log.String())
	}

	return log
}

func TestRecoverReportsAPeriodWithoutKeepSentUntilItIsAccepted(t *testing.T) {
	testkit.FullOnly(t)
	onEach(t, uncounted, func(t *testing.T, r *rig) {
		r.start().process(1)
		r.processUnkept("unkept")
		r.lists(nil, 0, "orders sent", unkeptWords)
		kept := r.process(1)
		r.stock.stop()
		r.lose("unkept", kept[0])

		recovery := replay.Recovery{Restored: []string{"stock"}, Start: func(context.Context) error {
			r.stock.start()
			return nil
		}}
		r.recoveryLog(recovery, true).Line(t, "ERROR", "orders sent", unkeptWords)
		r.awaitClaims(2)

		recovery.Start = nil
		r.recoveryLog(recovery, true)
		recovery.Force = true
		r.recoveryLog(recovery, false).Line(t, "WARN", unkeptWords, "cannot be replayed")
	})
}

func TestAPeriodWithoutKeepSentBeforeTheBackupMattersOnlyBehindABacklog(t *testing.T) {
	onEach(t, uncounted, func(t *testing.T, r *rig) {
		earlier := r.start().process(1)
		r.processUnkept("unkept")
		r.passUnkept(time.Hour)
		r.stock.stop()

		recovery := replay.Recovery{Restored: []string{"stock"}, DryRun: true}
		r.recoveryLog(recovery, false)
		r.lose(earlier[0], "unkept")
		r.recoveryLog(recovery, true).Line(t, "ERROR", unkeptWords)
	})
}

func TestAPeriodWithoutKeepSentMattersUnlessItWasPassedBeforeTheBrokerWasLost(t *testing.T) {
	testkit.FullOnly(t)
	onEach(t, uncounted, func(t *testing.T, r *rig) {
		r.start().processUnkept("unkept")
		var orders []string
		for range 3 {
			r.passUnkept(time.Hour)
			orders = append(orders, r.process(1)...)
		}
		r.passUnkept(time.Hour)

		recovery := replay.Recovery{LostBroker: true, DryRun: true}
		r.lose(orders[1])
		r.recoveryLog(recovery, false)
		r.lose("unkept", orders[0])
		r.recoveryLog(recovery, true).Line(t, "ERROR", unkeptWords)
	})
}

func TestReconcileNamesADatabaseThatKeepsNothing(t *testing.T) {
	onEach(t, uncounted, func(t *testing.T, r *rig) {
		r.start().process(1)
		if got, _ := r.reconcile(); len(got.Notes) > 0 {
			t.Fatalf("with KeepSent everywhere, the notes are %q", got.Notes)
		}

		legacy := r.node("legacy")
		legacy.config.KeepSent, r.others = 0, append(r.others, legacy)
		legacy.start()
		r.lists(nil, 0, "legacy has no sent message on record")

		testkit.Must(t, replay.Migrate(t.Context(), legacy.db))
		r.lists(nil, 0, "legacy has no sent message on record")
		log := r.recoveryLog(replay.Recovery{LostBroker: true, Skip: []string{"start"}}, false)
		log.Line(t, "WARN", "legacy has no sent message on record")
		log.Line(t, "INFO", "Not seen", "what legacy sent without KeepSent")
	})
}
