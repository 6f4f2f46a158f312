package dlq_test

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// asNew redrives a letter, and returns the key that it got.
func (r *rig) asNew(l *dlq.Letter) string {
	r.Helper()
	r.redrive(dlq.RedriveConfig{Filter: dlq.Filter{IDs: []int64{l.ID}}, AsNew: true, Note: note, Rate: -1})

	return r.givenKey(r.pub.take()[0])
}

const forgetIdentities = "DELETE FROM sekali_letter_identities"

func TestAsNewGivesTheSameKeyOnlyAfterARestore(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	eachDriver(t, func(r *rig) {
		const forgetHistory = "DELETE FROM sekali_dead_letter_events"
		r.process("k", "first")
		l := r.store(r.died("k", "x"))
		first := r.asNew(l)
		testkit.Exec(r, r.db, forgetHistory, forgetIdentities, "UPDATE sekali_dead_letters SET state = 'waiting', sent_key = '', redrives = 0")
		if again := r.asNew(l); again != first {
			r.Errorf("the letter of the backup gets %q, and had %q", again, first)
		}

		sentAt := func(at string) map[string]any { return map[string]any{wire.HeaderFirstTime: at} }
		kept := r.asNew(r.store(r.died("k", "y", sentAt("2026-01-01T00:00:00.000Z"))))
		testkit.Exec(r, r.db, forgetHistory, forgetIdentities, "DELETE FROM sekali_dead_letters")
		l = r.store(r.died("k", "y", sentAt("2026-01-01T00:00:00.000Z")))
		if again := r.asNew(l); again != kept {
			r.Errorf("the letter of a replayed message gets %q, and had %q", again, kept)
		}

		// As after a redrive under its own key, when it has died again.
		testkit.Exec(r, r.db, "UPDATE sekali_dead_letters SET state = 'waiting', sent_key = ''")
		seen := map[string]bool{first: true, kept: true}
		differs := func(what string, l *dlq.Letter) {
			key := r.asNew(l)
			if seen[key] {
				r.Errorf("%s gets %q again", what, key)
			}
			seen[key] = true
		}
		r.process(kept, "y")
		differs("a deliberate repeat", l)
		differs("another body", r.store(r.died("k", "z", sentAt("2026-01-01T00:00:00.000Z"))))
		testkit.Exec(r, r.db, forgetIdentities, "DELETE FROM sekali_dead_letters") // or the next two are their copies
		differs("a later message", r.store(r.died("k", "y", sentAt("2026-01-02T00:00:00.000Z"))))
		differs("a later message without a time", r.store(r.died("k", "x")))
	})
}

// Otherwise the key that succeeds would depend on the failures before it, which a restore forgets.
func TestALetterThatFailedAsNewKeepsItsKey(t *testing.T) {
	t.Parallel()
	eachDriver(t, func(r *rig) {
		config := dlq.RedriveConfig{Filter: dlq.Filter{Queue: "orders"}, AsNew: true, Note: note, Rate: -1}
		r.process("k", "first")
		r.store(r.died("k", "second"))
		r.redrive(config)
		sent := r.pub.take()[0]
		first := r.givenKey(sent)

		r.store(r.again(sent, first))
		r.redrive(config)
		if again := r.givenKey(r.pub.take()[0]); again != first {
			r.Errorf("it gets %q, and had %q", again, first)
		}
	})
}

// keptByProducer are the headers of a message that a replay can send again.
func keptByProducer() map[string]any {
	return map[string]any{wire.HeaderFirstTime: "2026-01-01T00:00:00.000Z"}
}

func allAsNew() dlq.RedriveConfig {
	return dlq.RedriveConfig{Filter: dlq.Filter{Queue: "orders"}, AsNew: true, Note: note, Rate: -1, Lease: time.Second}
}

