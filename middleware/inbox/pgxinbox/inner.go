package pgxinbox

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/sekali-mq/sekali/internal/txscope"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqlstore"
)

// innerTx is a transaction that a repository began inside a handler's: a savepoint. The session's mu guards it.
type innerTx struct {
	member

	parent       *innerTx      // nil if the Pool began it
	savepoint    string        // the statement that creates it
	writesBefore int           // an index into joined.writers
	goroutine    string        // that began it
	done         chan struct{} // closed with ended
	readOnly     bool
	ended        bool
	seen         bool      // another goroutine may have read its writes
	settings     []setting // to restore; only the outermost has them
}

var errUndoesOthers = errors.New("a Rollback also undid a statement from outside of its transaction: " +
	"send that statement before Begin, after Rollback, or through the transaction")

var isolations = []pgx.TxIsoLevel{"", pgx.ReadUncommitted, pgx.ReadCommitted, pgx.RepeatableRead, pgx.Serializable}

// control sends statements of our own in one round trip. The caller holds mu.
func (s *session) control(statements ...string) error {
	undoes, err := s.admit(statements...)
	if err != nil {
		return err
	}
	_, err = s.conn.Exec(s.own, strings.Join(statements, "; "))
	return s.sent(undoes, err)
}

// checkOptions refuses what a savepoint cannot provide.
func (s *session) checkOptions(o pgx.TxOptions) error {
	if o.BeginQuery != "" || o.CommitQuery != "" {
		return s.joined.spoil(errors.New("begin: a savepoint has no BeginQuery or CommitQuery: use the other options"))
	}
	if !slices.Contains(isolations[:slices.Index(isolations, s.isolation)+1], o.IsoLevel) {
		return s.joined.spoil(fmt.Errorf("begin %s inside a transaction that is %s: "+
			"set pgxinbox.Config.Isolation, and do not use batches", o.IsoLevel, s.isolation))
	}
	return nil
}

func (m member) begin(ctx context.Context, o pgx.TxOptions) (pgx.Tx, error) {
	s, j := m.session, &m.session.joined
	t := &innerTx{member: m, parent: m.tx, readOnly: o.AccessMode == pgx.ReadOnly || m.tx != nil && m.tx.readOnly}
	t.tx, t.goroutine, t.done = t, sqlstore.Goroutine(), make(chan struct{})

	err := m.run(ctx, func(*pgx.Conn) error {
		if err := s.checkOptions(o); err != nil {
			return err
		}

		s.savepoints++
		t.savepoint, t.writesBefore = "SAVEPOINT sekali_"+strconv.Itoa(s.savepoints), len(j.writers)
		if err := s.control(t.savepoint); err != nil {
			return err
		}
		j.stack = append(j.stack, t)
		return nil
	})
	if err != nil {
		return nil, err
	}

	txscope.From(s.ctx).Bind(t)
	return t, nil
}

// open reports whether t accepts statements. nil, which is the handler's transaction, does.
func (t *innerTx) open() bool { return t == nil || !t.ended && t.parent.open() }

// contains reports whether other is t, or was begun from it.
func (t *innerTx) contains(other *innerTx) bool {
	return other != nil && (other == t || t.contains(other.parent))
}

func (t *innerTx) Begin(ctx context.Context) (pgx.Tx, error) { return t.begin(ctx, pgx.TxOptions{}) }

func (t *innerTx) Commit(ctx context.Context) error {
	return t.end(func() error {
		if cause := cmp.Or(t.session.failed, ctx.Err()); cause != nil {
			return errors.Join(fmt.Errorf("%w: %w", pgx.ErrTxCommitRollback, cause), t.undo())
		}
		return t.session.restore(t.settings)
	})
}

func (t *innerTx) Rollback(context.Context) error { return t.end(t.undo) }

// end closes t with fn. Then it releases the savepoints that have no open one after them.
func (t *innerTx) end(fn func() error) error {
	s, j := t.session, &t.session.joined
	return s.locked(func() error {
		switch {
		case !t.open():
			return pgx.ErrTxClosed
		case s.closed:
			return errLate
		}

		t.ended = true
		close(t.done)
		s.look()
		err := fn()

		var oldest *innerTx
		for n := len(j.stack); n > 0 && !j.stack[n-1].open(); n-- {
			oldest, j.stack = j.stack[n-1], j.stack[:n-1]
		}
		if oldest != nil && s.failed == nil {
			err = cmp.Or(err, s.control("RELEASE "+oldest.savepoint))
		}
		return err
	})
}

// overlapped reports whether others may have written since t began.
func (t *innerTx) overlapped() bool {
	since := t.session.joined.writers[t.writesBefore:]
	return slices.ContainsFunc(since, func(author *innerTx) bool { return !t.contains(author) })
}

// undo rolls back the writes and the failure of t, if it has any.
func (t *innerTx) undo() error {
	s, j := t.session, &t.session.joined
	since := j.writers[t.writesBefore:]
	others := t.overlapped()
	switch {
	case !slices.ContainsFunc(since, t.contains) && (others || s.failed != nil):
		return nil //nolint:nilerr // the session keeps the failure
	case s.mustRepeat():
		_ = j.spoil(s.failed)
		return nil
	case others:
		return j.spoil(s.sent(false, errUndoesOthers))
	case t.seen:
		return j.spoil(s.sent(false, sqlstore.ErrDirtyRead))
	}

	statements := []string{"ROLLBACK TO " + t.savepoint}
	for _, newer := range j.stack[slices.Index(j.stack, t)+1:] { // the server drops them
		statements, newer.writesBefore = append(statements, newer.savepoint), t.writesBefore
	}
	j.writers = j.writers[:t.writesBefore]
	return j.spoil(s.control(statements...))
}

func (t *innerTx) Prepare(ctx context.Context, name, sql string) (sd *pgconn.StatementDescription, err error) {
	err = t.run(ctx, func(conn *pgx.Conn) (err error) {
		sd, err = conn.Prepare(ctx, name, sql)
		return err
	}, &pgx.QueuedQuery{SQL: sql})
	return sd, err
}

func (t *innerTx) Conn() *pgx.Conn { return t.unseen().Conn() }

func (t *innerTx) LargeObjects() pgx.LargeObjects { return t.unseen().LargeObjects() }

// unseen notes that t may write through the connection itself.
func (t *innerTx) unseen() *handle {
	s := t.session
	s.mu.Lock()
	defer s.mu.Unlock()
	s.joined.writers = append(s.joined.writers, t)
	return &s.handle
}
