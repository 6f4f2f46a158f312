package order_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/orderview"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

func TestOrdering(t *testing.T) {
	for database := range testkit.SampleMap(t, testinbox.Databases) {
		t.Run(database, func(t *testing.T) {
			t.Parallel()
			s := newShop(t, database)
			t.Run("shuffled copies take effect once and in order", s.shuffled)
			t.Run("a dead letter holds only its group", s.deadLetter)
			t.Run("bad and late numbers are dead letters", s.badNumbers)
			t.Run("Skip and duplicates use up their number", s.withoutEffect)
			t.Run("the limit loses nothing", s.limit)
			t.Run("operators release a gap", s.operators)
			t.Run("a rename keeps positions and held messages", s.rename)
			t.Run("the outbox numbers without gaps", s.numbering)
		})
	}
}

func (s shop) shuffled(t *testing.T) {
	instances := []*rig{s.consumer(t, "mixed", order.Config{}, "a", "ü"), s.consumer(t, "mixed", order.Config{})}
	var workers sync.WaitGroup
	for seed := range uint64(4) {
		workers.Go(func() {
			for _, i := range rand.New(rand.NewPCG(seed, 1)).Perm(12) {
				instances[seed%2].deliver(event([]string{"a", "ü"}[i%2], i/2+1))
			}
		})
	}
	workers.Wait()

	go func() { // one queue for both
		for t.Context().Err() == nil {
			select {
			case msg := <-instances[1].released:
				instances[0].released <- msg
			case <-t.Context().Done():
			}
		}
	}()
	instances[0].await("a", 123456, 0)
	instances[0].await("ü", 123456, 0)
	if n := len(instances[0].dead) + len(instances[1].dead); n > 0 {
		t.Errorf("%d dead letters", n)
	}
}

func (s shop) deadLetter(t *testing.T) {
	r := s.consumer(t, "dying", order.Config{}, "b", "c")
	r.deliver(event("b", 3), event("b", 3), event("b", 2, "do", "die"), event("b", 1), event("c", 1))
	r.await("b", 1, 1)
	r.await("c", 1, 0)
	for len(r.released) > 0 {
		r.deliver(<-r.released)
	}
	says(t, fmt.Sprintln(wire.ParsePlace(r.reason())), "b 2 true")

	r.deliver(event("b", 2))
	r.await("b", 123, 0)
}

func (s shop) badNumbers(t *testing.T) {
	r := s.consumer(t, "bad", order.Config{}, "d")
	for range 4 { // more than open the circuit breaker
		for _, number := range []string{"", "-1", "x", "1.5", "9223372036854775807"} {
			r.deliver(event("d", 1, order.NumberHeader, number))
			says(t, r.reason(), `its number in group "d" is`)
		}
	}
	r.deliver(event("d", 1, order.GroupHeader, ""))
	says(t, r.reason(), "its group is missing")

	r.deliver(event("d", 1), event("d", 1, "event_id", "another"))
	says(t, r.reason(), "used or skipped already")
	r.deliver(event("d", 7, order.GroupHeader, "", order.NumberHeader, ""))
	r.await("d", 17, 0)
}

func (s shop) withoutEffect(t *testing.T) {
	r := s.consumer(t, "idle", order.Config{}, "e")
	r.deliver(event("e", 4), event("e", 1), event("e", 1, order.NumberHeader, "3"))
	r.deliver(event("e", 2, "do", "skip"), event("e", 2, "do", "skip"))
	r.await("e", 14, 0)
	if len(r.dead) > 0 {
		t.Error(r.reason())
	}
}

func (s shop) limit(t *testing.T) {
	r := s.consumer(t, "full", order.Config{}, "f")
	r.deliver(event("f", 3))

	full := s.consumer(t, "full", order.Config{MaxHeld: 1})
	full.deliver(event("f", 4), event("f", 1))
	r.await("f", 1, 1)
	delayed := receive(t, full.delayed)
	says(t, delayed.Metadata, "sekali-attempt:0")
	says(t, delayed.Metadata, "raise MaxHeld")

	full.deliver(event("f", 2), event("f", 3), delayed)
	r.await("f", 1234, 0)
}

