package txn

import (
	"context"
	"log/slog"
	"sync"

	"github.com/sekali-mq/sekali/internal/secret"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Pool is what both joining pools do before a statement reaches a Join.
type Pool struct {
	driver.DBConfig

	// Database is the plain pool, as in Rules.
	Database any
	// Logger defaults to slog.Default().
	Logger *slog.Logger

	warned sync.Once
}

// Find returns the Join of the innermost transaction on this database, or nil.
func (p *Pool) Find(s Scope) *Join {
	if s.OnPool {
		return nil
	}

	join := p.joinIn(s.Tx)
	if join != nil {
		join.tx.MarkUsed()
	}
	return join
}

func (p *Pool) joinIn(innermost *Tx) *Join {
	for tx := innermost; tx != nil; tx = tx.Outer {
		if h, ok := tx.Handle.(Native); ok && h.Join().rules.Database == p.Database {
			return h.Join()
		}
	}
	return nil
}

// Bypassed is a run whose transaction a statement stays out of, because of Scope.OnPool. The zero value is none.
type Bypassed struct{ join *Join }

// Bypassed returns the run of this database that the statements of ctx stay out of.
func (p *Pool) Bypassed(ctx context.Context) Bypassed {
	switch s := ScopeOf(ctx); {
	case !s.OnPool:
		return Bypassed{}
	case s.Tx == nil: // the handler of a request may use a context from outside of the middleware
		return Bypassed{p.joinIn(OwnRequest())}
	default:
		return Bypassed{p.joinIn(s.Tx)}
	}
}

const writesOnPool = "a write with OnPool(ctx) commits by itself, and again whenever the handler runs again: " +
	"unless that is meant, use AllowPool(ctx), which joins the transaction if there is one"

// Note warns once if one of the statements writes while the handler runs.
func (b Bypassed) Note(batch ...Statement) {
	if j := b.join; j != nil && j.tx.Open() && j.rules.Words.Writes(batch...) {
		j.tx.Owner.Warn(writesOnPool)
	}
}

// AdmitOutside decides on a statement that joins no transaction. AllowPool counts only outside of runs, so that it
// hides no wrong pool, and no context that the handler of a request took from outside of the middleware.
func (p *Pool) AdmitOutside(ctx context.Context) error {
	if s := ScopeOf(ctx); !p.Strict || s.OnPool || s.AllowPool && s.Tx == nil && p.joinIn(OwnRequest()) == nil {
		return nil
	}

	NoteRefusal()
	p.warned.Do(func() { // the caller may ignore the error, and be in no run that fails
		log := secret.Logger(p.Logger)
		log.WarnContext(ctx, "a strict pool refused a statement", "err", driver.ErrNoTransaction)
	})
	return driver.ErrNoTransaction
}

// RawConn is the driver's connection of a joining *sql.DB.
type RawConn interface {
	// RawContext calls fn with the real connection that a statement with ctx would use.
	RawContext(ctx context.Context, fn func(driverConn any) error) error
}
