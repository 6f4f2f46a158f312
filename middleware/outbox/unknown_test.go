package outbox_test

import (
	"context"
	"database/sql/driver"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/faultdb"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// scripted is a target that first fails with each of its errors, and then confirms.
type scripted struct {
	errs      []error
	confirmed []string // UUIDs
}

func (s *scripted) PublishEach(_ context.Context, _ string, msgs ...*message.Message) []error {
	errs := make([]error, len(msgs))
	for i, msg := range msgs {
		if len(s.errs) > 0 {
			errs[i], s.errs = s.errs[0], s.errs[1:]
		} else {
			s.confirmed = append(s.confirmed, msg.UUID)
		}
	}
	return errs
}

// relayAll returns what a relay gets confirmed within a minute of a synctest bubble.
func (r *faultyRig) relayAll(errs ...error) []string {
	target := &scripted{errs: errs}
	stop := r.relay(target)
	time.Sleep(time.Minute)
	stop()
	return target.confirmed
}

// overdue stores timers whose time has come.
func (r *faultyRig) overdue(uuids ...string) {
	var msgs []*message.Message
	for _, uuid := range uuids {
		msgs = append(msgs, message.NewMessage(uuid, nil))
	}
	testkit.Must(r, r.outbox.In(r.db).PublishAt(time.Now().Add(time.Hour), "timer", "events", msgs...))
	testkit.Exec(r, r.db, "UPDATE sekali_outbox_later SET send_at = 1")
}

func TestAMessageWithoutAConfirmIsNeitherDeletedNorSetAside(t *testing.T) {
	t.Parallel()
	for _, keep := range []time.Duration{0, time.Hour} {
		synctest.Test(t, func(t *testing.T) {
			r := newFaultyRig(t, outbox.Config{KeepSent: keep})
			testkit.Must(t, r.outbox.In(r.db).Publish("events", message.NewMessage("a", nil)))
			got := r.relayAll(broker.Unknown.Errorf("no confirm"), context.DeadlineExceeded, broker.NotSent.Errorf("down"), errFailed)
			same(t, "confirmed", got, []string{"a"})
		})
	}
}

func TestATimerThatComesDueWhileOthersFireIsNotLost(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := newFaultyRig(t, outbox.Config{})
		r.overdue("a", "b")
		testkit.Exec(t, r.db, "UPDATE sekali_outbox_later SET send_at = 1 << 60 WHERE uuid = 'b'",
			"CREATE TRIGGER time_passes AFTER INSERT ON sekali_outbox BEGIN UPDATE sekali_outbox_later SET send_at = 1; END")
		same(t, "confirmed", r.relayAll(), []string{"a", "b"})
	})
}

func TestATimerFiresOnceAfterAnUnknownCommit(t *testing.T) {
	t.Parallel()
	for _, committed := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			r := newFaultyRig(t, outbox.Config{})
			r.overdue("a")
			r.pool.LoseCommit("DELETE FROM sekali_outbox_later", committed)
			same(t, "confirmed", r.relayAll(), []string{"a"})
			r.log.Line(t, faultdb.ErrLost.Error())
		})
	}
}

func TestARelaySendsNothingWhileItsLeaseIsInDoubt(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := newFaultyRig(t, outbox.Config{})
		testkit.Must(t, r.outbox.In(r.db).Publish("events", message.NewMessage("a", nil)))
		r.pool.Set(faultdb.Faults{Commit: func(statements string, tx driver.Tx) error {
			if strings.Contains(statements, "sekali_outbox_relay") {
				return errors.Join(faultdb.ErrLost, tx.Rollback())
			}
			return tx.Commit()
		}})
		same(t, "confirmed", r.relayAll(), nil)
	})
}
