package dlq_test

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// Neither fingerprint nor verdict matters to a key that was made for a redrive.
func TestRedrivesThatAreAllowedByNameMakeKeys(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	each(t, func(r *rig) {
		done, unproven, bare := r.store(r.died("done", "x")), r.store(r.died("unproven", "x", map[string]any{wire.HeaderClaimedAt: nil})), r.store(r.died("", "x"))
		r.process("done", "x")
		c := all()
		c.AcceptUnknown = true
		if _, err := r.letters.Redrive(r.Context(), r.pub, c); !errors.Is(err, dlq.ErrNoNote) {
			r.Errorf("without a note: %v", err)
		}
		c.Note = note
		run := r.redrive(c)
		if run.Sent != 2 || run.Resolved != 1 {
			r.Errorf("%+v", run.Counts)
		}
		sent := r.pub.take()
		_, h := toWire(sent[0])
		if _, given := h[wire.HeaderKey]; given || sent[0].Metadata[wire.HeaderRedrive] != strconv.FormatInt(unproven.ID, 10) {
			r.Errorf("a letter with a key got another: %v", h)
		}
		_, h = toWire(sent[1])
		given, _ := h[wire.HeaderKey].(string)
		if !strings.HasPrefix(given, fmt.Sprintf("orders/sekali-letter:%d.", bare.ID)) {
			r.Errorf("given %q", given)
		}
		// It dies again, and from now on that is its key.
		key := strings.TrimPrefix(given, "orders/")
		back := r.store(r.again(sent[1], key))
		if back.ID != bare.ID && r.get(bare.ID).Key != key {
			r.Errorf("came back as %+v", back)
		}
		r.verdict(bare.ID, dlq.New, "")
		if run := r.redrive(all()); run.Sent != 1 {
			r.Errorf("%+v", run.Counts)
		}
		_, h = toWire(r.pub.take()[0])
		if h[wire.HeaderKey] != given {
			r.Errorf("the second redrive has key %v, the first %v", h[wire.HeaderKey], given)
		}
		r.process(key, "x")
		f, err := r.letters.Fates(r.Context(), r.get(bare.ID).Run)
		if r.must(err); f.Processed != 1 {
			r.Errorf("%+v", f)
		}

		_, err = r.letters.Reopen(r.Context(), dlq.Filter{IDs: []int64{done.ID}, States: []dlq.State{dlq.Resolved}}, note)
		r.must(err)
		c = dlq.RedriveConfig{Filter: dlq.Filter{IDs: []int64{done.ID}}, AsNew: true, Note: note, Lease: time.Second}
		r.redrive(c)
		again := r.pub.take()[0]
		asNew := r.givenKey(again)
		if _, h = toWire(again); h[wire.HeaderKey] != "orders/"+asNew || wire.BaseKey(asNew) != "done" {
			r.Errorf("as new: %v", h[wire.HeaderKey])
		}
		r.verdict(done.ID, dlq.New, "") // the new key has no claim yet
		r.process(asNew, "x")
		r.verdict(done.ID, dlq.Processed, "same content")
	})
}

// The consumer of such a letter reads no given key, so it would process a second copy.
func TestALetterIsSentOnceIfNoConsumerRecognisesCopies(t *testing.T) {
	t.Parallel()
	each(t, func(r *rig) {
		l := r.store(delivered("legacy.dlq", &inbound.AMQP{Body: []byte("x")}))
		if l.Queue != "legacy" {
			r.Fatalf("%+v", l)
		}
		var tries atomic.Int64
		r.pub.answer = func(string, *message.Message) error { tries.Add(1); return errLost }
		c := all()
		c.AcceptUnknown, c.Note = true, note
		run := r.unconfirmed(c)
		if tries.Load() != 1 || run.Unconfirmed != 1 {
			r.Errorf("%d tries, %+v", tries.Load(), run.Counts)
		}
		r.want(l.ID, dlq.Sending)
		r.pub.answer = nil
		if run := r.redrive(c); run.Stayed[dlq.Unknown] != 1 || len(r.pub.take()) != 0 {
			r.Errorf("next run: %+v", run.Counts)
		}
		_, err := r.letters.Reopen(r.Context(), dlq.Filter{IDs: []int64{l.ID}, States: []dlq.State{dlq.Sending}}, note)
		r.must(err)
		if run := r.redrive(c); run.Sent != 1 {
			r.Errorf("reopened: %+v", run.Counts)
		}
		sent := r.pub.take()[0]
		if _, h := toWire(sent); h[wire.HeaderKey] != nil {
			r.Errorf("given %v", h[wire.HeaderKey])
		}
		d, _ := inbound.AMQPOf(sent.Context())
		_, h := toWire(sent)
		r.store(delivered("legacy.dlq", &inbound.AMQP{Body: d.Body, Headers: h}))
		r.want(l.ID, dlq.Waiting)
	})
}

