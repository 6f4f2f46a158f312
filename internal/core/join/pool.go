package join

import (
	"context"
	"errors"
	"log/slog"
	"sync"

	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Pool is what both joining pools do before a statement reaches a Join.
type Pool struct {
	driver.DBConfig

	// Database, Words and Refusals are as in Rules.
	Database any
	Words    *Words
	Refusals *Refusals
	// Logger defaults to slog.Default().
	Logger *slog.Logger

	warned sync.Once // a once.Set would keep the released pgxinbox.Pool from being comparable
}

// CheckChoice refuses a configuration that does not say what happens to a statement without a transaction. No default
// is right: Strict would fail the routes that share the pool, and Lenient lets a retry repeat a handler's write.
func CheckChoice(c driver.DBConfig) error {
	if c.Strict != c.Lenient {
		return nil
	}
	return errors.New("choose what happens to a statement whose context has no transaction: " +
		"inbox.DBConfig{Strict: true} refuses it, so routes and jobs must pass inbox.AllowPool(ctx); " +
		"inbox.DBConfig{Lenient: true} runs it, so a handler that drops its context writes again with each retry")
}

var errEndedContext = errors.New("the context is from a handler that has returned: finish all writes inside the handler")

// Find returns the Join of the innermost transaction on this database, or nil.
func (p *Pool) Find(s txn.Scope) *Join {
	if s.OnPool {
		return nil
	}

	join := p.joinIn(s.Tx)
	if join == nil {
		return nil
	}

	join.tx.MarkUsed()
	if !join.tx.Open() { // its session returns the error
		_ = p.Refusals.Refuse(p.Logger, "statement", errEndedContext)
	}
	return join
}

func (p *Pool) joinIn(innermost *txn.Tx) *Join {
	for tx := innermost; tx != nil; tx = tx.Outer {
		if j, ok := tx.Joined.(*Join); ok && j.rules.Database == p.Database {
			return j
		}
	}
	return nil
}

// Outside is told of the statements that join no transaction. The zero value needs to know of none.
type Outside struct {
	bypassed *Join // the run that the statements stay out of, because of Scope.OnPool
}

// Outside returns the listener for the statements of ctx.
func (p *Pool) Outside(ctx context.Context) (o Outside) {
	if s := txn.ScopeOf(ctx); s.OnPool && s.Tx != nil {
		o.bypassed = p.joinIn(s.Tx)
	} else if s.OnPool { // the handler of a request may use a context from outside of the middleware
		o.bypassed = p.joinIn(txn.OwnRequest())
	}
	return o
}

const writesOnPool = "a write with OnPool(ctx) commits by itself, and again whenever the handler runs again: " +
	"unless that is meant, use AllowPool(ctx), which joins the transaction if there is one"

// Note warns once of a write that a running handler sends past its transaction.
func (o Outside) Note(query string) {
	if j := o.bypassed; j != nil && j.tx.Open() && j.rules.Words.Writes(Statement{SQL: query}) {
		j.tx.Owner.Warn(writesOnPool)
	}
}

// AdmitOutside decides on a statement that joins no transaction. AllowPool counts only outside of runs, so that it
// hides no wrong pool, and no context that the handler of a request took from outside of the middleware. query is empty
// for a transaction, a batch, and whatever else may write.
func (p *Pool) AdmitOutside(ctx context.Context, query string) error {
	s := txn.ScopeOf(ctx)
	if !p.Strict || s.OnPool || s.AllowPool && s.Tx == nil && p.joinIn(txn.OwnRequest()) == nil {
		return nil
	}

	err := txn.ErrNoTransaction
	switch {
	case s.Tx != nil:
	case s.Call != nil:
		err = errInCall
	case s.EveryInstance && query != "" && !p.Words.Writes(Statement{SQL: query}):
		return nil
	case s.EveryInstance:
		err = errInEveryInstance
	}

	NoteRefusal()
	p.Refusals.Report(err)
	p.warned.Do(func() { // the caller may ignore the error, and be in no run that fails
		log := secret.Logger(p.Logger)
		log.WarnContext(ctx, "a strict pool refused a statement", "err", err)
	})
	return err
}

// noTransactionError is txn.ErrNoTransaction for a handler that has none, although it has passed its context.
type noTransactionError string

const (
	errInCall noTransactionError = "the handler of a call has no transaction: read with service.AllowPool(ctx); " +
		"to write once, publish a message, and write in its handler"
	errInEveryInstance noTransactionError = "every instance runs this handler, so it has no claim, and each would write: " +
		"write in a handler whose queue all instances share, or pass service.AllowPool(ctx) if the write may be repeated"
)

func (e noTransactionError) Error() string { return string(e) }
func (noTransactionError) Unwrap() error   { return txn.ErrNoTransaction }

// RawConn is the driver's connection of a joining *sql.DB.
type RawConn interface {
	// RawContext calls fn with the real connection that a statement with ctx would use.
	RawContext(ctx context.Context, fn func(driverConn any) error) error
}
