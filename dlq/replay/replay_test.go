package replay_test

import (
	"context"
	"errors"
	"regexp"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq/replay"
	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
	replayer "github.com/sekali-mq/sekali/internal/ops/restore/replay"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

func TestSchemaIsWhatMigrateCreates(t *testing.T) {
	t.Parallel()
	db := testkit.PoolOf(t, 1, "sqlite", ":memory:")
	text, err := replay.Schema("sqlite")
	testkit.Must(t, err)
	testkit.Exec(t, db, text)
	testkit.Must(t, replay.Migrate(t.Context(), db))

	if _, err := replay.Schema("oracle"); err == nil {
		t.Error("an unknown dialect has a schema")
	}
}

func TestAPurgedPeriodIsRefused(t *testing.T) {
	onEach(t, uncounted, func(t *testing.T, r *rig) {
		t.Helper()
		r.start()
		purged := r.process(3)
		r.pass(72 * time.Hour)
		lost := r.process(2)
		if done, err := r.stock.Inbox().Purge(t.Context(), r.consumer(), inbox.PurgeOptions{Keep: 48 * time.Hour, Note: note}); done.Deleted != 3 {
			t.Fatalf("%+v, %v", done, err)
		}
		r.lose(lost...)
		r.replays(replay.Options{DryRun: true}, 2)

		r.config.Since = time.Now().Add(-100 * time.Hour)
		r.lists(nil, 5, "3 messages may have been processed")
		err := r.refuses(replay.Options{Intact: true}, "3 messages may run twice", "--force")
		r.replays(replay.Options{DryRun: true, Force: true}, 5)

		r.config.Since, err = time.Parse(time.RFC3339, regexp.MustCompile(`--since (\S+),`).FindStringSubmatch(err.Error())[1])
		testkit.Must(t, err)
		r.replays(replay.Options{}, 2)
		r.ranOnce(purged, lost)
	})
}

func TestAConsumerThatRanWithoutTheSettingNeedsADeclaration(t *testing.T) {
	for name, on := range testkit.Size(map[string]func(*testing.T) connect{"memory": uncounted},
		map[string]func(*testing.T) connect{"memory": uncounted, "RabbitMQ": onRabbitMQ, "ActiveMQ": onActiveMQ}) {
		t.Run(name, func(t *testing.T) {
			r := newRig(t, "sqlite", on)
			r.stock.config.KeepSent = 0
			r.start()
			first := r.process(2)
			r.lose(first...)

			// It has no subscription, so the messages go to its broker.
			r.config.Consumer = r.consumer()
			r.refuses(replay.Options{}, "--topic")
			r.config.Topics = []string{r.topic.Name}
			r.refuses(replay.Options{}, "new IDs", "--intact", "--force")
			b := r.config.Broker
			r.config.Broker = nil
			advice := "give the URL"
			if name == "memory" { // it has no URL
				advice = "does not have KeepSent"
			}
			r.refuses(replay.Options{Intact: true}, advice)
			r.config.Broker = b
			r.replays(replay.Options{Intact: true}, 2)
			r.awaitClaims(2)
			r.ranOnce(first)

			r.stock.stop()
			r.stock.config.KeepSent = service.Day
			r.stock.start()
			second := r.process(1)
			r.lose(second...)
			r.replays(replay.Options{DryRun: true}, 1)
			r.lose(first[0])
			r.refuses(replay.Options{}, "1 message without KeepSent")
			r.replays(replay.Options{Force: true}, 2)
			r.awaitClaims(3)
			r.ranOnce(first, second)

			r.lose(second...)
			r.change(inbox.Change{Mode: new(inbox.Observe)})
			r.refuses(replay.Options{Intact: true, Force: true}, "mode observe")
		})
	}
}

// calling makes stock a consumer that makes calls.
func (r *rig) calling() {
	answers := service.Topic[string]{Name: r.topic.Name + "-answers"}
	r.stock.handle = func(app *service.App) {
		service.HandleCall(app, r.topic, answers, func(ctx context.Context, order string) (string, error) {
			return order, r.handle(ctx, order)
		}, calls.Config{}, service.Options{})
	}
}

func (r *rig) restore(phase recovery.Phase) {
	r.t.Helper()
	store, err := outboxlink.Of(r.stock.Outbox()).Recovery.Store(r.t.Context())
	testkit.Must(r.t, err)
	testkit.Must(r.t, store.DB.Write(r.t.Context(), func(q *sqldb.Tx) error {
		if phase == recovery.Hold {
			store.BeginRestore(q, time.Time{})
		} else {
			store.SetPhase(q, store.RestoreIn(q).ID, phase)
		}
		return nil
	}))
}

func TestCallsNeedARecordedRestoreOrADeclaration(t *testing.T) {
	testkit.FullOnly(t)
	r := newRig(t, "sqlite", uncounted)
	r.calling()
	r.start()
	r.lose(r.process(2)...)
	r.stock.stop()
	dry := replay.Options{DryRun: true}

	r.refuses(replay.Options{Force: true}, "its service makes calls", "--intact", "sekali recover")
	r.replays(replay.Options{DryRun: true, Intact: true}, 2)

	r.restore(recovery.Hold)
	r.refuses(replay.Options{}, "phase hold")
	r.place(1)
	r.restore(recovery.Replay)
	r.refuses(replay.Options{Intact: true}, "not intact")
	r.replays(dry, 3)

	r.restore(recovery.Done)
	r.refuses(replay.Options{}, "those of 1 message")
}

// Not even one that makes calls, and has live traffic.
func TestANewConsumerIsFilledWithoutAnOverride(t *testing.T) {
	testkit.FullOnly(t)
	r := newRig(t, "postgres", uncounted)
	mail := r.node("mail")
	mail.handle = func(app *service.App) {
		service.Handle(app, r.topic, func(context.Context, string) error { return nil }, service.Options{})
	}
	mail.start()
	r.orders.start()
	history := r.place(3)

	r.calling()
	r.stock.start()
	release := r.blocks(func(order string) bool { return order == "order-00004" })
	live := r.place(1)
	r.lists(nil, 1, "3 messages sent before its first registration")

	r.config.Since = time.Now().Add(-time.Hour)
	r.replays(replay.Options{}, 3)
	release()
	r.ranOnce(history, live)
}

func TestAReplayedMessageThatFailsIsRetrying(t *testing.T) {
	testkit.FullOnly(t)
	r := newRig(t, "postgres", uncounted).start()
	lost := r.process(3)
	r.lose(lost...)
	r.stock.stop()

	sys := system.New(nil, 0)
	for _, n := range []*node{r.orders, r.stock} {
		sys.AddDatabase(system.Stores{Name: n.name, Inbox: n.Inbox(), Outbox: n.Outbox()})
	}
	done, err := replayer.Run(t.Context(), sys, reconcile.Selection{Database: "stock"}, replayer.Config{Note: note})
	testkit.Must(t, err)
	if done.Consumers[0].Stopped == "" {
		t.Errorf("it does not say that the consumer is stopped: %+v", done)
	}

	r.setFail(func(_ context.Context, order string) error {
		return map[string]error{lost[1]: errors.New("later")}[order]
	})
	r.place(1)
	r.stock.start()
	r.stock.await("SELECT count(*) FROM sekali_receipts", 1)
	r.awaitClaims(3)
	newest, err := reconcile.Run(t.Context(), sys, reconcile.Selection{Newest: 3}, nil)
	if want := (reconcile.Tally{Sent: 3, Processed: 2, Retrying: 1}); err != nil || newest.Total() != want {
		t.Errorf("the newest are %+v, want %+v: %v", newest.Total(), want, err)
	}
}
