package replay_test

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq/replay"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/router/service"
)

func TestRecoverStartsARestoredServiceAndGivesItWhatItLacks(t *testing.T) {
	testkit.FullOnly(t)
	onEach(t, uncounted, func(t *testing.T, r *rig) {
		orders := r.start().process(5)
		r.stock.stop()
		r.lose(orders[2:]...)
		queued := r.place(2)

		recovery := replay.Recovery{Restored: []string{"stock"}, Start: func(context.Context) error {
			r.stock.start()
			return nil
		}}
		if replay.Recover(t.Context(), replay.Config{Consumer: r.consumer()}, recovery, note, r.services()...) == nil {
			t.Fatal("a recovery of one consumer is accepted")
		}
		testkit.Must(t, replay.Recover(t.Context(), r.config, recovery, note, r.services()...))

		if got := r.ran(); len(got) != len(orders)+len(queued) {
			t.Fatalf("when Recover has returned, these ran: %q", got)
		}
		r.ranOnce(orders, queued, r.process(1))
	})
}

// recoverStock recovers the consumer's database, which is stopped.
func (r *rig) recoverStock() error {
	recovery := replay.Recovery{Restored: []string{"stock"}, Start: func(context.Context) error {
		r.stock.start()
		return nil
	}}

	return replay.Recover(r.t.Context(), r.config, recovery, note, r.services()...)
}

// alsoHandle gives the consumer's service a second topic, whose name sorts first.
func (r *rig) alsoHandle(fn func(ctx context.Context, order string) error) service.Topic[string] {
	topic, first := r.topic, r.stock.handle
	topic.Name = "cancelled-" + topic.Name
	r.stock.handle = func(app *service.App) {
		first(app)
		service.Handle(app, topic, fn, service.Options{})
	}

	return topic
}

func TestRecoverKeepsTheOrderOfSendingAcrossQueues(t *testing.T) {
	r := newRig(t, "sqlite", uncounted)
	cancelled := r.alsoHandle(r.handle)
	r.start()

	var want []string
	for round := range 3 {
		id := fmt.Sprint("cancel-", round)
		want = append(want, r.process(1)[0], id)
		r.orders.shift("sekali_sent.sent_at", time.Second, "1 = 1")
		r.orders.publish(cancelled, id)
		r.awaitClaims(len(want))
		r.orders.shift("sekali_sent.sent_at", time.Second, "1 = 1")
	}
	r.stock.stop()
	r.stock.shift("sekali_consumers.horizon", time.Minute, "1 = 1")
	r.stock.shift("sekali_subscriptions.first_horizon", time.Minute, "1 = 1")
	r.lose(want...)

	testkit.Must(t, r.recoverStock())
	if got := r.ran(); !slices.Equal(got, want) {
		t.Errorf("they ran as %q, want %q", got, want)
	}
}

func TestRecoverReportsAConsumerThatIsNewerThanTheBackup(t *testing.T) {
	r := newRig(t, "sqlite", uncounted)
	cancelled := r.alsoHandle(r.handle)
	r.start().process(1)
	r.orders.publish(cancelled, "cancel")
	r.awaitClaims(2)

	r.stock.stop()
	r.lose("cancel")
	testkit.Exec(t, r.stock.db, "DELETE FROM sekali_consumers WHERE name LIKE '%cancelled%'")
	testkit.Exec(t, r.stock.db, "DELETE FROM sekali_subscriptions WHERE consumer LIKE '%cancelled%'")

	log := new(testkit.Log)
	r.config.Logger = log.Logger()
	if err := r.recoverStock(); err == nil {
		t.Fatal("its lost work is not reported")
	}
	testkit.Says(t, log.String(), "is newer than the backup", "--since TIME")
}

func TestRecoverReportsConflictsThatItCausesInOtherServices(t *testing.T) {
	testkit.FullOnly(t)
	r := newRig(t, "sqlite", uncounted)
	priced := service.Topic[int64]{Name: "priced"}
	var price atomic.Int64
	r.setFail(func(ctx context.Context, _ string) error { return priced.Publish(ctx, r.stock.App, price.Add(1)) })

	report := r.node("report")
	report.handle = func(app *service.App) {
		service.Handle(app, priced, func(context.Context, int64) error { return nil }, service.Options{})
	}
	r.others = append(r.others, report)
	report.start()

	orders := r.start().process(1)
	report.await(countClaims, 1)
	r.stock.stop()
	r.lose(orders...)
	testkit.Exec(t, r.stock.db, "DELETE FROM sekali_sent")

	log := new(testkit.Log)
	r.config.Logger = log.Logger()
	if err := r.recoverStock(); err == nil {
		t.Fatal("the conflict is not reported")
	}
	testkit.Says(t, log.String(), "report has 1 dead letter")
}

// The replayed handler only publishes, and the one that gets its event would call again.
func TestAReplayIsRefusedIfAnyConsumerOfItsServiceMakesCalls(t *testing.T) {
	r := newRig(t, "sqlite", uncounted)
	first := r.stock.handle
	r.stock.handle = func(app *service.App) {
		first(app)
		service.HandleCall(app, service.Topic[string]{Name: "charge"}, service.Topic[any]{},
			func(context.Context, string) (any, error) { return struct{}{}, nil }, calls.Config{}, service.Options{})
	}
	r.lose(r.start().process(1)...)

	_ = r.refuses(replay.Options{}, "its service makes calls", "sekali recover")
}
