package join

import (
	"context"
	"database/sql"
	"slices"
)

// Once a run has written a table of a read, a second execution no longer shows what others have changed. A later write
// that relies on the read could not be checked, as in "list, insert, update", or if both tables of a join are saved. A
// handler is then repeated once, and learns to lock those rows early. InTx could only fail, so it prepares for that write.

// mostEarlyLocks is the number of rows that InTx locks although no write has needed them yet.
const mostEarlyLocks = 64

// beforeOverwrite comes at the last moment at which the statements of some reads can be compared. w writes their tables.
func (j *Join) beforeOverwrite(ctx context.Context, w *execution, overwritten []*unlockedRead, batchStep int) error {
	var due []*unlockedRead
	for _, r := range j.protection.reads {
		sharesStatement := func(other *unlockedRead) bool { return other.execution == r.execution }
		if !r.overwritten && r.step < batchStep && r.insert == nil && slices.ContainsFunc(overwritten, sharesStatement) {
			due = append(due, r)
		}
	}

	for _, r := range due {
		if err := j.prepareForLaterWrites(ctx, r, w, slices.Contains(overwritten, r)); err != nil {
			return err
		}
	}
	return j.checkLateReads(ctx, due, lockMode{})
}

// prepareForLaterWrites takes a read whose statement w is about to overwrite. isWritten says whether w writes its own table.
func (j *Join) prepareForLaterWrites(ctx context.Context, r *unlockedRead, w *execution, isWritten bool) error {
	if r.isWrite || r.foundNothing() || j.level > sql.LevelReadCommitted {
		return nil
	}

	n := need{table: r.facts.tables[0], rows: true}
	switch {
	case j.protection.precautions.has(r.lockEarly()):
		if !j.tx.Repeatable {
			j.learn(r.lockEarly(), longMemory)
		}
		return j.secure(ctx, r, w, n)
	case j.tx.Repeatable || r.lockStep != 0:
		return nil
	case !isWritten:
		return j.Refuse(j.takeWitness(ctx, r))
	case len(r.access.Reads) == 1 && r.result().rows <= mostEarlyLocks && !w.access.Changes[0].guarded:
		return j.lockAndCheck(ctx, r, w, n)
	}
	return nil
}

// takeWitness records the rows of one table under a join, without locking them. While they stay the same, so does that
// table's part of the result. The join is compared afterwards, so that no change can fall between the two.
func (j *Join) takeWitness(ctx context.Context, r *unlockedRead) error {
	query := j.sourceRows(r)
	if query.text == "" || !j.isComparable(r) {
		return nil
	}

	witness := Statement{SQL: query.text, Args: query.args, Result: new(Result)}
	accepted, err := j.offer(query.key, j.isDueToStatement, func() error { return j.conn.Record(ctx, witness, false) })
	if err != nil || !accepted {
		return err
	}

	now, err := j.readAgain(ctx, r)
	if r.confirm(now, &j.protection) {
		r.witness = &witness
	}
	return err
}

// confirmWitness reports whether a read has a witness, and its rows are unchanged. An error fails the run.
func (j *Join) confirmWitness(ctx context.Context, r *unlockedRead) bool {
	if r.witness == nil {
		return false
	}

	again := Statement{SQL: r.witness.SQL, Args: r.witness.Args, Result: new(Result)}
	if j.Refuse(j.conn.Record(ctx, again, false)) != nil || again.Result.get() != r.witness.Result.get() {
		return false
	}
	r.trueAt = j.protection.nextStep()
	return true
}
