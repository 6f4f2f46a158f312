package inbox

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/internal/compat/keyalias"
	"github.com/sekali-mq/sekali/internal/core/join"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Do runs fn inside the claim c. It begins a transaction, inserts the claim, calls
// fn, and commits. fn gets the transaction with Tx from its context, and must make
// all business writes through it.
//
// The effect of one (consumer, key) is committed at most once, no matter how often
// and where Do is called for it. fn may run more than once before a commit, and
// never after one. Do repeats it only to raise the isolation level for a repository, if a migration has outdated a
// prepared statement, once for a consumer that begins to call [SQLTx], or if fn may have found its own claim in the table.
// The caller may call it again after any error.
//
// The error is nil exactly for Processed, Duplicate and Unclaimed. Otherwise it is an
// *Error, whose class says what can be done. If fn panics or calls runtime.Goexit,
// the transaction is rolled back and the panic propagates. But a panic with or after a conflict, a deadlock, a lock
// timeout or a lost connection of this transaction counts as if fn had returned that error.
//
// If ctx ends, Do stops to wait for a connection or for another copy. But once fn
// runs, only Config.Deadline ends its context: a handler that runs during a shutdown
// can finish and commit.
func (b *Inbox) Do(ctx context.Context, c Claim, fn func(ctx context.Context) error) (Outcome, error) {
	return b.do(ctx, c, false, fn)
}

func (b *Inbox) do(ctx context.Context, c Claim, unclaimed bool, fn func(ctx context.Context) error) (out Outcome, err error) {
	r := &run{caller: ctx, inbox: b, claim: c, unclaimed: unclaimed, began: time.Now()}
	if r.request = b.registry.servesRequests(c.Consumer); !r.request { // a slow request holds up no queue
		work := b.stalls.meter(c.Consumer).Start(c.Key, r.began)
		defer func() { work.End(progress(out == Processed || out == Unclaimed && isBlank(c.Key), err)) }()
	}

	if b.around != nil {
		if r.outer = b.outer(ctx, c.Consumer); r.outer == nil {
			return b.doAround(ctx, c, fn)
		}
	}
	defer func() {
		if r.outer == nil {
			r.report(out, err)
		} else { // it reports
			r.outer.claim, r.outer.record = r.claim, r.record
		}
	}()
	if err := r.enter(); err != nil {
		return r.notBegun(err)
	}
	defer b.copies.leave(r.claim, r.turn)
	out, err = r.transaction(fn)
	if errors.Is(err, errKeyTaken) {
		if err := r.checkKey(keyalias.KeysOf(ctx, r.claim.Key)); err != nil {
			return r.notBegun(err)
		}
		r = r.again()
		out, err = r.transaction(fn)
	}
	if errors.Is(err, errContradiction) { // a purge may have deleted the row between insert and look
		r = r.again()
		out, err = r.transaction(fn)
	}
	for r.mustRepeat(err) {
		r = r.again()
		out, err = r.transaction(fn)
	}
	return out, err
}

// again returns a run for a second transaction. Goroutines of the driver may still read the first one as their context.
func (r *run) again() *run {
	return &run{
		caller: r.caller, began: r.began, inbox: r.inbox, outer: r.outer,
		claim: r.claim, mode: r.mode, turn: r.turn, checked: r.checked, unclaimed: r.unclaimed, request: r.request,
		tx:     txn.Tx{Repeated: r.tx.Repeated || r.tx.Repeats()},
		hiding: hiding{given: r.hiding.given, wanted: r.hiding.wanted, trial: r.hiding.trial},
	}
}

// DoUnclaimed runs fn in a transaction without a claim, for messages that have no
// key. The effect happens once for each delivery, not once for each message. The
// outcome is Unclaimed or Failed.
func (b *Inbox) DoUnclaimed(ctx context.Context, consumer string, fn func(ctx context.Context) error) (Outcome, error) {
	return b.do(ctx, Claim{Consumer: consumer}, true, fn)
}

