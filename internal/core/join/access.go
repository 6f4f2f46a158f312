package join

import (
	"slices"
)

// Access is what the text of one of the user's statements shows about its tables. Names are in lower case, without
// their schema. What a view, a function or a trigger does is not in it. An Access is shared, so it must not be changed.
type Access struct {
	// Text is the statement for logs: shortened, and without its values.
	Text string
	// Reads has the tables after FROM, JOIN and LOCK, and a few names that are no tables.
	Reads []string
	// Changes has its writes.
	Changes []Change
	// Locks reports FOR UPDATE, FOR SHARE, LOCK TABLE or an advisory lock.
	Locks bool
	// Shape is the same for statements that differ only in their values, or in the number of them.
	Shape uint64

	// lockedReads has the Reads that a locking clause of the statement covers.
	lockedReads []string
	// equalities are conditions that each row fulfils which a statement on one table finds.
	equalities []equality
}

// Change is a write to one table. An upsert both inserts and searches.
type Change struct {
	// Table is anyTable for a call of a procedure.
	Table string
	// Inserts reports that it can add rows.
	Inserts bool
	// Searches reports that it finds existing rows, and locks them.
	Searches bool

	// ignoresDuplicates reports an INSERT that succeeds if its key exists.
	ignoresDuplicates bool
	// relative reports an UPDATE that only adds to columns or subtracts from them, and guarded one that checks its own
	// premise. See tokens.updateForm.
	relative, guarded bool
}

// anyTable stands for the tables that the text of a statement, or the catalog, does not show.
const anyTable = "*"

// Touches reports whether the statement reads or writes a table.
func (a *Access) Touches(table string) bool {
	return slices.Contains(a.Reads, table) || slices.ContainsFunc(a.Changes, func(c Change) bool { return c.Table == table })
}

// mostAccesses limits the statements that are recorded for a run.
const mostAccesses = 256

// observe records the statements of the user. The caller holds the lock.
func (j *Join) observe(query string) {
	for _, a := range j.rules.Words.Accesses(query) {
		known := slices.ContainsFunc(j.accesses, func(other *Access) bool { return other.Shape == a.Shape })
		if !known && len(j.accesses) < mostAccesses {
			j.accessMu.Lock()
			j.accesses = append(j.accesses, a)
			j.accessMu.Unlock()
		}
	}
}

// Accesses returns the statements that the user has sent so far, each once, in their order. It lacks statements
// sent through inbox.UncheckedTx. A nil Join has none.
func (j *Join) Accesses() []*Access {
	if j == nil {
		return nil
	}

	j.accessMu.Lock()
	defer j.accessMu.Unlock()
	return j.accesses
}

// Accesses reads a text. It leaves out the statements that use no table and take no lock.
func (w *Words) Accesses(query string) []*Access { return w.parsed(query).accesses }
