package join

import (
	"context"
	"database/sql"
	"maps"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// The files updates*.go keep repositories correct at READ COMMITTED, where two things go wrong without any error.
//
// A read before a write. A handler that reads a row without a lock, and then saves it, overwrites what another
// transaction has committed in between. One that counts rows and then inserts can exceed its limit in the same way.
//
//  1. A run keeps a digest of each read (this file).
//  2. A write to a table of that read relies on it, unless one of a few exact forms shows otherwise (updates_need.go).
//     Columns are never matched: the digest shows whether a change matters.
//  3. The run then takes a lock, reads again and compares (updates_check.go). Before an UPDATE or DELETE it locks rows
//     (updates_rows.go). Rows that do not exist cannot be locked, so before an INSERT it takes the table's turn: a lock
//     that only such runs take (updates_turn.go).
//  4. If the digests differ, the run is repeated with precautions, which take those locks earlier (updates_memory.go).
//
// The handler's own writes change what it has read, too. See updates_overwrite.go.
//
// A read after a write. On a plain pool, the write would be visible by then, and a run's transaction hides it. See
// updates_late.go.
//
// ADR 26 has the reasons.

// protection is what one run knows about its reads, its writes and its locks.
type protection struct {
	// exempt is the table of claims, whose primary key protects it.
	exempt string
	// handler is set by the first statement that uses a table.
	handler handlerID
	begun   bool
	// precautionStep is the step at which the run took the locks of its precautions. It is 0 while it lacks them.
	precautionStep int
	// precautions apply to this run, and to the next run of its attempt.
	precautions Precautions

	reads []*unlockedRead
	// searches has the latest statements that have locked rows by a condition: UPDATE, DELETE and SELECT ... FOR UPDATE.
	searches []*unlockedRead
	// written has the tables in the order of their first writes.
	written []writtenTable
	// underLock reports that the handler has taken a lock of its own.
	underLock bool
	// holdsLocks reports that another transaction can be waiting for this one.
	holdsLocks bool
	// checked has the tables in which a locking read of ours has locked rows.
	checked []string
	// flaggedInVain reports that the run holds flags for a read that has turned out to need none.
	flaggedInVain bool
	// needsFinalCheck reports that CheckReads may have work. It is the only field that is read without the Join's lock.
	needsFinalCheck atomic.Bool

	// Each statement, lock and savepoint has a number, its step. A lock protects a result that was true at a later step
	// than its own. A rollback to a savepoint releases the locks of later steps.
	step       int
	tableLocks map[tableLock]int
	rowLocks   []heldRows
	savepoints map[string]int // by name
}

// writtenTable is a table that the run has written, as a statement names it.
type writtenTable struct {
	name   string
	tokens tokens // of that statement
	// inserted reports a plain INSERT.
	inserted bool
	// These are the steps of the first write and of the latest.
	firstStep, lastStep int
}

func (p *protection) writtenTo(table string) writtenTable {
	for _, t := range p.written {
		if t.name == table {
			return t
		}
	}
	return writtenTable{}
}

func (p *protection) noteWrite(e *execution, c Change) {
	p.holdsLocks = true
	if c.Table == p.exempt || c.Table == anyTable {
		return
	}

	i := slices.IndexFunc(p.written, func(t writtenTable) bool { return t.name == c.Table })
	if i < 0 {
		i = len(p.written)
		p.written = append(p.written, writtenTable{name: c.Table, tokens: e.tokens, firstStep: p.nextStep()})
	}
	p.written[i].inserted = p.written[i].inserted || c.Inserts && !c.Searches
	p.written[i].lastStep = p.nextStep()
}

func (p *protection) nextStep() int {
	p.step++
	return p.step
}

// protects reports whether the run needs protection. A level that the user has chosen is trusted, except REPEATABLE READ
// of InnoDB, which lets a transaction overwrite a row that has changed since it was read.
func (j *Join) protects() bool {
	levels := j.rules.Isolation
	chosen := j.level == levels.Declared || !j.tx.Repeatable && j.tx.Isolation != sql.LevelDefault

	switch {
	case j.tx.Owner == nil, j.rules.Words.Dialect == sqldb.SQLite:
		return false
	case j.postgres():
		return !chosen && j.level != sql.LevelSerializable
	case j.level == sql.LevelRepeatableRead:
		return true
	}
	return !chosen && levels.Pool != sql.LevelSerializable
}

// Protect comes right before the user's statements are sent in one go. It sets the Result of those whose result the
// sender must record. After an error the run has failed, and the statements must not be sent.
func (j *Join) Protect(ctx context.Context, batch []Statement) error {
	if !j.protects() || !j.tx.Open() || j.failed != nil || j.conn.Failure() != nil {
		return nil //nolint:nilerr // nothing will be committed, unless a rollback to a savepoint undoes the statements
	}

	batchStep := j.protection.nextStep()
	for i := range batch {
		s := &batch[i]
		text := j.rules.Words.parsed(s.SQL)
		for n, a := range text.accesses {
			e := &execution{statement: *s, text: text, access: a, tokens: text.tokens[n]}
			if err := j.takePrecautions(a); err != nil {
				return err
			}
			if err := j.beforeReads(ctx, e); err != nil {
				return err
			}
			if err := j.beforeWrites(ctx, e, batchStep); err != nil {
				return err
			}
			s.Result = e.statement.Result
		}
	}
	return j.failed
}

// beforeReads takes the locks that the reads of a statement are known to need, and records the reads.
func (j *Join) beforeReads(ctx context.Context, e *execution) error {
	p := &j.protection
	p.underLock = p.underLock || e.access.Locks

	reads := j.appendReads(make([]*unlockedRead, 0, 4), e)
	for _, r := range reads {
		if err := j.beforeRead(ctx, r); err != nil {
			return err
		}
	}
	if err := j.flagEarly(reads); err != nil {
		return err
	}

	e.step = p.nextStep()
	e.trueAt = e.step
	for _, r := range reads {
		if slices.Contains(e.access.lockedReads, r.table) {
			r.noteLockedRows(e.step)
		}
		p.keep(r)
	}
	readsLock := len(reads) > 0 && j.level == sql.LevelSerializable // as InnoDB's plain reads then do
	p.holdsLocks = p.holdsLocks || e.access.Locks || readsLock
	return nil
}

// appendReads appends a read for each table of a statement. An UPDATE or DELETE counts as a read, too. If it finds no row
// it locks none, so "update, or else insert" relies on a read without a lock.
func (j *Join) appendReads(reads []*unlockedRead, e *execution) []*unlockedRead {
	p := &j.protection
	if e.tokens.is(0, "copy") || e.tokens.is(0, "lock") { // FROM STDIN names no table, and LOCK returns no rows
		return reads
	}

	add := func(table string, isWrite bool) {
		if table == p.exempt || table == anyTable {
			return
		}
		e.record()

		r := &e.firstRead
		if r.execution != nil {
			r = new(unlockedRead)
		}
		*r = unlockedRead{
			execution: e, table: table, isWrite: isWrite, underLock: p.underLock,
			earlierTables: len(p.written), ownWriteStep: p.writtenTo(table).lastStep,
		}
		reads = append(reads, r)
	}
	for _, table := range e.access.Reads {
		add(table, false)
	}
	for _, c := range e.access.Changes {
		if c.Searches && !c.Inserts {
			add(c.Table, true)
		}
	}
	return reads
}

func (j *Join) beforeRead(ctx context.Context, r *unlockedRead) error {
	p := &j.protection
	if r.isWrite {
		return nil
	}
	if owner := j.ownerOfRow(r); owner != nil {
		r.noteLockedRows(owner.step)
		r.earlierTables = 0 // no other transaction can hide a change of this row
		return nil
	}

	// "Insert, and then count" and "INSERT ... SELECT max(n) + 1" have no later write at which to check the read.
	followsInsert := p.writtenTo(r.table).inserted && j.keyOf(r) == nil
	feedsOwnWrite := slices.ContainsFunc(r.access.Changes, func(c Change) bool { return c.Table == r.table })
	if !r.underLock && (followsInsert || feedsOwnWrite) {
		if err := j.requireTurn(r, j.factsOfRead(r).tables[0]); err != nil {
			return err
		}
	}
	return j.lockBeforeRead(ctx, r)
}

// beforeWrites makes sure that the reads on which a statement relies are still true, and stay so. It relies on none
// after batchStep, because the handler has not seen their results yet.
func (j *Join) beforeWrites(ctx context.Context, w *execution, batchStep int) error {
	p := &j.protection
	if len(w.access.Changes) == 0 {
		return nil
	}
	p.forget((*unlockedRead).isSettled)

	var overwritten []*unlockedRead
	for _, r := range p.reads {
		isSaved := r.overwritten && r.locksOwnResult && !r.foundNothing()
		if r.execution == w || isSaved && !slices.ContainsFunc(w.access.Changes, func(c Change) bool { return c.Inserts }) {
			continue
		}
		for _, c := range w.access.Changes {
			table := j.sharedTable(r, w, c)
			if table == "" {
				continue
			}

			if r.step < batchStep {
				if err := j.secure(ctx, r, w, j.needFor(r, w, c, table)); err != nil {
					return err
				}
			}
			if c.Searches || !j.hasFoundItsRow(r) {
				overwritten = append(overwritten, r)
			}
		}
	}

	if err := j.beforeOverwrite(ctx, w, overwritten, batchStep); err != nil {
		return err
	}
	for _, r := range overwritten {
		r.overwritten = true
	}
	for _, c := range w.access.Changes {
		p.noteWrite(w, c)
	}
	return nil
}

const (
	// mostReads limits the reads that a run can check. It bounds the memory of a job that reads millions of rows singly.
	mostReads = 4096
	// mostSearches limits the writes whose locks the next run can take early.
	mostSearches = 64
)

// keep records a read. It drops the earlier executions of its statement that need no further check, so that a loop that
// reads and saves does not grow.
func (p *protection) keep(r *unlockedRead) {
	if r.isWrite || len(r.access.lockedReads) > 0 {
		p.searches = append(p.searches[max(0, len(p.searches)-mostSearches):], r)
	}
	if r.isWrite && r.statement.ResultUnused {
		return
	}
	if r.earlierTables > 0 {
		p.needsFinalCheck.Store(true)
	}

	r.firstStep = r.step
	if i := slices.IndexFunc(p.reads, r.hasSameStatement); i >= 0 {
		r.firstStep = p.reads[i].firstStep
	}

	if len(p.reads) < mostReads {
		p.forget(func(earlier *unlockedRead) bool { return r.hasSameStatement(earlier) && earlier.isDone() })
	} else if i := slices.IndexFunc(p.reads[mostReads:], r.hasSameStatement); i >= 0 {
		p.reads[mostReads+i].standFor(r)
		return
	}
	p.reads = append(p.reads, r)
}

func (p *protection) forget(which func(*unlockedRead) bool) {
	p.reads = slices.DeleteFunc(p.reads, which)
}

// forgetFailedAfter drops the statements after a step that have given the handler an error in place of a result.
func (p *protection) forgetFailedAfter(step int) {
	p.forget(func(r *unlockedRead) bool {
		return r.step > step && r.statement.Result != nil && r.result() == digest{}
	})
}

// NoteSavepoint comes before a statement that may set a savepoint or roll back to one. It ignores other statements.
func (j *Join) NoteSavepoint(query string) {
	words, _ := j.rules.Words.first(query)
	sets := strings.EqualFold(words[0], "SAVEPOINT")
	if !sets && !strings.EqualFold(words[0], "ROLLBACK") {
		return
	}

	p := &j.protection
	name := j.rules.Words.parsed(query).statement.savepoint()
	if !sets {
		p.undoAfter(p.savepoints[name])
		return
	}

	if p.savepoints == nil {
		p.savepoints = map[string]int{}
	}
	p.savepoints[name] = p.nextStep()
}

// hasLockedSince reports whether a rollback to a savepoint would release a lock that protects a read.
func (p *protection) hasLockedSince(savepoint string) bool {
	step := p.savepoints[savepoint]
	for _, taken := range p.tableLocks {
		if taken > step {
			return true
		}
	}
	return slices.ContainsFunc(p.rowLocks, func(held heldRows) bool { return held.step > step }) ||
		slices.ContainsFunc(p.reads, func(r *unlockedRead) bool { return r.lockStep > step && !r.access.Locks })
}

// undoAfter forgets the locks that were taken after a step. The handler can still use what it has read since, so the
// reads stay, except those that may have seen the writes that are rolled back.
func (p *protection) undoAfter(step int) {
	if p.precautionStep > step { // the run is back before its first statement
		p.precautionStep = 0
	}
	maps.DeleteFunc(p.tableLocks, func(_ tableLock, taken int) bool { return taken > step })
	p.rowLocks = slices.DeleteFunc(p.rowLocks, func(held heldRows) bool { return held.step > step })
	p.searches = slices.DeleteFunc(p.searches, func(r *unlockedRead) bool { return r.step > step })

	p.written = slices.DeleteFunc(p.written, func(t writtenTable) bool { return t.firstStep > step })
	for i := range p.written {
		p.written[i].lastStep = min(p.written[i].lastStep, step)
	}

	p.forget(func(r *unlockedRead) bool { return r.ownWriteStep > step })
	p.forgetFailedAfter(step)
	for _, r := range p.reads {
		r.earlierTables = min(r.earlierTables, len(p.written))
		if r.isWrite && r.step > step { // it no longer matters what an undone write has missed
			r.earlierTables = 0
		}
		if r.lockStep > step {
			r.lostLockFirst = r.lostLockFirst || r.lockStep < r.step
			r.lockStep = 0
			r.locksOwnResult = false
		}
	}
}