// enter does everything that needs no connection: it checks the claim and the
// consumer, and waits until no other copy of the message runs in this process.
func (r *run) enter() (err error) {
	for outer := runOf(r.caller); outer != nil; outer = runOf(outer.caller) {
		if outer.inbox == r.inbox {
			return driver.ConfigErrorf("claim", "the context is already inside claim %s: write through its transaction instead", outer.claim)
		}
	}
	if r.outer == nil {
		if r.mode, err = r.inbox.mode(r.caller, r.claim.Consumer); err != nil {
			return err
		}
	}
	if isBlank(r.claim.Key) {
		r.claim.Key = ""
		if !r.unclaimed {
			return &Error{Op: "claim", Claim: r.claim, Class: driver.Permanent, Err: ErrNoKey}
		}
		return nil
	}
	r.hiding.given, r.claim.Key = r.claim.Key, StoredKey(r.claim.Key)
	if r.turn, err = r.inbox.copies.enter(r.caller, r.claim, r.claimWait(), r.inbox.config.LockWait); err != nil {
		return err
	}
	if r.turn.split != nil {
		if _, err := r.inbox.store.Split(r.caller, *r.turn.split); err != nil {
			r.inbox.copies.leave(r.claim, r.turn)
			return fmt.Errorf("mark the claim of an earlier run as split: %w", err)
		}
		r.turn.split = nil
	}
	return nil
}

// setHandle gives the transaction the handle of its session, and the handle's Join if it has one.
func (r *run) setHandle(handle any) {
	r.tx.Handle = handle
	if h, ours := handle.(join.Native); ours {
		r.joined = h.Join()
		r.tx.Joined = r.joined
	}
}

var errContradiction = errors.New("the claim inserted nothing, but there is no such row: look for a trigger, a rule or row security on the table")

// transact runs fn in one transaction: begin and claim, handler, commit.
func (r *run) transact(fn func(ctx context.Context) error) (out Outcome, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), r.inbox.config.Deadline)
	defer cancel()
	r.Context = ctx
	r.describeTx()
	defer r.tx.End()
	unbind := context.AfterFunc(r.caller, cancel)
	slot, err := r.takeSlot()
	if err != nil {
		unbind()
		return r.notBegun(err)
	}
	defer slot.Release()
	var session driver.Session
	var record driver.Record
	if p := keyalias.KeysOf(r.caller, r.claim.Key); p != nil {
		session, record, err = r.beginPair(p)
	} else if r.batch == nil {
		session, record, err = r.inbox.store.Begin(r, r.claim, r.inbox.config.LockWait)
	} else {
		session, err = r.beginBatch()
	}
	if err != nil {
		unbind()
		return r.notBegun(err)
	}
	r.record = record
	r.setHandle(session.Handle())
	r.open = true
	defer func() {
		if r.open { // fn, or a method of its error, panicked or called Goexit
			if err := r.rollback(session); err != nil {
				r.inbox.config.Logger.ErrorContext(r.caller, "handler panicked or left its goroutine", "consumer", r.claim.Consumer, "key", r.claim.Key, "err", err)
			}
		}
	}()
	if !unbind() { // until here, the end of the caller's context ends the run
		_ = r.rollback(session) // nothing ran in it
		return r.notBegun(context.Cause(r.caller))
	}
	if r.turn != nil && !record.New {
		r.turn.committed.Store(r.record.Found)
		out, err = r.judge()
		if r.mode == Enforce || out == Failed {
			return r.finish(session, out, err)
		}
		r.wouldBe = out
		if out == Duplicate {
			r.tx.Original = record.Fingerprint
		}
	}
	out, err = Processed, r.beforeHandler()
	if err == nil {
		r.called = time.Now()
		r.tx.TakeUsage() // that of Already
		err = r.callHandler(session, fn)
		r.took = time.Since(r.called)
	}
	if err = r.afterHandler(err); errors.Is(err, errAlready) {
		out, err = Duplicate, nil
	}
	if stale := r.tx.Abort(r.joined.CheckSnapshot(err == nil || succeeded(err))); stale != nil {
		return r.finish(session, Failed, &Error{
			Op: "commit", Claim: r.claim, Class: driver.Transient, Claimed: true, ClaimedAt: r.ClaimedAt(), Err: stale,
		})
	}
	switch {
	case err != nil && !succeeded(err): // a batch can return Failures without an error
		return r.failed(session, r.checkSkip(session, err))
	case r.turn == nil && r.batch == nil:
		out = Unclaimed
	}
	return r.finish(session, out, nil)
}