// After a restore, the operator knows that the letter needs an edit, and leaves out the redrive that failed.
func TestAnEditDoesNotChangeTheNewKey(t *testing.T) {
	t.Parallel()
	eachDriver(t, func(r *rig) {
		r.process("k", "first")
		first := r.asNew(r.store(r.died("k", "wrong", keptByProducer())))
		testkit.Exec(r, r.db, "DELETE FROM sekali_dead_letter_events", forgetIdentities, "DELETE FROM sekali_dead_letters")

		l := r.store(r.died("k", "wrong", keptByProducer()))
		for _, body := range []string{"still wrong", "right"} {
			_, err := r.letters.Edit(r.Context(), dlq.Filter{IDs: []int64{l.ID}}, dlq.Edit{Body: []byte(body)}, note)
			r.must(err)
		}
		if again := r.asNew(l); again != first {
			r.Errorf("it gets %q, and had %q", again, first)
		}
	})
}

func TestAsNewKeepsAnUnusedKeyThatAResendWouldUse(t *testing.T) {
	t.Parallel()
	eachDriver(t, func(r *rig) {
		r.process("used", "first")
		r.store(r.died("a", "failed", keptByProducer()))
		r.store(r.died("b", "unknown", keptByProducer(), map[string]any{wire.HeaderClaimedAt: nil}))
		r.store(r.died("c", "not kept"))
		r.store(r.died("used", "conflict", keptByProducer()))
		r.redrive(allAsNew())

		wantsKey := map[string]bool{"failed": false, "unknown": false, "not kept": false, "conflict": true}
		sent := r.pub.take()
		if len(sent) != len(wantsKey) {
			r.Fatalf("%d letters were sent", len(sent))
		}
		for _, m := range sent {
			if given := m.Metadata[wire.HeaderKey]; (given != "") != wantsKey[string(m.Payload)] {
				r.Errorf("%q was sent under %q", m.Payload, given)
			}
		}
	})
}

func TestAnInterruptedRedriveUnderAKeptKeyRunsOnce(t *testing.T) {
	t.Parallel()
	eachDriver(t, func(r *rig) {
		r.process("k", "first")
		r.store(r.died("k", "second"))
		r.redrive(allAsNew())
		sent := r.pub.take()[0]
		r.store(r.again(sent, r.givenKey(sent)))
		r.store(r.died("own", "x", keptByProducer()))

		var confirms atomic.Bool
		r.pub.answer = func(string, *message.Message) error {
			if confirms.Load() {
				return nil
			}
			return errLost
		}
		r.unconfirmed(allAsNew())
		r.process(r.givenKey(sent), "second")
		r.process("own", "x")

		confirms.Store(true)
		if run := r.redrive(allAsNew()); run.Sent != 0 || run.Resolved != 2 {
			r.Errorf("both were processed, and the next run has %+v", run.Counts)
		}
	})
}

func TestAsNewKeepsTheKeyUnderWhichACopyIsQueued(t *testing.T) {
	t.Parallel()
	eachDriver(t, func(r *rig) {
		r.store(r.died("k", "x"))
		r.redrive(all())
		r.pub.take()

		r.store(r.died("k", "x"))
		r.redrive(allAsNew())
		if sent := r.pub.take(); len(sent) != 1 || sent[0].Metadata[wire.HeaderKey] != "" {
			r.Errorf("want one message under its own key, got %v", sent)
		}
	})
}

// Under a new key, the second letter would leave the key to its own resend if the first fails again.
func TestTheSecondLetterOfAnUnusedKeyGetsANewOneOnlyAfterTheFirst(t *testing.T) {
	t.Parallel()
	eachDriver(t, func(r *rig) {
		r.store(r.died("k", "lamp"))
		desk := r.store(r.died("k", "desk"))
		r.sendsNothingAsNew(desk, dlq.Waiting)

		r.redrive(allAsNew())
		if sent := r.pub.take(); len(sent) != 1 || string(sent[0].Payload) != "lamp" || sent[0].Metadata[wire.HeaderKey] != "" {
			r.Fatalf("want only the lamp, under its own key, got %v", sent)
		}
		r.sendsNothingAsNew(desk, dlq.Waiting)

		r.process("k", "lamp")
		r.asNew(desk)
	})
}
