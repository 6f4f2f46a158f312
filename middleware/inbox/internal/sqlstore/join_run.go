package sqlstore

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"sync"

	"github.com/sekali-mq/sekali/internal/core/join"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// joined adapts a handle to a join.Join.
type joined struct {
	handle *handle

	mu     sync.Mutex // one statement at a time; taken before the locks of the handle
	join   join.Join
	stream *sql.Rows // the last result, if it did not fit into the buffer
	sent   bool      // the handler has sent a statement of its own
}

var (
	_ join.Conn      = (*joined)(nil)
	_ sqldb.Executor = (*joined)(nil)
	_ join.Native    = (*handle)(nil)
)

// Join implements join.Native.
func (h *handle) Join() *join.Join { return &h.joined.join }

// Executor implements join.Conn.
func (j *joined) Executor() sqldb.Executor { return j }

// Locked implements join.Conn.
func (j *joined) Locked(fn func() error) error {
	j.mu.Lock()
	defer j.mu.Unlock()
	return fn()
}

// Control implements join.Conn. Not every driver takes several statements in one text.
func (j *joined) Control(statements ...string) error {
	for _, statement := range statements {
		if _, err := j.handle.exec(j.handle.session.ctx, nil, statement, nil); err != nil {
			return err
		}
	}
	return nil
}

// Strings implements join.Conn.
func (j *joined) Strings(query string, args ...any) ([]string, error) {
	rows, err := j.handle.query(j.handle.session.ctx, nil, query, args)
	if err != nil {
		return nil, err
	}
	return column(rows)
}

// Final implements join.Conn.
func (j *joined) Final(query string, _ bool) (values []string) {
	h := j.handle
	if h.close(); j.Failure() != nil {
		return nil
	}

	rows, err := h.session.tx.QueryContext(h.session.ctx, query)
	if err == nil {
		values, err = column(rows)
	}
	if !sqldb.IsAborted(err) && !errors.Is(err, sql.ErrTxDone) { // the session finds the cause of these two
		_ = h.sent(join.Verdict{}, err)
	}
	return values
}

// column reads a result of one column, and closes it.
func column(rows *sql.Rows) (values []string, err error) {
	defer rows.Close()

	for rows.Next() {
		var value sql.NullString
		if err := rows.Scan(&value); err != nil {
			return nil, err
		}
		values = append(values, value.String)
	}
	return values, rows.Err()
}

// Failure implements join.Conn.
func (j *joined) Failure() error {
	j.handle.mu.Lock()
	defer j.handle.mu.Unlock()
	j.handle.unread()
	return j.handle.failed
}

// Streaming implements join.Conn.
func (j *joined) Streaming() bool {
	if j.stream == nil {
		return false
	}
	_, err := j.stream.Columns()
	return err == nil
}

// Exec implements sqldb.Executor.
func (j *joined) Exec(ctx context.Context, query string, args ...any) (sql.Result, error) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.join.Note(query)
	return j.handle.exec(ctx, j.handle.preparedIfRepeated(ctx, query, args), query, args)
}

// QueryRow implements sqldb.Executor.
func (j *joined) QueryRow(ctx context.Context, query string, args ...any) sqldb.Row {
	return lateRow(func(dest ...any) error {
		j.mu.Lock()
		defer j.mu.Unlock()
		j.join.Note(query)
		return j.handle.queryRow(ctx, j.handle.preparedIfRepeated(ctx, query, args), query, args).Scan(dest...)
	})
}

// lateRow sends its query in Scan, so that no other goroutine finds the result open.
type lateRow func(dest ...any) error

func (r lateRow) Scan(dest ...any) error { return r(dest...) }

// Record implements join.Conn.
func (j *joined) Record(ctx context.Context, s join.Statement, counted bool) error {
	if counted {
		result, err := j.handle.exec(ctx, nil, s.SQL, s.Args)
		count(s.Result, result, err)
		return err
	}

	rows := &joinRows{result: s.Result}
	if err := rows.open(j.handle.query(ctx, nil, s.SQL, s.Args)); err != nil {
		return errors.Join(err, rows.Close())
	}
	return j.handle.sent(join.Verdict{}, rows.Close())
}

// count records the result of an Exec that has succeeded.
func count(into *join.Result, result sql.Result, err error) {
	if into == nil || err != nil {
		return
	}
	if affected, err := result.RowsAffected(); err == nil {
		into.Count(affected)
	}
}

// send runs a request of c in the transaction.
func (j *joined) send(ctx context.Context, c *joinConn, r *request) error {
	return j.sendAs(ctx, c, join.Statement{SQL: r.query, Args: r.args}, func(s join.Statement) error {
		if s.SQL != r.query {
			r.query, r.prepared = s.SQL, nil
		}
		return j.run(ctx, r, s.Result, c.pool.MaxBuffer)
	})
}

// sendAs calls send with a statement of c as the Join has prepared it, once that may have the connection.
func (j *joined) sendAs(ctx context.Context, c *joinConn, s join.Statement, send func(join.Statement) error) error {
	by := c.senderIn(j)
	if by.Tx = nil; c.inner != nil {
		by.Tx = c.inner.nested
	}

	j.mu.Lock()
	defer j.mu.Unlock()
	j.sent = true
	batch := []join.Statement{s}
	return j.join.Send(ctx, by, batch, func() error { return send(batch[0]) })
}

func (j *joined) run(ctx context.Context, r *request, result *join.Result, buffer int) (err error) {
	defer func() {
		if p := recover(); p != nil { // in package sql, it would block the repository's Rollback forever
			err = j.join.Fail(fmt.Errorf("an argument of a statement panicked: %v", p))
		}
	}()

	h := j.handle
	if r.rows == nil {
		r.result, err = h.exec(ctx, r.prepared, r.query, r.args)
		count(result, r.result, err)
		return err
	}

	r.rows.result = result
	r.rows.conn = h.session.sqlConn()
	if err := r.rows.open(h.query(ctx, r.prepared, r.query, r.args)); err != nil {
		return err
	}
	h.calls.RLock()
	defer h.calls.RUnlock()
	if h.closed {
		return errLate
	}
	err = r.rows.readAhead(buffer)
	j.stream = r.rows.source
	return h.sent(join.Verdict{}, err)
}

// innerTx is the transaction of a repository, as package sql wants it.
type innerTx struct {
	joined *joined
	conn   *joinConn
	nested *join.Nested
}

func (j *joined) begin(ctx context.Context, c *joinConn, o sql.TxOptions) (*innerTx, error) {
	j.mu.Lock()
	defer j.mu.Unlock()
	nested, err := j.join.Begin(ctx, ctx, o)
	if err != nil {
		return nil, err
	}

	t := &innerTx{joined: j, conn: c, nested: nested}
	j.join.Tx().BindInner(t)
	return t, nil
}

var errRolledBack = errors.New("rolled back, because a statement failed")

// Commit implements driver.Tx of database/sql.
func (t *innerTx) Commit() error {
	t.conn.inner = nil
	return t.joined.Locked(func() error { return t.nested.Commit(errRolledBack) })
}

// Rollback implements driver.Tx of database/sql.
func (t *innerTx) Rollback() error {
	t.conn.inner = nil
	return t.joined.Locked(t.nested.Rollback)
}
