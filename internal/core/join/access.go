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
	// Names has all names and keywords, and Filter those from the first WHERE on.
	Names, Filter []string
	// AllColumns reports a * among the selected columns.
	AllColumns bool
	// Shape is the same for statements that differ only in their values, or in the number of them.
	Shape uint64
}

// Change is a write to one table. An upsert both inserts and searches.
type Change struct {
	Table string
	// Inserts reports that it can add rows.
	Inserts bool
	// Searches reports that it finds existing rows, and locks them.
	Searches bool
	// Columns are those that an UPDATE sets. It is empty if whole rows can come or go.
	Columns []string
	// Replaced are the columns whose new value does not depend on the old one, unlike n in "n = n - 1".
	Replaced []string
	// Compared are the columns that it sets only if they still have an expected value, such as a version.
	Compared []string
}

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
// sent through inbox.SQLTx. A nil Join has none.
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
