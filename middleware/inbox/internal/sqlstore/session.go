package sqlstore

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// session is one open transaction that holds a claim.
type session struct {
	store    *Store
	ctx      context.Context //nolint:containedctx // ends the transaction, as in database/sql
	conn     *sqldb.Conn
	tx       *sql.Tx
	shortcut *Shortcut // nil if tx is the driver's
	consumer string    // "" in a batch
	inserted Inserted
	restore  func(broken bool) (usable bool)
	leave    func()
	broken   bool  // the connection must not be used again
	cause    error // why it could not begin
	proved   bool  // the proof of some databases works only once

	rollbackErr error // of the statement ROLLBACK

	stalePlan bool // a prepared statement may be older than its table
	committed bool
	unlocked  bool // its session locks were released
	handle    handle
	replies   replies // complete only on a shortcut with ProvesApart
}

// Handle implements driver.Session.
func (s *session) Handle() any { return &s.handle }

// Check implements driver.Session.
func (s *session) Check(ctx context.Context) error {
	s.handle.close()
	if s.handle.failed != nil {
		return s.handle.failed
	}
	if err := s.handle.joined.Locked(s.handle.Join().Err); err != nil {
		return err
	}
	return s.prove(ctx)
}

// Commit implements driver.Session.
func (s *session) Commit(ctx context.Context) error {
	var sent bool
	_ = s.handle.joined.Locked(func() error { s.handle.Join().Expire(); sent = s.handle.joined.sent; return nil })
	s.handle.close()
	defer s.end()
	failed := s.handle.failed
	if failed != nil {
		failed = fmt.Errorf("the handler ignored an error of its transaction (return it, or undo it with ROLLBACK TO SAVEPOINT): %w", failed)
	}
	if fault := s.handle.joined.Locked(s.handle.Join().Verdict); fault != nil {
		failed = errors.Join(fault, s.handle.failed)
	}
	if tx := s.handle.Join().Tx(); tx.Repeats() {
		failed = tx.Aborted()
	}
	if s.handle.mayHaveEnded || failed == nil && s.commitCouldMissRollback() {
		if err := s.prove(ctx); err != nil {
			return errors.Join(failed, err)
		}
	}
	switch {
	case failed != nil:
		return failed
	case s.ctx.Err() != nil: // database/sql may notice that a moment later, and send COMMIT
		return context.Cause(s.ctx)
	}
	err := s.tx.Commit()
	switch {
	case err == nil && s.ctx.Err() == nil:
		s.committed = true
		if sent || s.handle.Join().Tx().Internal.Load() {
			s.store.d.Shortcuts.learn(s.consumer, false)
		}
		return nil
	case err == nil: // PostgreSQL calls a COMMIT done if it was cancelled while it waited for a standby
		err = s.ctx.Err()
	case errors.Is(err, sql.ErrTxDone):
		return s.done(err)
	// database/sql returns these unwrapped if it did not send COMMIT.
	case err == context.Canceled, err == context.DeadlineExceeded: //nolint:errorlint,err113 // see above
		return Because(s.ctx, fmt.Errorf("not committed: %w", err))
	case errors.Is(err, driver.ErrEnded): // the proof of a shortcut; no statement of the handler could have ended it
		return errUndone
	case sqldb.IsAborted(err):
		return Because(s.ctx, fmt.Errorf("%w: %w", errNotReturned, err))
	case s.store.d.Uncommitted(err):
		if s.store.d.State == nil || s.store.d.State(err) != "" {
			return Because(s.ctx, fmt.Errorf("not committed, the database refused COMMIT: %w", err))
		}
		if s.store.d.Class(err) != driver.Plain { // the connection was lost before
			return Because(s.ctx, fmt.Errorf("not committed: %w", err))
		}
		return Because(s.ctx, fmt.Errorf("%w: %w", errNotReturned, err))
	}
	s.broken = true
	return Because(s.ctx, fmt.Errorf("%w: %w", driver.ErrUnknownCommit, err))
}

// commitCouldMissRollback reports whether the server may have rolled the transaction back after an error that the
// handle has not seen, and COMMIT would still succeed.
func (s *session) commitCouldMissRollback() bool {
	sc := s.shortcut
	switch {
	case !s.store.d.ProvesAlways || !s.handle.used:
		return false
	case sc == nil:
		return true
	case !sc.shortcuts.ProvesApart: // the proof travels with COMMIT
		return false
	}
	return !sc.Plain() || !s.replies.allSucceeded()
}

// Rollback implements driver.Session.
func (s *session) Rollback(ctx context.Context) (err error) {
	s.handle.close()
	defer func() {
		s.end()
		if failed := s.handle.failed; failed == nil || s.store.d.Class(failed) == driver.Down { // or the driver has closed it
			err = errors.Join(err, s.rollbackErr)
		}
	}()
	if !s.handle.mayHaveEnded {
		return nil
	}
	return s.prove(ctx)
}

