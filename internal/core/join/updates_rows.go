package join

import (
	"context"
	"database/sql"
	"fmt"
	"reflect"
	"slices"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Before a write that relies on a read, a run takes the first of these locks that the server accepts:
//
//  1. The read with a locking clause, which also returns the result to compare.
//  2. The rows that the write is about to lock, by its own WHERE. That protects only this one write.
//  3. The rows under the read, by its FROM and WHERE. It comes before 2 if further writes are likely.
//  4. The table on PostgreSQL. On MySQL and MariaDB, the run is repeated at SERIALIZABLE, where plain reads lock.
//
// These locks are ours, so they must not add deadlocks to a program that has none. A run therefore waits only for its first
// lock, which has the rows of the write. For a further one it waits only with the table's turn. Otherwise it tries once,
// and is repeated. InTx cannot be repeated, so it always waits.

// lockMode says how a locking read locks.
type lockMode struct {
	shared bool
	noWait bool
}

// heldRows is the lock of a write's rows, and its step.
type heldRows struct {
	rowLock

	step int
}

// mayWait reports whether the run waits for its next row lock in a table.
func (j *Join) mayWait(table string) bool {
	p := &j.protection
	return len(p.checked) == 0 || p.tableLocks[turnAt(table)] != 0 || !j.tx.Repeatable
}

// noteRowLocks returns the step of locks that the run has just got.
func (p *protection) noteRowLocks(table string) int {
	p.holdsLocks = true
	if !slices.Contains(p.checked, table) {
		p.checked = append(p.checked, table)
	}
	return p.nextStep()
}

// lockAndCheck locks just the rows of a read's result, and compares. It does nothing if it finds no such lock.
func (j *Join) lockAndCheck(ctx context.Context, r *unlockedRead, w *execution, n need) error {
	if err := j.lockByClause(ctx, r, w, n); err != nil || r.lockStep != 0 || !r.tokens.listsRows() {
		return err
	}

	if err := j.lockWrittenAndSourceRows(ctx, r, w, n.table); err != nil || r.lockStep == 0 {
		return err
	}
	return j.check(ctx, r, n)
}

// lockByClause takes lock 1 and compares. It does nothing if the read accepts no locking clause.
func (j *Join) lockByClause(ctx context.Context, r *unlockedRead, w *execution, n need) error {
	if !j.mayAcceptClause(r) {
		return nil
	}

	// One row that was read is taken to be the one that is saved. Among several, the saved one is locked first.
	if r.result().rows > 1 || !j.protection.isOnlyUnsavedRead(r) {
		if _, err := j.lockWrittenRows(ctx, r, w, n.table); err != nil {
			return err
		}
	}

	now, accepted, err := j.lockResult(ctx, r, n.table, lockMode{})
	if err != nil || !accepted {
		return err
	}
	j.postponeFlagsOf(r)
	return j.judge(ctx, r, n, now)
}

// mayAcceptClause reports whether a locking clause at the end of a read would lock the rows behind its result.
func (j *Join) mayAcceptClause(r *unlockedRead) bool {
	if r.isWrite || j.factsOfRead(r).isView || !r.tokens.isInOutermostFrom(r.table) || !j.isHarmless(r) {
		return false
	}
	return !r.tokens.aggregates() || j.level >= sql.LevelRepeatableRead // below that, InnoDB locks no gaps
}

// lockResult takes lock 1, and returns the present result of the read.
func (j *Join) lockResult(ctx context.Context, r *unlockedRead, table string, mode lockMode) (now digest, accepted bool, err error) {
	if !j.mayAcceptClause(r) {
		return digest{}, false, nil
	}

	mode.noWait = !j.mayWait(table)
	now, accepted, err = j.sendWithClause(ctx, r, mode)
	if err != nil {
		return digest{}, false, j.lockFailed(r, table, err, mode.noWait)
	}
	if accepted {
		j.protection.noteRowLocks(table)
	}
	return now, accepted, nil
}

// sendWithClause sends a read with a locking clause, and returns its present result.
func (j *Join) sendWithClause(ctx context.Context, r *unlockedRead, mode lockMode) (now digest, accepted bool, err error) {
	key := r.offerKey("clause", r.table)
	if mode.shared && !j.postgres() { // it needs fewer privileges
		key.purpose = "shared clause"
	}
	accepted, err = j.offer(key, j.isDueToStatement, func() (err error) {
		now, err = j.execute(ctx, r, j.lockingText(r, mode))
		return err
	})
	if err != nil || !accepted {
		return digest{}, false, err
	}

	r.noteLockedRows(j.protection.nextStep())
	if r.facts.rowSecurity {
		now, err = j.readAgain(ctx, r)
	}
	return now, true, err
}

// lockIndirectly takes lock 2, 3 or 4, unless the run has one. It returns the step of the lock, or 0 if there is no row
// to lock.
func (j *Join) lockIndirectly(ctx context.Context, r *unlockedRead, w *execution, table string) (step int, err error) {
	if r.lockStep != 0 {
		return r.lockStep, nil
	}
	needsAllRows := j.protection.precautions.has(r.lockEarly())
	if step := j.protection.stepOf(j.writeLock(w)); step != 0 && step < r.trueAt && !needsAllRows {
		return step, nil
	}
	if r.foundNothing() {
		return j.lockWrittenRows(ctx, r, w, table)
	}

	// After its own write, the run could no longer compare the result.
	if needsAllRows || r.result().rows > 1 || r.overwritten || !j.tx.Repeatable {
		if err := j.lockWrittenAndSourceRows(ctx, r, w, table); err != nil || r.lockStep != 0 {
			return r.lockStep, err
		}
	}

	step, err = j.lockWrittenRows(ctx, r, w, table)
	if err != nil || step != 0 && !needsAllRows {
		r.savedAlone = !r.overwritten && r.result().rows <= 1 && j.protection.isOnlyUnsavedRead(r)
		return step, err
	}
	err = j.lockAllRows(ctx, r, table)
	return r.lockStep, err
}

// stepOf returns since when the run holds a lock of a write's rows, or 0.
func (p *protection) stepOf(l rowLock) int {
	for _, held := range slices.Backward(p.rowLocks) {
		if held.text == l.text && reflect.DeepEqual(held.args, l.args) {
			return held.step
		}
	}
	return 0
}

// lockWrittenRows takes lock 2, and returns its step. That is 0 if the form of the write gives no such lock.
func (j *Join) lockWrittenRows(ctx context.Context, r *unlockedRead, w *execution, table string) (step int, err error) {
	return j.takeWriteLock(ctx, r, j.writeLock(w), table, lockMode{noWait: !j.mayWait(table)})
}

func (j *Join) takeWriteLock(ctx context.Context, r *unlockedRead, l rowLock, table string, mode lockMode) (step int, err error) {
	p := &j.protection
	if step := p.stepOf(l); step != 0 || l.text == "" {
		return step, nil
	}

	step, err = j.takeRows(ctx, r, l, table, mode)
	if step != 0 {
		p.rowLocks = append(p.rowLocks[max(0, len(p.rowLocks)-mostSearches):], heldRows{l, step})
	}
	return step, err
}

// takeRows sends a derived lock for the sake of a read, and returns its step. That is 0 if the server has refused it.
func (j *Join) takeRows(ctx context.Context, r *unlockedRead, l rowLock, table string, mode lockMode) (step int, err error) {
	s := Statement{SQL: l.text, Args: l.args, Result: new(Result)}
	if mode.noWait {
		s.SQL += " NOWAIT"
	}

	accepted, err := j.offer(l.key, j.isDueToStatement, func() error { return j.conn.Record(ctx, s, false) })
	if err != nil {
		return 0, j.lockFailed(r, table, err, mode.noWait)
	}
	if !accepted {
		return 0, nil
	}
	return j.protection.noteRowLocks(table), nil
}

// lockWrittenAndSourceRows takes lock 3 after lock 2, so that the run waits only for the rows that it writes.
func (j *Join) lockWrittenAndSourceRows(ctx context.Context, r *unlockedRead, w *execution, table string) error {
	if _, err := j.lockWrittenRows(ctx, r, w, table); err != nil {
		return err
	}
	return j.lockSourceRows(ctx, r, table)
}

// sparesJoinedRows reports whether lock 2 stands in for lock 1. MariaDB's locking clause cannot name a table, so runs that
// join the same price would wait for each other. A shared lock would not do: a later write of its row can deadlock.
func (j *Join) sparesJoinedRows(r *unlockedRead) bool {
	joinsOneRow := r.facts.isMariaDB && len(r.access.Reads) > 1 && r.result().rows == 1
	if !joinsOneRow || !j.tx.Repeatable || j.protection.precautions.has(r.lockEarly()) {
		return false
	}
	return j.mayAcceptClause(r) || r.tokens.listsRows()
}

// lockSourceRows takes lock 3, and then sets r.lockStep.
func (j *Join) lockSourceRows(ctx context.Context, r *unlockedRead, table string) error {
	step := 0
	for _, l := range j.sourceLocks(r) {
		var err error
		if step, err = j.takeRows(ctx, r, l, table, lockMode{noWait: !j.mayWait(table)}); step == 0 {
			return err
		}
	}
	r.lockStep = step
	r.locksOwnResult = step != 0 && r.tokens.listsRows()
	return nil
}

// lockAllRows takes lock 3 or 4, which protect a read against all writes that follow.
func (j *Join) lockAllRows(ctx context.Context, r *unlockedRead, table string) error {
	if err := j.lockSourceRows(ctx, r, table); err != nil || r.lockStep != 0 {
		return err
	}
	if !j.postgres() {
		return j.raiseToSerializable(r)
	}

	name := r.tokens.path(r.tokens.mentions(r.table)[0])
	j.tx.Owner.Warn(fmt.Sprintf("Sekali locks all of table %s, because it cannot lock the rows of %q, on which a write "+
		"relies: read them with FOR UPDATE", name, r.access.Text))

	// Without the privilege for this lock, the turn and the comparison are all that can protect the read.
	impatient := j.tx.Repeatable && j.protection.precautions.repeats < 2
	err := j.waitBriefly(impatient, func() error {
		_, err := j.offer(r.offerKey("table", r.table), isRefusal, func() error {
			return j.conn.Control("LOCK TABLE " + name + " IN SHARE ROW EXCLUSIVE MODE")
		})
		return err
	})
	if err != nil {
		return j.lockFailed(r, table, err, impatient)
	}
	r.lockStep = j.protection.noteRowLocks(table)
	return nil
}

// raiseToSerializable is lock 4 on MySQL and MariaDB, and the last resort of a read that no lock can protect.
func (j *Join) raiseToSerializable(r *unlockedRead) error {
	if !j.tx.Repeatable {
		return j.Refuse(driver.ConfigErrorf("InTx", "a write relies on %q, whose rows Sekali cannot lock: "+
			"read them with FOR UPDATE, or use InTxAt with sql.LevelSerializable", r.access.Text))
	}

	reason := fmt.Sprintf("a repository saves what it has read with %q, and not with FOR UPDATE", r.access.Text)
	return j.Refuse(j.tx.Owner.Raise(sql.LevelSerializable, reason))
}

// lockFailed ends the run after an error of a lock. impatient says that it was not allowed to wait as long as usual.
func (j *Join) lockFailed(r *unlockedRead, table string, err error, impatient bool) error {
	if sqldb.IsLocked(err) { // runs may lock in different orders
		j.learnTurns(table)
	}
	if sqldb.IsLocked(err) && !sqldb.IsConflict(err) && impatient {
		return j.repeat(r, "another transaction holds the rows of")
	}
	return j.Refuse(fmt.Errorf("lock the rows of %q, because the handler writes their table: %w", r.access.Text, err))
}

// These expressions shorten PostgreSQL's wait for a lock to less than its usual deadlock_timeout, and restore it.
const (
	shortenLockWait = "set_config('sekali.lock_timeout', current_setting('lock_timeout'), true) || " +
		"set_config('lock_timeout', '250ms', true)"
	restoreLockWait = "set_config('lock_timeout', current_setting('sekali.lock_timeout'), true)"
)

// waitBriefly calls lock. If impatient, the run gives up before PostgreSQL would fail another one to break a deadlock.
func (j *Join) waitBriefly(impatient bool, lock func() error) error {
	if !impatient {
		return lock()
	}
	if err := j.conn.Control(ownMark + "SELECT " + shortenLockWait); err != nil {
		return err
	}
	if err := lock(); err != nil {
		return err
	}
	return j.conn.Control(ownMark + "SELECT " + restoreLockWait)
}

// lockWritesFirst follows a stale read. Before that read, the next run takes the locks of this run's later writes, in
// their order. It then locks the rows of the read, too, unless the locks of the writes may suffice.
func (j *Join) lockWritesFirst(r *unlockedRead) {
	p := &j.protection
	_, hasTried := p.precautions.writes[r.access.Shape]
	if r.lockStep != 0 || hasTried {
		p.precautions.add(r.lockFirst())
	}

	var locks []rowLock
	for _, search := range p.searches {
		if search.step > r.firstStep {
			locks = append(locks, j.writeLock(search.execution))
		}
	}
	if p.precautions.writes == nil {
		p.precautions.writes = map[uint64][]rowLock{}
	}
	p.precautions.writes[r.access.Shape] = locks
}

// lockBeforeRead takes the row locks that an earlier run has found a read to need.
func (j *Join) lockBeforeRead(ctx context.Context, r *unlockedRead) error {
	p := &j.protection
	if j.level > sql.LevelReadCommitted { // the handler reads a snapshot that can be older than the locks
		return nil
	}

	for _, l := range p.precautions.writes[r.access.Shape] {
		if _, err := j.takeWriteLock(ctx, r, l, l.key.table, lockMode{}); err != nil {
			return err
		}
	}
	if !p.precautions.has(r.lockFirst()) {
		return nil
	}

	table := j.factsOfRead(r).tables[0]
	if _, accepted, err := j.lockResult(ctx, r, table, lockMode{}); accepted || err != nil {
		return err
	}
	return j.lockAllRows(ctx, r, table)
}
