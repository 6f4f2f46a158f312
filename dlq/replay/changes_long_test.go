//go:build long

package replay_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq/replay"
	"github.com/sekali-mq/sekali/internal/ops/restore/procedure"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

// recoverWith recovers the consumer's database, and returns the log with the error.
func (r *rig) recoverWith(recovery replay.Recovery) (string, error) {
	recovery.Restored = []string{"stock"}
	log, err := r.recoverLogged(recovery)
	if err != nil {
		return log + err.Error(), err
	}

	return log, nil
}

// recoverLogged recovers, and returns the log.
func (r *rig) recoverLogged(recovery replay.Recovery) (string, error) {
	log := new(testkit.Log)
	config := r.config
	config.Logger = log.Logger()
	err := replay.Recover(r.t.Context(), config, recovery, note, r.services()...)

	return log.String(), err
}

// stops fails unless the recovery is left to an operator.
func (r *rig) stops(recovery replay.Recovery, words ...string) {
	r.t.Helper()
	said, err := r.recoverWith(recovery)
	if !errors.Is(err, procedure.ErrUnfinished) {
		r.t.Fatalf("the recovery does not stop: %s", said)
	}
	testkit.Says(r.t, said, words...)
}

func (r *rig) recovers(recovery replay.Recovery) {
	r.t.Helper()
	if said, err := r.recoverWith(recovery); err != nil {
		r.t.Fatal(said)
	}
}

func (r *rig) startStock(context.Context) error {
	r.stock.start()
	return nil
}

// moment returns a time between what has happened and what will, by any database's clock.
func (r *rig) moment() time.Time {
	r.pass(2 * time.Second)
	return time.Now().Add(-time.Second)
}

// listener starts a service that reads a topic, and that the recovery is not given.
func (r *rig) listener(topic service.Topic[string]) *node {
	n := r.node("mail")
	n.handle = func(app *service.App) {
		service.Handle(app, topic, func(context.Context, string) error { return nil }, service.Options{})
	}
	n.start()

	return n
}

func TestLostWorkIsRepeatedUnderTheKeyRuleOfItsTime(t *testing.T) {
	for name, late := range map[string]bool{"accepted before": false, "accepted while it waits": true} {
		t.Run(name, func(t *testing.T) {
			onEach(t, uncounted, func(t *testing.T, r *rig) { recoverAcrossKeyRules(t, r, late) })
		})
	}
}

func recoverAcrossKeyRules(t *testing.T, r *rig, late bool) {
	const sent = "SELECT count(*) FROM sekali_sent"
	shipped := service.Topic[string]{Name: "shipped"}
	r.listener(shipped)
	r.setFail(func(ctx context.Context, order string) error { return shipped.Publish(ctx, r.stock.App, order) })
	r.options.Key = "header:event_id"
	kept, old := r.start().process(1), r.process(2)
	r.stock.await(sent, 3)
	r.stock.stop()

	changed := r.moment()
	r.options.Key = "message-id"
	r.change(inbox.Change{KeyRule: &r.options.Key})
	r.stock.start()
	newer := r.process(2)
	r.stock.await(sent, 5)
	r.stock.stop()

	r.lose(slices.Concat(old, newer)...)
	testkit.Exec(t, r.stock.db, "DELETE FROM processed_messages WHERE message_key <> '"+kept[0]+"'",
		"UPDATE sekali_consumers SET key_rule = 'header:event_id'", "DELETE FROM sekali_actions")

	recovery := replay.Recovery{Start: r.startStock}
	if late {
		r.stops(replay.Recovery{Start: func(ctx context.Context) error {
			r.change(inbox.Change{KeyRule: &r.options.Key})
			return r.startStock(ctx)
		}}, "--key-rule-changed", "stay held")
		recovery.Start = nil
	} else {
		r.change(inbox.Change{KeyRule: &r.options.Key})
		r.stops(recovery, "4 messages", "--key-rule-changed")
	}

	recovery.KeyRuleChanges = map[string][]time.Time{r.consumer(): {changed}}
	r.recovers(recovery)
	r.ranOnce(kept, old, newer)
	r.lists(nil, 0)
	r.stock.await(sent, 9)
	if n := testkit.Count(t, r.stock.db, "SELECT count(DISTINCT event_id) FROM sekali_sent"); n != 5 {
		t.Errorf("5 events have %d IDs", n)
	}
}

