package inboxtest

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// claims of some keys for the test's consumer.
func (h *test) claims(keys ...string) []inbox.Claim {
	cs := make([]inbox.Claim, len(keys))
	for i, key := range keys {
		cs[i] = h.claim(key)
	}
	return cs
}

// writeAll returns the handler of a batch. It leaves one effect for each new claim.
func (h *test) writeAll(cs []inbox.Claim) func(ctx context.Context, claimed []int) error {
	return func(ctx context.Context, claimed []int) error {
		for _, i := range claimed {
			if err := h.db.Exec(ctx, h.insert(cs[i].Key)); err != nil {
				return err
			}
		}
		return nil
	}
}

// finish handles messages as callers do: those that no batch has finished run alone.
func (h *test) finish(box *inbox.Inbox, cs []inbox.Claim, done []bool) {
	h.Helper()
	for i, c := range cs {
		if !done[i] {
			if out, err := h.do(box, c, h.write(c.Key)); out != inbox.Processed && out != inbox.Duplicate {
				h.Errorf("%s alone: %s, %v", c, out, err)
			}
		}
	}
}

// batch fails the test unless these claims of a batch are done, and no other one.
func (h *test) batch(cs []inbox.Claim, want ...bool) {
	h.Helper()
	if done, err := h.box.DoBatch(h.ctx, h.consumer, cs, h.writeAll(cs)); err != nil || !slices.Equal(done, want) {
		h.Fatalf("batch: %v, %v; want %v", done, err, want)
	}
}

// batches checks what a batch finishes: everything that is new. Copies, conflicts, and messages without
// a key are left to Do.
func batches(h *test) {
	cs := h.claims("c", "a", "ä 'x' \\", "c", " ", "a", string(make([]byte, 300)))
	cs[1].Fingerprint, cs[5].Fingerprint = inbox.Fingerprint([]byte("one")), inbox.Fingerprint([]byte("two"))
	h.effects("a", 0)
	done, err := h.box.DoBatch(h.ctx, h.consumer, cs, func(ctx context.Context, claimed []int) error {
		if !slices.Equal(claimed, []int{0, 1, 2, 6}) {
			h.Errorf("claimed %v", claimed)
		}
		return h.db.Exec(ctx, h.insert("batch"))
	})
	if err != nil || !slices.Equal(done, []bool{true, true, true, false, false, false, true}) {
		h.Fatalf("%v, %v", done, err)
	}
	h.effects("batch", 1)
	for _, i := range []int{0, 1, 2, 6} {
		h.want(inbox.Duplicate, cs[i], h.never)
	}
	h.want(inbox.Conflict, cs[5], h.never)
	if r := h.record(cs[1]); string(r.Fingerprint) != string(cs[1].Fingerprint) || r.ProcessedAt.IsZero() {
		h.Errorf("record %+v", r)
	}
	h.batch(h.claims("c", "new", "a"), false, true, false)
	h.effects("new", 1)
	if done, err := h.box.DoBatch(h.ctx, h.consumer, h.claims("x", "y"), func(context.Context, []int) error { return inbox.Failures{1: nil} }); err != nil || !slices.Equal(done, []bool{true, true}) {
		h.Errorf("no message fails: %v, %v", done, err)
	}
	if done, err := h.box.DoBatch(h.ctx, h.consumer, cs, func(context.Context, []int) error { return h.never(h.ctx) }); err != nil || slices.Contains(done, true) {
		h.Errorf("the same batch again: %v, %v", done, err)
	}
}

// batchFails checks that a batch whose handler fails in any way leaves nothing.
func batchFails(h *test) {
	cs := h.claims("a", "b", "c")
	cause := errors.New("no")
	for name, fail := range map[string]func() error{
		"error":   func() error { return cause },
		"named":   func() error { return inbox.Failures{1: inbox.Permanent(cause)} },
		"skip":    func() error { return inbox.Skip },
		"panic":   func() error { panic(cause) },
		"goexit":  func() error { runtime.Goexit(); return nil },
		"skipped": func() error { return inbox.Failures{2: inbox.Skip} },
	} {
		var done []bool
		ended := make(chan struct{})
		go func() {
			defer close(ended)
			defer func() { _ = recover() }()
			done, _ = h.box.DoBatch(h.ctx, h.consumer, cs, func(ctx context.Context, claimed []int) error {
				return errors.Join(h.writeAll(cs)(ctx, claimed), fail())
			})
		}()
		<-ended
		if slices.Contains(done, true) {
			h.Errorf("%s: done %v", name, done)
		}
		for _, c := range cs {
			h.effects(c.Key, 0)
			h.absent(c)
		}
	}
	h.batch(cs, true, true, true)
}

// batchMeetsAHeldClaim checks that a batch does not wait long for a message that another instance is
// handling. Nothing of the batch is done then, and no handler is at fault.
func batchMeetsAHeldClaim(h *test) {
	other := h.open(inbox.Config{}, 0)
	done, release := h.hold(other, "held")
	cs := h.claims("a", "held", "z")
	began := time.Now()
	finished, err := h.open(inbox.Config{LockWait: time.Second}, 0).DoBatch(h.ctx, h.consumer, cs, h.writeAll(cs))
	e, _ := errors.AsType[*inbox.Error](err)
	if slices.Contains(finished, true) || e == nil || e.Claimed || e.Class != driver.Transient {
		h.Errorf("%v, %v", finished, err)
	}
	if took := time.Since(began); took > patience/2 {
		h.Errorf("waited for %s", took)
	}
	release(nil)
	h.wait(done)
	h.batch(cs, true, false, true)
	h.effects("held", 1)
}

