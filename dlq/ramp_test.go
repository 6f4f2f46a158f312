package dlq_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// ramp chooses all letters, and sends ten first.
func ramp() dlq.RedriveConfig {
	c := all()
	c.Ramp = true
	return c
}

// fixed lets the consumer process each message as soon as it is sent.
func (r *rig) fixed(_ string, m *message.Message) {
	if r.settled("", m); m.Metadata[wire.HeaderTrial] == "" {
		r.Error("the message of a ramp is not marked")
	}
}

func TestARampSendsTenIfTheBugIsNotFixed(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	each(t, func(r *rig) {
		n := testkit.Size(30, 150)
		r.fill(n)
		r.pub.after = func(_ string, m *message.Message) { r.must(r.collect(r.again(m, m.Metadata["event_id"]))) }
		run, err := r.letters.Redrive(r.Context(), r.pub, ramp())
		if !errors.Is(err, dlq.ErrPaused) || run.Sent != 10 || run.Back != 10 || !strings.Contains(err.Error(), "with: again") {
			r.Fatalf("%+v, %v", run.Counts, err)
		}
		r.pub.after = r.fixed
		if run, err = r.letters.Resume(r.Context(), r.pub, run.ID, dlq.ResumeConfig{}); err != nil || run.State != dlq.Done {
			r.Fatalf("%+v, %v", run, err)
		}
		if states := r.states(); states[dlq.Resolved] != int64(n) || len(states) != 1 {
			r.Errorf("states are %v", states)
		}
	})
}

func TestARampWaitsForResultsAlsoAfterARestart(t *testing.T) {
	t.Parallel()
	r := newRig(t, databases[3], dlq.Config{})
	r.fill(30)
	ctx, stop := context.WithCancel(t.Context())
	c := ramp()
	c.Progress = func(run dlq.Run) {
		if run.Sent > 10 {
			t.Errorf("%d were sent without a result", run.Sent)
		}
		if run.Sent == 10 {
			stop()
		}
	}
	run, err := r.letters.Redrive(ctx, r.pub, c)
	if !errors.Is(err, context.Canceled) || run.Sent != 10 {
		t.Fatalf("%+v, %v", run.Counts, err)
	}
	for _, m := range r.pub.take() { // all of them die while no process works on the run
		r.store(r.again(m, m.Metadata["event_id"]))
	}
	if run, err = r.letters.Resume(t.Context(), r.pub, run.ID, dlq.ResumeConfig{}); !errors.Is(err, dlq.ErrPaused) || run.Sent != 10 {
		t.Fatalf("%+v, %v", run.Counts, err)
	}
	r.pub.after = r.fixed
	if run, err = r.letters.Resume(t.Context(), r.pub, run.ID, dlq.ResumeConfig{}); err != nil || run.Sent != 30 || run.Processed != 30 || run.Back != 0 {
		t.Fatalf("%+v, %v", run.Counts, err)
	}
}

func TestARampDoesNotWaitForAPausedConsumer(t *testing.T) {
	t.Parallel()
	r := newRig(t, databases[3], dlq.Config{})
	r.fill(15)
	pause := func(paused bool) {
		_, err := r.box.Change(t.Context(), queue, inbox.Change{Paused: &paused}, note)
		r.must(err)
	}
	pause(true)
	run, err := r.letters.Redrive(t.Context(), r.pub, ramp())
	if err == nil || !strings.Contains(err.Error(), `consumer "orders" is paused`) || run.State != dlq.Paused || run.Sent != 10 || run.Open != 10 {
		t.Fatalf("%+v, %v", run, err)
	}
	pause(false)
	for _, m := range r.pub.take() {
		r.settled("", m)
	}
	r.pub.after = r.fixed
	if run, err = r.letters.Resume(t.Context(), r.pub, run.ID, dlq.ResumeConfig{}); err != nil || run.Sent != 15 || run.Processed != 15 {
		t.Fatalf("%+v, %v", run, err)
	}
}

// The consumer compares only a part of each message, so the claim of an edited letter has another fingerprint than
// its body.
func TestARampDoesNotWaitForAFingerprintThatOnlyTheConsumerKnows(t *testing.T) {
	t.Parallel()
	r := newRig(t, databases[3], dlq.Config{})
	l := r.store(r.died("k", `{"price":0}`))
	only := dlq.Filter{IDs: []int64{l.ID}}
	_, err := r.letters.Edit(t.Context(), only, dlq.Edit{Body: []byte(`{"price":5}`)}, note)
	r.must(err)
	r.pub.after = func(string, *message.Message) { r.process("k", "only a part") }
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	c := ramp()
	c.Filter = only
	if run, err := r.letters.Redrive(ctx, r.pub, c); err != nil || run.State != dlq.Done {
		t.Errorf("%+v, %v", run, err)
	}
}
