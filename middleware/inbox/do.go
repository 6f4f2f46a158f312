package inbox

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/sekali-mq/sekali/internal/compat/keyalias"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/core/join"
	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// run is one Do, and the context of its handler.
type run struct {
	context.Context // of the transaction: ends at its deadline

	caller    context.Context //nolint:containedctx // of Do, for its values
	began     time.Time
	called    time.Time     // the handler; zero if it was not
	took      time.Duration // the handler
	inbox     *Inbox
	outer     *run // see Around; nil for most
	claim     Claim
	mode      Mode
	turn      *turn  // nil without a key
	batch     []part // of DoBatch, in the order of keys; nil for one message
	record    driver.Record
	aliased   *aliased           // nil for most
	checked   *keyalias.KeyState // nil for most, see checkKey
	hiding    hiding
	wouldBe   Outcome // of Enforce, in mode Observe
	unclaimed bool    // a blank key is allowed
	request   bool    // of an HTTP client, see request.go
	tx        txn.Tx
	scope     txn.Scope  // has tx
	joined    *join.Join // tx.Joined; nil unless the store is one of our SQL stores
	open      bool       // the transaction is neither committed nor rolled back
	committed bool
	raised    atomic.Bool // see Raise
}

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

// compare says what a committed claim means for this copy of the message.
func (r *run) compare() (Outcome, error) {
	cause := conflict(r.claim, r.record)
	switch {
	case !r.record.Found:
		return Failed, &Error{Op: "claim", Claim: r.claim, Class: driver.Config, Err: errContradiction}
	case r.record.Split():
		cause = ErrSplit
	case cause == nil:
		return Duplicate, nil
	}
	return Conflict, &Error{Op: "claim", Claim: r.claim, Class: driver.Permanent, Err: cause}
}

// finish commits, or rolls back if err is not nil.
//
// A duplicate commits, too, although it wrote nothing. The run that inserted the claim
// may have lost its connection while COMMIT waited for a standby. On PostgreSQL with
// synchronous replication, this commit waits for the standby as well. Only then is the
// message acknowledged.
func (r *run) finish(session driver.Session, out Outcome, err error) (Outcome, error) {
	if err != nil {
		if ended := r.rollback(session); ended != nil {
			return Failed, ended
		}
		return out, err
	}
	r.open = false
	err = session.Commit(r)
	if err == nil {
		r.committed = true
		r.sampleCommit()
		r.tx.Committed()
		r.reportUnused(out)
		return out, nil
	}
	if ended := r.split(err); ended != nil {
		return Failed, ended
	}
	if out == Duplicate { // no handler failed: the consumer waits until the standby is back
		return r.notBegun(err)
	}
	e := &Error{Op: "commit", Claim: r.claim, Class: r.inbox.Class(err), Claimed: true, ClaimedAt: r.ClaimedAt(), Err: err}
	switch {
	case errors.Is(err, driver.ErrUnknownCommit):
		e.Class = driver.Unknown
	case r.Err() != nil:
		e.Class, e.Err = driver.Plain, r.tooLong(err)
	case e.Class == driver.Cancelled:
		e.Class = driver.Plain
	}
	return Failed, r.blameTables(e)
}

// sampleCommit remembers one new claim of a committed transaction, which can only be lost as a whole.
func (r *run) sampleCommit() {
	record := &r.record
	for i := 0; i < len(r.batch) && !record.New; i++ {
		record = &r.batch[i].record
	}
	if record.New {
		inboxlink.Of(r.inbox).Commits.Add(record)
	}
}

// failed rolls back after an error of the handler and finds its class. Only a broken
// transaction makes it an error of this database: a handler may use other databases
// and services, whose errors look the same.
func (r *run) failed(session driver.Session, err error) (Outcome, error) {
	err = r.unlessConflict(err)
	e := &Error{Op: "handle", Claim: r.claim, Class: r.inbox.Class(err), Claimed: true, ClaimedAt: r.ClaimedAt(), Err: err}
	if (e.Class == driver.Transient || e.Class == driver.Down) && session.Check(r) == nil {
		e.Class = driver.Plain
	}
	if ended := r.rollback(session); ended != nil {
		return Failed, ended
	}
	_, wants := RetryDelay(err)
	switch {
	case errors.Is(err, Skip):
		return Unclaimed, nil
	case isPermanent(err):
		e.Class = driver.Permanent
	case r.caller.Err() != nil:
		e.Class = driver.Cancelled
	case wants:
		e.Class = driver.Plain
	case r.Err() != nil:
		e.Class, e.Err = driver.Plain, r.tooLong(err)
	case e.Class != driver.Transient && e.Class != driver.Down && e.Class != driver.Permanent && e.Class != driver.Config:
		e.Class = driver.Plain
	}
	return Failed, r.blameTables(e)
}

func (r *run) tooLong(err error) error {
	return fmt.Errorf("handler took longer than the Deadline of %s: %w", r.inbox.config.Deadline, err)
}

