package sqlstore

// lib/pq and the MySQL driver prepare a statement with arguments anew for each execution, which takes a second round trip.
// A transaction that publishes in a loop sends the same INSERT hundreds of times, so it prepares that statement once.
//
// This is for Sekali's own statements in a transaction of the driver, such as InTx. The statements of kept.go outlive their
// transaction, and so need a run that can be repeated. These are closed before COMMIT, and cannot become outdated.

import (
	"context"
	"database/sql"

	"github.com/sekali-mq/sekali/internal/core/join"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

const (
	// prepareAt is the execution of a text that prepares it. Preparing and closing take up to four round trips.
	prepareAt = 5
	// mostRepeated limits how many different SQL statements a transaction counts the executions of.
	mostRepeated = 16
)

// repeatedStmt is a text that a transaction has sent.
type repeatedStmt struct {
	executions int
	prepared   *sql.Stmt // or nil
}

// preparedIfRepeated counts an execution of one of Sekali's own statements, and returns its prepared form, or nil. The
// caller holds the lock of h.joined.
func (h *handle) preparedIfRepeated(ctx context.Context, query string, args []any) *sql.Stmt {
	shortcuts := h.session.store.d.Shortcuts
	if shortcuts == nil || !shortcuts.PreparesRepeats || h.session.shortcut != nil || len(args) == 0 {
		return nil
	}
	if _, err := h.enter(query); err != nil { // the execution reports that
		return nil
	}
	defer h.calls.RUnlock()

	s, known := h.repeated[query]
	if !known && len(h.repeated) == mostRepeated {
		return nil
	}
	s.executions++
	if s.executions == prepareAt {
		s.prepared = h.tryPrepare(ctx, query)
	}

	if h.repeated == nil {
		h.repeated = make(map[string]repeatedStmt)
	}
	h.repeated[query] = s

	return s.prepared
}

// tryPrepare returns nil if the server refuses the statement. Behind a pooler that Open has not detected, another client
// may have taken its name. On PostgreSQL, a savepoint keeps that error from failing the transaction.
func (h *handle) tryPrepare(ctx context.Context, query string) *sql.Stmt {
	ctx, cancel := h.limit(ctx)
	defer cancel()

	tx := h.session.tx
	if h.session.store.d.Dialect != sqldb.Postgres {
		stmt, _ := tx.PrepareContext(ctx, query)
		return stmt
	}

	if _, err := tx.ExecContext(ctx, "SAVEPOINT sekali_prepare"); err != nil {
		_ = h.sent(join.Verdict{}, err)
		return nil
	}
	end := "RELEASE SAVEPOINT sekali_prepare"
	stmt, err := tx.PrepareContext(ctx, query)
	if err != nil {
		end = "ROLLBACK TO SAVEPOINT sekali_prepare; " + end
	}
	if _, err := tx.ExecContext(ctx, end); err != nil {
		_ = h.sent(join.Verdict{}, err)
	}

	return stmt
}

// closeRepeated closes the prepared statements while a pooler still gives the transaction's server to this client. After
// UncheckedTx, an unknown result may block the connection, so package sql closes them after COMMIT.
func (h *handle) closeRepeated() {
	for _, s := range h.repeated {
		if s.prepared != nil && !h.Join().Tx().Unseen.Load() {
			_ = s.prepared.Close() // COMMIT meets a broken connection, too
		}
	}
}
