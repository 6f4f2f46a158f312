package pgxinbox

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqlstore"
)

// member sends the statements of a Pool, or of one of its transactions, in a session.
type member struct {
	session *session
	config  *inbox.DBConfig
	tx      *innerTx // nil for the Pool itself
}

// run admits statements and calls send, which must leave the connection idle.
func (m member) run(ctx context.Context, send func(*pgx.Conn) error, statements ...*pgx.QueuedQuery) error {
	s := m.session
	return s.locked(func() error {
		if err := m.awaitTurn(ctx, statements); err != nil {
			return s.joined.spoil(err)
		}

		switch {
		case s.closed:
			return errLate
		case !m.tx.open():
			return pgx.ErrTxClosed
		case ctx.Err() != nil:
			return ctx.Err()
		}

		queries := make([]string, len(statements))
		for i, q := range statements {
			queries[i] = q.SQL
			s.rewriters(q.Arguments)
		}

		undoes, err := s.admit(queries...)
		if undoes && m.tx != nil && m.tx.overlapped() {
			err = s.joined.spoil(errUndoesOthers)
		}
		if err == nil {
			err = m.withSettings(statements, func() error {
				return m.guarded(queries, func() error { return s.sent(undoes, send(s.conn.Conn())) })
			})
		}

		if s.failed != nil { // only its author may undo a failure
			s.joined.writers = append(s.joined.writers, m.tx)
		} else if err == nil {
			s.joined.note(m.tx, queries...)
		}
		return err
	})
}

var errNoTurn = errors.New("waited longer than LockWait for the transaction of another goroutine of this handler: " +
	"they share one connection, so end that one first")

// awaitTurn lets a write or a Begin of the Pool wait for the transactions of other goroutines. On one connection, row
// locks do not prevent lost updates. The caller holds mu, which is released meanwhile.
func (m member) awaitTurn(ctx context.Context, statements []*pgx.QueuedQuery) (err error) {
	s := m.session
	for err == nil && m.tx == nil && !s.closed {
		i := slices.IndexFunc(s.joined.stack, (*innerTx).open)
		if i < 0 {
			return nil
		}

		holder := s.joined.stack[i]
		if holder.goroutine == sqlstore.Goroutine() {
			return nil
		}
		if len(statements) == 1 && !sqlstore.MayWrite(statements[0].SQL) && len(holder.settings) == 0 {
			s.joined.noteRead()
			return nil
		}

		s.mu.Unlock()
		select {
		case <-holder.done:
		case <-ctx.Done():
			err = ctx.Err()
		case <-time.After(s.lockWait):
			err = errNoTurn
		}
		s.mu.Lock()
	}
	return err
}

// guarded puts a savepoint around send where ReadOnly or StatementSavepoints needs one.
func (m member) guarded(queries []string, send func() error) error {
	readOnly := m.tx != nil && m.tx.readOnly
	forgives := m.tx == nil && m.config.StatementSavepoints
	if !readOnly && !forgives || !slices.ContainsFunc(queries, sqlstore.MayWrite) ||
		slices.ContainsFunc(queries, sqlstore.MovesSavepoint) {
		return send()
	}

	const savepoint = "SAVEPOINT sekali_statement"
	s, begin := m.session, []string{savepoint}
	if readOnly {
		begin = append(begin, "SET TRANSACTION READ ONLY") // ends with the savepoint
	}
	if err := s.control(begin...); err != nil {
		return err
	}

	err := send()
	if err == nil {
		return s.control("RELEASE " + savepoint)
	}
	if forgives && !s.mustRepeat() {
		return cmp.Or(s.control("ROLLBACK TO "+savepoint, "RELEASE "+savepoint), err)
	}
	return err
}

// mustRepeat reports a serialization failure or a deadlock. Only a new transaction cures those.
func (s *session) mustRepeat() bool {
	e, ok := errors.AsType[*pgconn.PgError](s.failed)
	return ok && (e.Code == "40001" || e.Code == "40P01")
}

func (m member) Exec(ctx context.Context, sql string, args ...any) (tag pgconn.CommandTag, err error) {
	err = m.run(ctx, func(conn *pgx.Conn) (err error) {
		tag, err = conn.Exec(ctx, sql, args...)
		return err
	}, &pgx.QueuedQuery{SQL: sql, Arguments: args})
	return tag, err
}

func (m member) Query(ctx context.Context, sql string, args ...any) (pgx.Rows, error) {
	var result *bufferedRows
	err := m.run(ctx, func(conn *pgx.Conn) (err error) {
		room := m.config.MaxBuffer
		rows, _ := conn.Query(ctx, sql, args...) // they have the error
		result, err = m.session.buffer(rows, &room)
		return err
	}, &pgx.QueuedQuery{SQL: sql, Arguments: args})
	if err != nil {
		return failedRows(err), err
	}
	return result, nil
}

func (m member) QueryRow(ctx context.Context, sql string, args ...any) pgx.Row {
	rows, _ := m.Query(ctx, sql, args...) // they have the error
	return row{rows}
}

func (m member) SendBatch(ctx context.Context, b *pgx.Batch) pgx.BatchResults {
	all := &bufferedBatch{queries: b.QueuedQueries}
	err := m.run(ctx, func(conn *pgx.Conn) error {
		room := m.config.MaxBuffer
		var own pgx.Batch // the user's callbacks run later, without the lock
		for _, q := range b.QueuedQueries {
			own.Queue(q.SQL, q.Arguments...).Query(func(rows pgx.Rows) error {
				result, err := m.session.buffer(rows, &room)
				if err == nil {
					all.results = append(all.results, result)
				}
				return err
			})
		}
		return conn.SendBatch(ctx, &own).Close()
	}, b.QueuedQueries...)
	if err != nil && len(all.results) == 0 {
		return pgx.FailedBatchResults(b, err)
	}

	all.err = err
	return all
}

func (m member) CopyFrom(ctx context.Context, table pgx.Identifier, columns []string, src pgx.CopyFromSource) (n int64, err error) {
	err = m.run(ctx, func(conn *pgx.Conn) (err error) {
		n, err = conn.CopyFrom(ctx, table, columns, source{src, &m.session.joined})
		return err
	}, &pgx.QueuedQuery{SQL: "COPY"})
	return n, err
}
