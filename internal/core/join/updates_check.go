package join

import (
	"context"
	"database/sql"
	"fmt"

	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// secure gives a read what a write needs of it, and checks that its result is still true.
func (j *Join) secure(ctx context.Context, r *unlockedRead, n need) error {
	if !n.any() {
		return nil
	}
	j.protection.use(r.table).relied = true

	switch {
	case j.postgres() && j.level == sql.LevelRepeatableRead:
		return j.secureSnapshot(n)
	case j.level == sql.LevelSerializable && n.turn: // InnoDB has locked the read, but runs at lower levels count too
		return j.requireTurn(r)
	case j.level == sql.LevelSerializable:
		return nil
	}

	how, err := j.methodFor(r)
	if err != nil {
		return j.Refuse(err)
	}
	n = j.attainable(r, n, how)
	if n.rows && !r.needsRows {
		r.needsRows = true
		lockedFirst := r.lockStep != 0
		if lockedFirst && (!j.tx.Repeatable || !r.isComparable(how)) {
			j.learn(r.lockFirst(), longMemory) // without it, the next run could fail, or would be repeated
		}
	}

	lacks := need{rows: n.rows && r.lockStep == 0, turn: n.turn && r.turnStep == 0}
	if n.turn {
		if err := j.requireTurn(r); err != nil {
			return err
		}
	}
	if !lacks.any() {
		return nil
	}
	return j.check(ctx, r, how, lacks)
}

// secureSnapshot is secure at PostgreSQL's REPEATABLE READ, which a run gets from the pool's default. The server refuses
// a write to a row that has changed. But no turn can protect an INSERT, because the snapshot would be older than the turn.
func (j *Join) secureSnapshot(n need) error {
	if !n.turn || !j.tx.Repeatable {
		return nil
	}
	return j.Refuse(j.tx.Owner.Raise(sql.LevelSerializable, "a repository inserts into a table that it has read"))
}

// attainable replaces row locks by the table's turn if the read has no rows that can be locked.
func (j *Join) attainable(r *unlockedRead, n need, how method) need {
	lockable := how.locks && !r.foundNothing()
	if n.rows && !lockable {
		n = need{turn: true}
	}
	if j.level == sql.LevelRepeatableRead && how.locks { // only a locking read looks past InnoDB's snapshot
		n.rows = true
	}
	return n
}

// isComparable reports whether a second execution shows what other transactions have changed, and nothing else.
func (r *unlockedRead) isComparable(how method) bool {
	return how.repeats && r.statement.Result.get().complete && !r.overwritten
}

// check executes a read again, and fails the run unless the result is the same. The run has the turn if it lacked it.
func (j *Join) check(ctx context.Context, r *unlockedRead, how method, lacks need) error {
	p := &j.protection
	before := r.statement.Result.get()

	same := false
	mayChangeRows := r.isWrite && r.overwritten
	if how.repeats && before.complete && !mayChangeRows {
		after, err := j.readAgain(ctx, r, how, lacks.rows)
		if err != nil {
			return err
		}
		same = after.rows == before.rows && after.sum == before.sum
		if !same && !r.overwritten {
			return j.repeatAfterStale(r)
		}
	}
	if !same {
		if err := j.repeatUnchecked(r); err != nil {
			return err
		}
	}

	if lacks.rows {
		r.lockStep = p.nextStep()
	}
	if lacks.turn {
		r.turnStep = p.turns[r.table]
	}
	return nil
}

// readAgain returns the present result of a read, and with lock also locks its rows.
func (j *Join) readAgain(ctx context.Context, r *unlockedRead, how method, lock bool) (digest, error) {
	if lock {
		locked, err := j.lockRows(ctx, r, how)
		if err != nil || !how.rowSecurity {
			return locked, err
		}
	}

	result, err := j.execute(ctx, r, r.statement.SQL)
	if err != nil {
		return digest{}, j.Refuse(fmt.Errorf("read %q again: %w", r.access.Text, err))
	}
	return result, nil
}

// execute sends a text with the arguments of a read, in the way in which that was sent.
func (j *Join) execute(ctx context.Context, r *unlockedRead, text string) (digest, error) {
	s := Statement{SQL: text, Args: r.statement.Args, Result: new(Result)}
	err := j.conn.Record(ctx, s, r.isWrite || r.statement.Result.get().counted)
	return s.Result.get(), err
}

// repeatAfterStale ends a run whose read another transaction has changed.
func (j *Join) repeatAfterStale(r *unlockedRead) error {
	p := &j.protection
	hadTurn := r.turnStep != 0
	for _, read := range p.reads {
		switch {
		case !read.needsRows:
		case !j.tx.Repeatable: // its caller gets an error for each stale read, so later calls must not risk one
			j.learn(read.lockFirst(), longMemory)
		case hadTurn: // the other writer takes no turn
			p.precautions.add(read.lockFirst())
		}
	}
	if j.tx.Repeatable {
		j.learnTurns(r.table)
	}
	return j.repeat(r, "another transaction has changed the result of")
}

// repeatUnchecked ends a run whose read cannot be checked, so that the next runs take their locks before that read.
// InTx goes on, because it would otherwise fail without any conflict at its first call in each process.
func (j *Join) repeatUnchecked(r *unlockedRead) error {
	if r.needsRows {
		j.learn(r.lockFirst(), longMemory)
	}
	if !j.tx.Repeatable {
		return nil
	}
	return j.repeat(r, "no lock has protected the result of")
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