// batchWaitsForRows checks that the handler of a batch waits for a row that another transaction has
// locked, as other handlers do.
func batchWaitsForRows(h *test) {
	if err := h.db.Outside(h.ctx, h.insert("row")); err != nil {
		h.Fatal(err)
	}
	lock := fmt.Sprintf("UPDATE inboxtest_effects SET amount = amount + 1 WHERE name = '%s'", h.effect("row"))
	locked, gate := make(chan struct{}), make(chan struct{})
	first := start(func() (inbox.Outcome, error) {
		return h.box.Do(h.ctx, h.claim("first"), func(ctx context.Context) error {
			err := h.db.Exec(ctx, lock)
			close(locked)
			<-gate
			return err
		})
	})
	<-locked
	time.AfterFunc(500*time.Millisecond, func() { close(gate) }) // longer than a batch waits for a claim
	done, err := h.box.DoBatch(h.ctx, h.consumer, h.claims("a", "b"), func(ctx context.Context, _ []int) error { return h.db.Exec(ctx, lock) })
	if err != nil || !done[0] {
		h.Errorf("%v, %v", done, err)
	}
	if r := h.wait(first); r.err != nil {
		h.Error(r.err)
	}
}

// hungInstance checks that an instance which hangs in the handler of a batch does not stop the others.
func hungInstance(h *test) {
	hung := h.open(inbox.Config{LockWait: 500 * time.Millisecond}, 0)
	inside, release := make(chan struct{}), make(chan struct{})
	mine := h.claims("a", "b")
	result := start(func() (inbox.Outcome, error) {
		_, err := hung.DoBatch(h.ctx, h.consumer, mine, func(ctx context.Context, claimed []int) error {
			err := h.writeAll(mine)(ctx, claimed)
			close(inside)
			<-release
			return err
		})
		return inbox.Failed, err
	})
	<-inside
	others := h.claims("c", "d")
	for done := []bool{false}; !done[0] && h.ctx.Err() == nil; {
		done, _ = h.box.DoBatch(h.ctx, h.consumer, others, h.writeAll(others))
	}
	h.effects("d", 1)
	close(release)
	if r := h.wait(result); r.err != nil { // the server has ended its transaction
		h.absent(mine[0])
		h.effects("a", 0)
		h.batch(mine, true, true)
	}
	h.effects("a", 1)
	h.effects("b", 1)
}

// batchEndsTheTransaction checks that no message of a batch counts as processed if the handler ended the
// transaction.
func batchEndsTheTransaction(h *test) {
	for name, e := range h.endings() {
		cs := h.claims(name+"1", name+"2")
		done, err := h.box.DoBatch(h.ctx, h.consumer, cs, func(ctx context.Context, _ []int) error {
			return errors.Join(h.db.Exec(ctx, h.insert("k")), e.fn(ctx))
		})
		if err == nil || slices.Contains(done, true) {
			h.Errorf("%s: %v, %v", name, done, err)
		}
		for _, c := range cs {
			if e.committed {
				h.isSplit(c)
			} else {
				h.absent(c)
			}
		}
	}
}

// batchStorm sends copies of many messages to several instances, whose batches overlap and whose
// handlers fail at random. Each message must have one effect in the end.
func batchStorm(h *test) {
	const messages, instances, size = 200, 4, 20
	var wg sync.WaitGroup
	for i := range instances {
		box := h.open(inbox.Config{}, 2)
		rnd := rand.New(rand.NewPCG(uint64(h.id), uint64(i)))
		wg.Go(func() {
			for batch := range slices.Chunk(rnd.Perm(messages), size) {
				var cs []inbox.Claim
				for _, n := range batch {
					cs = append(cs, h.claim(fmt.Sprint(n)))
				}
				done, _ := box.DoBatch(h.ctx, h.consumer, cs, func(ctx context.Context, claimed []int) error {
					err := h.writeAll(cs)(ctx, claimed)
					if rnd.IntN(3) == 0 {
						return errors.New("by chance")
					}
					return err
				})
				h.finish(box, cs, done)
			}
		})
	}
	wg.Wait()
	for n := range messages {
		h.effects(fmt.Sprint(n), 1)
	}
}

// interrupted runs a batch whose handler calls fault after it has written. The batch must fail with the
// class. If its messages then run alone, each has one effect.
func (h *faultTest) interrupted(name string, class driver.Class, fault func()) {
	h.Helper()
	cs := h.claims(name+"1", name+"2", name+"3")
	done, err := h.box.DoBatch(h.ctx, h.consumer, cs, func(ctx context.Context, claimed []int) error {
		err := h.writeAll(cs)(ctx, claimed)
		fault()
		return errors.Join(err, h.db.Exec(ctx, h.insert(name)))
	})
	if inbox.ClassOf(err) != class || slices.Contains(done, true) {
		h.Errorf("%s: %v, class %s, %v; want class %s", name, done, inbox.ClassOf(err), err, class)
	}
	h.finish(h.box, cs, done)
	for _, c := range cs {
		h.effects(c.Key, 1)
	}
}

// batchWithoutNetwork checks a batch whose commit gets lost, before or after the server executes it, and
// one that cannot begin.
func batchWithoutNetwork(h *faultTest) {
	h.interrupted("answer", driver.Unknown, func() { h.f.Network.CutAnswer("COMMIT") })
	h.interrupted("request", driver.Unknown, func() { h.f.Network.CutRequest("COMMIT") })
	h.f.Network.Down()
	defer h.f.Network.Up()
	cs := h.claims("down")
	if done, err := h.box.DoBatch(h.ctx, h.consumer, cs, h.writeAll(cs)); inbox.ClassOf(err) != driver.Down || done[0] {
		h.Errorf("%v, %v", done, err)
	}
}

// batchBackendKilled checks a batch whose connection the server ends.
func batchBackendKilled(h *faultTest) { h.interrupted("killed", driver.Down, h.kill) }