func TestALetterWithANewKeyKeepsItIfTheRunCrashes(t *testing.T) {
	t.Parallel()
	each(t, func(r *rig) {
		l := r.store(r.died("k", "x"))
		r.process("k", "x")
		var first atomic.Pointer[message.Message]
		r.pub.answer = func(_ string, m *message.Message) error { first.CompareAndSwap(nil, m); return errLost }
		c := dlq.RedriveConfig{Filter: dlq.Filter{IDs: []int64{l.ID}}, AsNew: true, Note: note, Lease: time.Second}
		r.unconfirmed(c)
		r.want(l.ID, dlq.Sending)
		r.pub.answer = nil
		run := r.redrive(all())
		if run.Sent != 1 || run.Resolved != 0 {
			r.Errorf("a plain run: %+v", run.Counts)
		}
		if _, h := toWire(r.pub.take()[0]); h[wire.HeaderKey] != "orders/"+r.givenKey(first.Load()) {
			r.Errorf("sent under %v", h[wire.HeaderKey])
		}
	})
}

func TestChangesNeedAChoiceAndANote(t *testing.T) {
	t.Parallel()
	eachDriver(t, func(r *rig) {
		ids := r.fill(3)
		for name, change := range map[string]func(context.Context, dlq.Filter, dlq.Note) (int64, error){
			"park": r.letters.Park, "discard": r.letters.Discard, "reopen": r.letters.Reopen,
		} {
			if _, err := change(r.Context(), dlq.Filter{}, note); !errors.Is(err, dlq.ErrNoFilter) {
				r.Errorf("%s all by mistake: %v", name, err)
			}
			if _, err := change(r.Context(), dlq.Filter{All: true}, dlq.Note{Who: "ops"}); !errors.Is(err, dlq.ErrNoNote) {
				r.Errorf("%s without a reason: %v", name, err)
			}
		}
		if _, err := r.letters.Redrive(r.Context(), r.pub, dlq.RedriveConfig{}); !errors.Is(err, dlq.ErrNoFilter) {
			r.Errorf("redrive all by mistake: %v", err)
		}
		n, err := r.letters.Discard(r.Context(), dlq.Filter{IDs: ids[:2]}, note)
		if r.must(err); n != 2 {
			r.Errorf("discarded %d", n)
		}
		events, err := r.letters.History(r.Context(), ids[0])
		r.must(err)
		if e := events[len(events)-1]; e.What != "discarded" || e.Who != note.Who || e.Why != note.Why || e.At.IsZero() {
			r.Errorf("history: %+v", e)
		}
		// Another letter of the same claim came meanwhile, so the reopened one is merged into it.
		again := r.store(r.died("key-0", "x"))
		n, err = r.letters.Reopen(r.Context(), dlq.Filter{IDs: ids[:2]}, note)
		if r.must(err); n != 2 {
			r.Errorf("reopened %d", n)
		}
		if l := r.get(ids[0]); l.State != dlq.Resolved || l.MergedInto != again.ID {
			r.Errorf("%+v", l)
		}
		r.want(ids[1], dlq.Waiting)
	})
}

// A producer gave all its messages one id. An operator wants each of them processed.
func TestLettersOfOneKeyThatAreSentAsNewGetDifferentKeys(t *testing.T) {
	t.Parallel()
	r := newRig(t, databases[3], dlq.Config{})
	r.process("1", "first")
	r.store(r.died("1", "second"), r.died("1", "third"))
	c := all()
	c.AsNew, c.Note = true, note
	r.redrive(c)
	keys := make(map[any]bool)
	for _, m := range r.pub.take() {
		_, h := toWire(m)
		keys[h[wire.HeaderKey]] = true
	}
	if len(keys) != 2 {
		t.Errorf("two messages were sent under the keys %v, so only one of them is processed", keys)
	}
}

// After a restore, the age of a message decides whether its call is in doubt.
func TestOnlyALetterThatIsSentAsNewGetsANewFirstTime(t *testing.T) {
	t.Parallel()
	r, old := newRig(t, databases[3], dlq.Config{}), wire.FormatFirstTime(time.Now().Add(-time.Hour))
	for _, asNew := range []bool{false, true} {
		if asNew {
			r.process("true", "first")
		}
		l := r.store(r.died(fmt.Sprint(asNew), "x", map[string]any{wire.HeaderFirstTime: old}))
		r.redrive(dlq.RedriveConfig{Filter: dlq.Filter{IDs: []int64{l.ID}}, AsNew: asNew, Note: note})

		_, h := toWire(r.pub.take()[0])
		if got, _ := h[wire.HeaderFirstTime].(string); got < old || (got > old) != asNew {
			t.Errorf("as new: %t; first time %q, was %q", asNew, got, old)
		}
	}
}
