//go:build long

package replay_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq/replay"
	"github.com/sekali-mq/sekali/internal/ops/restore/procedure"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

const countLetters = "SELECT count(*) FROM sekali_dead_letters"

// recoverUpToLetters recovers, and accepts that dead letters are left.
func (r *rig) recoverUpToLetters(recovery replay.Recovery) string {
	r.t.Helper()
	log, err := r.recoverLogged(recovery)
	if !errors.Is(err, procedure.ErrUnfinished) {
		testkit.Must(r.t, err)
	}

	return log
}

func TestALostConflictIsADeadLetterAgain(t *testing.T) {
	for _, loss := range []string{"restore", "restore, and the first has expired", "broker"} {
		t.Run(loss, func(t *testing.T) {
			onEach(t, uncounted, func(t *testing.T, r *rig) { recoverAConflict(t, r, loss) })
		})
	}
}

func recoverAConflict(t *testing.T, r *rig, loss string) {
	r.start().send(`"first"`, "event_id", "x")
	r.send(`"same"`, "event_id", "y")
	r.awaitClaims(2)
	r.pass(time.Minute)
	r.send(`"same"`, "event_id", "y")
	r.send(`"second"`, "event_id", "x")
	r.stock.await(countLetters, 1)

	recovery, again := replay.Recovery{LostBroker: true}, "2 messages again"
	if loss != "broker" {
		r.stock.stop()
		recovery = replay.Recovery{Restored: []string{"stock"}, Start: r.startStock}
	}
	if loss == "restore, and the first has expired" {
		testkit.Exec(t, r.orders.db, "DELETE FROM sekali_sent WHERE event_id = 'x' AND id < 3")
		again = "1 message again"
	}
	testkit.Exec(t, r.stock.db, "DELETE FROM sekali_dead_letter_events", "DELETE FROM sekali_dead_letters")
	r.pass(time.Minute)

	testkit.Says(t, r.recoverUpToLetters(recovery), again, "--verdict conflict")
	r.stock.await(countLetters, 1)
	r.ranOnce([]string{"first", "same"})
}

func TestALostCorrectionOfADeadLetterRuns(t *testing.T) {
	r := newRig(t, "sqlite", uncounted)
	r.setFail(func(_ context.Context, order string) error {
		if order == "wrong" {
			return inbox.Permanent(errors.New("no such item"))
		}
		return nil
	})
	r.start().send(`"wrong"`, "event_id", "x")
	r.stock.await(countLetters, 1)
	r.stock.stop()
	r.pass(time.Minute)

	r.stock.start()
	r.send(`"right"`, "event_id", "x")
	r.awaitClaims(1)
	r.stock.stop()
	r.lose("x", "right")
	testkit.Exec(t, r.stock.db, "UPDATE sekali_dead_letters SET state = 'waiting'")
	r.pass(time.Minute)

	testkit.Says(t, r.recoverUpToLetters(replay.Recovery{Restored: []string{"stock"}, Start: r.startStock}), "1 message again")
	r.awaitClaims(1)
	r.ranOnce([]string{"right"})
}

func TestTheEarlierContentOfAKeyWinsAgainAfterARestore(t *testing.T) {
	onEach(t, onRabbitMQ, func(t *testing.T, r *rig) {
		t.Helper()
		const conflicts = 15
		r.start()
		var keys []string
		for i := range conflicts {
			key := fmt.Sprint("order-", i)
			keys = append(keys, key)
			r.send(`"`+key+`"`, "event_id", key)
			r.awaitClaims(i + 1)
			r.send(`"second"`, "event_id", key)
			r.send(`"third"`, "event_id", key)
		}
		r.stock.await(countLetters, 2*conflicts)

		r.stock.stop()
		r.lose(keys...)
		testkit.Exec(t, r.stock.db, "DELETE FROM sekali_dead_letter_events", "DELETE FROM sekali_dead_letters")
		r.pass(time.Minute)

		r.recoverUpToLetters(replay.Recovery{Restored: []string{"stock"}, Start: r.startStock})
		r.stock.await(countLetters, 2*conflicts)
		r.ranOnce(keys)
	})
}
