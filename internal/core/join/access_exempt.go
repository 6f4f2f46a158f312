package join

import (
	"slices"
	"strconv"
	"strings"
)

// The text of a statement may only exempt it from a check, or make its check cheaper. So each function in this file
// accepts one exact form, and answers no to every other, however harmless.

// isOnOneTable reports whether a SELECT, UPDATE or DELETE has one table, and a condition that conditions can split.
func (ts tokens) isOnOneTable() bool {
	searches := ts.is(0, "select") || ts.is(0, "update") || ts.is(0, "delete")
	if !searches || len(ts) >= manyTokens {
		return false
	}
	return len(ts.relationsAt()) == 1 && !ts[1:].has("select") && !ts.has("case") && !ts.has("between")
}

// conditions returns the indexes at which the operands of AND in the WHERE clause begin and end. A row fulfils them all.
func (ts tokens) conditions() [][2]int {
	where := ts.outer(0, "where")
	return ts.operands(where+1, ts.outer(where, "group", "order", "limit", "returning", "for", "lock"))
}

func (ts tokens) operands(begin, end int) (all [][2]int) {
	if ts[:end].outer(begin, "or", "xor", "|") < end {
		return nil
	}

	for begin < end {
		and := ts[:end].outer(begin, "and")
		if ts.is(begin, "(") && ts.closing(begin) == and-1 {
			all = append(all, ts.operands(begin+1, and-1)...)
		} else {
			all = append(all, [2]int{begin, and})
		}
		begin = and + 1
	}
	return all
}

// column returns the name of the column with which ts begins, or "", and the tokens after it.
func (ts tokens) column() (name string, rest tokens) {
	last := ts.lastOfPath(0)
	if !ts.at(last).isKeywordOrName() {
		return "", nil
	}
	return ts[last].text, ts[last+1:]
}

// isValue reports whether ts is one literal or parameter, with or without a cast.
func (ts tokens) isValue() bool {
	if len(ts) == 4 && ts.is(1, ":", ":") {
		ts = ts[:1]
	}
	return len(ts) == 1 && (ts[0].kind == literal || ts.is(0, "?") || ts[0].kind == word && ts[0].text[0] <= '9')
}

// equality is the condition "column = value".
type equality struct {
	column string
	// argument is the index of the value among the statement's arguments. If it is -1, the text has the value as literal.
	argument int
	literal  string
}

func (ts tokens) equalities() (all []equality) {
	for _, bounds := range ts.conditions() {
		name, rest := ts[bounds[0]:bounds[1]].column()
		if !rest.is(0, "=") || !rest[1:].isValue() {
			continue
		}

		at := bounds[1] - len(rest) + 1
		all = append(all, equality{strings.Clone(name), ts.argumentAt(at), strings.Clone(ts[at].value())})
	}
	return all
}

// value returns a number, or a string without its quotes.
func (t token) value() string { return strings.Trim(t.spelling, "'") }

// argumentAt returns the index of the argument that the parameter at i stands for, or -1 if there is no parameter.
func (ts tokens) argumentAt(i int) int {
	if !ts.is(i, "?") {
		return ts[i].parameterNumber() - 1
	}

	earlier := 0
	for k := range i {
		if ts.is(k, "?") {
			earlier++
		}
	}
	return earlier
}

// parameterNumber returns 2 for $2, and 0 for a token that is no such parameter.
func (t token) parameterNumber() int {
	digits, found := strings.CutPrefix(t.text, "$")
	if t.kind != word || !found {
		return 0
	}
	number, _ := strconv.Atoi(digits)
	return number
}

// updateForm reads an UPDATE that isOnOneTable. It is relative if each assignment is "c = c + value" or "c = c - value".
// It is guarded in two forms, which change no row if another transaction has changed what the handler relies on:
//
//	SET n = ?, version = version + 1 WHERE id = ? AND version = ?
//	SET n = n - ? WHERE id = ? AND n >= ?
func (ts tokens) updateForm() (relative, guarded bool) {
	set := ts.outer(0, "set")
	if set == len(ts) {
		return false, false
	}

	isCompared := func(column string) bool {
		return slices.ContainsFunc(ts.equalities(), func(e equality) bool { return e.column == column })
	}
	isTested := func(column string) bool {
		return slices.ContainsFunc(ts.conditions(), func(bounds [2]int) bool {
			return slices.ContainsFunc(ts[bounds[0]:bounds[1]], func(t token) bool { return t.isName() && t.text == column })
		})
	}

	relative = true
	var checksVersion, checksBound bool
	for _, assignment := range ts[set+1 : ts.outer(set, "where", "returning")].split(",") {
		column, step := assignment.step()
		if step == nil {
			relative = false
			continue
		}
		checksVersion = checksVersion || step.is(0, "+", "1") && isCompared(column)
		checksBound = checksBound || isTested(column)
	}
	return relative, checksVersion || relative && checksBound
}

// step returns "c" and "+ value" for the assignment "c = c + value", and the same with a minus. It is nil for all others.
func (ts tokens) step() (column string, step tokens) {
	column, rest := ts.column()
	if !rest.is(0, "=") {
		return "", nil
	}

	old, step := rest[1:].column()
	hasSign := step.is(0, "+") || step.is(0, "-")
	if old != column || !hasSign || !step[1:].isValue() {
		return "", nil
	}
	return column, step
}

// isLockingClause reports whether a clause begins at i that keeps other transactions from updating the selected rows.
func (ts tokens) isLockingClause(i int) bool {
	return ts.is(i, "for", "update") || ts.is(i, "for", "no", "key") || ts.is(i, "for", "share") ||
		ts.is(i, "lock", "in", "share", "mode")
}

// locksRowsOf reports whether a table occurs once, in a SELECT whose locking clause covers it.
func (ts tokens) locksRowsOf(table string) bool {
	mentions := ts.mentions(table)
	if len(mentions) != 1 {
		return false
	}

	clause := ts.outer(ts.fromBefore(mentions[0])+1, "for", "lock", "union", "intersect", "except", ")")
	if !ts.isLockingClause(clause) {
		return false
	}

	rest := ts[clause:ts.outer(clause, ")")]
	alias := ts.aliasOf(mentions[0])
	return !rest.has("of") || slices.ContainsFunc(rest, func(t token) bool { return t.text == alias.text })
}
