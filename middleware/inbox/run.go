package inbox

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/core/join"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// A run is one transaction of an attempt. It is also the context that the handler gets, see Value.
type run struct {
	// Context ends at Config.Deadline. The end of the caller's context ends it only until the claim is inserted.
	context.Context
	// The attempt's fields are shared with its later runs.
	*attempt

	cancel context.CancelFunc
	slot   sqldb.Slot
	// session is nil before the transaction has begun, and from its commit or rollback on.
	session   driver.Session
	committed bool
	// early is nil unless the transaction has begun before its attempt, see early.go.
	early *earlyClaim
	// claimTook is the time of BEGIN and the claim.
	claimTook time.Duration

	// claims are the rows that the run has tried to insert. For one message, its row decides the outcome.
	claims   []claimRow
	oneClaim [1]claimRow // the memory of claims, for one message
	// unclaimedAlias is the message's alias in stored form, unless it has none or the table has that key.
	unclaimedAlias string

	// tx, scope and joined show the transaction to the outbox, the joining pools and the other packages.
	tx     txn.Tx
	scope  txn.Scope
	joined *join.Join // nil unless the store is one of Sekali's SQL stores

	raised atomic.Bool // see Raise
}

// begin takes a connection, begins the transaction and inserts the claims. After an error, no transaction is open.
func (r *run) begin(claim claimFunc) (found finding, err error) {
	if r.early == nil {
		r.startDeadline()
	}
	r.describeTx()

	// A shutdown ends the waits for a connection and for the claim, but no handler that has started.
	detach := context.AfterFunc(r.caller, r.cancel)
	if r.early == nil {
		r.slot, err = r.takeSlot()
	}
	if err == nil {
		found, err = claim(r)
	}
	callerEnded := !detach()
	if err == nil && callerEnded {
		err = context.Cause(r.caller)
	}

	if err != nil {
		_ = r.rollback() // no handler has run, so the claim cannot be split
		return finding{}, err
	}

	r.tx.Handle = r.session.Handle()
	if native, ok := r.tx.Handle.(join.Native); ok {
		r.joined = native.Join()
		r.joined.Follow(r.precautions, r.inbox.sharing.table.Name)
		r.tx.Joined = r.joined
	}
	return found, nil
}

// startDeadline gives the run its context.
func (r *run) startDeadline() {
	r.Context, r.cancel = context.WithTimeout(context.Background(), r.inbox.config.Deadline)
}

// describeTx fills in what the store must know of the transaction before it begins.
func (r *run) describeTx() {
	tx := &r.tx
	r.scope.Tx = tx

	tx.Owner = r
	tx.Outer = txn.From(r.caller)
	tx.Caller = r.caller
	tx.Service = r.inbox.config.Service
	tx.Checked = &r.inbox.outboxes
	tx.Origin = r.plan.origin
	tx.Repeatable = r.plan.registered
	tx.Observing = r.mode == Observe
	tx.Isolation = r.level()
	if r.claim.Key != "" {
		tx.ClaimWait = r.plan.claimWait
	}
}

// release frees what begin has taken. The transaction is still open only after a panic or a runtime.Goexit.
func (r *run) release() {
	defer r.cancel()
	defer r.tx.End()
	defer r.slot.Release()

	if err := r.rollback(); err != nil {
		r.logError(errLeft.Error(), "err", err)
	}
}

// mustRepeat reports whether the run was rolled back so that it can run in another way. Each reason comes to an end:
//
//   - A repository needs a higher isolation level, see Raise. Levels only rise.
//   - A shortcut of the store has failed, see txn.Tx.Repeat. The attempt's later runs take no shortcuts.
//   - Another transaction has changed what the handler read without a lock. Package join limits these repeats.
//   - The handler may have found its own claim, see hide.go. The next run hides it. If that was a trial, a third run
//     may show it again, and the consumer then gets no further trial.
//
// A run that may have committed a part of its writes is never repeated.
func (r *run) mustRepeat(err error) bool {
	levelTooLow := err != nil && r.raised.Load()
	if !levelTooLow && !r.tx.Repeats() {
		return false
	}
	return !errors.Is(err, ErrSplit) && !r.hasUnmarkedSplit()
}

// Warn implements txn.Owner.
func (r *run) Warn(text string) {
	if r.plan.warned.First(text) {
		r.inbox.config.Logger.WarnContext(r.caller, text, "consumer", r.claim.Consumer)
	}
}

func (r *run) logError(text string, args ...any) {
	log := r.inbox.config.Logger.With(identity.LogAttrs(r.claim)...)
	log.ErrorContext(r.caller, text, args...)
}
