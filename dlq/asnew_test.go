package dlq_test

import (
	"testing"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testkit"
	"github.com/sekali-mq/sekali/internal/wire"
)

// asNew redrives a letter, and returns the key that it got.
func (r *rig) asNew(l *dlq.Letter) string {
	r.Helper()
	r.redrive(dlq.RedriveConfig{Filter: dlq.Filter{IDs: []int64{l.ID}}, AsNew: true, Note: note, Rate: -1})

	return r.givenKey(r.pub.take()[0])
}

func TestAsNewGivesTheSameKeyOnlyAfterARestore(t *testing.T) {
	t.Parallel()
	eachDriver(t, func(r *rig) {
		const forgetHistory = "DELETE FROM sekali_dead_letter_events"
		l := r.store(r.died("k", "x"))
		first := r.asNew(l)
		testkit.Exec(r, r.db, forgetHistory, "UPDATE sekali_dead_letters SET state = 'waiting', sent_key = '', redrives = 0")
		if again := r.asNew(l); again != first {
			r.Errorf("the letter of the backup gets %q, and had %q", again, first)
		}

		sentAt := func(at string) map[string]any { return map[string]any{wire.HeaderFirstTime: at} }
		kept := r.asNew(r.store(r.died("k", "y", sentAt("2026-01-01T00:00:00.000Z"))))
		testkit.Exec(r, r.db, forgetHistory, "DELETE FROM sekali_dead_letters")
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
		differs("a second redrive", l)
		differs("another body", r.store(r.died("k", "z", sentAt("2026-01-01T00:00:00.000Z"))))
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
