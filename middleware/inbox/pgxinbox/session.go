package pgxinbox

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/sekali-mq/sekali/internal/core/join"
	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/postgres"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqlstore"
)

// session is one open transaction that holds a claim.
type session struct {
	store  *store
	ctx    context.Context //nolint:containedctx // ends the transaction, see alarm
	own    context.Context //nolint:containedctx // of the session's own statements: pgx would watch one that can end
	conn   *pgxpool.Conn
	number string // of the transaction, if it made the claim
	alarm  *alarm
	unbind func() bool
	handle handle
	ours   handle // see executor
	join   join.Join
	joined joined

	acquiring acquiring
	level     join.Level
	lockWait  time.Duration

	savepoints atomic.Int64
	clashed    atomic.Bool // a statement was not sent, because another one was running

	// mu is held while somebody uses the connection. It guards all below.
	mu           sync.Mutex
	closed       bool
	failed       error // the first error that was not undone
	mayHaveEnded bool  // the handler may have ended the transaction
	saved        bool  // the handler has set a savepoint
	broken       bool  // the connection must not be used again
	committed    bool
	rows         pgx.Rows         // the last ones of the handler
	results      pgx.BatchResults // likewise
	undoes       bool             // results are of a batch with ROLLBACK TO SAVEPOINT
	queued       []txn.Pending    // goes before the next statement, see Queue
	last         []txn.Pending    // goes with COMMIT
	active       time.Time        // when a statement was last sent
}

// binary is the format of all parameters. For a text it makes no difference.
var binary = []int16{pgx.BinaryFormatCode}

// begin sends BEGIN, the limits and the claim in one round trip.
//
// A connection prepares these statements after its first claim, while the transaction is open. Before
// it, DDL that has locked the table would block them without a limit.
func (s *session) begin(c driver.Claim, wait time.Duration) (record driver.Record, err error) {
	record.Claim = c
	conn := s.conn.Conn().PgConn()
	prepared, _ := conn.CustomData()[s.store.id].([]*pgconn.StatementDescription)
	var batch pgconn.Batch
	claimWait := txn.ClaimWait(s.ctx, wait)
	limits := s.store.idle.Limits(s.ctx, claimWait)
	texts := s.store.texts
	texts[textBegin], texts[textLocks], texts[textIdle] = begins[s.level], limits.Locks, limits.Idle
	add := func(n int, values ...[]byte) {
		if prepared == nil || prepared[n].SQL != texts[n] { // the level and the limits can differ
			batch.ExecParams(texts[n], values, nil, binary, nil)
		} else {
			batch.ExecStatement(prepared[n], values, binary, nil)
		}
	}
	if err := s.beginAlone(); err != nil {
		return record, err
	}
	first := textLocks
	if s.store.shortcuts {
		first = textBegin
		add(textBegin)
	}
	add(textLocks)
	add(textIdle)
	if c.Key != "" {
		values := append(make([][]byte, 0, 2+sqlstore.MaxOptional), []byte(c.Consumer), []byte(c.Key))
		add(textClaim, s.store.table.AppendOptional(values, c)...)
	} else {
		batch.ExecParams(s.store.commit.Unclaimed(), nil, nil, nil, nil)
	}
	if claimWait != wait {
		batch.ExecParams(postgres.Limit(postgres.Locks, wait), nil, nil, nil, nil)
	}
	missing := ""
	results := conn.ExecBatch(s.own, &batch)
	for n := first; results.NextResult(); n++ {
		rows := results.ResultReader()
		if n == textClaim && c.Key != "" && rows.NextRow() {
			var micros int64
			micros, err = strconv.ParseInt(string(rows.Values()[0]), 10, 64)
			record.New, record.ProcessedAt = true, time.UnixMicro(micros)
			s.number, missing = string(rows.Values()[1]), s.store.commit.Missing(string(rows.Values()[2]))
		}
		_, _ = rows.Close() // results.Close returns the error, too
	}
	err = errors.Join(err, results.Close())
	if err == nil && missing != "" {
		_, err = s.conn.Exec(s.own, missing)
	}
	if err != nil || prepared != nil || !s.store.prepares || c.Key == "" {
		return record, err
	}
	for _, text := range texts {
		sd, err := s.conn.Conn().Prepare(s.own, text, text)
		if err != nil {
			return record, err
		}
		prepared = append(prepared, sd)
	}
	conn.CustomData()[s.store.id] = prepared
	return record, nil
}

// beginAlone sends BEGIN if the store takes no shortcuts.
func (s *session) beginAlone() (err error) {
	if !s.store.shortcuts {
		_, err = s.conn.Exec(s.own, begins[s.level])
	}
	return err
}

// found reads the claim that exists.
func (s *session) found(c driver.Claim) (record driver.Record, err error) {
	b := postgres.Parameters()
	statement := s.store.commit.Lookup(b, s.store.table, []driver.Claim{c})
	if !s.store.prepares {
		b.Args = append([]any{pgx.QueryExecModeExec}, b.Args...) // no mode may cost a trip or a key
	}
	rows, err := s.conn.Query(s.own, statement, b.Args...)
	if err != nil {
		return record, err
	}
	defer rows.Close()
	records, err := sqlstore.ReadRecords(rows, []driver.Claim{c})
	if err != nil {
		return record, fmt.Errorf("read the claim that exists: %w", err)
	}
	return records[0], nil
}

// Handle implements driver.Session.
func (s *session) Handle() any { return &s.handle }

var _ sqldb.EarlyClaimer = (*session)(nil)

// AllowsEarlyClaim implements sqldb.EarlyClaimer.
func (s *session) AllowsEarlyClaim() bool {
	return s.store.shortcuts && !s.store.hasPoolHook && s.level <= sql.LevelReadCommitted
}

