package inbox

import (
	"time"

	"github.com/sekali-mq/sekali/internal/core/join"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// handle is step 3. It returns errAlready, or the handler's result unless an error overrules it. In this order:
//
//  1. callStrictly aborts the run if the handler has ignored a refused write.
//  2. callRecovering returns the cause of an abort, or the database's failure behind a panic.
//  3. repeatIfMisled asks for another run if the handler may have found its own claim.
//
// Step 4 can overrule the result again, and so can a deadlock that the handler's error hides, see unlessConflict.
func (r *run) handle(fn handler) error {
	if r.inbox.config.Already != nil || r.mustHideClaims() {
		return r.handleWithUsersDeduplication(fn)
	}

	result := r.callHandler(fn)
	return r.repeatIfMisled(r.tableUse(0), result)
}

// callHandler calls fn, and measures its time.
func (r *run) callHandler(fn handler) error {
	r.measured.called = time.Now()
	err := r.callRecovering(fn)
	r.measured.took = time.Since(r.measured.called)
	return explainForeignStmt(err)
}

// callStrictly calls fn, and aborts the run if fn has ignored that a write was refused for lack of the transaction.
// Such a write has no context that leads here, so it is known by its goroutine.
func (r *run) callStrictly(fn handler) (err error) {
	mark := join.RefusalMark()
	if r.claim.Consumer == "" { // only the caller of InTx sees its failure
		err = fn(r)
	} else {
		err = join.RunHandler(r, fn)
	}
	if join.RefusedSince(mark) && acknowledges(err) {
		_ = r.tx.Abort(join.ErrIgnoredRefusal)
	}
	return err
}

// refusalsOf returns nil unless store is one of our SQL stores.
func refusalsOf(store driver.Store) *join.Refusals {
	if rules := rulesOf(store); rules != nil {
		return rules.Refusals
	}
	return nil
}

// isSuccess reports whether a handler's result asks for a commit.
func isSuccess(result error) bool { return result == nil || succeeded(result) }
