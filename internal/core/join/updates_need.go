package join

import (
	"database/sql"
	"fmt"
	"reflect"
	"slices"
	"strconv"
)

// need is what must keep the result of a read true until the commit.
type need struct {
	table string // that the read and the write have in common
	rows  bool   // locks on the rows that it has found
	turn  bool   // the table's turn, against rows that it has not found
}

// sharedTable returns a table that a read has used and a write may change, or "". It sees through views.
func (j *Join) sharedTable(r *unlockedRead, w *execution, c Change) string {
	if r.isSettled() || c.Table == j.protection.exempt {
		return ""
	}

	facts := j.factsOfRead(r)
	if c.Table == r.table {
		return facts.tables[0]
	}
	return facts.sharedTable(j.factsOf(w.tokens, c.Table))
}

// needFor returns what a write needs of an earlier read of its table. A lock of the handler's own is trusted to keep
// inserts away, as in "lock the account, sum its entries, insert one". It never spares a saved row its check.
func (j *Join) needFor(r *unlockedRead, w *execution, c Change, table string) need {
	feedsOnlyItsWrite := len(r.access.Changes) > 0 && !r.tokens.has("returning") && !r.tokens.is(0, "with")
	switch {
	case c.guarded, r.isWrite && c.Searches:
		return need{}
	case c.relative && feedsOnlyItsWrite: // the handler has seen no value, and replaces none
		return need{}
	}

	if c.Searches && r.foundNothing() && r.overwritten { // as after "find, or else create": no value was read
		return need{table: table, turn: !r.underLock}
	}
	return need{table: table, rows: c.Searches, turn: c.Inserts && !r.underLock && !j.leaveToKey(r, w, c)}
}

// leaveToKey reports whether a unique key does the job of the turn. A read that has found its row by the key can find no
// other. If it has found none, the server refuses the second of two inserts, and CheckReads repeats that run.
func (j *Join) leaveToKey(r *unlockedRead, w *execution, c Change) bool {
	if j.hasFoundItsRow(r) {
		return true
	}

	key := j.keyOf(r)
	if key == nil || !r.foundNothing() || c.ignoresDuplicates || w.statement.ResultUnused || !w.hasValues(key) {
		return false
	}
	w.record()
	r.insert = w.statement.Result
	j.protection.needsFinalCheck.Store(true)
	j.postponeFlagsOf(r)
	return true
}

func (j *Join) hasFoundItsRow(r *unlockedRead) bool { return r.result().rows == 1 && j.keyOf(r) != nil }

// keyOf returns the conditions with which a read names a whole unique key of its table, or nil.
func (j *Join) keyOf(r *unlockedRead) []equality {
	if !r.knowsKey {
		r.key = j.findKey(r)
		r.knowsKey = true
	}
	return r.key
}

func (j *Join) findKey(r *unlockedRead) []equality {
	if len(r.access.equalities) == 0 || !j.postgres() && r.tokens.isQualified(r.table) { // it may be in another database
		return nil
	}

	for _, columns := range j.factsOfRead(r).keys {
		var key []equality
		for _, column := range columns {
			if i := slices.IndexFunc(r.access.equalities, func(e equality) bool { return e.column == column }); i >= 0 {
				key = append(key, r.access.equalities[i])
			}
		}
		if len(key) == len(columns) {
			return r.resolved(key)
		}
	}
	return nil
}

// resolved returns conditions with each value as a literal, or nil if the arguments do not fit the parameters.
func (e *execution) resolved(conditions []equality) []equality {
	if !e.hasPlainArguments() {
		return nil
	}

	conditions = slices.Clone(conditions)
	for i, c := range conditions {
		if c.argument >= 0 {
			conditions[i] = equality{c.column, -1, textOfArgument(e.statement.Args[c.argument])}
		}
	}
	return conditions
}

// hasPlainArguments reports whether the arguments are just the values of the parameters, in their order. pgx also takes
// options and maps of names.
func (e *execution) hasPlainArguments() bool {
	var marks, highest int
	for i, t := range e.tokens {
		if e.tokens.is(i, "?") {
			marks++
		}
		highest = max(highest, t.parameterNumber())
	}

	isNamed := func(arg any) bool {
		_, named := arg.(sql.NamedArg)
		return named
	}
	args := e.statement.Args
	return (marks == 0 || highest == 0) && marks+highest == len(args) && !slices.ContainsFunc(args, isNamed)
}

// textOfArgument spells a number or a string as a literal would, without quotes. It calls no method of the argument.
func textOfArgument(arg any) string {
	switch v := reflect.Indirect(reflect.ValueOf(arg)); {
	case !v.IsValid():
		return "NULL"
	case v.CanInt():
		return strconv.FormatInt(v.Int(), 10)
	case v.CanUint():
		return strconv.FormatUint(v.Uint(), 10)
	case v.Kind() == reflect.String:
		return v.String()
	default:
		return fmt.Sprintf("%#v", v.Interface())
	}
}

// hasValues reports whether each value of a key is among the arguments or the literals of a statement that is being sent.
func (e *execution) hasValues(key []equality) bool {
	for _, column := range key {
		inArguments := slices.ContainsFunc(e.statement.Args, func(arg any) bool { return textOfArgument(arg) == column.literal })
		inText := slices.ContainsFunc(e.tokens, func(t token) bool { return !t.isKeywordOrName() && t.value() == column.literal })
		if !inArguments && !inText {
			return false
		}
	}
	return true
}

// ownerOfRow returns the earlier statement that has locked the row which a read names by its key, or nil.
func (j *Join) ownerOfRow(r *unlockedRead) *unlockedRead {
	for _, search := range slices.Backward(j.protection.searches) {
		showsNewestRow := search.isWrite || j.level <= sql.LevelReadCommitted // else the read sees an older snapshot
		if search.table != r.table || search.result().rows == 0 || !showsNewestRow {
			continue
		}
		if key := j.keyOf(r); key != nil && slices.Equal(key, j.keyOf(search)) {
			return search
		}
	}
	return nil
}

// readsOwnRow reports whether a statement reads a row by its key that the run has written.
func (j *Join) readsOwnRow(s *statement) bool {
	a := j.rules.Words.access(s.tokens)
	if len(s.parts) != 1 || len(a.Reads) != 1 {
		return false
	}

	e := &execution{statement: Statement{Args: s.args}, access: a, tokens: s.tokens}
	owner := j.ownerOfRow(&unlockedRead{execution: e, table: a.Reads[0]})
	return owner != nil && owner.isWrite
}
