package contention

import (
	"slices"

	"github.com/sekali-mq/sekali/internal/core/join"
)

// pattern is what some runs of a consumer do, without their values.
type pattern struct {
	Run

	reads   []read   // that the run relies on, although no lock protects them
	changes []change // all of its writes
}

// read is one table of a statement.
type read struct {
	*join.Access

	table string
}

// change is one write of a statement.
type change struct {
	join.Change

	by *join.Access
	// guarded reports that it compares what the run has read, so it fails if that is out of date.
	guarded bool
}

func newPattern(run Run) *pattern {
	p := &pattern{Run: run}
	locked, underLock := map[string]bool{}, false
	for i, a := range run.Accesses {
		underLock = underLock || a.Locks
		for _, table := range a.Reads {
			r := read{a, table}
			if locked[table] = locked[table] || a.Locks; !locked[table] && r.exposed(run.Accesses[i:], underLock) {
				p.reads = append(p.reads, r)
			}
		}

		for _, c := range a.Changes {
			guarded := slices.ContainsFunc(run.Accesses[:i], func(earlier *join.Access) bool {
				return slices.Contains(earlier.Reads, c.Table) && read{earlier, c.Table}.guardedBy(c)
			})
			p.changes = append(p.changes, change{c, a, guarded})

			// An UPDATE that finds no row locks none, so "update, or else insert" is a read without a lock.
			if c.Searches && !c.Inserts && !underLock && !locked[c.Table] && insertsInto(run.Accesses[i+1:], c.Table) {
				p.reads = append(p.reads, read{a, c.Table})
			}
			locked[c.Table] = locked[c.Table] || c.Searches
		}
	}
	return p
}

func insertsInto(accesses []*join.Access, table string) bool {
	return slices.ContainsFunc(accesses, func(a *join.Access) bool {
		return slices.ContainsFunc(a.Changes, func(c join.Change) bool { return c.Table == table && c.Inserts && !c.Searches })
	})
}

// exposed reports whether the rest of a run relies on r. A lock on something else is trusted to keep other runs away,
// as in "lock the account, then sum its entries", unless the run writes back a column of r.
func (r read) exposed(rest []*join.Access, underLock bool) bool {
	writesBack := false
	for _, a := range rest {
		if a.Locks && slices.Contains(a.Reads, r.table) { // the run reads it again, properly
			return false
		}
		for _, c := range a.Changes {
			if c.Table != r.table {
				continue
			}
			if r.guardedBy(c) {
				return false
			}
			if writesBack = writesBack || r.selects(c.Replaced); writesBack {
				return true
			}
		}
	}
	return !underLock
}

// guardedBy reports whether c compares a version. A column by which r has found its row is only a key.
func (r read) guardedBy(c join.Change) bool {
	return slices.ContainsFunc(c.Compared, func(column string) bool { return !slices.Contains(r.Filter, column) })
}

func (r read) selects(columns []string) bool {
	return slices.ContainsFunc(columns, func(column string) bool { return r.AllColumns || slices.Contains(r.Names, column) })
}

// sees reports whether c can change the result of r.
func (r read) sees(c change) bool {
	return c.Table == r.table && (len(c.Columns) == 0 || r.selects(c.Columns))
}

// races returns the reads of p that a run of other can make stale. A stale read alone does no harm: p could have run
// first. So races also needs a reason why p cannot have run first.
func (p *pattern) races(other *pattern) (all []Race) {
	harmful := false
	for _, r := range p.reads {
		at := slices.IndexFunc(other.changes, func(c change) bool { return !c.guarded && r.sees(c) })
		if at < 0 {
			continue
		}

		// Of two such reads, one can come before the other run's commit, and one after it.
		harmful = harmful || slices.ContainsFunc(p.changes, func(c change) bool { return len(all) > 0 || other.dependsOn(c, r.table) })
		all = append(all, Race{Table: r.table, Read: r.Text, Write: other.changes[at].by.Text})
	}

	if !harmful {
		return nil
	}
	return all
}

// dependsOn reports whether the order of p and c matters. contested is the table that the run of c has read.
func (p *pattern) dependsOn(c change, contested string) bool {
	return slices.ContainsFunc(p.Accesses, func(a *join.Access) bool {
		return slices.Contains(a.Reads, c.Table) && read{a, c.Table}.sees(c)
	}) || slices.ContainsFunc(p.changes, func(own change) bool {
		return own.Table == c.Table && (own.Searches || c.Inserts && c.Table == contested)
	})
}
