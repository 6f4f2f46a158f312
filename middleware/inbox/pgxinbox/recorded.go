package pgxinbox

import (
	"context"
	"slices"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/sekali-mq/sekali/internal/core/join"
)

// protect shows the Join the statements of Tx that are about to be sent. The caller holds the session's mu.
func (h *handle) protect(ctx context.Context, batch []join.Statement) error {
	if h.isOurs {
		return nil
	}

	s := h.session
	if err := s.resolveNames(batch); err != nil {
		return err
	}
	err := s.join.Protect(ctx, batch)
	if err != nil {
		s.failed = err // it wraps the failure of a statement that the Join has sent
	}
	return err
}

// Record implements join.Conn.
func (s *session) Record(ctx context.Context, statement join.Statement, counted bool) error {
	if _, err := s.admit(statement.SQL); err != nil {
		return err
	}

	if counted {
		tag, err := s.conn.Exec(ctx, statement.SQL, statement.Args...)
		count(statement.Result, tag, err)
		return s.sent(false, err)
	}

	rows, _ := s.conn.Conn().Query(ctx, statement.SQL, statement.Args...) // they have the error
	recording(rows, statement.Result).Close()
	return s.sent(false, rows.Err())
}

// count records the result of an Exec that has succeeded.
func count(into *join.Result, tag pgconn.CommandTag, err error) {
	if err == nil {
		into.Count(tag.RowsAffected())
	}
}

// recording returns rows that fill in a result while they are read. The result may be nil.
func recording(rows pgx.Rows, result *join.Result) pgx.Rows {
	if result == nil {
		return rows
	}
	return recordedRows{rows, result}
}

type recordedRows struct {
	pgx.Rows

	result *join.Result
}

// Next implements pgx.Rows.
func (r recordedRows) Next() bool {
	if r.Rows.Next() {
		r.result.AddRaw(r.RawValues())
		return true
	}
	if r.Err() != nil {
		return false
	}

	r.result.Finish()
	if tag := r.CommandTag(); tag.Update() || tag.Delete() { // without RETURNING, only the tag shows what it has found
		r.result.Count(tag.RowsAffected())
	}
	return false
}

// Close implements pgx.Rows. It reads the result to its end, as pgx would do anyway.
func (r recordedRows) Close() {
	for more := true; more; {
		more = r.Next()
	}
	r.Rows.Close()
}

// sendRecorded sends a batch whose results fill in those of its statements while they are read.
func sendRecorded(ctx context.Context, conn *pgx.Conn, b *pgx.Batch, statements []join.Statement) pgx.BatchResults {
	if !slices.ContainsFunc(statements, func(s join.Statement) bool { return s.Result != nil }) {
		return conn.SendBatch(ctx, b)
	}

	recorded := &recordedBatch{unread: statements}
	var own pgx.Batch // Close passes pgx's own results to the callbacks, so these get others
	for _, q := range b.QueuedQueries {
		own.Queue(q.SQL, q.Arguments...).Fn = func(pgx.BatchResults) error {
			if q.Fn != nil {
				return q.Fn(recorded)
			}
			_, err := recorded.Exec()
			return err
		}
	}
	recorded.BatchResults = conn.SendBatch(ctx, &own)
	return recorded
}

type recordedBatch struct {
	pgx.BatchResults

	unread []join.Statement
}

// next returns the Result of the statement whose turn it is, or nil.
func (b *recordedBatch) next() *join.Result {
	if len(b.unread) == 0 {
		return nil
	}
	result := b.unread[0].Result
	b.unread = b.unread[1:]
	return result
}

// Exec implements pgx.BatchResults.
func (b *recordedBatch) Exec() (pgconn.CommandTag, error) {
	tag, err := b.BatchResults.Exec()
	count(b.next(), tag, err)
	return tag, err
}

// Query implements pgx.BatchResults.
func (b *recordedBatch) Query() (pgx.Rows, error) {
	rows, err := b.BatchResults.Query()
	return recording(rows, b.next()), err
}

// QueryRow implements pgx.BatchResults.
func (b *recordedBatch) QueryRow() pgx.Row {
	rows, _ := b.Query() // they have the error
	return row{rows}
}
