package pgxinbox

import (
	"context"
	"database/sql"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/sekali-mq/sekali/internal/core/join"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

var (
	_ join.Conn     = (*session)(nil)
	_ join.Native   = (*handle)(nil)
	_ txn.Pipeliner = executor{}
)

// Control implements join.Conn. With shortcuts, it takes one round trip.
func (s *session) Control(statements ...string) error {
	saved := s.saved
	undoes, err := s.admit(statements...)
	s.saved = saved // the Join knows its own savepoints
	if err != nil {
		return err
	}
	if s.store.shortcuts {
		statements = []string{strings.Join(statements, "; ")}
	}
	for i := 0; i < len(statements) && err == nil; i++ {
		_, err = s.conn.Exec(s.own, statements[i])
	}
	return s.sent(undoes, err)
}

// Strings implements join.Conn.
func (s *session) Strings(query string, args ...any) ([]string, error) {
	if _, err := s.admit(query); err != nil {
		return nil, err
	}
	rows, _ := s.conn.Query(s.own, query, args...) // they have the error
	values, err := pgx.CollectRows(rows, pgx.RowTo[string])
	return values, s.sent(false, err)
}

// Final implements join.Conn.
func (s *session) Final(query string, flush bool) []string {
	if s.close(); s.failed != nil || flush && s.flush() != nil {
		return nil
	}

	rows, _ := s.conn.Query(s.own, query) // they have the error
	values, err := pgx.CollectRows(rows, pgx.RowTo[string])
	_ = s.sent(false, err)
	return values
}

// Failure implements join.Conn.
func (s *session) Failure() error {
	if !s.closed && !s.conn.Conn().PgConn().IsBusy() {
		s.look()
	}
	return s.failed
}

// Streaming implements join.Conn. The results of a Pool are in memory.
func (*session) Streaming() bool { return false }

// Join implements join.Native.
func (h *handle) Join() *join.Join { return &h.session.join }

// Executor implements join.Conn.
func (s *session) Executor() sqldb.Executor { return executor{&s.ours} }

// executor sends the statements of the outbox, of calls and of ordering.
type executor struct{ handle *handle }

func (e executor) Exec(ctx context.Context, query string, args ...any) (sql.Result, error) {
	return e.handle.ExecContext(ctx, query, args...)
}

// QueryRow reads the row at once, so that no other goroutine finds the result open.
func (e executor) QueryRow(ctx context.Context, query string, args ...any) sqldb.Row {
	return lateRow(func(dest ...any) error {
		s := e.handle.session
		if _, err := e.handle.enter(ctx, query); err != nil {
			return err
		}
		defer s.mu.Unlock()

		rows, _ := s.conn.Conn().Query(ctx, query, args...) // they have the error
		err := row{rows}.Scan(dest...)
		_ = s.sent(false, rows.Err())
		return err
	})
}

type lateRow func(dest ...any) error

func (r lateRow) Scan(dest ...any) error { return r(dest...) }

// WithCommit implements txn.Pipeliner.
func (e executor) WithCommit(ctx context.Context, w txn.Pending) error {
	if err := e.handle.lock(ctx, w.SQL); err != nil {
		return err
	}

	s := e.handle.session
	defer s.mu.Unlock()
	if _, err := s.allow(w.SQL); err != nil {
		return err
	}
	s.last = append(s.last, w)
	return nil
}

// maxEventBytes limits the memory of a handler that publishes in a long loop.
const maxEventBytes = 32 << 10

// Queue implements txn.Pipeliner.
func (e executor) Queue(ctx context.Context, w txn.Pending) (queued bool, err error) {
	size := 0
	for _, arg := range w.Args {
		switch arg := arg.(type) {
		case string:
			size += len(arg)
		case []byte:
			size += len(arg)
		}
	}
	if size > maxEventBytes {
		return false, nil
	}

	return e.handle.queue(ctx, w)
}
