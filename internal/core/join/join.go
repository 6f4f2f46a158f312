package join

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Rules are what the Joins of one store share.
type Rules struct {
	// Database is the plain pool.
	Database any
	Refusals *Refusals // of Database
	Words    *Words
	Class    func(err error) driver.Class
	// State returns the SQLSTATE of an error of PostgreSQL, or "". Other databases leave it nil.
	State     func(err error) string
	Isolation Isolation

	tables  memo[string, *tableFacts] // by the name as it is spelled
	effects memo[string, bool]        // whether a function may have one
	offers  memo[offerKey, bool]      // whether the server has accepted a statement of ours
	flags   memo[string, *flagQueries]
	lessons lessons
	locking atomic.Pointer[lockingObjects]
	emptied sync.Map // the temporary tables with ON COMMIT DELETE ROWS: their spelling, by their name
}

// Ruled is one of our SQL stores.
type Ruled interface{ Rules() *Rules }

// Native is the handle of one of our SQL stores.
type Native interface{ Join() *Join }

// Conn is the session under a Join. Only Executor and Locked are called without the lock.
type Conn interface {
	// Executor sends Sekali's own statements, which do not wait for other goroutines.
	Executor() sqldb.Executor
	// Locked calls fn with the lock held, unless it returns an error of its own.
	Locked(fn func() error) error
	// Control sends statements without arguments or results.
	Control(statements ...string) error
	// Strings returns the only column of a query.
	Strings(query string, args ...any) ([]string, error)
	// Record sends a statement, and fills in its Result. With counted it sends the statement with Exec.
	Record(ctx context.Context, s Statement, counted bool) error
	// Final is Strings after the handler has returned. It closes the handle, and with flush sends what that has
	// queued. It returns nothing if the transaction has failed, also through this query.
	Final(query string, flush bool) []string
	// Failure returns the error that keeps the transaction from accepting statements, or nil.
	Failure() error
	// Streaming reports whether an open result blocks the connection.
	Streaming() bool
}

// Join runs the statements and transactions of repositories in the transaction of one run. The caller of its methods
// holds the lock that Init got. They release it while they wait for another goroutine. The methods of txn.Joined, and
// Accesses, CheckReads, CheckSnapshot, Follow, Precautions, Rules and Unlock, are called without the lock.
type Join struct {
	tx    *txn.Tx
	conn  Conn
	mu    *sync.Mutex
	rules *Rules
	level Level
	wait  time.Duration

	stack  []*Nested // those whose savepoints exist, oldest first
	begun  int
	writes int     // statements that a Rollback would undo, counted while stack is not empty
	last   *Nested // sent the last statement while the transaction was healthy; nil is the pool or the handle
	setter *Nested // see withSettings
	failed error   // why the run must not commit; no savepoint undoes it

	reserved int           // see Reserve
	freed    chan struct{} // closed when reserved is 0 again; nil if no one waits
	locks    sessionLocks
	owners   map[state]*Sender
	inserter *Sender         // of the last row; nil if that is the handle or the outbox
	wakes    chan struct{}   // closed by Fail; nil if no one has waited
	altered  bool            // a statement changed the session in a way that no rollback undoes
	hidden   map[string]bool // see lookUp; nil until needed
	accesses []*Access       // see observe
	accessMu sync.Mutex      // also guards accesses, so that reading them waits for no statement

	mustUnlock atomic.Bool // see Unlock
	protection protection  // against lost updates

	// memory is where the lists of a run begin, so that a run with few statements allocates none of them.
	memory struct {
		accesses        [4]*Access
		reads, searches [4]*unlockedRead
		written         [2]writtenTable
	}
}

// Init prepares j for the session that ctx began. wait limits how long a goroutine waits for another.
func (j *Join) Init(ctx context.Context, conn Conn, mu *sync.Mutex, rules *Rules, level Level, wait time.Duration) {
	j.conn, j.mu, j.rules, j.level, j.wait = conn, mu, rules, level, wait
	if j.tx = txn.From(ctx); j.tx == nil { // a test of the store alone
		j.tx = new(txn.Tx)
	}

	j.accesses = j.memory.accesses[:0]
	j.protection.reads = j.memory.reads[:0]
	j.protection.searches = j.memory.searches[:0]
	j.protection.written = j.memory.written[:0]
}

