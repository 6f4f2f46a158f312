package dlq_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// settled lets the consumer process each message as soon as it is sent.
func (r *rig) settled(_ string, m *message.Message) {
	r.process(m.Metadata["event_id"], string(m.Payload))
}

// taken lets another process take over the run at the first message, as if the first process had been
// killed. It returns the run of the other one.
func (r *rig) taken(other *publisher) (resumed func() dlq.Run) {
	r.Helper()
	second, err := dlq.Open(r.Context(), r.db, r.config)
	r.must(err)
	var run dlq.Run
	done := false
	r.pub.answer = func(string, *message.Message) error {
		if done {
			return errLost
		}
		done = true
		_, err := r.db.ExecContext(r.Context(), "DELETE FROM sekali_run_leases")
		r.must(err)
		runs, err := r.letters.Runs(r.Context(), 1)
		r.must(err)
		run, err = second.Resume(r.Context(), other, runs[0].ID, dlq.ResumeConfig{})
		r.must(err)
		return errLost
	}
	return func() dlq.Run { return run }
}

// The filter may not match these letters any more, but the run chose them and must finish them.
func TestAResumedRunSendsAllLettersThatItLeftInSending(t *testing.T) {
	t.Parallel()
	for name, f := range map[string]dlq.Filter{
		"chosen by state": {States: []dlq.State{dlq.Waiting}}, "by verdict": {Verdicts: []dlq.Verdict{dlq.Unknown}}, "by run": {Run: "earlier"},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t, databases[3], dlq.Config{})
			l := r.store(r.died("", "x"))
			if f.Run != "" {
				_, err := r.db.ExecContext(r.Context(), "UPDATE sekali_dead_letters SET run_id = ?", f.Run)
				r.must(err)
			}
			ctx, cancel := context.WithCancel(r.Context())
			r.pub.answer = func(string, *message.Message) error { cancel(); return errLost }
			c := dlq.RedriveConfig{Filter: f, AcceptUnknown: true, Note: note, Rate: -1, Lease: time.Second}
			run, err := r.letters.Redrive(ctx, r.pub, c)
			if !errors.Is(err, context.Canceled) {
				t.Fatalf("%+v, %v", run, err)
			}
			r.want(l.ID, dlq.Sending)
			r.pub.answer = nil
			run, err = r.letters.Resume(r.Context(), r.pub, run.ID, dlq.ResumeConfig{})
			r.must(err)
			if run.State != dlq.Done || run.Sent != 1 || run.Looked != 1 {
				t.Errorf("%+v", run)
			}
			r.want(l.ID, dlq.Sent)
		})
	}
}

func TestARunThatWasKilledTakesNoMoreThanItsLimit(t *testing.T) {
	t.Parallel()
	each(t, func(r *rig) {
		r.fill(6)
		other := &publisher{}
		resumed := r.taken(other)
		c := all()
		c.Filter.Limit = 2
		if _, err := r.letters.Redrive(r.Context(), r.pub, c); err == nil {
			r.Fatal("the first process kept its run")
		}
		if run := resumed(); run.State != dlq.Done || run.Looked != 2 || run.Sent != 2 || len(other.take()) != 2 {
			r.Errorf("%+v", run)
		}
		if got := r.states(); got[dlq.Sent] != 2 || got[dlq.Waiting] != 4 {
			r.Errorf("%v", got)
		}
	})
}

// They have another error then, so the filter does not match them any more.
func TestAResumedRunWithALimitSendsTheLettersThatCameBack(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for name, ramped := range map[string]bool{"ramp": true, "no ramp": false} {
		t.Run(name, func(t *testing.T) {
			each(t, func(r *rig) {
				ids := r.fill(testkit.Size(25, 45))
				r.pub.after = func(_ string, m *message.Message) { r.must(r.collect(r.again(m, m.Metadata["event_id"]))) }
				c := all()
				c.Filter = dlq.Filter{Kind: r.get(ids[0]).Kind, Limit: 20}
				c.Ramp, c.Batch = ramped, 20
				run, err := r.letters.Redrive(r.Context(), r.pub, c)
				if !errors.Is(err, dlq.ErrPaused) {
					r.Fatalf("%+v, %v", run, err)
				}
				back := run.Sent
				r.pub.after = r.settled
				run, err = r.letters.Resume(r.Context(), r.pub, run.ID, dlq.ResumeConfig{})
				if err != nil || run.State != dlq.Done || run.Sent != 20 || run.Looked != 20 {
					r.Errorf("%d came back, then %+v, %v", back, run, err)
				}
				for i, id := range ids {
					if verdict := r.judge(id).Verdict; (verdict == dlq.Processed) != (i < 20) {
						r.Errorf("letter %d is %s", i+1, verdict)
					}
				}
			})
		})
	}
}

func TestAResumedRunCountsEachLetterOnce(t *testing.T) {
	t.Parallel()
	each(t, func(r *rig) {
		r.fill(3)
		r.process("key-1", "x")
		r.process("key-2", "another body")
		r.store(r.died("", "x"))
		other := &publisher{}
		resumed := r.taken(other)
		if _, err := r.letters.Redrive(r.Context(), r.pub, all()); err == nil {
			r.Fatal("the first process kept its run")
		}
		c := resumed().Counts
		if c.Looked != 4 || c.Sent != 1 || c.Resolved != 1 || c.Stayed[dlq.Conflict] != 1 || c.Stayed[dlq.Unknown] != 1 {
			r.Errorf("%+v", c)
		}
	})
}

