package dlq_test

import (
	"context"
	"database/sql"
	"errors"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit/faultdb"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

const newQueue = "orders.v2"

func (r *rig) editLetter(id int64, e dlq.Edit) {
	r.Helper()
	n, err := r.letters.Edit(r.Context(), dlq.Filter{IDs: []int64{id}}, e, note)
	r.must(err)
	if n != 1 {
		r.Fatalf("%d letters were edited: %v", n, e)
	}
}

// claimAs commits a claim of any consumer. Without a body, it has no fingerprint.
func (r *rig) claimAs(consumer, key, body string) {
	r.Helper()
	claim := inbox.Claim{Consumer: consumer, Key: key}
	if body != "" {
		claim.Fingerprint = inbox.Fingerprint([]byte(body))
	}
	_, err := r.box.Do(r.Context(), claim, func(context.Context) error { return nil })
	r.must(err)
}

func (r *rig) acceptRule(consumer, rule string) {
	r.Helper()
	_, err := r.box.Change(r.Context(), consumer, inbox.Change{KeyRule: &rule}, note)
	r.must(err)
}

// renameAndMove renames the rig's consumer to "stock", and gives it newQueue.
func (r *rig) renameAndMove() {
	r.Helper()
	_, err := r.box.Rename(r.Context(), queue, "stock", dlq.Note{Who: "ada", Why: "shorter", Stopped: true})
	r.must(err)
	row, err := r.box.Change(r.Context(), "stock", inbox.Change{Queue: new(newQueue)}, note)
	r.must(err)
	r.must(r.box.Register(r.Context(), inbox.Consumer{Name: row.Name, Queue: row.Queue, KeyRule: row.KeyRule}))
}

// redriveUnknown runs the redrive that the manual names for moved letters.
func (r *rig) redriveUnknown(id int64) dlq.Run {
	r.Helper()
	return r.redrive(dlq.RedriveConfig{Filter: dlq.Filter{IDs: []int64{id}}, AcceptUnknown: true, Note: note})
}

func TestNoEditForgetsTheClaimOfALettersConsumer(t *testing.T) {
	t.Parallel()
	longKey := strings.Repeat("k", 300)
	toNewQueue := dlq.Edit{Queue: newQueue}
	for name, c := range map[string]struct {
		key, rule string     // the rule replaces the one under which the letter died
		early     []dlq.Edit // before the consumer is renamed and moves
		edits     []dlq.Edit
	}{
		"no edit yet":            {key: "k"},
		"a rule in code":         {key: "k", rule: "func:mine", edits: []dlq.Edit{toNewQueue}},
		"a changed rule":         {key: "k", rule: "json:/id", edits: []dlq.Edit{toNewQueue}},
		"a rule that finds none": {key: "k", rule: "header:other", edits: []dlq.Edit{toNewQueue}},
		"a hashed key":           {key: longKey, rule: "func:mine", edits: []dlq.Edit{toNewQueue}},
		"a hashed key and body":  {key: longKey, rule: "func:mine", edits: []dlq.Edit{toNewQueue, {Body: []byte("other")}}},
		"moved too early":        {key: "k", rule: "func:mine", early: []dlq.Edit{toNewQueue}},
		"a mistyped queue":       {key: "k", rule: "func:mine", edits: []dlq.Edit{{Queue: "ordres"}, toNewQueue}},
		"key and queue": {key: "k", rule: "func:mine", edits: []dlq.Edit{
			{Queue: newQueue, Headers: map[string]string{wire.HeaderKey: wire.GivenKey("stock", "other")}},
		}},
	} {
		for _, processed := range []string{"before", "after"} {
			t.Run(name+", processed "+processed, func(t *testing.T) {
				t.Parallel()
				const body = `{"id":"17"}`
				r := newRig(t, databases[3], dlq.Config{})
				l := r.store(r.died(c.key, body))
				if processed == "before" {
					r.claimAs(queue, c.key, body)
				}
				if c.rule != "" {
					r.acceptRule(queue, c.rule)
				}

				for _, e := range c.early {
					r.editLetter(l.ID, e)
				}
				r.renameAndMove()
				for _, e := range c.edits {
					r.editLetter(l.ID, e)
				}
				if processed == "after" { // another copy was still under way
					r.claimAs("stock", c.key, body)
				}

				if j := r.judge(l.ID); j.Verdict != dlq.Processed {
					t.Errorf("the verdict is %s: %s", j.Verdict, j.Why)
				}
				if run := r.redriveUnknown(l.ID); run.Sent != 0 || run.Resolved != 1 {
					t.Errorf("the redrive has %+v", run.Counts)
				}
			})
		}
	}
}

func TestALetterThatFollowsItsConsumerStaysNew(t *testing.T) {
	t.Parallel()
	r := newRig(t, databases[3], dlq.Config{})
	l := r.store(r.died("k", "x"))
	r.acceptRule(queue, "func:mine")
	r.renameAndMove()
	r.editLetter(l.ID, dlq.Edit{Queue: newQueue})

	if run := r.redrive(all()); run.Sent != 1 || r.pub.to[0] != newQueue {
		t.Fatalf("the redrive has %+v: %s", run.Counts, r.judge(l.ID).Why)
	}
	if _, h := toWire(r.pub.take()[0]); h[wire.HeaderKey] != wire.GivenKey("stock", "k") {
		t.Errorf("it was sent with %v", h)
	}
}

// The other consumer may replace the first, or do different work. Only the operator knows.
func TestAProcessedLetterGoesToAnotherConsumerOnlyOnRequest(t *testing.T) {
	t.Parallel()
	each(t, func(r *rig) {
		r.register(inbox.Consumer{Name: "mail", Queue: "mail", KeyRule: inbox.DefaultKey.String()})
		for _, to := range []string{"mail", "without-sekali"} {
			l := r.store(r.died(to, "x"))
			only := dlq.Filter{IDs: []int64{l.ID}}
			r.editLetter(l.ID, dlq.Edit{Queue: to})
			r.process(to, "x")

			if j := r.judge(l.ID); j.Verdict != dlq.Processed || j.Compared || !strings.Contains(j.Why, `consumer "orders"`) {
				r.Errorf("in %s, the verdict is %+v", to, j)
			}
			if run := r.redriveUnknown(l.ID); run.Sent+run.Resolved != 0 {
				r.Fatalf("the redrive to %s has %+v", to, run.Counts)
			}

			asNew := dlq.RedriveConfig{Filter: only, AsNew: true, Note: note}
			plan, err := r.letters.Plan(r.Context(), asNew)
			r.must(err)
			if !slices.Equal(plan.Repeats, only.IDs) {
				r.Errorf("the plan names the repeats %v", plan.Repeats)
			}
			if run := r.redrive(asNew); run.Sent != 1 {
				r.Fatalf("as new, the redrive to %s has %+v", to, run.Counts)
			}
			if _, h := toWire(r.pub.take()[0]); h[wire.HeaderKey] != nil {
				r.Errorf("it got the key %v, so a resend would run again", h[wire.HeaderKey])
			}
			if j := r.judge(l.ID); j.Verdict == dlq.Processed {
				r.Errorf("%s has not processed it yet, but: %s", to, j.Why)
			}
		}
	})
}

func TestAMovedCopyIsProcessedIfItsFirstLetterWasProcessedAsNew(t *testing.T) {
	t.Parallel()
	r := newRig(t, databases[3], dlq.Config{})
	r.register(inbox.Consumer{Name: "mail", Queue: "mail", KeyRule: inbox.DefaultKey.String()})
	r.process("k", "first")
	newKey := r.asNew(r.store(r.died("k", "second", keptByProducer())))

	resent := r.store(r.died("k", "second", keptByProducer()))
	r.editLetter(resent.ID, dlq.Edit{Queue: "mail"})
	r.process(newKey, "second")

	if j := r.judge(resent.ID); j.Verdict != dlq.Processed || !strings.Contains(j.Why, `consumer "orders"`) {
		t.Errorf("the verdict is %s: %s", j.Verdict, j.Why)
	}
}

func TestASecondEditRemembersTheClaimOfTheFirst(t *testing.T) {
	t.Parallel()
	r := newRig(t, databases[3], dlq.Config{})
	l := r.store(r.died("k", "wrong"))
	r.editLetter(l.ID, dlq.Edit{Body: []byte("right")})
	r.process("k", "right") // the producer has sent a correction, too
	r.editLetter(l.ID, dlq.Edit{Body: []byte("better"), Headers: map[string]string{"event_id": "other"}})

	// The first edit may also have been a mistake, with the body of another event. So the letter stays.
	if run := r.redriveUnknown(l.ID); run.Sent+run.Resolved != 0 {
		t.Fatalf("the redrive has %+v", run.Counts)
	}
	if run := r.redrive(dlq.RedriveConfig{Filter: all().Filter, TrustKey: true, Note: note}); run.Resolved != 1 {
		t.Errorf("with TrustKey, the redrive has %+v", run.Counts)
	}
}

func TestAnEditedKeyRemembersAClaimWithoutAFingerprint(t *testing.T) {
	t.Parallel()
	r := newRig(t, databases[3], dlq.Config{})
	l := r.store(r.died("k", "x"))
	r.process("k", "")
	r.editLetter(l.ID, dlq.Edit{Headers: map[string]string{"event_id": "other"}})

	if run := r.redriveUnknown(l.ID); run.Sent+run.Resolved != 0 {
		t.Errorf("the redrive has %+v", run.Counts)
	}
}

func TestAPurgeKeepsTheClaimThatALetterHadBeforeAnEdit(t *testing.T) {
	t.Parallel()
	each(t, func(r *rig) {
		for key, e := range map[string]dlq.Edit{"rekeyed": {Headers: map[string]string{"event_id": "other"}}, "moved": {Queue: "mail"}} {
			r.editLetter(r.store(r.died(key, "x")).ID, e)
		}
		claims := []inbox.Claim{{Consumer: queue, Key: "rekeyed"}, {Consumer: queue, Key: "moved"}, {Consumer: queue, Key: "unrelated"}}
		needs := func(want ...bool) {
			r.Helper()
			stay, err := r.letters.Needs(inbox.Consumer{Name: queue, Queue: queue})(r.Context(), claims)
			r.must(err)
			if !slices.Equal(stay, want) {
				r.Errorf("the claims that stay are %v, want %v", stay, want)
			}
		}

		needs(true, true, false)
		_, err := r.letters.Discard(r.Context(), all().Filter, note)
		r.must(err)
		needs(false, false, false)
	})
}

// While a queue is replaced, both queues get each event, so it can die in both.
func TestAMovedLetterMergesIntoItsCopyInTheNewQueue(t *testing.T) {
	t.Parallel()
	r := newRig(t, databases[3], dlq.Config{})
	twice := r.store(r.died("twice", "x"))
	once := r.store(r.died("once", "x"))
	inNewQueue := r.died("twice", "x", map[string]any{wire.HeaderQueue: newQueue, wire.HeaderConsumer: "stock"})
	r.renameAndMove()
	kept := r.store(inNewQueue)

	n, err := r.letters.Edit(t.Context(), dlq.Filter{Queue: queue}, dlq.Edit{Queue: newQueue}, note)
	r.must(err)
	if n != 2 || r.get(twice.ID).MergedInto != kept.ID || r.get(once.ID).Queue != newQueue {
		t.Errorf("%d letters were edited: %+v, %+v", n, r.get(twice.ID), r.get(once.ID))
	}
}

func TestALetterOfAFormerQueueHasNoVerdictWhileTheAuditLogCannotBeRead(t *testing.T) {
	t.Parallel()
	pool := faultdb.Open(t, "sqlite", testinbox.NewSource(t, "sqlite"))
	faulty := databases[3]
	faulty.open = func(testing.TB) *sql.DB { return pool.DB }
	r := newRig(t, faulty, dlq.Config{})
	l := r.store(r.died("k", "x"))
	r.renameAndMove()
	if j := r.judge(l.ID); j.Verdict != dlq.Unknown || j.MoveTo == "" {
		t.Errorf("the letter is judged as %+v", j)
	}

	pool.Fail("sekali_actions", faultdb.ErrLost)
	if judged, err := r.letters.Judge(t.Context(), l); !errors.Is(err, faultdb.ErrLost) {
		t.Errorf("the letter is judged as %+v (%v), want the lost connection", judged, err)
	}
}

// Its message was moved to the new queue on the broker. As a second letter, it would leave the first one Sent for good.
func TestARedrivenLetterComesBackInTheNewQueueOfItsConsumer(t *testing.T) {
	t.Parallel()
	r := newRig(t, databases[3], dlq.Config{})
	l := r.store(r.died("k", "x"))
	r.redrive(all())
	again := r.died("k", "x", map[string]any{
		wire.HeaderQueue: newQueue, wire.HeaderConsumer: "stock", wire.HeaderRedrive: strconv.FormatInt(l.ID, 10),
	})
	r.renameAndMove()

	if back := r.store(again); back.ID != l.ID || back.State != dlq.Waiting || back.Queue != newQueue {
		t.Errorf("it came back as %+v", back)
	}
}