// Tx returns the transaction of the run.
func (j *Join) Tx() *txn.Tx { return j.tx }

// Conn returns that of Init.
func (j *Join) Conn() Conn { return j.conn }

// Rules returns the rules of the store. A nil Join has none.
func (j *Join) Rules() *Rules {
	if j == nil {
		return nil
	}
	return j.rules
}

// Executor implements txn.Joined.
func (j *Join) Executor() sqldb.Executor { return j.conn.Executor() }

// Failure implements txn.Joined.
func (j *Join) Failure() error { return j.conn.Locked(j.conn.Failure) }

var (
	errLeftOpen = errors.New("the handler left a transaction open: call Commit or Rollback before it returns")
	errOverlap  = errors.New("a Rollback would also undo a statement from outside of its transaction: send that " +
		"statement before Begin, after Rollback, or through the transaction (publish with outbox.In(tx))")
	errReadOnly = errors.New("cannot write in a read-only transaction: remove ReadOnly from its options")

	// ErrTooLarge fails a run whose open result blocks the connection.
	ErrTooLarge = errors.New("an open result is larger than DBConfig.MaxBuffer: " +
		"raise it, or close the rows before the next statement")
)

// Fail keeps the run from committing, and returns err. An error of the handler comes first.
func (j *Join) Fail(err error) error {
	if err != nil && j.failed == nil {
		j.failed = err
		if j.wakes != nil {
			close(j.wakes)
		}
	}
	return err
}

// Refuse is Fail for an error that a plain pool would not give. The handler may mistake it for one that it expects, so
// it overrules the handler's result.
func (j *Join) Refuse(err error) error { return j.tx.Abort(j.Fail(err)) }

// Err returns the first error of Fail.
func (j *Join) Err() error { return j.failed }

// Verdict returns why the run must not commit, once the handler has returned.
func (j *Join) Verdict() error {
	if j.failed == nil && len(j.stack) > 0 {
		return errLeftOpen
	}
	return cmp.Or(j.failed, j.tx.Unreleased())
}

// Nests reports whether a repository has an open transaction.
func (j *Join) Nests() bool { return len(j.stack) > 0 }

// Altered reports whether a run that fails may leave state on its connection, because the statements that would have
// removed it were not sent.
func (j *Join) Altered() bool { return j.altered }

func (j *Join) postgres() bool { return j.rules.Words.Dialect == sqldb.Postgres }

// Statement is one of a repository.
type Statement struct {
	// SQL is the text to send. Send may change it.
	SQL  string
	Args []any
	// ResultUnused reports that the user never sees the result, and so cannot rely on it.
	ResultUnused bool
	// Result is set by Protect if the sender must record the result.
	Result *Result
}

// Send calls send, which runs the statements in one go.
func (j *Join) Send(ctx context.Context, by *Sender, batch []Statement, send func() error) error {
	t := by.Tx
	j.Expire()
	if t != nil && t.ended {
		return context.Cause(t.lifetime)
	}

	s := j.rules.Words.read(batch...)
	if err := j.admit(ctx, by, &s); err != nil {
		return j.Refuse(err)
	}
	failure := j.conn.Failure()
	if t != nil && failure != nil && !s.undoes {
		return abortedError{failure.Error()}
	}
	if t != nil && t.options.ReadOnly && j.showsWrite(&s) {
		return j.rejectWrite(&s)
	}
	for i := range batch {
		if j.observe(batch[i].SQL); s.locks != 0 {
			batch[i].SQL = j.rules.Rewrite(batch[i].SQL)
		}
	}

	if t != nil && s.effect == movesSavepoint && len(s.parts) == 1 && len(batch) == 1 {
		batch[0].SQL = t.qualify(batch[0].SQL, &s)
		if s.undoes && j.conn.Failure() == nil && t.onlyOthersWrote(&s) {
			batch[0].SQL, s = "SELECT 1", statement{} // there is nothing of t to undo
		}
	}
	if err := j.prepare(t, &s); err != nil {
		return j.Refuse(err)
	}

	err := j.withSettings(t, func() error {
		for _, one := range batch {
			j.NoteSavepoint(one.SQL)
		}
		step := j.protection.step
		if err := j.Protect(ctx, batch); err != nil {
			return err
		}

		err := j.run(by.Pool, t, &s, send)
		if err != nil {
			j.protection.forgetFailedAfter(step)
		}
		return err
	})
	switch {
	case err == nil:
		return nil
	case s.setsTransaction:
		return j.Refuse(fmt.Errorf("SET TRANSACTION cannot change the claim's transaction: set Config.Isolation of the inbox: %w", err))
	case j.isFatal(t, &s, err):
		return j.Refuse(err)
	case t != nil && t.hasMarked(&s):
		return j.Refuse(fmt.Errorf("the end of an older transaction or savepoint has dropped this savepoint: "+
			"end them in the reverse order of their beginning: %w", err))
	}

	if both, ok := err.(interface{ Unwrap() []error }); ok && t != nil && failure != nil {
		return both.Unwrap()[len(both.Unwrap())-1] // without the earlier failure, see abortedError
	}
	return err
}

