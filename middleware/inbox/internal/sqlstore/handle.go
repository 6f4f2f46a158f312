package sqlstore

import (
	"context"
	"database/sql"
	driversql "database/sql/driver"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"sync"

	"github.com/sekali-mq/sekali/internal/base/peek"
	"github.com/sekali-mq/sekali/internal/core/join"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// errLate is returned after the handler returned.
var errLate = fmt.Errorf("the handler has returned: finish all work on the transaction inside the handler: %w", sql.ErrTxDone)

var errUnread = errors.New("a result of this transaction is still open: read it to the end or close it before the next statement")

var _ driver.SQLHandle = (*handle)(nil)

// handle is the driver.SQLHandle of a handler.
type handle struct {
	session *session
	joined  joined

	repeated map[string]repeatedStmt // by text; see repeated.go

	calls  sync.RWMutex // calls read; close writes, so it waits for them
	closed bool

	mu           sync.Mutex
	failed       error       // the first error that was not undone
	undoable     bool        // the database has rolled back only the statement of failed
	used         bool        // the handler used the transaction
	mayHaveEnded bool        // the handler may have ended the transaction
	rows         []*sql.Rows // that may be open
	row          *sql.Row    // the last one, likewise
	cancels      []func()    // of results, and of checked
	checked      *sql.Tx     // see SQLTx
	results      results
}

// close makes the handle unusable, and closes results. An open one would block the
// connection.
func (h *handle) close() {
	h.calls.Lock()
	defer h.calls.Unlock()
	if h.closed {
		return
	}
	h.closed = true

	h.mu.Lock() // package sql may be rolling back a repository's transaction whose context has ended
	defer h.mu.Unlock()
	for _, rows := range h.rows {
		_ = rows.Close()
	}
	h.unread()
	h.closeRow()
	h.results.close()
	h.closeRepeated()
	for _, cancel := range h.cancels {
		cancel()
	}
}

// enter admits one call. If err is nil, the caller must call h.calls.RUnlock.
func (h *handle) enter(query string) (v join.Verdict, err error) {
	h.calls.RLock()
	h.mu.Lock()
	defer h.mu.Unlock()
	d := h.session.store.d
	v = d.Words.Classify(query)
	blocked := h.isBlocked()
	switch {
	case h.closed:
		err = errLate
		h.session.store.rules.ReportLate(err, query)
	case v.Refused != nil:
		err = v.Refused
	case blocked:
		err = errUnread
	case h.failed != nil && (!v.Undoes || !h.recovers()):
		err = fmt.Errorf("not sent, because the transaction failed before: %w", h.failed)
	}
	if err != nil {
		if h.failed == nil && !h.closed {
			h.failed = err // a handler that goes on as if it had succeeded must not commit
		}
		h.calls.RUnlock()
		return v, err
	}
	h.used, h.mayHaveEnded = true, h.mayHaveEnded || v.Unknown
	return v, nil
}

// isBlocked reports whether an open result keeps the connection from taking a statement. It first notes the errors of
// earlier results, so that they count before that statement.
func (h *handle) isBlocked() bool {
	d := h.session.store.d
	open := h.unread()
	if !d.OneResult {
		return false
	}

	if d.MayIgnore != nil && h.closeRow() { // COMMIT would not report the error of that row
		return true
	}
	return open
}

// closeRow closes the last result of QueryRow, and reports whether that has discarded a row which no one had scanned.
// It notes an error that only Scan returns, as MariaDB's does for INSERT ... RETURNING.
func (h *handle) closeRow() (discarded bool) {
	row := h.row
	if row == nil {
		return false
	}
	h.row = nil

	// Only Scan closes a row. From then on, Scan returns the error of the result, or ErrNoRows if it had none.
	first := row.Scan()
	err := row.Scan()
	if errors.Is(err, sql.ErrNoRows) {
		return !errors.Is(first, sql.ErrNoRows)
	}
	if row.Err() == nil && !Cancelled(err) { // sent has seen the error of Err
		h.noteError(err)
	}
	return false
}

// noteError keeps the run from committing after the error of a statement, unless the handler may ignore it.
func (h *handle) noteError(err error) {
	d := h.session.store.d
	switch {
	case d.MayIgnore != nil && (d.MayIgnore(err) || errors.Is(err, join.ErrTestRefusal)):
	case h.failed == nil:
		h.failed = err
		h.undoable = !d.AbortsTx(err)
	case d.AbortsTx(err):
		h.undoable = false
	}
}

// recovers reports whether ROLLBACK TO SAVEPOINT undoes h.failed.
func (h *handle) recovers() bool { return h.session.store.d.Recovers || h.undoable }

// unread reports whether a result is still open. Of the others, it notes the error that came while
// the handler read them.
func (h *handle) unread() bool {
	h.rows = slices.DeleteFunc(h.rows, func(rows *sql.Rows) bool {
		if _, err := rows.Columns(); err == nil {
			return false
		}
		if err := rows.Err(); err != nil && !Cancelled(err) {
			h.noteError(err)
		}
		return true
	})
	return len(h.rows) > 0
}

// sent notes the result of a statement.
func (h *handle) sent(v join.Verdict, err error) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	if err == nil {
		if v.Undoes && h.recovers() {
			h.failed = nil
			h.undoable = false
		}
		return nil
	}

	if sqldb.IsStalePlan(err) {
		h.session.broken, h.session.stalePlan = true, true
	}
	earlier := h.failed
	h.noteError(err)
	if earlier != nil && v.Undoes { // the earlier error was being dealt with, so it must not give the run its class
		return fmt.Errorf("%w (in the rollback after: %s)", err, earlier.Error())
	}
	if earlier != nil {
		return fmt.Errorf("%w (and then: %w)", earlier, err)
	}
	return err
}

