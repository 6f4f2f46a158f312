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

	for tx := s.Tx; tx != nil; tx = tx.Outer {
		if h, ok := tx.Handle.(Native); ok && h.Join().rules.Database == p.Database {
			tx.MarkUsed()
			return h.Join()
		}
	}
	return nil
}

// AdmitOutside decides on a statement that joins no transaction.
func (p *Pool) AdmitOutside(ctx context.Context) error {
	if !p.Strict || ScopeOf(ctx).OnPool {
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
