package pgxinbox

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/sekali-mq/sekali/internal/core/join"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/postgres"
)

// member sends the statements of a Pool, or of one of its transactions, in a session.
type member struct {
	session *session
	pool    *join.Pool
	tx      *innerTx // nil for the Pool itself
}

// enter calls fn with the session's lock, unless the transaction or ctx has ended.
func (m member) enter(ctx context.Context, fn func() error) error {
	return m.session.Locked(func() error {
		switch {
		case !m.tx.open():
			return pgx.ErrTxClosed
		case m.session.closed:
			return errLate
		case ctx.Err() != nil:
			return ctx.Err()
		}
		return fn()
	})
}

// run admits statements and calls send, which takes their texts from batch and must leave the connection idle.
func (m member) run(ctx context.Context, batch []join.Statement, send func(*pgx.Conn) error) error {
	s := m.session
	by := &join.Sender{Pool: m.pool}
	if m.tx != nil {
		by = m.tx.sender
	}
	if err := ctx.Err(); err != nil && (m.tx != nil || !m.pool.StatementSavepoints) && postgres.Words.Writes(batch...) {
		return m.enter(s.own, func() error {
			return m.lose(fmt.Errorf("a write was not sent, because its context had ended: %w", err))
		})
	}

	return m.enter(ctx, func() error {
		if m.tx == nil {
			defer s.join.Leave(by)
		}
		given := append(make([]join.Statement, 0, 1), batch...) // on the stack for one statement
		if err := s.resolveNames(batch); err != nil {
			return err
		}

		return s.join.Send(ctx, by, batch, func() error {
			queries := make([]string, len(batch))
			for i, q := range batch {
				queries[i] = q.SQL
				s.rewriters(q.Args)
				if name := given[i].SQL; s.named()[name] == q.SQL { // the Join has not changed the text
					batch[i].SQL = name
				}
			}

			undoes, err := s.admit(queries...)
			if err != nil {
				return err
			}
			if undoes && m.tx != nil {
				m.tx.lost = nil
			}
			return s.sent(undoes, send(s.conn.Conn()))
		})
	})
}

// lose notes a write that was not sent, and returns err. The run fails unless a transaction around it rolls back.
func (m member) lose(err error) error {
	if m.tx == nil {
		return m.session.join.Fail(err)
	}
	m.tx.lost = err
	return err
}

func (m member) Exec(ctx context.Context, sql string, args ...any) (tag pgconn.CommandTag, err error) {
	batch := []join.Statement{{SQL: sql, Args: args}}
	err = m.run(ctx, batch, func(conn *pgx.Conn) (err error) {
		tag, err = conn.Exec(ctx, batch[0].SQL, args...)
		count(batch[0].Result, tag, err)
		return err
	})
	return tag, err
}

func (m member) Query(ctx context.Context, sql string, args ...any) (pgx.Rows, error) {
	var result *bufferedRows
	batch := []join.Statement{{SQL: sql, Args: args}}
	err := m.run(ctx, batch, func(conn *pgx.Conn) (err error) {
		room := m.pool.MaxBuffer
		rows, _ := conn.Query(ctx, batch[0].SQL, args...) // they have the error
		result, err = m.session.buffer(recording(rows, batch[0].Result), &room)
		return err
	})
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
	batch := make([]join.Statement, len(b.QueuedQueries))
	for i, q := range b.QueuedQueries {
		batch[i] = join.Statement{SQL: q.SQL, Args: q.Arguments}
	}

	all := &bufferedBatch{queries: b.QueuedQueries}
	err := m.run(ctx, batch, func(conn *pgx.Conn) error {
		room := m.pool.MaxBuffer
		var own pgx.Batch // the user's callbacks run later, without the lock
		for _, q := range batch {
			own.Queue(q.SQL, q.Args...).Query(func(rows pgx.Rows) error {
				result, err := m.session.buffer(recording(rows, q.Result), &room)
				if err == nil {
					all.results = append(all.results, result)
				}
				return err
			})
		}
		return conn.SendBatch(ctx, &own).Close()
	})
	if err != nil && len(all.results) == 0 {
		return pgx.FailedBatchResults(b, err)
	}

	all.err = err
	return all
}

func (m member) CopyFrom(ctx context.Context, table pgx.Identifier, columns []string, src pgx.CopyFromSource) (n int64, err error) {
	err = m.run(ctx, []join.Statement{{SQL: "COPY " + table.Sanitize()}}, func(conn *pgx.Conn) (err error) {
		n, err = conn.CopyFrom(ctx, table, columns, source{src, &m.session.joined})
		return err
	})
	return n, err
}
