package inboxtest

import (
	"context"
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// cancelledBefore checks that nothing runs if the context has ended before the claim.
func cancelledBefore(h *test) {
	ctx, cancel := context.WithCancel(h.ctx)
	cancel()
	out, err := h.box.Do(ctx, h.claim("k"), h.never)
	h.checkErr(out, err, driver.Cancelled, context.Canceled)
	h.absent(h.claim("k"))
	h.want(inbox.Processed, h.claim("k"), h.write("k"))
}

// cancelledWhileWaiting checks that a copy gives up if its context ends while it waits for the claim
// of another process. It leaves nothing.
func cancelledWhileWaiting(h *test) {
	first, release := h.hold(h.open(inbox.Config{}, 0), "k")
	ctx, cancel := context.WithCancel(h.ctx)
	defer cancel()
	second := start(func() (inbox.Outcome, error) { return h.box.Do(ctx, h.claim("k"), h.never) })
	h.waiting()
	cancel()
	r := h.wait(second)
	h.checkErr(r.out, r.err, driver.Cancelled, nil)
	release(nil)
	if r := h.wait(first); r.out != inbox.Processed {
		h.Errorf("first copy: %s, %v", r.out, r.err)
	}
	h.want(inbox.Duplicate, h.claim("k"), h.never)
	h.effects("k", 1)
}

// cancelledInHandler checks that a handler can finish after its caller's context ended, as in a
// shutdown. A handler that fails because of that leaves nothing, and the delivery goes back.
func cancelledInHandler(h *test) {
	ctx, cancel := context.WithCancel(h.ctx)
	defer cancel()
	out, err := h.box.Do(ctx, h.claim("k"), func(inner context.Context) error {
		cancel()
		return h.write("k")(inner)
	})
	if out != inbox.Processed || err != nil {
		h.Errorf("%s, %v", out, err)
	}
	h.effects("k", 1)

	ctx, cancel = context.WithCancel(h.ctx)
	defer cancel()
	out, err = h.box.Do(ctx, h.claim("fails"), func(inner context.Context) error {
		if err := h.write("fails")(inner); err != nil {
			return err
		}
		cancel()
		return ctx.Err()
	})
	h.checkErr(out, err, driver.Cancelled, context.Canceled)
	h.absent(h.claim("fails"))
	h.effects("fails", 0)
}

// cancelledAtCommit checks that a run whose context ends around the commit is committed, or leaves
// nothing.
func cancelledAtCommit(h *test) {
	const rounds = 20
	for i := range rounds {
		key := fmt.Sprint(i)
		ctx, cancel := context.WithCancel(h.ctx)
		_, _ = h.box.Do(ctx, h.claim(key), func(ctx context.Context) error {
			defer func() { go cancel() }()
			return h.write(key)(ctx)
		})
		cancel()
		if out, err := h.do(h.box, h.claim(key), h.write(key)); out != inbox.Processed && out != inbox.Duplicate {
			h.Errorf("%s, %v", out, err)
		}
		h.effects(key, 1)
	}
}

// deadlineInHandler checks that a handler that takes longer than the deadline has failed, whatever
// it returns, and leaves nothing.
func deadlineInHandler(h *test) {
	box := h.open(inbox.Config{LockWait: 250 * time.Millisecond, Deadline: 500 * time.Millisecond}, 0)
	for _, returned := range []error{nil, context.DeadlineExceeded} {
		for called := false; !called && h.ctx.Err() == nil; { // a slow machine may need the deadline for the claim
			out, err := h.do(box, h.claim("k"), func(ctx context.Context) error {
				called = true
				if err := h.write("k")(ctx); err != nil {
					return err
				}
				<-ctx.Done()
				return returned
			})
			if called {
				h.checkErr(out, err, driver.Plain, nil)
			}
		}
	}
	h.absent(h.claim("k"))
	h.effects("k", 0)
	h.want(inbox.Processed, h.claim("k"), h.write("k"))
}

// deadlineEndsEveryStatement checks that a statement ends at the deadline of its transaction, even
// if the handler passes another context.
func deadlineEndsEveryStatement(h *test) {
	box := h.open(inbox.Config{LockWait: 250 * time.Millisecond, Deadline: time.Second}, 0)
	start := time.Now()
	var out inbox.Outcome
	var err error
	for called := false; !called && h.ctx.Err() == nil; { // a slow machine may need the deadline for the claim
		out, err = h.do(box, h.claim("k"), func(ctx context.Context) error {
			called = true
			return h.db.Exec(context.WithoutCancel(ctx), h.s.c.Endless)
		})
	}
	h.checkErr(out, err, driver.Plain, nil)
	if d := time.Since(start); d > patience/2 {
		h.Errorf("it took %s", d)
	}
	h.absent(h.claim("k"))
}
