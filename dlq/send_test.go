package dlq_test

import (
	"fmt"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

func TestALetterThatCannotBePublishedWaitsAgainAndTheRunContinues(t *testing.T) {
	t.Parallel()
	eachDriver(t, func(r *rig) {
		ids := r.fill(6)
		r.pub.answer = func(_ string, m *message.Message) error {
			if m.Metadata["event_id"] == "key-2" {
				return fmt.Errorf("publish: %w", errRefused)
			}
			return nil
		}
		run := r.redrive(all())
		if run.Sent != 5 || run.Failed != 1 {
			r.Errorf("%+v", run.Counts)
		}
		r.want(ids[2], dlq.Waiting)
		events, err := r.letters.History(r.Context(), ids[2])
		r.must(err)
		if last := events[len(events)-1]; last.What != "failed" || !strings.Contains(last.Text, "unroutable") {
			r.Errorf("%+v", last)
		}
		if l := r.get(ids[2]); l.Redrives != 0 {
			r.Errorf("counted as a redrive: %+v", l)
		}
		r.pub.answer = nil
		if run := r.redrive(all()); run.Sent != 1 {
			r.Errorf("next run: %+v", run.Counts)
		}
	})
}

func TestAnUnknownConfirmIsSentAgainAndNeverMarkedAsSent(t *testing.T) {
	t.Parallel()
	each(t, func(r *rig) {
		id := r.fill(2)[1]
		var tries atomic.Int64
		r.pub.answer = func(_ string, m *message.Message) error {
			if m.Metadata["event_id"] == "key-1" {
				tries.Add(1)
				return errLost
			}
			return nil
		}
		run := r.unconfirmed(all())
		if run.Sent != 1 || run.Unconfirmed != 1 || tries.Load() < 2 {
			r.Errorf("%+v after %d tries", run.Counts, tries.Load())
		}
		r.want(id, dlq.Sending)
		r.pub.answer = nil
		r.pub.take()
		r.redrive(all())
		r.want(id, dlq.Sent)
		if sent := r.pub.take(); len(sent) != 1 || sent[0].Metadata[wire.HeaderRedrive] != strconv.FormatInt(id, 10) {
			r.Errorf("%d sent", len(sent))
		}
	})
}

// The errors of a publisher behind middleware.Trust do not say that the broker is unavailable.
func TestARunWaitsOutAnOutageWhoseErrorsAreUnknown(t *testing.T) {
	t.Parallel()
	for name, confirmed := range map[string]int{"from the start": 0, "from the middle of the last batch": 2} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newRig(t, databases[3], dlq.Config{})
			r.fill(4)
			n := 0
			r.pub.answer = func(string, *message.Message) error {
				if n++; n > confirmed && n <= confirmed+4*(4-confirmed) { // four tries fail
					return errLost
				}
				return nil
			}
			c := all()
			c.Lease = 0 // the default, of which half is far more than these tries take
			if run := r.redrive(c); run.Looked != 4 || run.Sent != 4 || run.Unconfirmed != 0 {
				t.Errorf("%+v", run.Counts)
			}
		})
	}
}

func TestARunStopsAtTheFirstBatchWithoutAnyAnswer(t *testing.T) {
	t.Parallel()
	r := newRig(t, databases[3], dlq.Config{})
	r.fill(6)
	r.pub.answer = func(string, *message.Message) error { return errLost }
	c := all()
	c.Batch = 2
	run := r.unconfirmed(c)
	if got := r.states(); got[dlq.Sending] != 2 || got[dlq.Waiting] != 4 {
		t.Errorf("%v", got)
	}

	r.pub.answer = nil
	run, err := r.letters.Resume(r.Context(), r.pub, run.ID, dlq.ResumeConfig{})
	if err != nil || run.State != dlq.Done || run.Sent != 6 || run.Looked != 6 {
		t.Errorf("%+v, %v", run, err)
	}
}

func TestARunWaitsForTheBroker(t *testing.T) {
	t.Parallel()
	r := newRig(t, databases[3], dlq.Config{})
	r.fill(5)
	var tries atomic.Int64
	r.pub.answer = func(string, *message.Message) error {
		if tries.Add(1) <= 10 {
			return errUnsent
		}
		return nil
	}
	if run := r.redrive(all()); run.Sent != 5 || run.Failed != 0 {
		t.Errorf("%+v", run.Counts)
	}
	if !strings.Contains(r.log.String(), "waits for it") {
		t.Error("nothing was said")
	}
}