// rejectWrite answers a write in a read-only transaction, which only PostgreSQL can enforce in a savepoint. The run
// fails, too, if a plain pool might have accepted it: on SQLite, or into a temporary table.
func (j *Join) rejectWrite(s *statement) error {
	if j.rules.Words.Dialect == sqldb.MySQL && !s.opaque && !j.altered && len(s.parts) == 1 {
		return errReadOnly
	}
	return j.Refuse(errReadOnly)
}

// abortedError is what PostgreSQL would answer in a failed transaction. It does not wrap the failure, or a repository
// could take a statement that was not sent for a duplicate.
type abortedError struct{ failure string }

func (e abortedError) Error() string {
	return "not sent, because the transaction failed before: " + e.failure
}

// SQLState is that of the drivers' errors.
func (abortedError) SQLState() string { return "25P02" }

// run calls send. PostgreSQL needs statements of ours around it for SET LOCAL, ReadOnly and StatementSavepoints.
func (j *Join) run(pool *Pool, t *Nested, s *statement, send func() error) error {
	if !j.postgres() && t != nil && t.options.ReadOnly && s.effect == changesData {
		return j.withoutWrites(send)
	}
	if !j.postgres() || s.effect == reads && len(s.calls) == 0 {
		return send()
	}
	if t != nil {
		if err := t.saveSettings(s); err != nil {
			return j.Refuse(err)
		}
	}

	switch {
	case s.effect == movesSavepoint:
	case t == nil && pool.StatementSavepoints:
		return j.guard(send, func(err error) bool { return !j.isFatal(nil, s, err) })
	case t != nil && t.options.ReadOnly:
		return j.guard(send, nil, "SET TRANSACTION READ ONLY") // it ends with the savepoint
	}
	return send()
}

// admit waits for the turn of a statement, and checks that a plain pool would run it in the same surroundings.
func (j *Join) admit(ctx context.Context, by *Sender, s *statement) error {
	t := by.Tx
	if t == nil {
		if err := j.awaitTurn(ctx, s); err != nil {
			return err
		}
	}
	if err := j.awaitLocks(ctx, t, s); err != nil {
		return err
	}

	if err := j.awaitState(ctx, by, s); err != nil {
		return err
	}

	if err := cmp.Or(s.refused, j.checkLastID(by, s)); err != nil {
		return err
	}
	if err := j.checkUsable(t); err != nil && !j.undoesOwnFailure(t, s) {
		return err
	}
	return j.checkIsolation(t, s)
}

// undoesOwnFailure reports whether a repository rolls back to a savepoint after an error of its own statement.
func (j *Join) undoesOwnFailure(t *Nested, s *statement) bool {
	return !j.postgres() && t != nil && j.last == t && s.undoes && !j.conn.Streaming()
}

