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
type savepoint struct {
	goroutine string
	done      chan struct{}
}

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
	Isolation sql.IsolationLevel
}

// Savepoint calls fn and returns its error, after which the writes of fn are rolled back. Unlike the transaction of a
// repository, it undoes everything that was sent with the context of fn. A panic of fn aborts the run.
func (tx *Tx) Savepoint(ctx context.Context, p Part, fn func(ctx context.Context) error) error {
	scope := ScopeOf(ctx)
	outer, own := scope.savepoint, &savepoint{GoroutineID(), make(chan struct{})}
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

// enter makes own the innermost savepoint, when no other goroutine is in its way.
func (tx *Tx) enter(ctx context.Context, p Part, outer, own *savepoint) error {
	swap := func() error {
		if !tx.innermost.CompareAndSwap(outer, own) {
			return errSavepointsOverlap
		}
		return nil
	}

	ours := tx.Joined != nil
	switch {
	case !tx.HasSQL():
		return driver.ConfigErrorf("savepoint", "this store has no savepoints, which Savepoint and a nested InTx need: "+
			"call the function directly, and refuse before the first write")
	case !ours && p.Isolation != sql.LevelDefault:
		return driver.ConfigErrorf("InTxAt", "this store cannot change its isolation level: use InTx")
	case !ours, !p.Waits && tx.innermost.Load() != outer:
		return swap()
	}

	return tx.Joined.AdmitSavepoint(ctx, p.Isolation, swap)
}

// InSavepoint reports whether a Savepoint is open.
func (tx *Tx) InSavepoint() bool { return tx.innermost.Load() != nil }

// ForeignSavepoint returns a channel that is closed when the open Savepoint ends. It returns nil if none is open, or
// if the caller or its context is inside of it.
func (tx *Tx) ForeignSavepoint(ctx context.Context) (done <-chan struct{}) {
	if part := tx.innermost.Load(); part != nil && ScopeOf(ctx).savepoint != part && part.goroutine != GoroutineID() {
		return part.done
	}
	return nil
}

// Unreleased returns an error if the handler has returned while a goroutine of it was inside a savepoint.
func (tx *Tx) Unreleased() error {
	if tx.InSavepoint() {
		return errSavepointLeft
	}
	return tx.Aborted() // the savepoint may have failed just now, on the closed handle
}
