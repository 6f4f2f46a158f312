package join

import (
	"cmp"
	"context"
	"database/sql"
	"slices"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// On a plain pool, a write is visible before the next read. If the handlers of "paid" and "reserved" each insert their
// row and then look for the other's, at least one of them finds it. In two transactions, both can miss it.
//
// So a late read, which is one after a write, must stay true until the commit against all runs that also write and then
// read. Each table has two flags for that, which exclude each other but not themselves. A late read needs the reader's
// flag of its table, and the writer's flag of each table that the run has written. Runs that all insert an order and
// read a price therefore commit side by side, while the two handlers above, or a ring of three, commit one by one.
//
// A run tries to take the flags before the read, without waiting. If they are not free, it waits briefly for them before
// its commit, reads again and compares. After a difference or a timeout, the next run takes them before its first statement.
//
// A read by a unique key needs no flags once the run holds its row.

func (l tableLock) opposite() tableLock {
	if l.kind == writerFlag {
		return tableLock{l.table, readerFlag}
	}
	return tableLock{l.table, writerFlag}
}

// sortedLocks returns locks without repetitions, in the order in which all runs wait for them.
func sortedLocks(locks []tableLock) []tableLock {
	slices.SortFunc(locks, func(a, b tableLock) int { return cmp.Or(cmp.Compare(a.table, b.table), cmp.Compare(a.kind, b.kind)) })
	return slices.Compact(locks)
}

// flagsOf returns the flags that a read needs. InTx needs none: a transaction on a plain pool hides its writes, too.
func (j *Join) flagsOf(r *unlockedRead) (flags []tableLock) {
	if r.earlierTables == 0 || !j.tx.Repeatable || r.isSettled() {
		return nil
	}

	add := func(facts *tableFacts, kind lockKind) {
		for _, table := range facts.tables {
			if !facts.isTemporary {
				flags = append(flags, tableLock{table, kind})
			}
		}
	}
	for _, written := range j.protection.written[:r.earlierTables] {
		add(j.factsOf(written.tokens, written.name), writerFlag)
	}
	if len(flags) == 0 || j.factsOfRead(r).isTemporary {
		return nil
	}
	add(r.facts, readerFlag)
	return flags
}

// missingFlags returns the flags of some reads that the run does not hold.
func (j *Join) missingFlags(reads []*unlockedRead) (missing []tableLock) {
	for _, r := range reads {
		missing = append(missing, j.flagsOf(r)...)
	}
	return slices.DeleteFunc(sortedLocks(missing), func(l tableLock) bool { return j.protection.tableLocks[l] != 0 })
}

// wouldHoldBoth reports whether the run would hold both flags of a table with these. It then excludes its own handler.
func (p *protection) wouldHoldBoth(flags []tableLock) bool {
	return slices.ContainsFunc(flags, func(l tableLock) bool {
		return p.tableLocks[l.opposite()] != 0 || slices.Contains(flags, l.opposite())
	})
}

// flagEarly tries to take the flags of a statement's reads. It leaves to the end those with which the handler's runs
// would wait for each other, and those that the statement may turn out not to need.
func (j *Join) flagEarly(reads []*unlockedRead) error {
	p := &j.protection
	isSearch := func(r *unlockedRead) bool { return r.isWrite }
	if i := slices.IndexFunc(reads, isSearch); i >= 0 { // a search needs flags only if it finds no row
		reads = reads[:i]
	}
	if len(reads) == 0 || len(p.written) == 0 || j.level > sql.LevelReadCommitted && !j.postgres() {
		return nil
	}

	missing := j.missingFlags(reads)
	if len(missing) == 0 {
		return nil
	}
	if j.level == sql.LevelRepeatableRead {
		return j.secureSnapshot("a repository reads after another one has written")
	}

	first := reads[0]
	locksItsRow := len(first.access.lockedReads) > 0 && j.keyOf(first) != nil
	if locksItsRow || p.wouldHoldBoth(missing) || p.precautions.has(first.postponement()) {
		for _, r := range reads {
			r.flagsPostponed = true
		}
		return nil
	}
	_, err := j.tryFlags(missing, first.facts)
	return j.Refuse(err)
}

// postponeFlagsOf follows the lock or the insert of the row that a read has named by its key. The next runs then take no
// flags before that read. The reader's flag would exclude them from the writer's flag, which their later reads need.
func (j *Join) postponeFlagsOf(r *unlockedRead) {
	if r.earlierTables == 0 || !j.tx.Repeatable || j.keyOf(r) == nil {
		return
	}
	j.learn(r.postponement(), longMemory)
	j.protection.flaggedInVain = j.protection.flaggedInVain || !r.flagsPostponed
}

// mayMissWrites reports whether a late read still needs a check.
func (j *Join) mayMissWrites(r *unlockedRead) bool {
	if r.earlierTables == 0 || j.level > sql.LevelReadCommitted || r.isSettled() {
		return false
	}
	if r.locksOwnResult && j.hasFoundItsRow(r) {
		return false
	}
	return slices.ContainsFunc(j.flagsOf(r), func(l tableLock) bool {
		taken := j.protection.tableLocks[l]
		return taken == 0 || taken > r.trueAt
	})
}

// checkLateReads makes sure that reads have missed no write of another run, and will miss none. mode is for row locks.
func (j *Join) checkLateReads(ctx context.Context, reads []*unlockedRead, mode lockMode) error {
	var doubted []*unlockedRead
	for _, r := range reads {
		if !j.mayMissWrites(r) {
			continue
		}
		locked, err := j.lockFoundRow(ctx, r, mode)
		if err != nil {
			return err
		}
		if !locked {
			doubted = append(doubted, r)
		}
	}
	if len(doubted) == 0 {
		return j.failed
	}

	if i := slices.IndexFunc(doubted, func(r *unlockedRead) bool { return !j.canRepeat(r) }); i >= 0 {
		return j.repeatWithFlags(doubted[i], nil)
	}
	if taken, err := j.takeFlagsBriefly(j.missingFlags(doubted), doubted[0].facts); !taken {
		return j.repeatWithFlags(doubted[0], err)
	}

	for _, r := range doubted {
		if !j.mayMissWrites(r) { // another table of its statement was checked
			continue
		}
		now, err := j.readAgain(ctx, r)
		if err != nil || !r.confirm(now, &j.protection) {
			return j.repeatWithFlags(r, err)
		}
	}
	return nil
}

// lockFoundRow checks a read that has found its row by a key. If no other transaction holds the row, none has written
// it, so runs that read back different rows need not take turns.
func (j *Join) lockFoundRow(ctx context.Context, r *unlockedRead, mode lockMode) (locked bool, err error) {
	if !j.hasFoundItsRow(r) || !j.mayAcceptClause(r) {
		return false, nil
	}

	mode.noWait = true
	now, accepted, err := j.sendWithClause(ctx, r, mode)
	if err != nil || accepted && !r.confirm(now, &j.protection) {
		return false, j.repeatWithFlags(r, err)
	}
	return accepted, nil
}

// repeatWithFlags ends a run whose late read may be wrong. cause is the error of its check, or nil.
func (j *Join) repeatWithFlags(r *unlockedRead, cause error) error {
	p := &j.protection
	if cause != nil && j.rules.Class(cause) == driver.Down {
		return j.Refuse(cause)
	}

	// The next run of a handler that has learned to postpone a flag may well get the others at once.
	if !p.flaggedInVain || cause != nil && !sqldb.IsLocked(cause) {
		for _, late := range p.reads {
			for _, flag := range j.flagsOf(late) {
				p.precautions.add(precaution{lock: flag})
				if r.flagsPostponed || r.isWrite { // otherwise the next message will probably find them free
					j.learn(precaution{lock: flag}, conflictMemory)
				}
			}
		}
	}
	return j.repeat(r, "another transaction may have changed the result of")
}
