package dlq_test

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func TestALetterThatComesBackTooOftenIsParked(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	each(t, func(r *rig) {
		id := r.fill(1)[0]
		c := all()
		c.Cap = 2
		for range 2 {
			r.redrive(c)
			r.store(r.again(r.pub.take()[0], "key-0"))
			r.want(id, dlq.Waiting)
		}
		if run := r.redrive(c); run.Parked != 1 || run.Sent != 0 {
			r.Errorf("%+v", run.Counts)
		}
		r.want(id, dlq.Parked)
		if run := r.redrive(c); run.Looked != 0 {
			r.Errorf("a parked letter was looked at: %+v", run.Counts)
		}
		n, err := r.letters.Reopen(r.Context(), dlq.Filter{IDs: []int64{id}}, note)
		if r.must(err); n != 1 {
			r.Errorf("reopened %d", n)
		}
		if run := r.redrive(c); run.Sent != 1 {
			r.Errorf("reopened: %+v", run.Counts)
		}
	})
}

func TestARunPausesIfAllItsLettersComeBack(t *testing.T) {
	t.Parallel()
	for _, keep := range []bool{false, true} {
		r := newRig(t, databases[3], dlq.Config{})
		r.fill(60)
		r.pub.after = func(_ string, m *message.Message) {
			r.must(r.collect(r.again(m, m.Metadata["event_id"])))
		}
		c := all()
		c.Rate, c.KeepGoing = 80, keep
		run, err := r.letters.Redrive(t.Context(), r.pub, c)
		if keep {
			if err != nil || run.Sent != 60 {
				t.Errorf("keep going: %+v, %v", run, err)
			}
			continue
		}
		if !errors.Is(err, dlq.ErrPaused) || run.State != dlq.Paused || run.Sent < 20 || run.Sent >= 60 {
			t.Fatalf("%+v, %v", run, err)
		}
		r.pub.after = nil
		before := run.Sent
		run, err = r.letters.Resume(t.Context(), r.pub, run.ID, dlq.ResumeConfig{})
		if err != nil || run.State != dlq.Done || run.Sent != 60 || run.Looked != 60 {
			t.Errorf("resumed after %d: %+v, %v", before, run, err)
		}
		if got := r.states(); got[dlq.Sent] != 60 {
			t.Errorf("%v", got)
		}
	}
}

func TestARunWithSomeSuccessIsNotPaused(t *testing.T) {
	t.Parallel()
	r := newRig(t, databases[3], dlq.Config{})
	r.fill(60)
	n := 0
	r.pub.after = func(_ string, m *message.Message) {
		if n++; n%10 == 0 {
			r.process(m.Metadata["event_id"], "x")
			return
		}
		r.must(r.collect(r.again(m, m.Metadata["event_id"])))
	}
	c := all()
	c.Rate = 80
	if run, err := r.letters.Redrive(t.Context(), r.pub, c); err != nil || run.Sent != 60 {
		t.Errorf("%+v, %v", run, err)
	}
}

func TestARunEndsAlthoughAllItsLettersComeBackAtOnce(t *testing.T) {
	t.Parallel()
	each(t, func(r *rig) {
		r.fill(30)
		fresh := 0
		r.pub.after = func(_ string, m *message.Message) {
			r.must(r.collect(r.again(m, m.Metadata["event_id"])))
			fresh++
			r.must(r.collect(r.died(fmt.Sprintf("fresh-%d", fresh), "x")))
		}
		c := all()
		c.Batch, c.KeepGoing = 7, true
		if run := r.redrive(c); run.Sent != 30 {
			r.Errorf("%+v", run.Counts)
		}
		if got := r.states(); got[dlq.Waiting] != 60 || len(got) != 1 {
			r.Errorf("%v", got)
		}
	})
}

// A letter can come back before its run has marked it as sent. It must wait in the end, whichever of
// the two is first. SEKALI_RACES=10000 runs longer.
func TestALetterThatDiesAtOnceWaitsInTheEnd(t *testing.T) {
	t.Parallel()
	for _, d := range testkit.Sample(t, databases...) {
		t.Run(d.name, func(t *testing.T) { race(t, d, testkit.Size(21, 60)) })
	}
	t.Run("fast", func(t *testing.T) {
		letters, err := strconv.Atoi(cmp.Or(os.Getenv("SEKALI_RACES"), testkit.Size("41", "200")))
		if err != nil {
			t.Fatal(err)
		}
		race(t, unsafeSQLite, letters)
	})
}

