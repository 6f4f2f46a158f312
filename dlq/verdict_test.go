package dlq_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

func (r *rig) verdict(id int64, want dlq.Verdict, says string) {
	r.Helper()
	if j := r.judge(id); j.Verdict != want || !strings.Contains(j.Why, says) {
		r.Errorf("letter %d is %s (%s), want %s because of %q", id, j.Verdict, j.Why, want, says)
	}
}

func (r *rig) exec(query string, args ...any) {
	r.Helper()
	_, err := r.db.ExecContext(context.Background(), query, args...)
	r.must(err)
}

func TestEveryVerdictHasItsProof(t *testing.T) {
	t.Parallel()
	each(t, func(r *rig) {
		isNew := r.store(r.died("new", "x"))
		r.verdict(isNew.ID, dlq.New, "never processed: its key has no claim")

		done := r.store(r.died("done", "x"))
		r.process("done", "x")
		r.verdict(done.ID, dlq.Processed, "same content")

		other := r.store(r.died("other", "x"))
		r.process("other", "y")
		r.verdict(other.ID, dlq.Conflict, "other content")

		bare := r.store(r.died("bare", "x"))
		r.process("bare", "")
		r.verdict(bare.ID, dlq.Processed, "no fingerprint to compare")

		split := r.store(r.died("split", "x"))
		r.process("split", "x")
		r.exec("UPDATE processed_messages SET fingerprint = "+r.of.mark+" WHERE message_key = 'split'", driver.SplitMark())
		r.verdict(split.ID, dlq.Split, "without all of its writes")

		unproven := r.store(r.died("unproven", "x", map[string]any{wire.HeaderClaimedAt: nil}))
		r.verdict(unproven.ID, dlq.Unknown, "records no failed attempt")
		keyless := r.store(r.died("", "x"))
		r.verdict(keyless.ID, dlq.Unknown, "no key")
		stranger := r.store(r.died("k", "x", map[string]any{wire.HeaderConsumer: "stranger"}))
		r.verdict(stranger.ID, dlq.Unknown, "no consumer")

		plan, err := r.letters.Plan(r.Context(), all())
		r.must(err)
		run := r.redrive(all())
		if run.Sent != 1 || run.Resolved != 1 || run.Stayed[dlq.Conflict] != 1 || run.Stayed[dlq.Split] != 1 ||
			run.Stayed[dlq.Unknown] != 3 || run.Stayed[dlq.Processed] != 1 {
			r.Errorf("run: %+v", run.Counts)
		}
		if plan.Sent != 1 || plan.Resolved != 1 || plan.Looked != run.Looked {
			r.Errorf("plan: %+v", plan.Counts)
		}
		if why := "processed, but its claim has no fingerprint to compare the content with"; plan.Why[why] != 1 {
			r.Errorf("reasons %v, want %q among them", plan.Why, why)
		}
		r.want(isNew.ID, dlq.Sent)
		r.want(done.ID, dlq.Resolved)
		for _, id := range []int64{other.ID, bare.ID, split.ID, unproven.ID, keyless.ID, stranger.ID} {
			r.want(id, dlq.Waiting)
		}
		trust := all()
		trust.TrustKey, trust.Note = true, note
		r.redrive(trust)
		r.want(bare.ID, dlq.Resolved)
		if sent := r.pub.take(); len(sent) != 1 {
			r.Errorf("%d were sent", len(sent))
		}
	})
}

// A message whose claim was purged, or that was processed before there was an inbox, must never look new.
func TestAnAbsentClaimFromBeforeTheHorizonProvesNothing(t *testing.T) {
	t.Parallel()
	each(t, func(r *rig) {
		before := r.store(r.died("early", "x", map[string]any{wire.HeaderClaimedAt: "2020-01-01T00:00:00.5Z"}))
		r.verdict(before.ID, dlq.Unknown, "(the horizon) may be purged, and its last attempt was earlier")

		l := r.store(r.died("purged", "x"))
		r.process("purged", "x")
		r.verdict(l.ID, dlq.Processed, "")
		// The claim is purged although its letter is open.
		_, err := r.box.Purge(r.Context(), queue, inbox.PurgeOptions{Keep: time.Nanosecond, Pause: -1})
		for r.must(err); r.judge(l.ID).Verdict == dlq.Processed; r.must(err) {
			_, err = r.box.Purge(r.Context(), queue, inbox.PurgeOptions{Keep: time.Nanosecond, Pause: -1})
		}
		r.verdict(l.ID, dlq.Unknown, "may be purged")
	})
}

// SQLite counts milliseconds, and a new consumer can fail for the first time within the one of its registration.
func TestAnAttemptAtTheHorizonProvesThatALetterIsNew(t *testing.T) {
	t.Parallel()
	each(t, func(r *rig) {
		horizon := r.claim("any").Horizon
		attemptAt := func(at time.Time) map[string]any {
			return map[string]any{wire.HeaderClaimedAt: at.Format(time.RFC3339Nano)}
		}

		same := r.store(r.died("same", "x", attemptAt(horizon)))
		r.verdict(same.ID, dlq.New, "never processed")

		earlier := r.store(r.died("earlier", "x", attemptAt(horizon.Add(-time.Millisecond))))
		r.verdict(earlier.ID, dlq.Unknown, "may be purged")
	})
}

