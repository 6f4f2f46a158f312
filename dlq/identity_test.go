package dlq_test

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/retention"
	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
	"github.com/sekali-mq/sekali/internal/storage/format/registryrow"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func byID(l *dlq.Letter) dlq.Filter { return dlq.Filter{IDs: []int64{l.ID}} }

func (r *rig) change(l *dlq.Letter, e dlq.Edit) *dlq.Letter {
	r.Helper()
	_, err := r.letters.Edit(r.Context(), byID(l), e, note)
	r.must(err)

	return l
}

// processEdited lets "wrong" die under a key, and processes it as "right".
func (r *rig) processEdited(key string, conflicts bool) *dlq.Letter {
	r.Helper()
	l := r.change(r.store(r.died(key, "wrong")), dlq.Edit{Body: []byte("right")})
	if conflicts {
		r.process(key, "other")
		key = r.asNew(l)
	} else {
		r.redrive(dlq.RedriveConfig{Filter: byID(l), Rate: -1})
		r.pub.take()
	}
	r.process(key, "right")

	return l
}

// wantCopy resends a message, and requires that it is resolved as a copy of first.
func (r *rig) wantCopy(msg *message.Message, first *dlq.Letter) {
	r.Helper()
	resent := r.store(msg)
	if j := r.judge(resent.ID); j.Verdict != dlq.Processed || j.FirstLetter != first.ID {
		r.Errorf("the copy of letter %d is %s: %s", first.ID, j.Verdict, j.Why)
	}
	r.sendsNothingAsNew(resent, dlq.Resolved)
}

// awaitTick returns when all stored times are in the past. SQLite counts milliseconds.
func (r *rig) awaitTick() {
	for begin := r.clock(); !r.clock().After(begin.Add(time.Millisecond)); {
		continue
	}
}

func (r *rig) repeats(c dlq.RedriveConfig) []int64 {
	r.Helper()
	plan, err := r.letters.Plan(r.Context(), c)
	r.must(err)

	return plan.Repeats
}

func TestTheResendOfAnEditedLetterIsItsCopy(t *testing.T) {
	t.Parallel()
	eachDriver(t, func(r *rig) {
		for i := range 4 {
			key := fmt.Sprint(i)
			first := r.processEdited(key, i%2 == 1)
			if byOlderRelease := i >= 2; byOlderRelease {
				testkit.Exec(r, r.db, forgetIdentities)
			}
			r.wantCopy(r.died(key, "wrong"), first)
			if i == 3 {
				r.wantCopy(r.died(key, "right"), first)
			}

			_, err := private.Of(r.letters).Erase(r.Context(), key, note)
			r.must(err)
			r.wantCopy(r.died(key, "wrong"), first)
			r.verdict(r.store(r.died(key, "third")).ID, dlq.Conflict, "other content")
		}
	})
}

func TestAnIdentityLastsAsLongAsItsClaim(t *testing.T) {
	t.Parallel()
	each(t, func(r *rig) {
		left := func(c retention.Config) (claims, identities int) {
			r.awaitTick()
			c.Letters = time.Nanosecond
			_, err := private.Of(r.letters).Retain(r.Context(), c)
			r.must(err)
			r.must(r.db.QueryRow("SELECT (SELECT count(*) FROM processed_messages), "+
				"(SELECT count(*) FROM sekali_letter_identities)").Scan(&claims, &identities))

			return claims, identities
		}

		first := r.processEdited("k", true)
		testkit.Exec(r, r.db, r.of.aged+" WHERE message_key = 'k'")
		left(retention.Config{}) // resolves the letter
		if claims, identities := left(retention.Config{}); claims != 2 || identities != 1 || r.count(byID(first)) != 0 {
			r.Fatalf("%d claims and %d identities are left: without the first claim, a resend would run", claims, identities)
		}

		r.store(r.died("k", "wrong"))
		left(retention.Config{Claims: time.Nanosecond}) // the open copy keeps its proof
		r.wantCopy(r.died("k", "wrong"), first)

		if claims, identities := left(retention.Config{Claims: time.Nanosecond}); claims+identities != 0 {
			r.Errorf("%d claims and %d identities are left", claims, identities)
		}
	})
}