// A letter was sent under a new key and processed, and then its claim was purged. So the missing claim
// proves nothing.
func TestALetterLeftInSendingIsNotSentAgainWhenItsClaimMayBePurged(t *testing.T) {
	t.Parallel()
	each(t, func(r *rig) {
		l := r.store(r.died("", "x"))
		key := ""
		r.pub.answer = func(_ string, m *message.Message) error {
			if key == "" {
				key, _ = wire.KeyFor(m.Metadata[wire.HeaderKey], queue)
				r.process(key, "x")
			}
			return errLost
		}
		c := all()
		c.AcceptUnknown, c.Note = true, note
		r.unconfirmed(c)
		r.pub.answer = nil
		r.want(l.ID, dlq.Sending)
		cs, err := r.box.Consumers(r.Context())
		r.must(err)

		// The claim stays, because the letter needs it.
		p, err := r.box.Purge(r.Context(), queue, inbox.PurgeOptions{Keep: time.Nanosecond, Stay: r.letters.Needs(cs[0])})
		if r.must(err); p.Deleted != 0 || p.Kept != 1 {
			r.Errorf("%+v", p)
		}
		r.verdict(l.ID, dlq.Processed, "same content")
		p, err = r.box.Purge(r.Context(), queue, inbox.PurgeOptions{Keep: time.Nanosecond})
		if r.must(err); p.Deleted != 1 {
			r.Fatalf("%+v", p)
		}
		r.verdict(l.ID, dlq.Unknown, "may be purged")
		if run := r.redrive(all()); run.Sent != 0 || run.Stayed[dlq.Unknown] != 1 || len(r.pub.take()) != 0 {
			r.Errorf("%+v", run.Counts)
		}
	})
}

func TestAKeyThatNoDatabaseCanStoreStopsNoRun(t *testing.T) {
	t.Parallel()
	each(t, func(r *rig) {
		for _, key := range []string{"nul\x00in it", "bad \xff utf-8"} {
			r.store(delivered(queue+".dlq", &inbound.AMQP{Body: []byte(key), Headers: map[string]any{wire.HeaderKey: queue + "/" + key}}))
		}
		c := all()
		c.AsNew, c.Note = true, note
		if run := r.redrive(c); run.Sent != 2 {
			r.Errorf("%+v", run.Counts)
		}
	})
}

func TestAnAttemptInTheFutureProvesNothing(t *testing.T) {
	t.Parallel()
	each(t, func(r *rig) {
		l := r.store(r.died("k", "x", map[string]any{wire.HeaderClaimedAt: r.clock().Add(time.Hour).Format(time.RFC3339Nano)}))
		r.verdict(l.ID, dlq.Unknown, "in the future")
	})
}

func TestAStateAloneChoosesLetters(t *testing.T) {
	t.Parallel()
	each(t, func(r *rig) {
		id := r.fill(1)[0]
		_, err := r.letters.Park(r.Context(), dlq.Filter{States: []dlq.State{dlq.Waiting}}, note)
		r.must(err)
		r.want(id, dlq.Parked)
		n, err := r.letters.Reopen(r.Context(), dlq.Filter{States: []dlq.State{dlq.Parked}}, note)
		if r.must(err); n != 1 {
			r.Errorf("reopened %d", n)
		}
		if run := r.redrive(dlq.RedriveConfig{Filter: dlq.Filter{States: []dlq.State{dlq.Waiting}}}); run.Sent != 1 {
			r.Errorf("%+v", run.Counts)
		}
	})
}

// An age counts from the begin of the run, or a run that continues days later would choose others.
func TestAResumedRunChoosesByTheAgeAtItsBegin(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	const age = time.Hour
	for name, f := range map[string]dlq.Filter{"at most": {MaxAge: age}, "at least": {MinAge: age}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRig(t, databases[0], dlq.Config{})
			passes := func() { // the age
				for _, column := range []string{"sekali_dead_letters SET died_at = died_at", "sekali_dead_letters SET collected_at = collected_at", "sekali_runs SET begun_at = begun_at"} {
					_, err := r.db.ExecContext(t.Context(), "UPDATE "+column+" - INTERVAL '1 hour'")
					r.must(err)
				}
			}
			r.fill(3)
			if f.MinAge > 0 {
				passes()
				r.store(r.died("young", "x"))
			}
			ctx, cancel := context.WithCancel(t.Context())
			r.pub.after = func(string, *message.Message) { cancel() }
			c := all()
			c.Filter, c.Batch = f, 1
			run, err := r.letters.Redrive(ctx, r.pub, c)
			if !errors.Is(err, context.Canceled) || run.Sent != 1 {
				t.Fatalf("%+v, %v", run, err)
			}
			passes()
			run, err = r.letters.Resume(t.Context(), r.pub, run.ID, dlq.ResumeConfig{})
			if r.must(err); run.Sent != 3 {
				t.Errorf("sent %d, want the 3 that were chosen: %v", run.Sent, r.states())
			}
		})
	}
}

func TestAWaitingRedriveNamesItsStoppedConsumer(t *testing.T) {
	each(t, func(r *rig) {
		r.store(r.died("a", "x"))
		stopped := inbox.Process{Consumer: queue, Name: "other/1", Stopped: "all messages fail"}
		r.must(inboxlink.Of(r.box).Store.Report(r.Context(), stopped))
		r.pub.answer = func(string, *message.Message) error {
			r.pub.answer = nil
			return errUnsent
		}

		r.redrive(all())
		testkit.Says(r, r.log.String(), "the redrive waits", "state=stopped", stopped.Stopped)
	})
}
