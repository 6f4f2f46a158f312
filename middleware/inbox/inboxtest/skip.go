package inboxtest

import (
	"context"
	"errors"
	"time"

	"github.com/sekali-mq/sekali/middleware/inbox"
)

// skipAfterAFailure checks that Skip does not acknowledge a message whose transaction has timed out.
func skipAfterAFailure(h *test) {
	for deadline, called := 100*time.Millisecond, false; !called && h.ctx.Err() == nil; deadline *= 2 {
		box := h.open(inbox.Config{Deadline: deadline, LockWait: deadline / 2}, 0)
		out, err := box.Do(h.ctx, h.claim("k"), func(ctx context.Context) error {
			called = true // on a busy machine, the claim alone can take too long
			<-ctx.Done()
			_ = h.write("k")(ctx)
			return inbox.Skip
		})
		if err == nil || errors.Is(err, inbox.Skip) {
			h.Fatalf("the message would be acknowledged: %s, %v", out, err)
		}
	}
	h.effects("k", 0)
}

// skipAfterAViolation checks that a handler can skip a message that a constraint rejects.
func skipAfterAViolation(h *test) {
	for _, exec := range []func(context.Context, string) error{h.db.Exec, h.db.Raw} {
		if exec == nil {
			continue
		}
		h.want(inbox.Unclaimed, h.claim("k"), func(ctx context.Context) error {
			if exec(ctx, "INSERT INTO inboxtest_effects (name, amount) VALUES ('k', 0)") != nil {
				return inbox.Skip
			}
			return nil
		})
	}
}