func TestCopiesAreComparedAsTheInboxDoes(t *testing.T) {
	t.Parallel()
	r := newRig(t, databases[3], dlq.Config{})
	r.process("k", "other")
	first := r.store(r.died("k", `{"a":1,"b":2}`, map[string]any{"type": "paid"}))
	reformatted := r.store(r.died("k", `{"b":2, "a":1}`, map[string]any{"type": "paid"}))
	r.store(r.died("k", `{"a":1,"b":2}`, map[string]any{"type": "refunded"}))
	custom := map[string]any{wire.HeaderFingerprint: fmt.Sprintf("%x", inbox.Fingerprint([]byte("order 7")))}
	stamped := r.store(r.died("k", "order 7 at noon", custom))

	if run := r.redrive(allAsNew()); run.Sent != 3 || r.judge(reformatted.ID).FirstLetter != first.ID {
		t.Fatalf("want all but letter %d to be sent, got %+v", reformatted.ID, run.Counts)
	}
	r.process(r.givenKey(r.pub.take()[2]), "order 7")
	r.wantCopy(r.died("k", "order 7 at night", custom), stamped)
}

func TestAnEditedKeyIsNamedUntilTheLetterIsProcessed(t *testing.T) {
	t.Parallel()
	r := newRig(t, databases[3], dlq.Config{})
	first := r.change(r.store(r.died("typo", "x")), dlq.Edit{Headers: map[string]string{"event_id": "right"}})
	accept := dlq.RedriveConfig{Filter: byID(first), AcceptUnknown: true, Note: note, Rate: -1}
	if j := r.judge(first.ID); j.EarlierKey != "typo" || len(r.repeats(accept)) != 1 {
		t.Errorf("nothing warns of the unclaimed key: %+v", j)
	}
	r.redrive(accept)
	r.pub.take()

	r.sendsNothingAsNew(r.store(r.died("typo", "x")), dlq.Waiting)
	r.process("right", "x")
	r.wantCopy(r.died("typo", "x"), first)
}

func TestTheResendOfALetterThatGotItsKeyByAnEditIsNamed(t *testing.T) {
	t.Parallel()
	each(t, func(r *rig) {
		accept := dlq.RedriveConfig{Filter: dlq.Filter{All: true}, AcceptUnknown: true, Note: note, Rate: -1}
		first := r.change(r.store(r.died("", "x")), dlq.Edit{Headers: map[string]string{"event_id": "1"}})
		r.redrive(accept)
		r.process("1", "x")

		r.store(r.died("", "other"))
		resent := r.store(r.died("", "x"))
		r.verdict(resent.ID, dlq.Unknown, fmt.Sprintf("copy of letter %d", first.ID))
		if got := r.repeats(accept); !slices.Equal(got, []int64{resent.ID}) {
			r.Errorf("the plan names %v", got)
		}

		r.change(resent, dlq.Edit{Headers: map[string]string{"event_id": "2"}}) // it is another event
		r.redrive(accept)
		r.verdict(resent.ID, dlq.Unknown, "no claim")
	})
}

func TestACorrectedConflictTakesTheKeyOfItsFailedCopy(t *testing.T) {
	t.Parallel()
	r := newRig(t, databases[3], dlq.Config{})
	r.process("k", "other")
	corrected := r.change(r.store(r.died("k", "wrong")), dlq.Edit{Body: []byte("right")})
	resent := r.store(r.died("k", "wrong"))
	r.redrive(dlq.RedriveConfig{Filter: byID(resent), AsNew: true, Note: note, Rate: -1})
	sent := r.pub.take()[0]
	r.store(r.again(sent, r.givenKey(sent)))

	if key := r.asNew(corrected); key != r.givenKey(sent) {
		t.Errorf("the two letters have the keys %q and %q", key, r.givenKey(sent))
	}
	r.process(r.givenKey(sent), "right")
	r.sendsNothingAsNew(resent, dlq.Resolved)
}

