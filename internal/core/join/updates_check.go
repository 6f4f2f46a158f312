package join

import (
	"context"
	"database/sql"
	"fmt"
	"slices"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// secure gives a read what the write w needs of it, and checks that its result is still true.
func (j *Join) secure(ctx context.Context, r *unlockedRead, w *execution, n need) error {
	// At these levels the server protects the rows of a read. The turn is still needed: runs at lower levels count, too.
	serverProtectsRows := j.level == sql.LevelSerializable || j.postgres() && j.level == sql.LevelRepeatableRead
	switch {
	case serverProtectsRows && n.turn:
		return j.requireTurn(r, n.table)
	case serverProtectsRows, !n.rows && !n.turn:
		return nil
	}

	if n.rows && !r.needsRows {
		r.needsRows = true
		j.renewLockFirst(r)
	}
	if n.turn {
		if err := j.requireTurn(r, n.table); err != nil {
			return err
		}
	}
	if j.level == sql.LevelRepeatableRead {
		return j.secureInnoDBSnapshot(ctx, r, n)
	}

	sparesJoin := j.sparesJoinedRows(r)
	if n.rows && r.lockStep == 0 && !r.foundNothing() && !sparesJoin {
		if err := j.lockAndCheck(ctx, r, w, n); err != nil {
			return err
		}
	}

	lockedSince := 0
	if n.rows && (!r.locksOwnResult || r.foundNothing()) {
		// What the handler has concluded can depend on rows that no lock covers, as a count does.
		n.turn = n.turn || !r.underLock && !sparesJoin
		if n.turn {
			if err := j.requireTurn(r, n.table); err != nil {
				return err
			}
		}

		var err error
		if lockedSince, err = j.lockIndirectly(ctx, r, w, n.table); err != nil {
			return err
		}
	}
	if n.turn {
		lockedSince = max(lockedSince, j.protection.tableLocks[turnAt(n.table)])
	}

	mayHaveGotRow := n.rows && r.foundNothing() && j.isComparable(r) // no lock keeps a plain pool from inserting it
	if lockedSince <= r.trueAt && !mayHaveGotRow {
		return nil
	}
	return j.check(ctx, r, n)
}

// secureSnapshot is for PostgreSQL's REPEATABLE READ, which a run gets from the pool's default. The server refuses a
// write to a row that has changed. But no advisory lock can protect a read, because the snapshot would be older.
func (j *Join) secureSnapshot(reason string) error {
	if !j.tx.Repeatable {
		return nil
	}
	return j.Refuse(j.tx.Owner.Raise(sql.LevelSerializable, reason))
}

// secureInnoDBSnapshot is for REPEATABLE READ on MySQL and MariaDB. There, only a locking read sees past the snapshot.
func (j *Join) secureInnoDBSnapshot(ctx context.Context, r *unlockedRead, n need) error {
	if r.lockStep != 0 {
		return nil
	}

	now, accepted, err := j.lockResult(ctx, r, n.table, lockMode{})
	if err == nil && !accepted && !n.rows { // a shared lock needs no privilege to update
		now, accepted, err = j.lockResult(ctx, r, n.table, lockMode{shared: true})
	}
	switch {
	case err != nil:
		return err
	case accepted && r.confirm(now, &j.protection):
		return nil
	case accepted && j.isComparable(r):
		return j.repeatAfterStale(r, n.table)
	case n.rows:
		return j.raiseToSerializable(r)
	case j.protection.tableLocks[turnAt(n.table)] < r.trueAt:
		return nil
	}
	return j.repeat(r, "no lock has protected the result of")
}

// check executes a read again, and fails the run unless the result is the same. The run has the locks that n asks for.
func (j *Join) check(ctx context.Context, r *unlockedRead, n need) error {
	now, err := j.readAgain(ctx, r)
	if err != nil {
		return j.Refuse(fmt.Errorf("read %q again: %w", r.access.Text, err))
	}
	return j.judge(ctx, r, n, now)
}

// judge fails the run unless a read still has the result now.
func (j *Join) judge(ctx context.Context, r *unlockedRead, n need, now digest) error {
	switch {
	case r.confirm(now, &j.protection):
		return nil
	case j.isComparable(r):
		return j.repeatAfterStale(r, n.table)
	case j.confirmWitness(ctx, r):
		return nil
	}
	return j.repeatUnchecked(ctx, r, n)
}

// confirm reports whether now is the result that the handler has seen. If so, all locks of the run protect it from here on.
func (e *execution) confirm(now digest, p *protection) bool {
	before := e.result()
	if !before.complete || !now.complete || now.rows != before.rows || now.sum != before.sum {
		return false
	}
	e.trueAt = p.nextStep()
	return true
}

// readAgain returns the present result of a read. It is incomplete if the read cannot be executed again.
func (j *Join) readAgain(ctx context.Context, r *unlockedRead) (digest, error) {
	if !j.canRepeat(r) {
		return digest{}, nil
	}
	return j.execute(ctx, r, r.statement.SQL)
}

// execute sends a text with the arguments of a read, in the way in which the read was sent.
func (j *Join) execute(ctx context.Context, r *unlockedRead, text string) (digest, error) {
	s := Statement{SQL: text, Args: r.statement.Args, Result: new(Result)}
	err := j.conn.Record(ctx, s, r.result().counted)
	return s.Result.get(), err
}

// repeatAfterStale ends a run whose read another transaction has changed. The next run takes the table's turn. If this run
// had it, the other writer takes no turn, so the next run also locks rows before it reads them.
func (j *Join) repeatAfterStale(r *unlockedRead, table string) error {
	p := &j.protection
	taken := p.tableLocks[turnAt(table)]
	hadTurn := taken != 0 && taken < r.step

	keepsOrder := p.isSavedNext(r)
	switch {
	case keepsOrder && !j.tx.Repeatable: // its caller gets an error for each stale read, so later calls must not risk one
		j.learn(r.lockFirst(), longMemory)
	case keepsOrder && hadTurn:
		j.learn(r.lockFirst(), conflictMemory)
	case hadTurn && r.needsRows:
		j.lockWritesFirst(r)
	}
	if j.tx.Repeatable || !keepsOrder {
		j.learnTurns(table)
	}
	return j.repeat(r, "another transaction has changed the result of")
}

// isSavedNext reports whether a read has found one row, and its save is the next statement that locks rows. A lock before
// such a read keeps the order of the handler's locks, and so adds no deadlock.
func (p *protection) isSavedNext(r *unlockedRead) bool {
	later := 0
	for _, search := range p.searches {
		if search.step > r.step {
			later++
		}
	}
	return r.needsRows && r.locksOwnResult && r.result().rows == 1 && later <= 1 && p.isOnlyUnsavedRead(r)
}

// isOnlyUnsavedRead reports whether the run's next write to the table of a read can rely on no other read.
func (p *protection) isOnlyUnsavedRead(r *unlockedRead) bool {
	return !slices.ContainsFunc(p.reads, func(other *unlockedRead) bool {
		return other != r && other.table == r.table && !other.isWrite && !other.isDone()
	})
}

// repeatUnchecked ends a run whose read cannot be compared. The next runs lock its rows before the write that spoils the
// comparison, or else before the read.
func (j *Join) repeatUnchecked(ctx context.Context, r *unlockedRead, n need) error {
	if n.rows && r.lostLockFirst { // the next run would lose it again
		return j.raiseToSerializable(r)
	}

	if n.rows {
		if r.lockStep == 0 { // a run that could not get such a lock must not wait for the next one to find that out
			if err := j.lockAllRows(ctx, r, n.table); err != nil {
				return err
			}
		}

		lesson := r.lockFirst()
		if r.overwritten && !j.readsClock(r) && j.canRepeat(r) && !j.protection.precautions.has(r.lockEarly()) {
			lesson = r.lockEarly()
		}
		j.learn(lesson, longMemory)
	}
	return j.repeat(r, "no lock has protected the result of")
}

// renewLockFirst keeps a precaution alive without which the next run would be repeated, or the next InTx could fail.
func (j *Join) renewLockFirst(r *unlockedRead) {
	if j.protection.precautions.has(r.lockFirst()) && (!j.tx.Repeatable || !j.isComparable(r)) {
		j.learn(r.lockFirst(), longMemory)
	}
}

// CheckReads comes after the handler. It returns an error that overrules the handler's result, or nil. succeeded says
// whether that result asks for a commit. j may be nil.
func (j *Join) CheckReads(ctx context.Context, succeeded bool) error {
	if j == nil || !j.protection.needsFinalCheck.Load() {
		return nil
	}

	var overruling error
	_ = j.conn.Locked(func() error { // if the session cannot be locked, its commit fails, too
		j.Expire()
		if j.failed == nil {
			overruling = j.checkInserts(succeeded)
		}
		if succeeded && j.Verdict() == nil && j.conn.Failure() == nil {
			overruling = j.checkLateReads(ctx, j.protection.reads, lockMode{shared: true})
		}
		return nil
	})
	return overruling
}

// checkInserts repeats a run that has looked for a unique key in vain, and then failed to insert it. The next run finds the
// row. If it fails at the same key again, the INSERT has another fault, such as a duplicate in another column.
func (j *Join) checkInserts(succeeded bool) error {
	p := &j.protection
	failure := j.conn.Failure()
	hasOtherCause := failure != nil && !sqldb.HasCode(failure, "23505", "1062")
	if hasOtherCause || succeeded && !j.tx.Repeatable {
		return nil
	}

	for _, r := range p.reads {
		if r.insert == nil || r.isSettled() || p.precautions.has(r.failedInsert()) {
			continue
		}

		p.precautions.add(r.failedInsert())
		if !j.tx.Repeatable {
			j.learn(r.failedInsert(), conflictMemory)
		}
		return j.repeat(r, "another transaction may have inserted the result of")
	}
	return nil
}

// mostRepeats limits the runs of an attempt. Two repeats are enough for one table: one with its turn, and one with locks.
const mostRepeats = 5

// repeat fails the run, and has it repeated at no cost of an attempt, if that is possible. what precedes the statement.
func (j *Join) repeat(r *unlockedRead, what string) error {
	p := &j.protection
	transient := func(format string) error {
		return &driver.Error{Op: "join", Class: driver.Transient, Err: fmt.Errorf(format, what, r.access.Text)}
	}

	switch {
	case !j.tx.Repeatable:
		return j.Refuse(transient("rolled back, because %s %q: call InTx again, or read with FOR UPDATE"))
	case p.precautions.repeats >= mostRepeats:
		return j.Refuse(transient("rolled back several times, at last because %s %q: " +
			"read with FOR UPDATE, or write the rows in one statement"))
	}
	p.precautions.repeats++
	return j.Fail(j.tx.Repeat(transient("the run is repeated, because %s %q")))
}
