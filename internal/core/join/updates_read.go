package join

import (
	"database/sql"
	"reflect"
	"slices"
)

// unlockedRead is one table of a statement whose result the run may rely on, although no lock protects it.
type unlockedRead struct {
	statement Statement
	text      *parsedText
	access    *Access
	table     string

	// isWrite reports that the statement is an UPDATE or DELETE, and its result the number of rows that it has found.
	isWrite bool
	// underLock reports that the handler had locked something else, or had updated the table.
	underLock bool
	// sawOwnWrites reports that the run had written the table before, and overwritten that it has done so since. The
	// result of a second execution can then differ without any other transaction.
	sawOwnWrites, overwritten bool
	// needsRows reports that a write has relied on the rows that it has found.
	needsRows bool

	// step is that of the read. turnStep and lockStep are those of the turn and the row locks that keep it true, or 0.
	step, turnStep, lockStep int
}

// newRead also asks the sender of s to record the result.
func newRead(s *Statement, text *parsedText, a *Access, table string) *unlockedRead {
	if s.Result == nil {
		s.Result = new(Result)
	}

	r := &unlockedRead{statement: *s, text: text, access: a, table: table}
	r.statement.Args = make([]any, len(s.Args))
	for i, arg := range s.Args {
		r.statement.Args[i] = copyOf(arg)
	}
	return r
}

// copyOf returns a shallow copy of an argument, because the handler may reuse a variable, a slice or a map for its next
// statement.
func copyOf(arg any) any {
	if named, ok := arg.(sql.NamedArg); ok {
		return sql.Named(named.Name, copyOf(named.Value))
	}

	v := reflect.ValueOf(arg)
	switch kind := v.Kind(); {
	case kind == reflect.Pointer && !v.IsNil():
		pointer := reflect.New(v.Type().Elem())
		pointer.Elem().Set(v.Elem())
		return pointer.Convert(v.Type()).Interface()
	case kind == reflect.Slice && !v.IsNil():
		return reflect.AppendSlice(reflect.MakeSlice(v.Type(), 0, v.Len()), v).Interface()
	case kind == reflect.Map && !v.IsNil():
		entries := reflect.MakeMapWithSize(v.Type(), v.Len())
		for key, value := range v.Seq2() {
			entries.SetMapIndex(key, value)
		}
		return entries.Interface()
	}
	return arg
}

// need is what must keep the result of a read true until the commit.
type need struct {
	rows bool // locks on the rows that it has found
	turn bool // the table's turn, against rows that it has not found
}

func (n need) any() bool { return n.rows || n.turn }

// needFor returns what a write needs of an earlier read. A lock on something else is trusted to keep other runs away, as
// in "lock the account, then sum its entries", unless the write replaces a column that was read.
func (r *unlockedRead) needFor(c Change) need {
	switch {
	case c.Table != r.table, r.isSettledBy(c):
		return need{}
	case r.isWrite:
		return need{turn: c.Inserts && !c.Searches}
	case !r.sees(c), r.underLock && !r.selects(c.Replaced):
		return need{}
	}
	return need{rows: c.Searches, turn: c.Inserts}
}

// isSettledBy reports whether the read needs no protection from a write to its table on. An UPDATE that has found rows
// holds their locks. A write that compares a version fails by itself if the read is stale; a column by which the read
// has found its row is only a key.
func (r *unlockedRead) isSettledBy(c Change) bool {
	if r.isWrite {
		return r.statement.Result.get().rows > 0
	}
	return slices.ContainsFunc(c.Compared, func(column string) bool { return !slices.Contains(r.access.Filter, column) })
}

// isDone reports whether the run holds the rows that the statement has found, and has written them.
func (r *unlockedRead) isDone() bool {
	if r.isWrite {
		return r.statement.Result.get().rows > 0
	}
	return r.lockStep != 0 && r.overwritten
}

// sees reports whether a write can change the result of the read.
func (r *unlockedRead) sees(c Change) bool {
	return r.access.Touches(c.Table) && (len(c.Columns) == 0 || r.selects(c.Columns))
}

func (r *unlockedRead) selects(columns []string) bool {
	return slices.ContainsFunc(columns, func(column string) bool {
		return r.access.AllColumns || slices.Contains(r.access.Names, column)
	})
}

// foundNothing reports whether the read has no row that could be locked.
func (r *unlockedRead) foundNothing() bool {
	d := r.statement.Result.get()
	return d.complete && d.rows == 0
}

// lockFirst returns the precaution of locking the rows before this statement reads them.
func (r *unlockedRead) lockFirst() precaution {
	return precaution{table: r.table, read: r.access.Shape}
}