func TestACorrectedCopyGoesUnderTheLatestKeyOfItsEvent(t *testing.T) {
	t.Parallel()
	r := newRig(t, databases[3], dlq.Config{})
	first := r.change(r.store(r.died("typo", "wrong")), dlq.Edit{Headers: map[string]string{"event_id": "right"}})
	r.redrive(dlq.RedriveConfig{Filter: byID(first), AcceptUnknown: true, Note: note, Rate: -1})

	r.change(r.store(r.died("typo", "wrong")), dlq.Edit{Body: []byte("corrected")})
	r.redrive(all())
	if key := r.pub.take()[1].Metadata[wire.HeaderKey]; key != wire.GivenKey(queue, "right") {
		t.Errorf("it was sent under %q, so both letters can take effect", key)
	}
}

func TestAnEditThatWasNeverSentLeavesNoIdentity(t *testing.T) {
	t.Parallel()
	r := newRig(t, databases[3], dlq.Config{})
	first := r.store(r.died("k", "x"))
	r.redrive(all())
	r.store(r.again(r.pub.take()[0], "k"))
	r.change(first, dlq.Edit{Headers: map[string]string{"event_id": "other"}})
	_, err := private.Of(r.letters).Erase(t.Context(), "k", note)
	r.must(err)

	r.store(r.died("k", "x"))
	r.redrive(all())
	if key := r.pub.take()[0].Metadata[wire.HeaderKey]; key != "" {
		t.Errorf("it was sent under %q, so a resend takes effect again", key)
	}
}

func TestAnEarlierClaimDoesNotResolveADeliberateRepeat(t *testing.T) {
	t.Parallel()
	r := newRig(t, databases[3], dlq.Config{})
	r.process("k", "x")
	l := r.store(r.died("k", "x"))
	r.redrive(allAsNew())
	sent := r.pub.take()[0]
	r.store(r.again(sent, r.givenKey(sent)))

	r.change(l, dlq.Edit{Body: []byte("corrected")})
	r.verdict(l.ID, dlq.New, "no claim")
}

func TestAsNewNamesWhatItRepeats(t *testing.T) {
	t.Parallel()
	r := newRig(t, databases[3], dlq.Config{})
	rule := registryrow.KeyRule{Rule: inbox.DefaultKey.String(), MakesCalls: true}
	testkit.Exec(r, r.db, "UPDATE sekali_consumers SET key_rule = '"+rule.String()+"'")
	r.process("k", "processed")

	r.store(r.died("k", "conflict"), r.died("declined", "declined"))
	want := []int64{
		r.store(r.died("k", "processed")).ID,
		r.store(r.died("k", "republished", map[string]any{wire.HeaderRepeated: "1"})).ID,
		r.store(r.died("uncertain", "uncertain", map[string]any{wire.HeaderReason: errortext.Uncertain})).ID,
	}
	if got := r.repeats(allAsNew()); !slices.Equal(got, want) {
		t.Errorf("the plan names %v, want %v", got, want)
	}

	if run := r.redrive(allAsNew()); run.Sent != 5 {
		t.Errorf("%+v", run.Counts)
	}
	for _, m := range r.pub.take() {
		if given := m.Metadata[wire.HeaderKey]; (given == "") != (string(m.Payload) == "declined") {
			t.Errorf("%s was sent under %q", m.Payload, given)
		}
	}
}

func TestAsNewDoesNotRepeatWhatWasProcessedAfterItsPlan(t *testing.T) {
	t.Parallel()
	r := newRig(t, databases[3], dlq.Config{})
	r.store(r.died("a", "x"), r.died("b", "x"))
	c := allAsNew()
	c.Batch = 1
	r.pub.after = func(string, *message.Message) {
		r.awaitTick()
		r.process("b", "x")
	}

	if run := r.redrive(c); run.Sent != 1 || run.Resolved != 1 {
		t.Errorf("%+v", run.Counts)
	}
}

func TestTheRateHoldsAfterAnOutage(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, databases[3], dlq.Config{})
		r.fill(30)
		back := time.Now().Add(10 * time.Second)
		var confirmed []time.Time
		r.pub.answer = func(string, *message.Message) error {
			if time.Now().Before(back) {
				return errUnsent
			}
			confirmed = append(confirmed, time.Now())

			return nil
		}

		r.redrive(dlq.RedriveConfig{Filter: dlq.Filter{All: true}, Rate: 10})
		if took := confirmed[29].Sub(confirmed[0]); took < 2500*time.Millisecond || took > 3*time.Second {
			t.Errorf("30 letters at 10 a second took %s on the simulated clock", took)
		}
	})
}
