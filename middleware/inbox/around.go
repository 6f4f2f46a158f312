package inbox

import (
	"context"
	"time"

	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/core/join"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/storage/format/registryrow"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Around does the work of Do in another way. b.Do inside of it is the usual one.
type Around func(ctx context.Context, b *Inbox, c Claim, fn func(ctx context.Context) error) (Outcome, error)

// Around returns an inbox with the same claims, whose Do calls do. It is for package calls, where a
// handler runs before the transaction.
//
// do is called only if the consumer is not paused. What it has begun, it can commit even if an operator
// pauses the consumer meanwhile.
func (b *Inbox) Around(do Around) *Inbox {
	n := newInbox(inboxlink.Of(b), b.config)
	n.around = do
	n.slots = b.slots
	return n
}

// outer returns the run around a Do, or nil if there is none.
func (b *Inbox) outer(ctx context.Context, consumer string) *run {
	r, _ := txn.ScopeOf(ctx).Around.(*run)
	if r == nil || r.inbox != b || r.claim.Consumer != consumer {
		return nil
	}
	return r
}

func (b *Inbox) doAround(ctx context.Context, c Claim, fn func(ctx context.Context) error) (out Outcome, err error) {
	r := &run{caller: ctx, inbox: b, began: time.Now(), claim: c}
	r.claim.Key = StoredKey(c.Key)
	defer func() { r.report(out, err) }()
	if _, err := b.mode(ctx, c.Consumer); err != nil {
		return r.notBegun(err)
	}
	if isBlank(c.Key) {
		return Failed, &Error{Op: "claim", Claim: c, Class: driver.Permanent, Err: ErrNoKey}
	}
	ctx = txn.WithAround(ctx, r, b.registry.originOf(c.Consumer))
	if b.config.Already != nil { // it needs the transaction of a claim
		if out, err := b.Do(ctx, c, func(context.Context) error { return Skip }); out != Unclaimed {
			return out, err
		}
	}
	return b.around(ctx, b, c, func(ctx context.Context) error {
		r.called = time.Now()
		defer func() { r.took = time.Since(r.called) }()

		mark := join.RefusalMark()
		err := fn(ctx)
		if join.RefusedSince(mark) && acknowledges(err) {
			return Permanent(join.ErrIgnoredRefusal) // each retry would repeat a request that has succeeded
		}
		return err
	})
}

// callKey is the key rule of a consumer that makes calls.
type callKey struct{ Key }

// String implements Key.
func (k callKey) String() string {
	return registryrow.KeyRule{Rule: k.Key.String(), MakesCalls: true}.String()
}