// prove asks the server whether the transaction is healthy and still holds the claim.
func (s *session) prove(ctx context.Context) error {
	if s.proved {
		return nil
	}
	err := s.store.d.Prove(ctx, s.tx, s.inserted)
	switch {
	case err == nil:
		s.proved = true
		return nil
	case errors.Is(err, sql.ErrTxDone):
		return s.done(err)
	case errors.Is(err, driver.ErrEnded) && !s.handle.mayHaveEnded:
		// No statement of the handler could have ended it.
		return errUndone
	case errors.Is(err, driver.ErrEnded):
		s.broken = true
		if !s.store.d.Recovers { // the database may have rolled it back by itself
			return fmt.Errorf("%w: %w", driver.ErrNotKnown, errUndone)
		}
		return err
	case s.handle.mayHaveEnded: // a failed transaction may be another one, too
		s.broken, s.stalePlan = true, s.stalePlan || sqldb.IsAborted(err) // the store has not seen its statements
		return fmt.Errorf("%w: %w", driver.ErrNotKnown, err)
	case sqldb.IsAborted(err):
		return Because(s.ctx, fmt.Errorf("%w: %w", errNotReturned, err))
	}
	return Because(s.ctx, err)
}

var errNotReturned = errors.New("not committed, a statement failed and its error was not returned")

var errUndone = errors.New("the transaction is over, perhaps because the database rolled it back after an error (a " +
	"deadlock?) that the handler ignored")

// done explains a transaction that database/sql calls done: its context ended, or the
// handler called Commit or Rollback of the *sql.Tx.
func (s *session) done(err error) error {
	switch {
	case s.handle.mayHaveEnded && s.ctx.Err() != nil:
		return fmt.Errorf("%w: %w", driver.ErrNotKnown, context.Cause(s.ctx))
	case s.handle.mayHaveEnded: // nothing can follow on this transaction, so the claim's row tells which one it was
		return fmt.Errorf("%w: it called Commit or Rollback of the *sql.Tx, which it must leave to the inbox", driver.ErrNotKnown)
	}
	return Because(s.ctx, fmt.Errorf("the transaction was rolled back: %w", err))
}

// end rolls back what is open, and returns the connection or hands it on.
func (s *session) end() {
	defer s.leave()
	if s.committed {
		s.unlock()
	}
	if !s.broken && s.handOn() {
		return
	}

	stale := s.stalePlan || s.shortcut != nil && s.shortcut.drop.Load()
	if stale && !s.committed { // a pooler would keep the plan on its connection to the server, for all clients
		s.conn.Sever()
	}
	if s.tx != nil {
		err := s.tx.Rollback()
		s.broken = s.broken || err != nil && !errors.Is(err, sql.ErrTxDone) || s.ctx.Err() != nil
		if !errors.Is(err, sql.ErrTxDone) {
			s.rollbackErr = cmp.Or(s.rollbackErr, err)
		}
	}
	if stale { // we have closed the connection ourselves
		s.rollbackErr = nil
	}
	if sc := s.shortcut; sc != nil {
		defer sc.unbind()
		if !sc.close() || sc.handsOn { // then its session was not reset
			s.broken = true
		}
	}
	s.resetSession()
	if sc := s.shortcut; sc != nil && !s.broken { // autocommit would commit a transaction that is still open
		s.broken = sc.tidy(sc.shortcuts.Restore) != nil
	}
	if s.restore != nil && !s.restore(s.broken) || s.restore == nil && s.broken {
		s.conn.Discard()
	}
	s.conn.Release(cmp.Or(s.cause, s.handle.failed))
}

// resetSession keeps the session locks and the half-finished settings of repositories from the next user of the connection.
func (s *session) resetSession() {
	j := &s.handle.joined
	j.mu.Lock()
	s.broken = s.broken || !s.committed && j.join.Altered()
	j.mu.Unlock()

	s.unlock()
}

// unlock releases the session locks of a transaction that has ended.
func (s *session) unlock() {
	if unlock := s.unlockText(); unlock != "" && !s.broken {
		_, err := s.conn.ExecContext(s.ctx, unlock)
		s.broken = err != nil
		s.unlocked = true
	}
}

// unlockText returns "" if the session holds no lock.
func (s *session) unlockText() string {
	if s.unlocked {
		return ""
	}
	return s.handle.Join().Unlock()
}

func (s *session) begin(isolation sql.IsolationLevel) (err error) {
	if s.store.d.Pin != nil {
		if s.restore, err = s.store.d.Pin(s.ctx, s.conn.Conn); err != nil {
			return fmt.Errorf("prepare the connection: %w", err)
		}
	}
	if s.tx, err = s.conn.BeginTx(s.ctx, &sql.TxOptions{Isolation: isolation}); err != nil {
		if s.store.d.Class(err) == driver.Transient { // SQLite with _txlock=immediate
			return fmt.Errorf("%w: %w", driver.ErrBusy, err)
		}
		// Whatever the reason, this connection is of no use: its server may be a standby now.
		return &driver.Error{Op: "begin", Class: driver.Down, Err: err}
	}
	return nil
}

// sqlConn returns the connection of tx.
func (s *session) sqlConn() *sql.Conn {
	if s.shortcut != nil {
		return s.shortcut.conn
	}
	return s.conn.Conn
}

func (s *session) claim(c driver.Claim, wait time.Duration) (record driver.Record, err error) {
	if s.inserted, err = s.store.d.Claim(s.ctx, s.tx, s.store.t, c, wait); err != nil {
		return record, err
	}
	return s.record(c)
}

// record returns that of the claim which was just tried.
func (s *session) record(c driver.Claim) (record driver.Record, err error) {
	switch {
	case c.Key == "":
		return driver.Record{Claim: c}, nil
	case !s.inserted.At.IsZero():
		return driver.Record{Claim: c, New: true, ProcessedAt: s.inserted.At}, nil
	}
	records, err := s.store.lookup(s.ctx, s.tx, []driver.Claim{c})
	if err != nil {
		return record, fmt.Errorf("read the claim that exists: %w", err)
	}
	return records[0], nil
}