// limit ends a statement with the transaction: database/sql does not do that if the
// handler passes another context.
func (h *handle) limit(ctx context.Context) (context.Context, context.CancelFunc) {
	end, ok := h.session.ctx.Deadline()
	if own, has := ctx.Deadline(); !ok || has && !own.After(end) {
		return ctx, func() {}
	}
	return context.WithDeadline(ctx, end)
}

// limitResult does the same for a statement whose result stays open.
func (h *handle) limitResult(ctx context.Context) context.Context {
	limited, cancel := h.limit(ctx)
	if limited != ctx {
		h.mu.Lock()
		defer h.mu.Unlock()
		h.cancels = append(h.cancels, cancel)
	}
	return limited
}

// ExecContext implements driver.DBTX.
func (h *handle) ExecContext(ctx context.Context, query string, args ...any) (sql.Result, error) {
	return h.userExec(ctx, nil, query, args)
}

// QueryContext implements driver.DBTX.
func (h *handle) QueryContext(ctx context.Context, query string, args ...any) (*sql.Rows, error) {
	return h.userQuery(ctx, nil, query, args)
}

// QueryRowContext implements driver.DBTX. Scan returns the error of a refused statement,
// as for all errors of a *sql.Row.
func (h *handle) QueryRowContext(ctx context.Context, query string, args ...any) *sql.Row {
	return h.userQueryRow(ctx, nil, query, args)
}

func (h *handle) exec(ctx context.Context, stmt *sql.Stmt, query string, args []any) (res sql.Result, err error) {
	if stmt != nil { // else a panic does no harm
		tryValues(args)
	}
	v, err := h.enter(query)
	if err != nil {
		return nil, err
	}
	defer h.calls.RUnlock()
	ctx, cancel := h.limit(ctx)
	defer cancel()
	ctx = h.session.unwatched(ctx)
	if stmt == nil {
		res, err = h.session.tx.ExecContext(ctx, query, args...)
	} else {
		res, err = stmt.ExecContext(ctx, args...)
	}
	return res, h.sent(v, err)
}

