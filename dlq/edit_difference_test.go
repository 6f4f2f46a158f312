package dlq_test

import (
	"bytes"
	"testing"

	"github.com/sekali-mq/sekali/dlq"
)

func TestAnEditKeepsTheStateOfALetter(t *testing.T) {
	t.Parallel()
	each(t, func(r *rig) {
		parked := r.store(r.died("parked", "wrong"))
		discarded := r.store(r.died("discarded", "wrong"))
		_, err := r.letters.Park(r.Context(), byID(parked), note)
		r.must(err)
		_, err = r.letters.Discard(r.Context(), byID(discarded), note)
		r.must(err)

		for state, l := range map[dlq.State]*dlq.Letter{dlq.Parked: parked, dlq.Discarded: discarded} {
			r.editLetter(l.ID, dlq.Edit{Body: []byte("right")})
			r.want(l.ID, state)
			events, err := r.letters.History(r.Context(), l.ID)
			r.must(err)
			if last := events[len(events)-1]; last.What != "edited" || last.State != state {
				r.Errorf("the history of a letter that is %s ends with %+v", state, last)
			}
		}
		if run := r.redrive(all()); run.Sent != 0 {
			r.Fatalf("a redrive sent %d letters that no one has reopened", run.Sent)
		}

		_, err = r.letters.Reopen(r.Context(), byID(parked), note)
		r.must(err)
		r.redrive(all())
		if sent := r.pub.take(); len(sent) != 1 || string(sent[0].Payload) != "right" {
			r.Errorf("after Reopen, the redrive sent %v", sent)
		}
	})
}

func TestAnEditAppliesOnlyTheDifference(t *testing.T) {
	t.Parallel()
	r := newRig(t, databases[3], dlq.Config{})
	before := r.get(r.store(r.died("k", "body", map[string]any{"shop": []byte("berlin"), "tax": int32(19)})).ID)
	same := dlq.Edit{
		Body: []byte("body"), Remove: []string{"absent"},
		Headers: map[string]string{"shop": "berlin", "tax": "19"},
	}

	for _, e := range []dlq.Edit{same, {Queue: queue}} {
		n, err := r.letters.Edit(t.Context(), byID(before), e, note)
		r.must(err)
		if n != 0 {
			t.Errorf("%v is no difference, but has changed %d letters", e, n)
		}
	}

	same.Headers["tax"] = "7"
	r.editLetter(before.ID, same)
	after := r.get(before.ID)
	if _, isBytes := after.Message.Headers["shop"].([]byte); !isBytes {
		t.Errorf("an unchanged header has become a %T", after.Message.Headers["shop"])
	}
	if !bytes.Equal(after.Fingerprint, before.Fingerprint) || after.FingerprintGuessed != before.FingerprintGuessed {
		t.Error("an unchanged body has lost the fingerprint that its consumer wrote")
	}
	events, err := r.letters.History(t.Context(), before.ID)
	r.must(err)
	if text := events[len(events)-1].Text; text != "header tax=7" {
		t.Errorf("the history says %q", text)
	}
}
