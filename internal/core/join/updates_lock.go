package join

import (
	"context"
	"database/sql"
	"fmt"
	"hash/crc32"
	"math"
	"slices"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// The locks in this file are ours, so they must not add deadlocks to a program that has none. A run therefore waits for
// a turn only while it holds no lock, and takes several turns in the order of their tables. Otherwise it tries once, and
// is repeated. Its first locking read waits, as the write that follows it would. A further one waits only with the turn.
// InTx cannot be repeated, so it always waits.

// turnClass is the first key of a turn's advisory lock on PostgreSQL. Like turnNumber, it must be the same in all
// releases that run side by side.
const turnClass = 0x53454b41

// turnNumber ignores the table's schema. Tables that share a number only wait for each other.
func turnNumber(table string) uint32 { return crc32.ChecksumIEEE([]byte(table)) >> 1 }

// requireTurn takes the turn of a read's table, and lets the handler's next runs take it before their first statement.
func (j *Join) requireTurn(r *unlockedRead) error {
	p := &j.protection
	if j.postgres() && j.level == sql.LevelRepeatableRead {
		return j.secureSnapshot(need{turn: true})
	}

	j.learn(precaution{table: r.table}, shortMemory)
	if p.turns[r.table] != 0 {
		return nil
	}
	if !p.holdsLocks || !j.tx.Repeatable {
		return j.awaitTableTurn(r.table)
	}

	taken, err := j.takeTableTurn(r.table, false)
	if err != nil {
		return j.Refuse(err)
	}
	if !taken {
		return j.repeat(r, "another transaction is about to change the result of")
	}
	return nil
}

// awaitTableTurn waits for a turn as long as for any lock.
func (j *Join) awaitTableTurn(table string) error {
	taken, err := j.takeTableTurn(table, true)
	if err == nil && !taken {
		err = &driver.Error{Op: "join", Class: driver.Transient, Err: fmt.Errorf("it was not free within %s", j.wait)}
	}
	if err != nil {
		return j.Refuse(fmt.Errorf("wait for the turn at table %q, which handlers take if they read it without a lock "+
			"and then write it: %w", table, err))
	}
	return nil
}

// takeTableTurn reports whether the run has got a turn. MySQL has no advisory lock that ends with the transaction, so
// the session releases its named lock afterwards, see Unlock. Such names are shared by all databases of a server.
func (j *Join) takeTableTurn(table string, wait bool) (taken bool, err error) {
	number := turnNumber(table)
	var query string
	switch {
	case j.postgres() && wait:
		query = fmt.Sprintf("SELECT 1 FROM pg_advisory_xact_lock(%d, %d)", turnClass, number)
	case j.postgres():
		query = fmt.Sprintf("SELECT 1 WHERE pg_try_advisory_xact_lock(%d, %d)", turnClass, number)
	default:
		var seconds float64
		if wait {
			seconds = math.Ceil(j.wait.Seconds())
		}
		j.locks.used = true
		query = fmt.Sprintf("SELECT 1 FROM DUAL WHERE GET_LOCK(CONCAT_WS('.', 'sekali', CRC32(DATABASE()), %d), %.0f) = 1",
			number, seconds)
	}

	s := Statement{SQL: query, Result: new(Result)}
	if err := j.conn.Record(j.tx.Owner, s, j.postgres()); err != nil || s.Result.get().rows == 0 {
		return false, err
	}

	p := &j.protection
	if p.turns == nil {
		p.turns = map[string]int{}
	}
	p.turns[table] = p.nextStep()
	p.holdsLocks = true
	return true, nil
}

// lockRows sends a read with a locking clause, and returns its result.
func (j *Join) lockRows(ctx context.Context, r *unlockedRead, how method) (digest, error) {
	p := &j.protection
	text := j.lockingText(r, how)
	waits := len(p.checked) == 0 || p.turns[r.table] != 0 || !j.tx.Repeatable
	if !waits {
		text += " NOWAIT"
	}

	result, err := j.execute(ctx, r, text)
	if err != nil {
		return digest{}, j.lockFailed(r, err, !waits)
	}

	p.noteRowLocks(r.table)
	return result, nil
}

func (p *protection) noteRowLocks(table string) {
	p.holdsLocks = true
	if !slices.Contains(p.checked, table) {
		p.checked = append(p.checked, table)
	}
}

// lockFailed ends the run after an error of a locking read. impatient says that the read was not allowed to wait.
func (j *Join) lockFailed(r *unlockedRead, err error, impatient bool) error {
	if sqldb.IsLocked(err) { // runs may lock in different orders
		j.learnTurns(r.table)
	}
	if sqldb.IsLocked(err) && !sqldb.IsConflict(err) && impatient {
		return j.repeat(r, "another transaction holds the rows of")
	}
	return j.Refuse(fmt.Errorf("lock the rows of %q, because the handler writes their table: %w", r.access.Text, err))
}

// These statements shorten PostgreSQL's wait for a lock to less than its usual deadlock_timeout, and restore it.
const (
	shortenLockWait = "SELECT set_config('sekali.lock_timeout', current_setting('lock_timeout'), true), " +
		"set_config('lock_timeout', '250ms', true)"
	restoreLockWait = "SELECT set_config('lock_timeout', current_setting('sekali.lock_timeout'), true)"
)

// lockBeforeRead locks the rows that the handler is about to read. Reads can have another order than the writes of other
// transactions, so on PostgreSQL a run that holds locks gives up before the server would break a deadlock.
func (j *Join) lockBeforeRead(ctx context.Context, r *unlockedRead) error {
	p := &j.protection
	how, err := j.methodFor(r)
	if err != nil || !how.locks {
		return j.Refuse(err)
	}

	impatient := j.postgres() && j.tx.Repeatable && len(p.checked) > 0
	if impatient {
		if err := j.conn.Control(shortenLockWait); err != nil {
			return j.Refuse(err)
		}
	}
	if _, err := j.execute(ctx, r, j.lockingText(r, how)); err != nil {
		return j.lockFailed(r, err, impatient)
	}
	if impatient {
		if err := j.conn.Control(restoreLockWait); err != nil {
			return j.Refuse(err)
		}
	}

	p.noteRowLocks(r.table)
	if j.level < sql.LevelRepeatableRead { // above, the handler reads a snapshot that can be older than the locks
		r.lockStep = p.nextStep()
	}
	return nil
}
