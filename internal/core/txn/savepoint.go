package txn

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"

	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// savepoint is an open Tx.Savepoint.
type savepoint struct{ holder }

var (
	errSavepointsOverlap = errors.New("another Savepoint or InTx is open, and its rollback would undo this one: " +
		"call them one after another, or nest them with the context of fn")
	errSavepointLeft = errors.New("a Savepoint or InTx inside the handler has not returned, so only a part of its writes " +
		"would commit: wait for its goroutine, and recover no panic of it")
)

// Part configures a Savepoint.
type Part struct {
	// Fatal returns the error that aborts the run, or nil if the savepoint may undo fn. returned is the error of fn,
	// and failure the error that keeps the transaction from accepting statements, or nil.
	Fatal func(returned, failure error) error
	// Waits lets the savepoint wait for one of another goroutine. Otherwise they overlap, which aborts the run.
	Waits bool
	// Isolation is the lowest level that fn may run at.
	Isolation Level
}

// Savepoint calls fn and returns its error, after which the writes of fn are rolled back. Unlike the transaction of a
// repository, it undoes everything that was sent with the context of fn. A panic of fn aborts the run.
func (tx *Tx) Savepoint(ctx context.Context, p Part, fn func(ctx context.Context) error) error {
	scope := ScopeOf(ctx)
	outer, own := scope.savepoint, &savepoint{newHolder()}
	if err := tx.enter(ctx, p, outer, own); err != nil {
		return tx.Abort(err)
	}

	returned := false
	defer func() {
		if !returned {
			_ = tx.Abort(errSavepointLeft)
		}
		tx.innermost.Store(outer)
		close(own.done)
	}()

	scope.savepoint = own
	err := tx.undoOnError(context.WithValue(ctx, Key{}, &scope), p, fn)
	returned = true
	return err
}

func (tx *Tx) undoOnError(ctx context.Context, p Part, fn func(ctx context.Context) error) error {
	name := fmt.Sprintf("SAVEPOINT sekali_part_%d", tx.savepoints.Add(1))
	send := func(statement string) error {
		_, err := tx.Exec(tx.Owner, statement)
		return tx.Abort(err)
	}
	if err := send(name); err != nil {
		return err
	}

	refusal := fn(ctx)
	if refusal != nil {
		if err := p.Fatal(refusal, tx.Failure()); err != nil {
			return tx.Abort(err)
		}
		if err := send("ROLLBACK TO " + name); err != nil {
			return err
		}
	}

	return cmp.Or(send("RELEASE "+name), refusal)
}

// Failure returns the error that keeps the transaction from accepting statements, or nil.
func (tx *Tx) Failure() error {
	h, ours := tx.Handle.(Native)
	if !ours {
		return nil
	}
	return h.Join().conn.Locked(h.Join().conn.Failure)
}

// enter makes own the innermost savepoint, when no other goroutine is in its way.
func (tx *Tx) enter(ctx context.Context, p Part, outer, own *savepoint) error {
	swap := func() error {
		if !tx.innermost.CompareAndSwap(outer, own) {
			return errSavepointsOverlap
		}
		return nil
	}

	h, ours := tx.Handle.(Native)
	switch {
	case !tx.HasSQL():
		return driver.ConfigErrorf("savepoint", "this store has no savepoints, which Savepoint and a nested InTx need: "+
			"call the function directly, and refuse before the first write")
	case !ours && p.Isolation != sql.LevelDefault:
		return driver.ConfigErrorf("InTxAt", "this store cannot change its isolation level: use InTx")
	case !ours, !p.Waits && tx.innermost.Load() != outer:
		return swap()
	}

	j := h.Join()
	return j.conn.Locked(func() error {
		if err := j.requireLevel(p.Isolation); err != nil {
			return err
		}
		if err := j.awaitTurn(ctx, nil); err != nil {
			return err
		}
		return swap()
	})
}

// requireLevel returns nil if the run has a level. Otherwise the run is repeated at a higher one, if BeginTx could
// get that, too.
func (j *Join) requireLevel(named Level) error {
	if named <= j.level {
		return nil
	}
	if j.checkLevel(named) != nil {
		return fmt.Errorf("InTxAt asks for %s inside a transaction that is %s: set Isolation in the store's Config, "+
			"or begin the outer transaction with InTxAt", named, j.level)
	}

	// At REPEATABLE READ, the run's snapshot would be older than the one that the caller expects.
	return j.tx.Owner.Raise(cmp.Or(j.rules.Isolation.Declared, sql.LevelSerializable), "InTxAt asks for "+named.String())
}

// unreleased returns an error if the handler has returned while a goroutine of it was inside a savepoint.
func (tx *Tx) unreleased() error {
	if tx.innermost.Load() != nil {
		return errSavepointLeft
	}
	return tx.Aborted() // the savepoint may have failed just now, on the closed handle
}
