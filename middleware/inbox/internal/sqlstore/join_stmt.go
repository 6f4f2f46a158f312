package sqlstore

import (
	"cmp"
	"context"
	"database/sql"
	driversql "database/sql/driver"
	"errors"
	"regexp"

	"github.com/sekali-mq/sekali/internal/core/join"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// request is one execution of a statement, and its answer.
type request struct {
	query    string
	prepared *sql.Stmt // or nil
	args     []any
	rows     *joinRows // nil for Exec
	result   sql.Result
}

// sendTo runs a request that joins no transaction.
func (r *request) sendTo(ctx context.Context, db driver.DBTX) (err error) {
	switch {
	case r.rows != nil && r.prepared != nil:
		err = r.rows.open(r.prepared.QueryContext(ctx, r.args...))
	case r.rows != nil:
		err = r.rows.open(db.QueryContext(ctx, r.query, r.args...))
	case r.prepared != nil:
		r.result, err = r.prepared.ExecContext(ctx, r.args...)
	default:
		r.result, err = db.ExecContext(ctx, r.query, r.args...)
	}
	return err
}

// joinStmt is a statement of a joinConn. Inside of a transaction it is prepared on the server, as COPY of lib/pq needs.
// Elsewhere it is sent as text, because each execution may belong to another connection.
type joinStmt struct {
	contextStmt

	conn  *joinConn
	query string

	prepared *sql.Stmt // valid in one of these transactions
	plain    *plainTx
	inner    *innerTx
	checked  *checkedTx
}

var isCopy = regexp.MustCompile(`(?i)^copy\b`)

// Prepare implements driversql.Conn.
func (c *joinConn) Prepare(query string) (driversql.Stmt, error) {
	return c.PrepareContext(context.Background(), query)
}

// PrepareContext implements driversql.ConnPrepareContext.
func (c *joinConn) PrepareContext(ctx context.Context, query string) (_ driversql.Stmt, err error) {
	s := &joinStmt{conn: c, query: query, plain: c.plain, inner: c.inner, checked: c.checked}
	switch {
	case c.checked != nil:
		s.prepared, err = c.checked.prepare(ctx, query)
	case c.plain != nil:
		s.prepared, err = c.plain.tx.PrepareContext(ctx, query)
	case c.inner != nil:
		j := c.inner.joined
		err = j.sendAs(ctx, c, join.Statement{SQL: "SELECT 1"}, func(join.Statement) (err error) { // preparing changes nothing
			if isCopy.MatchString(query) { // lib/pq begins it now, and then sends no other statement
				if err := j.join.Protect(ctx, []join.Statement{{SQL: query}}); err != nil {
					return err
				}
			}
			s.prepared, err = j.handle.prepare(ctx, j.handle.session.store.rules.Rewrite(query))
			return err
		})
	}
	return s, err
}

// Close implements driversql.Stmt.
func (s *joinStmt) Close() error {
	switch {
	case s.prepared == nil:
		return nil
	case s.inner != nil:
		return s.inner.joined.closeStmt(s.prepared)
	case s.checked != nil:
		return s.checked.handle.joined.closeStmt(s.prepared)
	}
	return s.prepared.Close()
}

// closeStmt closes a statement of the session's transaction.
func (j *joined) closeStmt(stmt *sql.Stmt) error {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.handle.calls.RLock()
	defer j.handle.calls.RUnlock()
	if j.handle.closed || j.Streaming() { // the end of the transaction closes it
		return nil
	}
	return j.handle.sent(join.Verdict{}, stmt.Close())
}

// contextStmt has the methods of driversql.Stmt that a statement with ExecContext and QueryContext does not need.
type contextStmt struct{}

// NumInput implements driversql.Stmt.
func (contextStmt) NumInput() int { return -1 }

// Exec implements driversql.Stmt. Package sql calls ExecContext instead.
func (contextStmt) Exec([]driversql.Value) (driversql.Result, error) {
	return nil, errors.ErrUnsupported
}

// Query implements driversql.Stmt. Package sql calls QueryContext instead.
func (contextStmt) Query([]driversql.Value) (driversql.Rows, error) {
	return nil, errors.ErrUnsupported
}

// ExecContext implements driversql.StmtExecContext.
func (s *joinStmt) ExecContext(ctx context.Context, args []driversql.NamedValue) (driversql.Result, error) {
	r := s.request(args)
	err := s.conn.send(ctx, &r)
	return r.result, err
}

// QueryContext implements driversql.StmtQueryContext.
func (s *joinStmt) QueryContext(ctx context.Context, args []driversql.NamedValue) (driversql.Rows, error) {
	r := s.request(args)
	r.rows = new(joinRows)
	if err := s.conn.send(ctx, &r); err != nil {
		_ = r.rows.Close()
		return nil, err
	}
	r.rows.conn = cmp.Or(r.rows.conn, s.conn.borrowed)
	return r.rows, nil
}

func (s *joinStmt) request(args []driversql.NamedValue) request {
	r := request{query: s.query, args: plainArgs(args)}
	if s.plain == s.conn.plain && s.inner == s.conn.inner && s.checked == s.conn.checked {
		r.prepared = s.prepared
	}
	return r
}

// plainArgs returns the arguments as the user has passed them to package sql.
func plainArgs(named []driversql.NamedValue) []any {
	args := make([]any, len(named))
	for i, arg := range named {
		args[i] = arg.Value
		if arg.Name != "" {
			args[i] = sql.Named(arg.Name, arg.Value)
		}
	}
	return args
}