// ClaimedAt implements txn.Owner.
func (r *run) ClaimedAt() time.Time {
	if !r.record.New {
		return time.Time{}
	}
	return r.record.ProcessedAt
}

// notBegun classes an error that came before the handler was called. It is never an
// attempt: the handler is not at fault if the database refuses a claim.
func (r *run) notBegun(err error) (Outcome, error) {
	e, known := errors.AsType[*Error](err)
	if !known {
		e = &Error{Op: "claim", Claim: r.claim, Class: r.inbox.Class(err), Err: err}
	}
	switch {
	case r.caller.Err() != nil:
		return Failed, &Error{Op: "claim", Claim: r.claim, Class: driver.Cancelled, Err: err}
	case errors.Is(err, driver.ErrBusy):
		e.Class = driver.Transient
		return Later, e
	case known:
	case e.Class == driver.Permanent: // a constraint or a missing partition
		e.Class = driver.Config
	case e.Class == driver.Plain, e.Class == driver.Cancelled, e.Class == driver.Unknown:
		e.Class = driver.Down
	}
	return Failed, e
}

// cleanUp limits what is done after a failure. It must not depend on the run's own
// context, which may have ended.
const cleanUp = 5 * time.Second

// rollback returns an error only if the handler ended the transaction itself.
func (r *run) rollback(session driver.Session) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(r.caller), cleanUp)
	defer cancel()
	r.open = false
	late := time.AfterFunc(2*cleanUp, func() {
		r.inbox.config.Logger.ErrorContext(r.caller, "a transaction has not ended for 10 s: if an argument of a statement panicked, restart the process (see docs/design/limits.md)",
			"consumer", r.claim.Consumer, "key", r.claim.Key)
	})
	err := session.Rollback(ctx)
	late.Stop()
	return r.split(err)
}

// split marks the claim if err says that the handler ended the transaction, or may
// have done so. Without the mark, later copies would find the claim and be taken for
// duplicates, although writes may be missing.
func (r *run) split(err error) error {
	ended := errors.Is(err, driver.ErrEnded)
	if !ended {
		if !errors.Is(err, driver.ErrNotKnown) {
			return nil
		}
		err = nil // the claim's row says more
	}
	// Each mark has its own time, so that a slow server gets all those of a batch. One that stands still is given up.
	all, giveUp := context.WithCancel(context.WithoutCancel(r.caller))
	defer giveUp()
	mark := func(record *driver.Record, t *turn) (bool, error) {
		ctx, cancel := context.WithTimeout(all, cleanUp)
		defer cancel()
		marked, err := r.mark(ctx, record, t)
		if err != nil && ctx.Err() != nil {
			giveUp()
		}
		return marked, err
	}
	marked, merr := mark(&r.record, r.turn)
	if r.aliased != nil && merr == nil {
		_, merr = mark(&r.aliased.record, r.turn)
	}
	for i := range r.batch {
		one, oneErr := mark(&r.batch[i].record, r.batch[i].turn)
		marked, merr = marked || one, cmp.Or(merr, oneErr)
	}
	if !ended && !marked {
		return nil
	}
	return &Error{Op: "claim", Claim: r.claim, Class: driver.Permanent, Err: errors.Join(ErrSplit, err, merr)}
}

// mark marks a claim that this run made. marked reports whether it was committed.
func (r *run) mark(ctx context.Context, record *driver.Record, t *turn) (marked bool, err error) {
	if !record.New {
		return false, nil
	}
	marked, err = r.inbox.store.Split(ctx, *record)
	if err != nil {
		if r.inbox.Class(err) != driver.Config { // a table that has no column for the mark
			t.split = record // the next copy marks it first
		}
		r.inbox.config.Logger.ErrorContext(ctx, "claim could not be marked as split: the next copy may be taken for a duplicate",
			"consumer", record.Claim.Consumer, "key", record.Claim.Key, "err", err)
	}
	return marked, err
}

var errLeft = errors.New("handler panicked or left its goroutine")

// report counts the outcome, calls the hook, and logs what was skipped.
func (r *run) report(out Outcome, err error) {
	left := out == Failed && err == nil
	if left {
		err = errLeft
	}
	r.count(out, err)
	if out == Duplicate {
		r.inbox.config.Logger.DebugContext(r.caller, "skipped a message that was processed before", "consumer", r.claim.Consumer, "key", r.claim.Key)
	}
	if r.inbox.config.Hooks.Done == nil {
		return
	}
	e := Event{Claim: r.claim, Outcome: out, WouldBe: out, Err: err, Attempt: Attempt(r.caller), Duration: time.Since(r.began), Handler: r.took, Age: r.record.Age}
	if left {
		e.Handler = time.Since(r.called)
	}
	if e.Wait = e.Duration; !r.called.IsZero() {
		e.Wait = r.called.Sub(r.began)
	}
	e.Redelivered = inbound.From(r.caller).Redelivered
	if out == Processed && r.wouldBe != Failed {
		e.WouldBe = r.wouldBe
	}
	r.inbox.config.Hooks.Done(r.caller, e)
}
