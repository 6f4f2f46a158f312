package dlq_test

import (
	"errors"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func TestAnEditedLetterIsSentAndItsOriginalIsKept(t *testing.T) {
	t.Parallel()
	each(t, func(r *rig) {
		l := r.store(r.died("k", `{"price":0}`, map[string]any{"count": int64(7), "wrong": "x"}))
		only := dlq.Filter{IDs: []int64{l.ID}}
		n, err := r.letters.Edit(r.Context(), only, dlq.Edit{Body: []byte(`{"price":5}`), Headers: map[string]string{"count": "8", "new": "é"}, Remove: []string{"wrong"}}, note)
		if r.must(err); n != 1 {
			r.Fatalf("edited %d", n)
		}
		if j := r.judge(l.ID); j.Verdict != dlq.New { // its key is the same
			r.Errorf("%+v", j)
		}
		if run := r.redrive(dlq.RedriveConfig{Filter: only}); run.Sent != 1 {
			r.Fatalf("%+v", run.Counts)
		}
		m := r.pub.take()[0]
		_, h := toWire(m)
		if string(m.Payload) != `{"price":5}` || h["count"] != int64(8) || h["new"] != "é" || h["wrong"] != nil {
			r.Errorf("sent %s with %v", m.Payload, h)
		}
		r.store(r.again(m, "k"))
		r.want(l.ID, dlq.Waiting)
		queue, original, err := private.Of(r.letters).Original(r.Context(), l.ID)
		if r.must(err); queue != "orders" || string(original.Body) != `{"price":0}` || original.Headers["wrong"] != "x" {
			r.Errorf("the original is %s, %v", original.Body, original.Headers)
		}
		events, err := r.letters.History(r.Context(), l.ID)
		if r.must(err); events[1].What != "edited" || events[1].Who != note.Who || events[1].Text == "" {
			r.Errorf("the history is %+v", events)
		}
		if _, _, err := private.Of(r.letters).Original(r.Context(), 99); !errors.Is(err, letter.ErrNotEdited) {
			r.Error(err)
		}
	})
}

func TestALetterCanGoToAnotherQueue(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	each(t, func(r *rig) {
		r.must(r.box.Register(r.Context(), inbox.Consumer{Name: "v2", Queue: "orders.v2", KeyRule: inbox.DefaultKey.String()}))
		ids := r.fill(3)
		n, err := r.letters.Edit(r.Context(), dlq.Filter{Queue: queue}, dlq.Edit{Queue: "orders.v2"}, note)
		if r.must(err); n != 3 {
			r.Fatalf("edited %d", n)
		}
		l := r.get(ids[0])
		if l.Queue != "orders.v2" || l.Consumer != "v2" || l.Key != "key-0" || r.judge(l.ID).Verdict != dlq.Unknown {
			r.Errorf("%+v, %+v", l, r.judge(l.ID))
		}
		c := all()
		c.AcceptUnknown, c.Note = true, note
		if run := r.redrive(c); run.Sent != 3 || r.pub.to[0] != "orders.v2" {
			r.Errorf("%+v to %v", run.Counts, r.pub.to)
		}
		if n, err := r.letters.Edit(r.Context(), dlq.Filter{Queue: "orders.v2"}, dlq.Edit{Queue: queue}, note); n != 0 || err != nil {
			r.Errorf("letters that were sent were edited: %d, %v", n, err)
		}
		actions, err := private.Of(r.letters).Actions(r.Context(), 0)
		if r.must(err); len(actions) != 2 || actions[1].Action != "edit" || actions[1].Detail != "3 letters: queue=orders: to queue orders.v2" {
			r.Errorf("actions are %+v", actions)
		}
	})
}

// Two operators can send their forms at the same moment.
func TestAnEditDoesNotOverwriteAnother(t *testing.T) {
	t.Parallel()
	each(t, func(r *rig) {
		l := r.get(r.store(r.died("k", "seen")).ID)
		for !r.clock().After(l.ChangedAt.Add(time.Millisecond)) { // SQLite counts milliseconds
			continue
		}
		only := dlq.Filter{IDs: []int64{l.ID}}
		_, err := r.letters.Edit(r.Context(), only, dlq.Edit{Body: []byte("first"), ChangedAt: l.ChangedAt}, note)
		r.must(err)
		if _, err := r.letters.Edit(r.Context(), only, dlq.Edit{Body: []byte("second"), ChangedAt: l.ChangedAt}, note); !errors.Is(err, dlq.ErrChanged) {
			r.Errorf("the second edit: %v", err)
		}
		if body := r.get(l.ID).Message.Body; string(body) != "first" {
			r.Errorf("the letter is %q", body)
		}
	})
}

// A queue was replaced, so all its letters go to the new one. Those that operators gave up must stay so.
func TestAnEditOfAQueueLeavesLettersThatWereGivenUp(t *testing.T) {
	t.Parallel()
	r := newRig(t, databases[3], dlq.Config{})
	ids := r.fill(3)
	_, err := r.letters.Discard(t.Context(), dlq.Filter{IDs: ids[:1]}, note)
	r.must(err)
	_, err = r.letters.Park(t.Context(), dlq.Filter{IDs: ids[1:2]}, note)
	r.must(err)
	n, err := r.letters.Edit(t.Context(), dlq.Filter{Queue: queue}, dlq.Edit{Queue: "orders.v2"}, note)
	if r.must(err); n != 1 {
		t.Errorf("edited %d, want only the one that waits", n)
	}
	r.want(ids[0], dlq.Discarded)
	r.want(ids[1], dlq.Parked)
	n, err = r.letters.Edit(t.Context(), dlq.Filter{Queue: queue, States: []dlq.State{dlq.Parked}}, dlq.Edit{Queue: "orders.v2"}, note)
	if r.must(err); n != 1 {
		t.Errorf("edited %d parked letters, want 1", n)
	}
}

// A consumer in another language can fail if a header has another type.
func TestAnEditedNumberKeepsItsType(t *testing.T) {
	t.Parallel()
	r := newRig(t, databases[3], dlq.Config{})
	l := r.store(r.died("k", "x", map[string]any{"small": int8(7), "count": int32(7), "weight": 0.5, "full": uint8(7)}))
	_, err := r.letters.Edit(t.Context(), dlq.Filter{IDs: []int64{l.ID}}, dlq.Edit{Headers: map[string]string{"small": "8", "count": "8", "weight": "1.5", "full": "300"}}, note)
	r.must(err)
	for name, want := range map[string]any{"small": int8(8), "count": int32(8), "weight": 1.5, "full": "300"} {
		if got := r.get(l.ID).Message.Headers[name]; got != want {
			t.Errorf("%s is %T %v, want %T", name, got, got, want)
		}
	}
}

// Only the consumer knows its func, which may give the edited message another key. A redrive could not prove the result.
func TestAnEditedLetterKeepsItsKeyIfOnlyTheConsumerKnowsTheRule(t *testing.T) {
	t.Parallel()
	r := newRig(t, databases[0], dlq.Config{})
	r.register(inbox.Consumer{Name: "custom", Queue: "custom", KeyRule: "func:mine"})
	l := r.store(r.died("order-7", "7", map[string]any{wire.HeaderConsumer: "custom", wire.HeaderQueue: "custom"}))
	only := dlq.Filter{IDs: []int64{l.ID}}
	_, err := r.letters.Edit(r.Context(), only, dlq.Edit{Body: []byte("8")}, note)
	r.must(err)
	r.redrive(dlq.RedriveConfig{Filter: only})
	if _, h := toWire(r.pub.take()[0]); h[wire.HeaderKey] != wire.GivenKey("custom", "order-7") {
		r.Errorf("sent with %v", h)
	}
}

func TestALetterWithAnEditedKeyIsErasedByItsOldOne(t *testing.T) {
	t.Parallel()
	each(t, func(r *rig) {
		l := r.store(r.died("ada", "x"))
		_, err := r.letters.Edit(r.Context(), dlq.Filter{IDs: []int64{l.ID}}, dlq.Edit{Headers: map[string]string{"event_id": "bob"}}, note)
		r.must(err)
		if key := r.get(l.ID).Key; key != "bob" {
			r.Fatalf("the key is %q", key)
		}
		if n, err := private.Of(r.letters).Erase(r.Context(), "ada", note); err != nil || n != 1 {
			r.Errorf("erased %d, %v", n, err)
		}
	})
}