// close makes the handle unusable. It closes a result that the handler left open, and then
// also the connection: a goroutine that still reads that result must not reach another message's
// transaction. The caller holds mu.
func (s *session) close() {
	if s.closed {
		return
	}
	s.closed = true
	s.broken = s.broken || s.conn.Conn().PgConn().IsBusy()
	if s.rows != nil {
		s.rows.Close()
	}
	if s.results != nil {
		_ = s.results.Close()
	}
	s.look()
	if s.failed == nil && s.clashed.Load() {
		s.failed = errInUse
	}
}

// look notes a failure that the handle did not see: in a result that the handler read, or on the
// connection itself. Only the end of a batch shows whether it undid an earlier failure.
func (s *session) look() {
	if s.undoes && s.conn.Conn().PgConn().TxStatus() == 'T' && s.results.Close() == nil {
		s.failed, s.rows = nil, nil
	}
	s.undoes = false
	if s.failed != nil || s.conn.Conn().PgConn().TxStatus() != 'E' {
		return
	}
	if s.rows != nil {
		s.failed = s.rows.Err()
	}
	if s.failed == nil && s.results != nil {
		s.failed = s.results.Close()
	}
	if s.failed == nil {
		s.failed = abortedError{}
	}
}

// abortedError means that the transaction has failed, and only the handler saw why.
type abortedError struct{}

func (abortedError) Error() string { return "a statement on the connection failed" }

// SQLState is what the server would answer to the next statement.
func (abortedError) SQLState() string { return "25P02" }

// Check implements driver.Session.
func (s *session) Check(ctx context.Context) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.close()
	if s.failed != nil {
		return s.failed
	}
	if err := s.join.Err(); err != nil {
		return err
	}
	return s.prove(ctx)
}

// Commit implements driver.Session.
func (s *session) Commit(ctx context.Context) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	defer func() { _ = s.end() }()
	s.close()
	failed := s.failed
	if failed != nil {
		failed = fmt.Errorf("the handler ignored an error of its transaction (return it, or undo it with ROLLBACK TO SAVEPOINT): %w", failed)
	}
	failed = errors.Join(s.join.Verdict(), failed)
	if s.mayHaveEnded {
		if err := s.prove(ctx); err != nil {
			return errors.Join(failed, err)
		}
	}
	switch {
	case failed != nil:
		return failed
	case s.ctx.Err() != nil:
		return context.Cause(s.ctx)
	}
	tag, err := s.commit()
	if err == nil && tag.String() == "COMMIT" {
		s.committed = true
		return nil
	}
	if err == nil {
		err = fmt.Errorf("a statement failed and its error was not returned: %w", pgx.ErrTxCommitRollback)
	}
	s.dropStalePlan(err)
	if s.uncommitted(err) {
		return sqlstore.Because(s.ctx, fmt.Errorf("not committed: %w", err))
	}
	s.broken = true
	return sqlstore.Because(s.ctx, fmt.Errorf("%w: %w", driver.ErrUnknownCommit, err))
}

// Rollback implements driver.Session.
func (s *session) Rollback(ctx context.Context) (err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	defer func() {
		lost := s.end()
		if s.failed == nil || s.store.Class(s.failed) == driver.Down { // pgx also closes a connection after a bad argument
			err = errors.Join(err, lost)
		}
	}()
	s.close()
	if s.mayHaveEnded {
		return s.prove(ctx)
	}
	return nil
}

// prove asks the server whether the transaction is healthy and still holds the claim.
func (s *session) prove(ctx context.Context) error {
	tag, err := s.conn.Exec(ctx, postgres.Proof(s.number))
	switch {
	case err == nil && tag.RowsAffected() == 1:
		return nil
	case err == nil:
		s.broken = true
		return driver.ErrEnded
	case s.mayHaveEnded: // a failed transaction may be another one, too
		return fmt.Errorf("%w: %w", driver.ErrNotKnown, err)
	}
	return sqlstore.Because(s.ctx, err)
}

// dropStalePlan makes end close the connection without ROLLBACK if err is that of a stale plan. A pooler then closes its
// connection to the server, where it would keep the plan for all clients.
func (s *session) dropStalePlan(err error) {
	s.broken = s.broken || err != nil && sqldb.IsStalePlan(err)
}

// cleanUp limits a ROLLBACK, and the goodbye to a connection.
const cleanUp = 5 * time.Second

// end rolls back what is open, and returns the connection. It does not depend on the context
// of the transaction, which may have ended. It returns the error of the ROLLBACK.
func (s *session) end() (err error) {
	conn := s.conn.Conn()
	s.dropStalePlan(s.failed)
	s.store.open.remove(s.alarm)
	s.broken = !s.unbind() || s.broken || sqldb.IsReadOnly(s.failed) || !s.committed && s.join.Altered()
	if s.broken || conn.PgConn().TxStatus() != 'I' {
		ctx, cancel := context.WithTimeout(context.Background(), cleanUp)
		defer cancel()
		if !s.broken {
			_, err = conn.Exec(ctx, "ROLLBACK")
			s.broken = err != nil
		}
		if s.broken {
			_ = conn.Close(ctx)
			s.release()
			return err
		}
	}
	s.conn.Release()
	s.store.recycle(s.alarm)

	return nil
}

// release gives up a closed connection. The pool would keep its place for 15 s while pgx asks a frozen server to cancel
// the statement, so such a connection is taken out of it.
func (s *session) release() {
	select {
	case <-s.conn.Conn().PgConn().CleanupDone():
		s.conn.Release()
	default:
		conn := s.conn.Hijack()
		if hook := s.store.pool.Config().BeforeClose; hook != nil {
			hook(conn)
		}
	}
}
