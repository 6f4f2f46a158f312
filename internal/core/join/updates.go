package join

import (
	"context"
	"database/sql"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// A handler that reads a row without a lock, and then saves it, overwrites what another transaction has committed in
// between. One that counts rows and then inserts can exceed its limit in the same way. The files updates*.go prevent
// both at READ COMMITTED, and cost other handlers no round trip:
//
//  1. A run keeps a digest of each unlocked read (this file).
//  2. When a write shows that it relies on such a read (updates_read.go), the run reads again and compares
//     (updates_check.go). Before an UPDATE or DELETE, the second read locks the rows. Rows that do not exist cannot be
//     locked, so before an INSERT the run takes the table's turn: a lock that only such runs take (updates_lock.go).
//  3. If the digests differ, the run is repeated with precautions, which the handler's next runs also take for a while
//     (updates_memory.go). The first precaution is the table's turn. If the read is stale even so, because another
//     writer takes no turn, the next run locks the rows before it reads them.
//
// ADR 26 has the reasons.

// protection is what one run knows about its reads and its locks.
type protection struct {
	// exempt is the table of claims, whose primary key protects it.
	exempt string
	// handler is set by the first statement that uses a table.
	handler handlerID
	begun   bool
	// precautions apply to this run, and to the next run of its attempt.
	precautions Precautions

	reads  []*unlockedRead
	tables []tableUse
	// underLock reports that the handler has taken a lock of its own.
	underLock bool
	// holdsLocks reports that another transaction can be waiting for this one.
	holdsLocks bool
	// checked has the tables in which a locking read of ours has locked rows.
	checked []string

	// A rollback to a savepoint releases the later locks, so each lock and each savepoint has a number: its step.
	step       int
	turns      map[string]int // by table
	savepoints map[string]int // by name
}

// tableUse is what a run has done with a table.
type tableUse struct {
	name     string
	locked   bool // by a locking read of the handler
	updated  bool
	inserted bool
	// relied reports that a write has relied on an unlocked read. The run may be a loop over rows, so its UPDATE says
	// nothing about the row that it reads next.
	relied bool
}

// use returns an entry of p.tables, which is valid until the next call.
func (p *protection) use(table string) *tableUse {
	for i := range p.tables {
		if p.tables[i].name == table {
			return &p.tables[i]
		}
	}
	p.tables = append(p.tables, tableUse{name: table})
	return &p.tables[len(p.tables)-1]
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

	var searches []*unlockedRead
	for i := range batch {
		s := &batch[i]
		text := j.rules.Words.parsed(s.SQL)
		for _, a := range text.accesses {
			if err := j.takePrecautions(a); err != nil {
				return err
			}
			if err := j.beforeReads(ctx, s, text, a); err != nil {
				return err
			}
			searches = append(searches, j.searchesOf(s, text, a)...)
			if err := j.beforeWrites(ctx, a); err != nil {
				return err
			}
		}
	}

	// An INSERT of the same batch cannot depend on whether an UPDATE has found a row.
	for _, r := range searches {
		j.protection.keep(r)
	}
	return nil
}

// beforeReads records the unlocked reads of a statement.
func (j *Join) beforeReads(ctx context.Context, s *Statement, text *parsedText, a *Access) error {
	p := &j.protection
	if a.Locks {
		p.underLock = true
		p.holdsLocks = true
		for _, table := range a.Reads {
			p.use(table).locked = true
			p.forget(func(r *unlockedRead) bool { return r.table == table }) // the handler reads it again, properly
		}
		return nil
	}

	if text.statement.tokens.is(0, "copy") { // FROM STDIN names no table
		return nil
	}

	for _, table := range a.Reads {
		use := *p.use(table)
		if use.locked || table == p.exempt {
			continue
		}

		r := newRead(s, text, a, table)
		r.underLock = p.underLock || use.updated && !use.relied
		if err := j.beforeRead(ctx, r, use); err != nil {
			return err
		}
		p.keep(r)
		p.holdsLocks = p.holdsLocks || j.level == sql.LevelSerializable // InnoDB locks plain reads
	}
	return nil
}

// beforeRead takes the locks that a read is known to need.
func (j *Join) beforeRead(ctx context.Context, r *unlockedRead, use tableUse) error {
	p := &j.protection

	// "Insert, and then count" and "INSERT ... SELECT max(n) + 1" have no later write at which to check the read.
	followsInsert := use.inserted && !r.underLock
	feedsOwnWrite := slices.ContainsFunc(r.access.Changes, func(c Change) bool { return r.needFor(c).any() })
	if followsInsert || feedsOwnWrite {
		if err := j.requireTurn(r); err != nil {
			return err
		}
	}
	r.turnStep = p.turns[r.table]

	if p.precautions.has(r.lockFirst()) {
		return j.lockBeforeRead(ctx, r)
	}
	return nil
}

// searchesOf returns the UPDATE or DELETE of a statement as a read. If it finds no row it locks none, so "update, or
// else insert" relies on a read without a lock.
func (j *Join) searchesOf(s *Statement, text *parsedText, a *Access) (searches []*unlockedRead) {
	p := &j.protection
	if p.underLock || s.ResultUnused {
		return nil
	}

	for _, c := range a.Changes {
		if c.Searches && !c.Inserts && c.Table != p.exempt {
			r := newRead(s, text, a, c.Table)
			r.isWrite = true
			r.turnStep = p.turns[c.Table]
			searches = append(searches, r)
		}
	}
	return searches
}

// beforeWrites makes sure that the reads on which a statement relies are still true, and stay so.
func (j *Join) beforeWrites(ctx context.Context, a *Access) error {
	p := &j.protection
	for _, c := range a.Changes {
		p.forget(func(r *unlockedRead) bool { return r.table == c.Table && r.isSettledBy(c) })
		for _, r := range p.reads {
			if err := j.secure(ctx, r, r.needFor(c)); err != nil {
				return err
			}
		}
	}

	for _, c := range a.Changes {
		for _, r := range p.reads {
			r.overwritten = r.overwritten || r.sees(c)
		}
		use := p.use(c.Table)
		use.updated = use.updated || c.Searches
		use.inserted = use.inserted || c.Inserts && !c.Searches
		p.holdsLocks = true
	}
	return nil
}

// mostReads limits the reads that a run can check. It bounds the memory of a job that reads millions of rows singly.
const mostReads = 4096

// keep records a read. It drops the earlier executions of its statement that need no further check, so that a loop that
// reads and saves does not grow.
func (p *protection) keep(r *unlockedRead) {
	sameStatement := func(earlier *unlockedRead) bool {
		return earlier.table == r.table && earlier.access.Shape == r.access.Shape && earlier.isWrite == r.isWrite
	}
	if len(p.reads) >= mostReads {
		r.statement.Result = nil // it stands for all further executions, and cannot be compared
		if slices.ContainsFunc(p.reads[mostReads:], sameStatement) {
			return
		}
	} else {
		p.forget(func(earlier *unlockedRead) bool { return sameStatement(earlier) && earlier.isDone() })
	}

	r.step = p.nextStep()
	use := p.use(r.table)
	r.sawOwnWrites = !r.isWrite && (use.updated || use.inserted)
	p.reads = append(p.reads, r)
}

func (p *protection) forget(which func(*unlockedRead) bool) {
	p.reads = slices.DeleteFunc(p.reads, which)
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

// undoAfter forgets the locks that were taken after a step. The handler can still use what it has read since, so the
// reads stay, except those that may have seen the writes that are rolled back.
func (p *protection) undoAfter(step int) {
	for table, taken := range p.turns {
		if taken > step {
			delete(p.turns, table)
		}
	}

	p.forget(func(r *unlockedRead) bool { return r.step > step && r.sawOwnWrites })
	for _, r := range p.reads {
		if r.turnStep > step {
			r.turnStep = 0
		}
		if r.lockStep > step {
			r.lockStep = 0
		}
	}
}
