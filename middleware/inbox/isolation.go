package inbox

import (
	"database/sql"
	"errors"
	"fmt"
	"sync"

	"github.com/sekali-mq/sekali/internal/core/join"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// levels has the isolation levels that the repositories of consumers have needed since the start of the process.
type levels struct {
	mu     sync.RWMutex
	raised map[string]sql.IsolationLevel

	warned sync.Map // by consumer and text
}

func (l *levels) of(consumer string) sql.IsolationLevel {
	l.mu.RLock()
	defer l.mu.RUnlock()
	return l.raised[consumer]
}

// raise reports whether the level is new.
func (l *levels) raise(consumer string, level sql.IsolationLevel) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.raised[consumer] >= level {
		return false
	}

	if l.raised == nil {
		l.raised = map[string]sql.IsolationLevel{}
	}
	l.raised[consumer] = level
	return true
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
		r.Warn("InTx runs at READ COMMITTED, but " + reason + ": use InTxAt with the level that it needs, or set Config.Isolation")
		return nil
	}

	if r.inbox.levels.raise(r.claim.Consumer, level) {
		r.inbox.config.Logger.InfoContext(r.caller, "this consumer now runs at "+level.String()+", because "+reason+
			": to choose the level yourself, set Config.Isolation", "consumer", r.claim.Consumer)
	}
	r.raised.Store(level > r.tx.Isolation)
	return &Error{Op: "join", Class: driver.Transient, Err: fmt.Errorf("the run is repeated at %s, because %s", level, reason)}
}

// warnIfRaised says what a level costs that no one has asked for. Call it after a conflict.
func (r *run) warnIfRaised() {
	rules, level := r.joined.Rules(), r.tx.Isolation
	if rules != nil && r.tx.Repeatable && level > max(rules.Isolation.Declared, rules.Isolation.Pool) {
		_, readCommitted := rules.Declarations()
		r.Warn("runs conflict and are repeated, because this consumer was raised to " + level.String() + " for the sake of " +
			"its repositories: if they lock what they read and write back, set " + readCommitted + " in the store's Config")
	}
}

// mustRepeat reports whether a run has failed because its level was too low, or the store wants it repeated.
func (r *run) mustRepeat(err error) bool {
	split := errors.Is(err, ErrSplit) || r.turn != nil && r.turn.split != nil
	return (err != nil && r.raised.Load() || r.tx.Repeats()) && !split
}

// Warn implements txn.Owner.
func (r *run) Warn(text string) {
	if _, warned := r.inbox.levels.warned.LoadOrStore([2]string{r.claim.Consumer, text}, true); !warned {
		r.inbox.config.Logger.WarnContext(r.caller, text, "consumer", r.claim.Consumer)
	}
}