// Otherwise a letter whose attempt was at the horizon could look new after its work was done.
func TestAPurgeKeepsAClaimThatWasMadeAtTheHorizon(t *testing.T) {
	t.Parallel()
	r := newRig(t, databases[3], dlq.Config{})
	r.process("older", "x")
	r.awaitTick()
	r.process("kept", "x")
	r.awaitTick()
	madeAt := r.claim("kept").ProcessedAt

	purged, err := r.box.Purge(r.Context(), queue, inbox.PurgeOptions{Keep: time.Nanosecond, Until: madeAt, Pause: -1})
	r.must(err)
	if purged.Deleted != 1 || !purged.Horizon.Equal(madeAt) || !r.claim("kept").Found {
		t.Errorf("%+v, want the horizon %s, and only the older claim deleted", purged, madeAt)
	}
}

// claim looks up a key of the rig's consumer.
func (r *rig) claim(key string) inbox.Record {
	r.Helper()
	records, err := r.box.Lookup(r.Context(), inbox.Claim{Consumer: queue, Key: key})
	r.must(err)

	return records[0]
}

// A claim of another consumer with the same name would resolve a letter that was never processed.
func TestAConsumerOfTheSameNameIsNotTakenForAnother(t *testing.T) {
	t.Parallel()
	sqlite := databases[3]
	other := newRig(t, sqlite, dlq.Config{})
	other.register(inbox.Consumer{Name: "stock", Queue: "b.stock", KeyRule: "message-id"})
	main := newRig(t, sqlite, dlq.Config{Inboxes: map[string]*inbox.Inbox{"other": other.box}})

	of := map[string]any{wire.HeaderConsumer: "stock", wire.HeaderQueue: "a.stock"}
	l := main.store(main.died("k", "x", of))
	main.verdict(l.ID, dlq.Unknown, "another consumer of that name")

	r := newRig(t, sqlite, dlq.Config{})
	r.register(inbox.Consumer{Name: "stock", Queue: "a.stock", KeyRule: "message-id"})
	r.config.Inboxes = map[string]*inbox.Inbox{"main": r.box, "other": other.box}
	r.reopen()
	l = r.store(r.died("k", "x", of))
	if j := r.judge(l.ID); j.Inbox != "main" || j.Verdict != dlq.New {
		t.Errorf("the queue says which one: %+v", j)
	}
	l = r.store(r.died("k", "x", map[string]any{wire.HeaderConsumer: "stock", wire.HeaderQueue: "c.stock"}))
	r.verdict(l.ID, dlq.Unknown, "no consumer \"stock\" of queue \"c.stock\"")
}

func TestLettersOfARenamedConsumerAreJudgedByItsNewName(t *testing.T) {
	t.Parallel()
	r := newRig(t, databases[3], dlq.Config{})
	l := r.store(r.died("k", "x"))
	r.process("k", "x")
	_, err := r.box.Rename(t.Context(), queue, "renamed", inbox.Note{Who: "ops", Why: "test", Stopped: true})
	r.must(err)
	r.verdict(l.ID, dlq.Processed, "same content")
}

// The broker made this dead letter, so consumer and key come from the registry.
func TestTheRegistryKnowsTheConsumerOfALetterFromTheBroker(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	each(t, func(r *rig) {
		m := func(id string) *inbound.AMQP {
			return &inbound.AMQP{Properties: inbound.Properties{MessageID: id}, Body: []byte("x"), Headers: map[string]any{
				"x-death": []any{map[string]any{"queue": queue, "reason": "delivery_limit", "count": int64(1), "time": time.Now()}},
			}}
		}
		l := r.store(delivered(queue+".dlq", m("m1")))
		if l.Consumer != queue || l.Key != "m1" || !l.FingerprintGuessed {
			r.Fatalf("%+v", l)
		}
		r.verdict(l.ID, dlq.Unknown, "records no failed attempt")
		r.process("m1", "x")
		r.verdict(l.ID, dlq.Processed, "same content")
	})
}

func TestOnlyTheServiceComputesAFuncKey(t *testing.T) {
	t.Parallel()
	r := newRig(t, databases[3], dlq.Config{})
	r.must(r.box.Register(t.Context(), inbox.Consumer{Name: "custom", Queue: "custom", KeyRule: "func:mine"}))
	l := r.store(delivered("custom.dlq", &inbound.AMQP{Properties: inbound.Properties{MessageID: "m"}, Body: []byte("x")}))
	if l.Consumer != "custom" || l.Key != "" || !strings.Contains(l.NoKey, "func:mine") {
		t.Errorf("%+v", l)
	}
}

// A service registers a consumer with its first message, so the registry may be older than that when
// the message dies.
func TestALetterRightAfterTheRegistrationHasItsConsumer(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	each(t, func(r *rig) {
		r.store(r.died("before", "x"))
		r.must(r.box.Register(r.Context(), inbox.Consumer{Name: "late", Queue: "late", KeyRule: inbox.DefaultKey.String()}))
		l := r.store(delivered("late.dlq", &inbound.AMQP{Properties: inbound.Properties{MessageID: "m1"}, Body: []byte("x"), Headers: map[string]any{
			"x-death": []any{map[string]any{"queue": "late", "reason": "delivery_limit", "count": int64(1), "time": time.Now()}},
		}}))
		if l.Consumer != "late" || l.Key != "m1" {
			r.Errorf("%+v", l)
		}
	})
}
