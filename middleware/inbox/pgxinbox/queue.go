package pgxinbox

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/sekali-mq/sekali/internal/core/join"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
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
		return join.RefuseWrite(nil, "pgxinbox.Queue", err)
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

	queued, err := h.queue(ctx, txn.Pending{SQL: sql, Args: args})
	if err == nil && !queued {
		_, err = h.Exec(ctx, sql, args...)
	}
	if errors.Is(err, errLate) {
		return h.session.store.rules.Refusals.Refuse(nil, "pgxinbox.Queue", err)
	}
	return h.session.abort(err)
}

// maxQueued limits the memory of a handler that writes in a long loop.
const maxQueued = 1000

// queueable statements do not change how later ones are prepared, which pgx does before it sends the first.
var queueable = join.Words{Dialect: sqldb.Postgres, Known: []string{"INSERT", "UPDATE", "DELETE", "MERGE", "WITH"}}

// queue adds a write to the queue, unless its effect could differ if it were sent later.
func (h *handle) queue(ctx context.Context, w txn.Pending) (queued bool, err error) {
	if ctx.Err() != nil || queueable.Classify(w.SQL).Unknown {
		return false, nil // Exec reports an ended context
	}
	var ok bool
	if w.Args, ok = snapshot(w.Args); !ok {
		return false, nil
	}

	s := h.session
	if err := h.lock(ctx, w.SQL); err != nil {
		return false, err
	}
	defer s.mu.Unlock()
	if _, err := s.allow(w.SQL); err != nil || s.broken || s.join.Nests() { // broken: see raw
		return false, err
	}
	if h.isOurs && (s.saved || s.mayHaveEnded) { // a savepoint may be open, which must be able to undo a failed Publish
		return false, nil
	}

	if err := h.protect(ctx, []join.Statement{{SQL: w.SQL, Args: w.Args, ResultUnused: true}}); err != nil {
		return false, err
	}

	if s.queued = append(s.queued, w); len(s.queued) >= maxQueued || s.longIdle() {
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
	if len(s.queued) == 0 {
		return nil
	}

	err := errQueuePanicked
	defer func() { _ = s.abort(s.sent(false, err)) }() // a handler that recovers must not commit without them
	_, err = s.sendQueued()
	return err
}

var errQueuePanicked = errors.New("an argument of a queued write panicked")

// abort fails the run if err is not nil. The handler may take err for that of a later statement, and forgive it.
func (s *session) abort(err error) error { return s.join.Tx().Abort(err) }

// commit sends COMMIT, and before it what the handler and the outbox left for the end.
func (s *session) commit() (pgconn.CommandTag, error) {
	if s.queued = append(s.queued, s.last...); len(s.queued) > 0 {
		if s.store.shortcuts {
			s.queued = append(s.queued, txn.Pending{SQL: "COMMIT"})
			return s.sendQueued()
		}
		if tag, err := s.sendQueued(); err != nil {
			return tag, err
		}
	}
	return s.conn.Exec(s.own, "COMMIT")
}

// sendQueued empties the queue in one round trip, and returns the last result.
func (s *session) sendQueued() (tag pgconn.CommandTag, err error) {
	writes := s.queued
	s.queued = nil

	var batch pgx.Batch
	for _, w := range writes {
		batch.Queue(w.SQL, w.Args...)
	}

	conn := s.conn.Conn()
	results := conn.SendBatch(s.own, &batch)
	sent := conn.PgConn().IsBusy()
	for i := range writes {
		if tag, err = results.Exec(); err != nil {
			err = nameWrite(err, writes[i:], sent)
			break
		}
	}
	return tag, cmp.Or(err, results.Close())
}

// nameWrite says which of the writes that are left has failed. Before anything is sent, the first one gets the error
// of any.
func nameWrite(err error, left []txn.Pending, sent bool) error {
	w := left[0]
	if e, ok := errors.AsType[pgx.ErrPreprocessingBatch](err); ok {
		w, sent = txn.Pending{SQL: e.SQL()}, true
		if i := slices.IndexFunc(left, func(other txn.Pending) bool { return other.SQL == w.SQL }); i >= 0 {
			w = left[i]
		}
	}

	switch {
	case w.SQL == "COMMIT":
		return err
	case !sent:
		return fmt.Errorf("queued write: %w", err)
	case w.Explain != nil:
		return w.Explain(err)
	}
	return fmt.Errorf("queued write %.60q: %w", strings.Join(strings.Fields(w.SQL), " "), err)
}

// uncommitted reports whether commit certainly committed nothing, such as after an argument that pgx cannot encode.
func (s *session) uncommitted(err error) bool {
	_, unsent := errors.AsType[pgx.ErrPreprocessingBatch](err)
	conn := s.conn.Conn().PgConn()
	return unsent || postgres.Uncommitted(err) || !conn.IsClosed() && !conn.IsBusy() && conn.TxStatus() != 'I'
}