func (h *handle) query(ctx context.Context, stmt *sql.Stmt, query string, args []any) (rows *sql.Rows, err error) {
	tryValues(args)
	v, err := h.enter(query)
	if err != nil {
		return nil, err
	}
	defer h.calls.RUnlock()
	if stmt == nil {
		rows, err = h.session.tx.QueryContext(h.limitResult(ctx), query, args...)
	} else {
		rows, err = stmt.QueryContext(h.limitResult(ctx), args...)
	}
	if err := h.sent(v, err); err != nil {
		return nil, err
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.unread()
	h.rows = append(h.rows, rows)
	return rows, nil
}

func (h *handle) queryRow(ctx context.Context, stmt *sql.Stmt, query string, args []any) (row *sql.Row) {
	tryValues(args)
	v, err := h.enter(query)
	if err != nil {
		return h.session.tx.QueryRowContext(failedContext{context.Background(), err}, query)
	}
	defer h.calls.RUnlock()
	if stmt == nil {
		row = h.session.tx.QueryRowContext(h.limitResult(ctx), query, args...)
	} else {
		row = stmt.QueryRowContext(h.limitResult(ctx), args...)
	}
	_ = h.sent(v, row.Err())
	h.mu.Lock()
	defer h.mu.Unlock()
	h.row = row
	return row
}

// prepare returns a statement of the session's transaction.
func (h *handle) prepare(ctx context.Context, query string) (*sql.Stmt, error) {
	v, err := h.enter(query)
	if err != nil {
		return nil, err
	}
	defer h.calls.RUnlock()
	stmt, err := h.session.tx.PrepareContext(h.limitResult(ctx), query)
	return stmt, h.sent(v, err)
}

var valuer = reflect.TypeFor[driversql.Valuer]()

// tryValues panics if the method Value of an argument panics. Inside of a statement, package database/sql would keep
// the transaction locked after that, and no ROLLBACK would return. The driver gets the argument itself, because it may
// know its type.
func tryValues(args []any) {
	for _, arg := range args {
		if named, ok := arg.(sql.NamedArg); ok {
			arg = named.Value
		}
		v, ok := arg.(driversql.Valuer)
		if !ok {
			continue
		}
		if p := reflect.ValueOf(arg); p.Kind() == reflect.Pointer && p.IsNil() && p.Type().Elem().Implements(valuer) {
			continue // it is NULL
		}
		_, _ = v.Value()
	}
}

// statement is the driver.Stmt for a statement of the plain pool.
type statement struct {
	handle *handle
	stmt   *sql.Stmt
	query  string
}

// Stmt is for inbox.Stmt.
func (h *handle) Stmt(ctx context.Context, stmt *sql.Stmt) (driver.Stmt, error) {
	checked, err := h.checkedStmt(ctx, stmt)
	if err != nil {
		return nil, err
	}
	if checked != nil {
		return checked, nil
	}

	query := peek.StmtText(stmt)
	if _, err := h.enter(query); err != nil {
		return nil, err
	}
	defer h.calls.RUnlock()
	if h.session.store.d.Shortcuts.learn(h.session.consumer, true); h.session.shortcut != nil {
		if query == "" {
			return nil, h.session.repeat(errNeedsTx)
		}
		return &statement{h, nil, query}, nil
	}
	return &statement{h, h.session.tx.StmtContext(h.limitResult(ctx), stmt), query}, nil
}

// ExecContext implements driver.Stmt.
func (s *statement) ExecContext(ctx context.Context, args ...any) (sql.Result, error) {
	return s.handle.userExec(ctx, s.stmt, s.query, args)
}

// QueryContext implements driver.Stmt.
func (s *statement) QueryContext(ctx context.Context, args ...any) (*sql.Rows, error) {
	return s.handle.userQuery(ctx, s.stmt, s.query, args)
}

// QueryRowContext implements driver.Stmt.
func (s *statement) QueryRowContext(ctx context.Context, args ...any) *sql.Row {
	return s.handle.userQueryRow(ctx, s.stmt, s.query, args)
}

// failedContext is a context that has ended with an error of ours. database/sql has no
// other way to make a *sql.Row with an error.
type failedContext struct {
	context.Context //nolint:containedctx // for its other methods

	err error
}

var ended = func() <-chan struct{} {
	c := make(chan struct{})
	close(c)
	return c
}()

// Done implements context.Context.
func (failedContext) Done() <-chan struct{} { return ended }

// Err implements context.Context.
func (f failedContext) Err() error { return f.err }
