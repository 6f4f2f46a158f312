package txn

import (
	"context"
	"errors"
	"fmt"

	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// savepoint is an open Tx.Savepoint.
type savepoint struct{ holder }

var errSavepointsOverlap = errors.New("another Savepoint is open, and its rollback would undo this one: " +
	"call them one after another, or nest them with the context of fn")

// Savepoint calls fn and returns its error, after which the writes of fn are rolled back. Unlike the transaction of a
// repository, it undoes everything that was sent with the context of fn. An error for which fatal is true aborts the run.
func (tx *Tx) Savepoint(ctx context.Context, fatal func(error) bool, fn func(ctx context.Context) error) error {
	if !tx.HasSQL() {
		return tx.Abort(driver.ConfigErrorf("inbox.Savepoint", "this store has no savepoints: refuse before the first write"))
	}

	scope := ScopeOf(ctx)
	outer, own := scope.savepoint, &savepoint{newHolder()}
	name := fmt.Sprintf("SAVEPOINT sekali_part_%d", tx.savepoints.Add(1))
	send := func(statement string) error {
		_, err := tx.Exec(tx.Owner, statement)
		return tx.Abort(err)
	}

	enter := func() error {
		if !tx.innermost.CompareAndSwap(outer, own) {
			return errSavepointsOverlap
		}
		return nil
	}
	if err := tx.inTurn(ctx, outer, enter); err != nil {
		return tx.Abort(err)
	}
	defer close(own.done)
	defer tx.innermost.Store(outer)

	if err := send(name); err != nil {
		return err
	}

	scope.savepoint = own
	refusal := fn(context.WithValue(ctx, Key{}, &scope))
	if refusal != nil {
		if fatal(refusal) {
			return tx.Abort(refusal)
		}
		if err := send("ROLLBACK TO " + name); err != nil {
			return err
		}
	}

	if err := send("RELEASE " + name); err != nil {
		return err
	}
	return refusal
}

// inTurn calls enter when no other goroutine is in the way of a savepoint inside of outer.
func (tx *Tx) inTurn(ctx context.Context, outer *savepoint, enter func() error) error {
	h, ours := tx.Handle.(Native)
	if !ours || tx.innermost.Load() != outer {
		return enter()
	}

	return h.Join().conn.Locked(func() error {
		if err := h.Join().awaitTurn(ctx, nil); err != nil {
			return err
		}
		return enter()
	})
}
