package join

import (
	"database/sql"
	"fmt"
	"hash/crc32"
	"math"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// A table's turn is an advisory lock that one run holds at a time. It is ours, so it must not add deadlocks to a program
// that has none. A run therefore waits for a turn only while it holds no lock, and takes several turns in the order of
// their tables. Otherwise it tries once, and is repeated. InTx cannot be repeated, so it always waits.

// tableLock is an advisory lock that runs take for a table. It holds off no other transaction.
type tableLock struct {
	table string
	kind  lockKind
}

type lockKind uint8

const (
	turn lockKind = iota + 1
	// updates_late.go explains the two flags.
	writerFlag
	readerFlag
)

func turnAt(table string) tableLock { return tableLock{table, turn} }

// turnClass is the first key of a turn's advisory lock on PostgreSQL. Like turnNumber, it must be the same in all
// releases that run side by side.
const turnClass = 0x53454b41

// turnNumber ignores the table's schema. Tables that share a number only wait for each other.
func turnNumber(table string) uint32 { return crc32.ChecksumIEEE([]byte(table)) >> 1 }

// takeTableLocks calls take, which reports whether it has got the locks. Some clusters of MySQL refuse named locks. A run is
// then repeated at SERIALIZABLE, where InnoDB's own locks do their job.
func (j *Join) takeTableLocks(locks []tableLock, take func() (bool, error)) (taken bool, err error) {
	isForbidden := func(err error) bool { return isRefusal(err) || sqldb.ForbidsNamedLocks(err) }
	accepted, err := j.offer(offerKey{purpose: "advisory locks"}, isForbidden, func() (err error) {
		taken, err = take()
		return err
	})
	switch {
	case err != nil || accepted:
		j.mustUnlock.Store(true)
	case j.level == sql.LevelSerializable:
		taken = true
	default:
		err = j.tx.Owner.Raise(sql.LevelSerializable, "a repository reads and writes, and the database refuses advisory locks")
		taken = true
	}
	if !taken || err != nil {
		return false, err
	}

	p := &j.protection
	if p.tableLocks == nil {
		p.tableLocks = map[tableLock]int{}
	}
	for _, l := range locks {
		p.tableLocks[l] = p.nextStep()
	}
	p.holdsLocks = true
	return true, nil
}

// requireTurn takes a turn for the sake of a read, and lets the handler's next runs take it before their first statement.
func (j *Join) requireTurn(r *unlockedRead, table string) error {
	p := &j.protection
	if j.postgres() && j.level == sql.LevelRepeatableRead {
		return j.secureSnapshot("a repository inserts into a table that it has read")
	}

	j.learn(precaution{lock: turnAt(table)}, shortMemory)
	if p.tableLocks[turnAt(table)] != 0 {
		return nil
	}
	if !p.holdsLocks || !j.tx.Repeatable {
		return j.awaitTableTurn(table)
	}

	taken, err := j.takeTableTurn(table, false)
	if err != nil {
		return j.Refuse(err)
	}
	if !taken {
		return j.repeat(r, "another transaction is about to change the result of")
	}
	return nil
}

func (j *Join) awaitTableTurn(table string) error {
	taken, err := j.takeTableTurn(table, true)
	return j.afterWait(table, taken, err)
}

// afterWait ends a run that has waited in vain for an advisory lock, as long as for any lock. That is no failure of its
// message, which must keep its place in the queue. So the run is repeated, however often: the holder has a deadline.
func (j *Join) afterWait(table string, taken bool, err error) error {
	if err == nil && taken {
		return nil
	}

	timedOut := err == nil || sqldb.IsLocked(err)
	if err == nil {
		err = fmt.Errorf("it was not free within %s", j.wait)
	}
	err = fmt.Errorf("wait for the turn at table %q, which handlers take if they both read and write: %w", table, err)
	if !timedOut {
		return j.Refuse(err)
	}

	err = &driver.Error{Op: "join", Class: driver.Transient, Err: err}
	if !j.tx.Repeatable {
		return j.Refuse(err)
	}
	j.tx.Owner.Warn(fmt.Sprintf("messages wait for a slow transaction that has the turn at table %q: "+
		"shorten it, or let it lock a row with FOR UPDATE before it reads", table))
	return j.Fail(j.tx.Repeat(err))
}

// takeTableTurn reports whether the run has got a turn. MySQL has no advisory lock that ends with the transaction, so
// the session releases its named lock afterwards, see Unlock. Such names are shared by all databases of a server.
func (j *Join) takeTableTurn(table string, wait bool) (taken bool, err error) {
	number := turnNumber(table)
	var condition string
	switch {
	case j.postgres() && wait:
		condition = fmt.Sprintf("pg_advisory_xact_lock(%d, %d) IS NOT NULL", turnClass, number)
	case j.postgres():
		condition = fmt.Sprintf("pg_try_advisory_xact_lock(%d, %d)", turnClass, number)
	default:
		var seconds float64
		if wait {
			seconds = math.Ceil(j.wait.Seconds())
		}
		condition = fmt.Sprintf("GET_LOCK(CONCAT_WS('.', 'sekali', CRC32(DATABASE()), %d), %.0f) = 1", number, seconds)
	}

	return j.takeTableLocks([]tableLock{turnAt(table)}, func() (bool, error) { return j.holds(allOf(condition)) })
}

// allOf returns a query that evaluates conditions in their order, until one is not true.
func allOf(conditions ...string) string {
	var query strings.Builder
	query.WriteString(ownMark + "SELECT CASE")
	for _, condition := range conditions {
		query.WriteString(" WHEN (" + condition + ") IS NOT TRUE THEN 'no'")
	}
	query.WriteString(" ELSE 'yes' END")
	return query.String()
}

// holds sends a query of allOf.
func (j *Join) holds(query string) (bool, error) {
	answer, err := j.conn.Strings(query)
	return err == nil && slices.Equal(answer, []string{"yes"}), err
}
