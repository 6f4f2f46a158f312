package sqlstore

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/core/join"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Most handlers publish last. So on PostgreSQL, a shortcut holds an event's INSERT back, and sends it in one text with
// COMMIT. If the handler sends another statement, the INSERT goes first. The server therefore runs the same statements
// in the same order, and savepoints undo what they always did.
//
// Only an error comes too late, because Publish has returned. The run is then repeated without a shortcut, where
// Publish gets that error.

// queueWindow limits the age of a transaction that holds a write back. Doing so lengthens the silence after the
// previous statement, which idle_in_transaction_session_timeout limits.
const queueWindow = 250 * time.Millisecond

// queuedWrite is a write that is held back. A handle has at most one.
type queuedWrite struct {
	text    string
	args    []any
	inlined string // text with the arguments as literals
}

var _ txn.Pipeliner = (*joined)(nil)

// WithCommit implements txn.Pipeliner. It writes at once, so that a response, which may hold a secret, is never part
// of a text that the server could log.
func (j *joined) WithCommit(ctx context.Context, w txn.Pending) error {
	_, err := j.Exec(ctx, w.SQL, w.Args...)
	return err
}

// Queue implements txn.Pipeliner.
func (j *joined) Queue(ctx context.Context, w txn.Pending) (queued bool, err error) {
	j.mu.Lock()
	defer j.mu.Unlock()

	h := j.handle
	sc := h.session.shortcut
	if sc == nil || !sc.shortcuts.QueuesWrite || ctx.Err() != nil || j.join.Nests() {
		return false, nil
	}
	inlined, ok := sqldb.Inline(w.SQL, w.Args)
	if !ok {
		return false, nil
	}

	j.join.Note(w.SQL)
	if _, err := h.enter(w.SQL); err != nil {
		return false, err
	}
	defer h.calls.RUnlock()

	h.mu.Lock()
	defer h.mu.Unlock()
	if h.hasStmt || h.mayHaveEnded || time.Since(sc.began) > queueWindow {
		return false, nil
	}
	h.queued = &queuedWrite{text: w.SQL, args: cloneArgs(w.Args), inlined: inlined}
	return true, nil
}

// cloneArgs copies arguments that sqldb.Inline accepts.
func cloneArgs(args []any) []any {
	args = slices.Clone(args)
	for i, arg := range args {
		if b, ok := arg.([]byte); ok {
			args[i] = bytes.Clone(b)
		}
	}
	return args
}

// takeQueued returns the write that is held back, or nil. The caller must send it, or fail the run.
func (h *handle) takeQueued() *queuedWrite {
	h.mu.Lock()
	defer h.mu.Unlock()

	w := h.queued
	h.queued = nil
	return w
}

// sendQueued sends the write that is held back, if there is one.
func (h *handle) sendQueued() error {
	w := h.takeQueued()
	if w == nil {
		return nil
	}

	s := h.session
	ctx := s.ctx
	if s.store.d.WatchesTx {
		ctx = Unwatched(ctx, ctx)
	}
	_, err := s.tx.ExecContext(ctx, w.text, w.args...)
	if err == nil {
		return nil
	}

	s.repeatIfRefused(err)
	// The handler may take the error for that of its own statement, and undo it with a savepoint.
	return h.sent(join.Verdict{}, h.Join().Tx().Abort(err))
}

// repeatIfRefused has the run repeated after the server has refused a text with a queued write, unless the error
// would mean the same to a run without a shortcut.
func (s *session) repeatIfRefused(err error) {
	if sqldb.SQLState(err) == "" || s.ctx.Err() != nil || s.store.d.Class(err) == driver.Transient {
		return
	}
	_ = s.repeat(fmt.Errorf("the database may have refused its event: %v", err)) //nolint:errorlint // no repository may act on it
}

// inlines reports whether our own writes are sent with literals. InTx has no shortcut, and so no prepared statements.
func (s *session) inlines() bool {
	tx := s.handle.Join().Tx()
	return !tx.Repeatable && s.store.d.Shortcuts != nil && sqldb.IsBarePQ(s.conn.Driver)
}