func (s shop) operators(t *testing.T) {
	r, ctx := s.consumer(t, "gaps", order.Config{ViaQueue: true}, "g"), t.Context()
	r.deliver(event("g", 5), event("g", 6), event("g", 8))

	gaps, err := private.Of(s.store).Waiting(ctx, orderview.Filter{Key: "g-6"})
	testkit.Must(t, err)
	says(t, gaps, "[{gaps g 1 5 3 2")
	stats, err := private.Of(s.store).Stats(ctx)
	testkit.Must(t, err)
	says(t, stats, "{gaps 1 3 2")

	testkit.Must(t, private.Of(s.store).Start(ctx, "gaps", "g", 4, note))
	for want, err := range map[string]error{
		"waits for number 4": private.Of(s.store).Skip(ctx, "gaps", "g", 7, note),
		"only move forward":  private.Of(s.store).Start(ctx, "gaps", "g", 2, note),
		"number 5 is held":   private.Of(s.store).Start(ctx, "gaps", "g", 6, note),
		"no consumer":        private.Of(s.store).Skip(ctx, "typo", "g", 1, note),
		"say who":            private.Of(s.store).Skip(ctx, "gaps", "g", 4, inbox.Note{}),
	} {
		if says(t, err, want); !errors.Is(err, orderview.ErrRefused) {
			t.Errorf("%v is no refusal", err)
		}
	}
	testkit.Must(t, private.Of(s.store).Skip(ctx, "gaps", "g", 4, note))
	r.await("g", 56, 1)

	_, err = private.Of(s.store).Erase(ctx, "g-8", note)
	testkit.Must(t, err)
	r.await("g", 56, 0)
	actions, err := private.Of(s.box).Actions(ctx, 10)
	testkit.Must(t, err)
	for _, want := range []string{"order-start", "order-skip", "order-erase", note.Why} {
		says(t, actions, want)
	}
}

func (s shop) rename(t *testing.T) {
	s.consumer(t, "named", order.Config{}, "h", "i").deliver(event("h", 1), event("h", 3), event("i", 1))
	_, err := s.box.Rename(t.Context(), "named", "named-again", inbox.Note{Who: "ana", Why: "clearer", Stopped: true})
	testkit.Must(t, err)
	testkit.Must(t, private.Of(s.store).Start(t.Context(), "named-again", "i", 5, note))

	r := s.consumer(t, "named-again", order.Config{})
	r.deliver(event("h", 2), event("i", 5))
	r.await("h", 123, 0)
	r.await("i", 15, 0)
}

func (s shop) numbering(t *testing.T) {
	testkit.Must(t, outbox.Migrate(t.Context(), s.db))
	out, err := outbox.Open(t.Context(), s.db, outbox.Config{Logger: quiet})
	testkit.Must(t, err)
	fresh := func(group string, more ...string) *message.Message {
		return event(group, rand.Int(), append(more, order.NumberHeader, "")...)
	}

	for _, result := range []error{errors.New("rolled back"), nil} {
		err := s.box.InTx(t.Context(), func(ctx context.Context) error {
			tx, err := out.Tx(ctx)
			testkit.Must(t, err)
			testkit.Must(t, tx.Publish("t", fresh("x"), fresh("y"), fresh("x"), event("z", 9)))
			says(t, tx.PublishAt(time.Now(), "timer", "t", fresh("x")), "would hold up its group")
			return result
		})
		says(t, err, fmt.Sprint(result))
	}
	testkit.Must(t, out.In(s.db).Publish("u", fresh("x"), fresh("x", order.StreamHeader, "t")))

	forward := s.stack(t, "forward", nil).Middleware(func(msg *message.Message) ([]*message.Message, error) {
		return nil, out.Publish("t", msg.CopyWithContext())
	})
	_, err = forward(event("y", 7))
	testkit.Must(t, err)

	r := &rig{released: make(chan *message.Message, 100)}
	var relay sync.WaitGroup
	relay.Go(func() { _ = out.Relay(t.Context(), r) })
	t.Cleanup(relay.Wait)

	got := map[string]int{}
	for range 7 {
		msg := receive(t, r.released)
		got[msg.Metadata[order.GroupHeader]+msg.Metadata[order.NumberHeader]]++
	}
	says(t, got, "map[x1:2 x2:1 x3:1 y1:1 y2:1 z9:1]")
}
