package inbox

import (
	"context"
	"database/sql"
	"time"

	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/core/join"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/storage/format/registryrow"
)

// aroundFunc does the work of Do in another way. b.Do inside of it is the usual one.
type aroundFunc func(ctx context.Context, b *Inbox, c Claim, fn func(ctx context.Context) error) (Outcome, error)

// Around returns an inbox with the same claims, whose Do calls do. It is for package calls, where a
// handler runs before the transaction.
//
// do is called only if the consumer is not paused. What it has begun, it can commit even if an operator
// pauses the consumer meanwhile.
func (b privateInbox) Around(do aroundFunc) *Inbox {
	n := newInbox(inboxlink.Of(b.Inbox), b.config)
	n.around = do
	n.slots = b.slots
	return n
}

// doCall is Do on the inbox that Around returns. A message passes it twice: first from its transport, and then from
// the Around func, to commit the call's answer with the claim.
func doCall(a *attempt, fn handler) (Outcome, error) {
	call, _ := txn.ScopeOf(a.caller).Around.(*attempt)
	if call != nil && call.inbox == a.inbox && call.Consumer() == a.Consumer() {
		return a.commitAnswer(call, fn)
	}
	return a.startCall(fn)
}

// Consumer implements txn.Around.
func (a *attempt) Consumer() string { return a.claim.Consumer }

// ExpectHandler implements txn.Around.
func (a *attempt) ExpectHandler() { a.expectsHandler = true }

// startCall passes the message to the Around func, which runs the handler outside any transaction.
func (a *attempt) startCall(fn handler) (out Outcome, err error) {
	b := a.inbox
	given := a.claim
	a.claim.Key = StoredKey(given.Key)
	defer func() { a.report(a.claim, out, err) }()

	if err := a.readMode(); err != nil {
		return a.failBeforeHandler(err)
	}
	if isBlank(given.Key) {
		return Failed, noKey(given)
	}

	ctx := txn.WithAround(a.caller, a, a.plan.origin)
	if b.config.Already != nil { // it needs the transaction of a claim
		if out, err := b.Do(ctx, given, func(context.Context) error { return Skip }); out != Unclaimed {
			return out, err
		}
	}
	return b.around(ctx, b, given, func(ctx context.Context) error { return a.callOutside(ctx, fn) })
}

// callOutside calls the handler of a call, and measures its time.
func (a *attempt) callOutside(ctx context.Context, fn handler) error {
	a.measured.called = time.Now()
	defer func() { a.measured.took = time.Since(a.measured.called) }()

	mark := join.RefusalMark()
	err := join.RunHandler(ctx, fn)
	if join.RefusedSince(mark) && acknowledges(err) {
		return Permanent(join.ErrIgnoredRefusal) // each retry would repeat a request that has succeeded
	}
	return err
}

// commitAnswer takes the five steps for a call that was admitted before, so it ignores a pause and mode Observe. The
// attempt that started the call reports the outcome.
func (a *attempt) commitAnswer(call *attempt, fn handler) (Outcome, error) {
	defer func() {
		call.claim = a.claim
		call.measured.age = a.measured.age
	}()

	if err := a.refuseNesting(); err != nil {
		return a.failBeforeHandler(err)
	}
	a.mode = Enforce
	if !call.expectsHandler {
		a.isolation = sql.LevelReadCommitted // the answer touches only Sekali's tables
	}
	return a.process(fn)
}

// callKey is the key rule of a consumer that makes calls.
type callKey struct{ Key }

// String implements Key.
func (k callKey) String() string {
	return registryrow.KeyRule{Rule: k.Key.String(), MakesCalls: true}.String()
}