func TestAWrongTimeOfAKeyRuleIsHarmlessOrReported(t *testing.T) {
	r := newRig(t, "sqlite", uncounted)
	r.options.Key = "header:event_id"
	kept, lost := r.start().process(1), r.process(1)
	r.stock.stop()
	r.lose(lost...)
	queued := r.place(1)
	tooLate := r.moment()
	r.options.Key = "message-id"
	r.change(inbox.Change{KeyRule: &r.options.Key})

	tooEarly := map[string][]time.Time{r.consumer(): {tooLate.Add(-time.Hour)}}
	said, err := r.recoverWith(replay.Recovery{DryRun: true, KeyRuleChanges: tooEarly})
	testkit.Must(t, err)
	testkit.Says(t, said, "lacks 2 messages")

	_, _ = r.recoverWith(replay.Recovery{Start: r.startStock, KeyRuleChanges: map[string][]time.Time{r.consumer(): {tooLate}}})
	r.ranOnce(kept, lost, queued, queued)
	r.awaitClaims(4)
	r.stops(replay.Recovery{}, "1 message ran under both key rules")
}

func TestAHorizonAfterTheBackupHidesNoLostMessage(t *testing.T) {
	r := newRig(t, "sqlite", uncounted).start()
	purged := r.process(1)
	backup := r.moment()
	lost := r.process(2)
	r.stock.stop()
	r.lose(slices.Concat(purged, lost)...)
	r.change(inbox.Change{Horizon: new(time.Now())})

	r.stops(replay.Recovery{Start: r.startStock, Force: true}, "3 messages", "--backup-at")
	r.stops(replay.Recovery{Start: r.startStock, BackupAt: backup}, "2 messages", "--force")
	r.recovers(replay.Recovery{Start: r.startStock, BackupAt: backup, Force: true})
	r.ranOnce(lost)
}

func TestARecoveryStopsForTheMessagesOfAFormerQueue(t *testing.T) {
	r := newRig(t, "sqlite", uncounted)
	r.stock.config.Router.Stack.Consumer = "stock"
	kept, lost := r.start().process(1), r.process(2)
	r.stock.stop()
	r.lose(lost...)

	former := r.topic.Name
	r.topic.Name += ".v2"
	row, _, err := r.stock.Inbox().Consumer(t.Context(), "stock")
	testkit.Must(t, err)
	r.change(inbox.Change{Queue: new(strings.Replace(row.Queue, former, r.topic.Name, 1))})
	r.listener(r.topic)
	newer := r.place(1)

	r.stops(replay.Recovery{Start: r.startStock}, "lacks 2 messages of", "sekali replay stock --topic="+former, "stay held")
	usual := r.config
	r.config.Consumer, r.config.Topics, r.config.From = "stock", []string{former}, []string{"orders"}
	r.replays(replay.Options{}, 2)
	r.awaitClaims(3)

	r.config = usual
	r.recovers(replay.Recovery{})
	r.ranOnce(kept, lost, newer)
}

// The version of the backup runs, so nothing shows that the consumer had moved.
func TestARecoveryReportsTopicsWithoutAConsumer(t *testing.T) {
	r := newRig(t, "sqlite", uncounted).start()
	r.process(1)
	moved := service.Topic[string]{Name: "placed.v2"}
	r.listener(moved)
	r.orders.publish(moved, "moved")
	r.stock.stop()

	r.stops(replay.Recovery{Start: r.startStock}, "No known consumer reads", "placed.v2", "--skip unread")
	r.recovers(replay.Recovery{Skip: []string{"unread"}})
}
