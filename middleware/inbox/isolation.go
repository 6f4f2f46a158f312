package inbox

import (
	"database/sql"
	"fmt"
	"sync/atomic"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/core/join"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// raisedLevel is the highest isolation level that the repositories of a consumer have needed since the process started.
type raisedLevel struct{ level atomic.Int64 }

// get returns sql.LevelDefault if the level was never raised.
func (l *raisedLevel) get() sql.IsolationLevel { return sql.IsolationLevel(l.level.Load()) }

// raise reports whether the level is new.
func (l *raisedLevel) raise(level sql.IsolationLevel) bool {
	for {
		was := l.get()
		if was >= level {
			return false
		}
		if l.level.CompareAndSwap(int64(was), int64(level)) {
			return true
		}
	}
}

// rulesOf returns nil unless store is one of our SQL stores.
func rulesOf(store driver.Store) *join.Rules {
	if s, ok := store.(join.Ruled); ok {
		return s.Rules()
	}
	return nil
}

// Raise implements txn.Owner.
func (r *run) Raise(level sql.IsolationLevel, reason string) error {
	if !r.tx.Repeatable {
		r.Warn("InTx runs at READ COMMITTED, but " + reason + ": use InTxAt with the level that it needs, or set Isolation in the store's Config")
		return nil
	}

	if r.plan.level.raise(level) {
		r.logRaise(level, reason)
	}
	if level > r.tx.Isolation {
		r.raised.Store(true)
	}
	return &Error{Op: "join", Class: driver.Transient, Err: fmt.Errorf("the run is repeated at %s, because %s", level, reason)}
}

// logRaise warns if the new level can make other transactions fail, which the consumer itself would never notice.
func (r *run) logRaise(level sql.IsolationLevel, reason string) {
	log := r.inbox.config.Logger.With("consumer", r.claim.Consumer)
	text := "this consumer now runs at " + level.String() + ", because " + reason

	rules := rulesOf(r.inbox.store)
	if rules != nil && rules.LocksGaps() && rules.Isolation.ExceededBy(level) {
		log.WarnContext(r.caller, text+": its plain reads now lock, so other code that writes those rows can get deadlocks",
			"fix", "if your repositories lock what they read and write back, "+advice.DeclareForRowLocks)
		return
	}

	log.InfoContext(r.caller, text+": to choose the level yourself, set Isolation in the store's Config")
}

// warnIfRaised says what a level costs that no one has asked for. Call it after a conflict.
func (r *run) warnIfRaised() {
	rules := r.joined.Rules()
	level := r.tx.Isolation
	if rules == nil || !r.tx.Repeatable || !rules.Isolation.ExceededBy(level) {
		return
	}

	fix := "set " + rules.ReadCommittedDeclaration() + " in the store's Config"
	if rules.LocksGaps() {
		fix = advice.DeclareForRowLocks
	}
	r.Warn("runs conflict and are repeated, because this consumer was raised to " + level.String() + " for the sake of " +
		"its repositories: if they lock what they read and write back, " + fix)
}