func race(t *testing.T, d database, letters int) {
	t.Helper()
	r := newRig(t, d, dlq.Config{AllowLossOnCrash: true})
	for i := range letters {
		r.must(r.collect(r.died(fmt.Sprintf("key-%d", i), "x")))
	}
	claimed := r.clock().Format(time.RFC3339Nano)
	back := make(chan *message.Message, letters)
	var consumers sync.WaitGroup
	for range 4 {
		consumers.Go(func() {
			for m := range back {
				_, h := toWire(m)
				h[wire.HeaderReason], h[wire.HeaderConsumer], h[wire.HeaderQueue] = "again", queue, queue
				h[wire.HeaderFingerprint] = fmt.Sprintf("%x", inbox.Fingerprint(m.Payload))
				h[wire.HeaderClaimedAt], h[wire.HeaderLetterKey] = claimed, m.Metadata["event_id"]
				if err := r.collect(delivered(queue+".dlq", &inbound.AMQP{Headers: h, Body: m.Payload})); err != nil {
					t.Error(err)
				}
			}
		})
	}
	r.pub.after = func(_ string, m *message.Message) { back <- m }
	c := all()
	c.Batch, c.KeepGoing, c.Lease = 20, true, time.Minute
	run := r.redrive(c)
	close(back)
	consumers.Wait()
	if got := r.states(); run.Sent != int64(letters) || got[dlq.Waiting] != int64(letters) || len(got) != 1 {
		t.Errorf("%+v: %v", run.Counts, got)
	}
	if n := r.count(dlq.Filter{}); n != int64(letters) {
		t.Errorf("%d letters, want %d", n, letters)
	}
}

// "Since when?" must have the same answer after each redrive and each edit.
func TestTheFirstFailureStays(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	each(t, func(r *rig) {
		first := r.clock().Add(-time.Hour).Truncate(time.Millisecond)
		failedAt := func(at time.Time) map[string]any {
			return map[string]any{wire.HeaderFirstFailure: at.Format(time.RFC3339Nano)}
		}
		l := r.store(r.died("k", "x", failedAt(first)))
		for i := range 3 {
			if i == 1 {
				_, err := r.letters.Edit(r.Context(), dlq.Filter{IDs: []int64{l.ID}}, dlq.Edit{Headers: map[string]string{"note": "edited"}}, note)
				r.must(err)
			}
			c := all()
			c.AcceptUnknown, c.Note = true, note
			r.redrive(c)
			m := r.again(r.pub.take()[0], "k")
			d, _ := inbound.AMQPOf(m.Context())
			d.Headers[wire.HeaderFirstFailure] = r.clock().Format(time.RFC3339Nano)
			r.must(r.collect(m))
			if l = r.get(l.ID); l.State != dlq.Waiting || !l.FirstFailure.Equal(first) {
				r.Errorf("redrive %d: %s, first failure %s, want %s", i+1, l.State, l.FirstFailure, first)
			}
		}
		kinds, err := r.letters.Kinds(r.Context(), dlq.Filter{})
		if r.must(err); len(kinds) != 1 || !kinds[0].Since.Equal(first) {
			r.Errorf("%+v", kinds)
		}
	})
}

// The consumer was renamed after the letter was collected, and its handler still fails.
func TestALetterOfARenamedConsumerComesBack(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	each(t, func(r *rig) {
		id := r.fill(1)[0]
		stopped := note
		stopped.Stopped = true
		_, err := r.box.Rename(r.Context(), queue, "stock", stopped)
		r.must(err)
		r.redrive(all())
		m := r.again(r.pub.take()[0], "key-0")
		d, _ := inbound.AMQPOf(m.Context())
		d.Headers[wire.HeaderConsumer] = "stock"
		if back := r.store(m); back.ID != id {
			r.Errorf("it is letter %d now, and letter %d is %s", back.ID, id, r.get(id).State)
		}
		r.want(id, dlq.Waiting)
	})
}
