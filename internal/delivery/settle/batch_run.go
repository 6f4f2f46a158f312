package settle

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// runOnce runs a batch once. failures has the messages that the handler named, by their index in the batch.
func (b *Batcher[M]) runOnce(batch []*member[M]) (done []bool, failures inbox.Failures, err error) {
	claims := make([]inbox.Claim, len(batch))
	for i, w := range batch {
		claims[i], w.ran = w.claim, false
	}
	leave := b.enterBatch(batch)
	if leave == nil {
		return make([]bool, len(batch)), nil, nil
	}
	defer leave()

	consumer := claims[0].Consumer
	aborted := func(cause error) error {
		return &inbox.Error{Op: "handle", Claim: inbox.Claim{Consumer: consumer}, Claimed: true, Err: cause}
	}

	done, err = make([]bool, len(batch)), aborted(errGoexit)
	shortages := &b.settler.breaker(consumer).shortages
	shortagesBefore := shortages.failures.Load()
	ended := make(chan struct{})
	go func() { // the handler may call runtime.Goexit
		defer close(ended)
		defer func() {
			if v := recover(); v != nil {
				err = aborted(errortext.Panic("handler panicked", v))
			}
		}()
		done, err = b.settler.config.Inbox.DoBatch(noValues{batch[0].ctx}, consumer, claims, func(ctx context.Context, claimed []int) error {
			msgs, each := make([]M, len(claimed)), make([]context.Context, len(claimed))
			contexts := make([]inBatch, len(claimed))
			for n, i := range claimed {
				batch[i].ran = true
				msgs[n] = batch[i].message
				contexts[n] = inBatch{ctx, batch[i].ctx, claims[i]}
				each[n] = &contexts[n] //nolint:fatcontext // siblings, not nested
				txn.Handling(each[n])
			}
			if err := lockLane(batch, claimed, each); err != nil {
				return err
			}
			defer context.AfterFunc(ctx, func() { b.warnStuck(ended, consumer) })()
			err := b.handle(ctx, msgs, each)
			named, _ := errors.AsType[inbox.Failures](err)
			failures = make(inbox.Failures, len(named))
			for n, err := range named {
				if n >= 0 && n < len(claimed) && err != nil {
					failures[claimed[n]] = err
				}
			}
			return err
		})
	}()
	<-ended
	if slices.Contains(done, true) {
		b.settler.breaker(consumer).countSuccess(true)
	}
	if err == nil && slices.ContainsFunc(batch, func(w *member[M]) bool { return w.ran }) { // not only duplicates
		shortages.noteCommit(shortagesBefore)
	}
	return done, failures, err
}

// lockLane takes the lane lock of the first claimed member that has one. each has the contexts of the claimed members.
func lockLane[M Message](batch []*member[M], claimed []int, each []context.Context) error {
	for n, i := range claimed {
		if lock := batch[i].in.LockLane; lock != nil {
			return lock(each[n])
		}
	}

	return nil
}

// warnStuck tells operators about a handler that does not return although its context has ended.
func (b *Batcher[M]) warnStuck(ended <-chan struct{}, consumer string) {
	select {
	case <-ended:
	case <-time.After(time.Second):
		b.settler.config.Logger.Error("the handler of a batch does not return although its context has ended, so no other batch of the "+
			"queue runs: restart the process, and pass the context to every call of the handler", "consumer", consumer)
	}
}

// inBatch is the context of one message in the transaction of its batch.
type inBatch struct {
	context.Context //nolint:containedctx // of the batch

	own   context.Context //nolint:containedctx // of the message, for its values
	claim inbox.Claim
}

// Value implements context.Context.
func (c *inBatch) Value(key any) any {
	if key == (txn.ClaimKey{}) {
		claim := c.claim
		claim.Key = inbox.StoredKey(claim.Key)
		return claim
	}
	if v := c.Context.Value(key); v != nil {
		return v
	}
	return c.own.Value(key)
}

// noValues is the context of a batch: what belongs to its first message must not reach the others.
type noValues struct{ context.Context }

func (noValues) Value(any) any { return nil }
