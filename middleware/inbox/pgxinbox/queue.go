package pgxinbox

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/sekali-mq/sekali/internal/sqldb"
	"github.com/sekali-mq/sekali/internal/txn"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/postgres"
)

// Queue is Exec of [Tx] for a write whose result the handler does not need. The write is pipelined with COMMIT, so it
// costs no round trip. Any later statement sends the queue first, so the order is that of the calls.
//
// A queued write that fails always fails the run, as if the handler had returned its error: neither a savepoint nor
// [inbox.Skip] undoes that. An UPDATE that matches no row does not fail. If you need to know, use Exec.
// If the handler returns an error or Skip, writes that are still queued are dropped. Once a write is queued, only
// Config.Deadline limits it, not ctx. If that passes after COMMIT was sent, the transaction may still commit.
//
// Arguments are copied, so the caller may reuse them. A write is sent at once if an argument hides a pointer or a
// string in an unexported field (decimal.Decimal, big.Int) or encodes itself through a pointer, if it is not a single
// INSERT, UPDATE, DELETE, MERGE or WITH, if a transaction of [DB] is open, or if nothing was sent for a quarter of
// Config.LockWait.
func Queue(ctx context.Context, sql string, args ...any) error {
	tx, err := Tx(ctx)
	if err != nil {
		txn.NoteRefusal() // a handler that ignores err must not commit without the write
		return err
	}

	h, ok := tx.(*handle)
	if !ok {
		_, err := tx.Exec(ctx, sql, args...)
		return err
	}

	if txn.ScopeOf(ctx).OnPool {
		return h.session.abort(driver.ConfigErrorf("pgxinbox.Queue",
			"the context is from inbox.OnPool, but a queued write is part of the transaction: use Exec of pgxinbox.DB"))
	}

	queued, err := h.queue(ctx, sql, args)
	if err == nil && !queued {
		_, err = h.Exec(ctx, sql, args...)
	}
	return h.session.abort(err)
}

// maxQueued limits the memory of a handler that writes in a long loop.
const maxQueued = 1000

// queueable statements do not change how later ones are prepared, which pgx does before it sends the first.
var queueable = txn.Words{Dialect: sqldb.Postgres, Known: []string{"INSERT", "UPDATE", "DELETE", "MERGE", "WITH"}}

// queue adds a write to the queue, unless its effect could differ if it were sent later.
func (h *handle) queue(ctx context.Context, sql string, args []any) (queued bool, err error) {
	if ctx.Err() != nil || queueable.Classify(sql).Unknown {
		return false, nil // Exec reports an ended context
	}
	args, ok := snapshot(args)
	if !ok {
		return false, nil
	}

	s := h.session
	if err := h.lock(ctx, sql); err != nil {
		return false, err
	}
	defer s.mu.Unlock()
	if _, err := s.allow(sql); err != nil || s.broken || s.join.Nests() { // broken: see raw
		return false, err
	}

	if s.queued.Queue(sql, args...); s.queued.Len() >= maxQueued || s.longIdle() {
		return true, s.flush()
	}
	return true, nil
}

// longIdle reports whether the server could soon take a handler that only queues for a frozen one. It ends an idle batch
// after LockWait, and any transaction after the session's own limit.
func (s *session) longIdle() bool {
	limit := min(s.lockWait, cmp.Or(time.Duration(s.store.idle), s.lockWait))
	return time.Since(s.active) > limit/4
}

// flush sends the queued writes, as before every other statement. The caller holds mu.
func (s *session) flush() error {
	s.active = time.Now()
	if s.queued.Len() == 0 {
		return nil
	}

	err := errQueuePanicked
	defer func() { _ = s.abort(s.sent(false, err)) }() // a handler that recovers must not commit without them
	_, err = s.sendQueued(s.queued.Len())
	return err
}

var errQueuePanicked = errors.New("an argument of a queued write panicked")

// abort fails the run if err is not nil. The handler may take err for that of a later statement, and forgive it.
func (s *session) abort(err error) error { return s.join.Tx().Abort(err) }

// commit sends COMMIT, and before it what the handler and the outbox left for the end.
func (s *session) commit() (pgconn.CommandTag, error) {
	writes := s.queued.Len()
	if writes+s.last.Len() == 0 {
		return s.conn.Exec(s.own, "COMMIT")
	}

	s.queued.QueuedQueries = append(s.queued.QueuedQueries, s.last.QueuedQueries...)
	s.queued.Queue("COMMIT")
	return s.sendQueued(writes)
}

// sendQueued empties the queue in one round trip, and returns the last result. It begins with so many writes of Queue.
func (s *session) sendQueued(writes int) (tag pgconn.CommandTag, err error) {
	defer func() { s.queued = pgx.Batch{} }()

	conn := s.conn.Conn()
	results := conn.SendBatch(s.own, &s.queued)
	sent := conn.PgConn().IsBusy()
	for i, q := range s.queued.QueuedQueries {
		if tag, err = results.Exec(); err != nil {
			if i < writes {
				err = nameWrite(err, q.SQL, sent)
			}
			break
		}
	}
	return tag, cmp.Or(err, results.Close())
}

// nameWrite says which write failed. Before anything is sent, the first one gets the error of any.
func nameWrite(err error, sql string, sent bool) error {
	if e, ok := errors.AsType[pgx.ErrPreprocessingBatch](err); ok {
		sql, sent = e.SQL(), e.SQL() != "COMMIT"
	}
	if !sent {
		return fmt.Errorf("queued write: %w", err)
	}
	return fmt.Errorf("queued write %.60q: %w", strings.Join(strings.Fields(sql), " "), err)
}

// uncommitted reports whether commit certainly committed nothing, such as after an argument that pgx cannot encode.
func (s *session) uncommitted(err error) bool {
	_, unsent := errors.AsType[pgx.ErrPreprocessingBatch](err)
	conn := s.conn.Conn().PgConn()
	return unsent || postgres.Uncommitted(err) || !conn.IsClosed() && !conn.IsBusy() && conn.TxStatus() != 'I'
}