// checkUsable reports what keeps t, or the pool, from the connection that they would have to themselves.
func (j *Join) checkUsable(t *Nested) error {
	if j.conn.Streaming() {
		return ErrTooLarge
	}

	failure := j.conn.Failure()
	switch {
	case failure == nil:
		j.last = t
	case j.last != nil && j.last != t && j.last.ended: // no rollback could undo the failure
		return fmt.Errorf("not sent, because the run has failed: %w", failure)
	case j.last != nil && j.last != t:
		return fmt.Errorf("%w: %w", errOverlap, failure)
	case j.last != t, t != nil && !j.abortsOnPool(failure):
		return fmt.Errorf("not sent, because an earlier statement failed and its error was ignored: %w", failure)
	}

	return nil
}

// abortsOnPool reports whether an error leaves a transaction of a plain pool in the failed state, too.
func (j *Join) abortsOnPool(err error) bool { return j.postgres() && j.rules.State(err) != "" }

// prepare records what a statement is about to do.
func (j *Join) prepare(t *Nested, s *statement) error {
	j.altered = j.altered || s.altersSession
	j.rules.noteTemporaryTables(t, s)
	if len(j.stack) == 0 {
		return nil
	}

	if t != nil && s.undoes && t.wouldUndoOthers(s) {
		return errOverlap
	}
	if t != nil && t.seen && (s.undoes || s.effect == changesData) {
		return errDirtyRead
	}
	if j.conn.Failure() != nil { // only a rollback to a savepoint is sent
		return nil //nolint:nilerr // the session keeps it
	}

	j.warnOfUncommitted(t, s)
	if err := j.count(t, s); err != nil || t == nil {
		return err
	}
	t.markSavepoint(s)
	t.noteCursors(s)
	return nil
}

// isFatal reports whether no savepoint may undo an error: after a deadlock or a serialization failure, the transaction
// keeps its older locks and its snapshot. Some other errors exist only because the transaction is a savepoint.
func (j *Join) isFatal(t *Nested, s *statement, err error) bool {
	const lockNotAvailable, activeTransaction, duplicateCursor, objectInUse = "55P03", "25001", "42P03", "55006"

	if j.postgres() {
		switch j.rules.State(err) {
		case lockNotAvailable: // otherwise the limit was ours
			return !s.noWait && (t == nil || !t.sets("lock_timeout"))
		case activeTransaction, duplicateCursor, objectInUse:
			return true
		}
	}
	return j.rules.Class(err) == driver.Transient
}

// guard gives a statement a savepoint of its own, and rolls back to that after an error that forgives accepts.
func (j *Join) guard(send func() error, forgives func(error) bool, setup ...string) error {
	const savepoint = "SAVEPOINT sekali_statement"
	if err := j.conn.Control(slices.Insert(setup, 0, savepoint)...); err != nil {
		return err
	}

	switch err := send(); {
	case err == nil && j.conn.Streaming(): // released with the transaction around it
		return nil
	case err == nil:
		return j.conn.Control("RELEASE " + savepoint)
	case forgives != nil && forgives(err):
		return cmp.Or(j.Fail(j.conn.Control("ROLLBACK TO "+savepoint, "RELEASE "+savepoint)), err)
	default:
		return err
	}
}

// Admit is for the statements of inbox.Tx and pgxinbox.Tx, which the caller sends as they are. If they cannot have
// their turn, the run fails.
func (j *Join) Admit(ctx context.Context, queries ...string) {
	j.Expire()
	if len(j.stack) > 0 || j.tx.InSavepoint() {
		s := j.rules.Words.readTexts(queries)
		_ = j.Refuse(j.awaitTurn(ctx, &s))
	}
	for _, query := range queries {
		j.observe(query)
	}
	j.Note(queries...)
}

// Note is Admit without the wait, for an Executor.
func (j *Join) Note(queries ...string) {
	j.Expire()
	for _, query := range queries {
		j.NoteSavepoint(query)
	}
	if j.inserter != nil && slices.ContainsFunc(queries, j.rules.Words.isInsert) {
		j.inserter = nil
	}
	if len(j.stack) == 0 {
		j.last = nil
		return
	}

	if j.conn.Failure() == nil && !j.conn.Streaming() {
		j.last = nil
		if s := j.rules.Words.readTexts(queries); s.effect != movesSavepoint {
			_ = j.Refuse(j.count(nil, &s))
		}
	} else if s := j.rules.Words.readTexts(queries); !s.undoes {
		_ = j.Fail(errOverlap)
	}
}
