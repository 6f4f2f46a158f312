package join

import (
	"slices"
	"strconv"
	"strings"
)

// This file spells the locking reads of updates_rows.go. Each is made of parts of one of the user's statements, and the
// server may refuse it, see offer.

// rowLock is a SELECT that locks rows, or for sourceRows reads them. Its text is "" if a statement has no form from which to make it.
type rowLock struct {
	text string
	args []any
	key  offerKey
}

// lockingText returns a read with a locking clause.
func (j *Join) lockingText(r *unlockedRead, mode lockMode) string {
	ts := r.tokens
	text := strings.TrimRight(r.statement.SQL, "; \t\r\n")
	if len(ts) < manyTokens { // so the last token is known, and a comment after it can go
		last := ts[len(ts)-1]
		text = text[:last.at+len(last.spelling)]
	}

	text += "\n" + j.lockingClause(r, ts.mentions(r.table)[0], mode.shared)
	if mode.noWait {
		text += " NOWAIT"
	}
	return text
}

// lockingClause returns the clause for the relation of a read that begins at an index. It names the relation, so that it
// locks no joined table. MariaDB cannot do that.
func (j *Join) lockingClause(r *unlockedRead, relation int, shared bool) string {
	of := " OF " + r.tokens.aliasOf(relation).spelling
	switch isMariaDB := j.factsOfRead(r).isMariaDB; {
	case isMariaDB && shared:
		return "LOCK IN SHARE MODE"
	case isMariaDB:
		return j.forUpdate()
	case shared:
		return "FOR SHARE" + of
	}
	return j.forUpdate() + of
}

// forUpdate returns the clause that locks as an UPDATE does. On PostgreSQL, foreign keys to the rows can still be inserted.
func (j *Join) forUpdate() string {
	if j.postgres() {
		return "FOR NO KEY UPDATE"
	}
	return "FOR UPDATE"
}

// isInOutermostFrom reports whether a table occurs only once, and where a locking clause at the end of ts reaches it.
func (ts tokens) isInOutermostFrom(table string) bool {
	mentions := ts.mentions(table)
	if len(mentions) != 1 || ts.outer(0, "union", "intersect", "except") < len(ts) {
		return false
	}
	return ts.fromBefore(mentions[0]) == ts.outer(0, "from")
}

// aggregates reports whether a row of the result can stand for any number of stored rows, also for none.
func (ts tokens) aggregates() bool {
	for i := 0; i < len(ts); i++ {
		switch {
		case ts.is(i, "(", "select"):
			i = ts.closing(i)
		case ts.is(i+1, "(") && aggregateFunctions[ts[i].text], ts.is(i, "group", "by"), ts.is(i, "select", "distinct"):
			return true
		}
	}
	return false
}

var (
	aggregateFunctions = setOf(`count sum min max avg`)
	// beforeList has the keywords before a parenthesis that is no call, and no test for missing rows.
	beforeList = setOf(`select from join on using where and or in as`)
)

// listsRows reports whether the result of a query has the rows under it and no others, as with joins and DISTINCT.
func (ts tokens) listsRows() bool {
	for i, t := range ts {
		isCall := t.isName() && ts.is(i+1, "(") && !beforeList[t.text]
		if isCall || ts.is(i, "not", "in") || t.kind == word && slices.Contains([]string{"group", "limit", "fetch", "except"}, t.text) {
			return false
		}
	}
	return ts.is(0, "select") || ts.is(0, "with")
}

// writeLock accepts "UPDATE table SET ... WHERE ...", "DELETE FROM table WHERE ..." and "SELECT ... FROM table WHERE ...
// FOR UPDATE", if the condition alone decides which rows they find.
func (j *Join) writeLock(w *execution) rowLock {
	ts := w.tokens
	if w.statement.Result == nil || len(ts) >= manyTokens || len(w.access.Changes) > 1 {
		return rowLock{}
	}

	where := ts.outer(0, "where")
	end := ts.outer(min(where, len(ts)-1), "returning", "for", "lock")
	where = min(where, end)

	var table string
	var target [2]int
	switch set := ts.outer(0, "set"); {
	case ts.is(0, "update") && len(w.access.Changes) == 1 && ts.outer(set, "from") >= where:
		table = w.access.Changes[0].Table
		target = [2]int{1, set}
	case ts.is(0, "delete", "from") && len(w.access.Changes) == 1 && ts.outer(0, "using") >= where:
		table = w.access.Changes[0].Table
		target = [2]int{2, where}
	case ts.is(0, "select") && len(w.access.Reads) == 1 && where < end && !ts.has("skip", "locked"):
		table = w.access.Reads[0]
		target = [2]int{ts.outer(0, "from") + 1, where}
	default:
		return rowLock{}
	}

	condition := ts[where:end]
	isUnclear := condition.has("select") || ts.has("limit") || condition.has("current", "of")
	isView := j.factsOf(ts, table).isView && !j.postgres() // InnoDB locks nothing behind a materialized subquery
	if isUnclear || isView || target[0] >= target[1] {
		return rowLock{}
	}
	return j.spell(w, w.offerKey("write", table), "1", j.forUpdate(), target, [2]int{where, end})
}

// sourceLocks returns a lock for each place at which a read names its table. It returns none unless it has one for each.
func (j *Join) sourceLocks(r *unlockedRead) (locks []rowLock) {
	for n, relation := range r.tokens.mentions(r.table) {
		l := j.spellSource(r, relation, "source "+strconv.Itoa(n), "1", j.lockingClause(r, relation, false))
		if l.text == "" {
			return nil
		}
		locks = append(locks, l)
	}
	return locks
}

// sourceRows returns a query without a lock for the whole rows that sourceLocks would lock, if a read names its table once.
func (j *Join) sourceRows(r *unlockedRead) rowLock {
	mentions := r.tokens.mentions(r.table)
	if len(mentions) != 1 {
		return rowLock{}
	}
	return j.spellSource(r, mentions[0], "rows", r.tokens.aliasOf(mentions[0]).spelling+".*", "")
}

// spellSource returns the SELECT in which a relation begins at an index, with other columns, and without all that follows
// its condition.
func (j *Join) spellSource(r *unlockedRead, relation int, purpose, columns, clause string) rowLock {
	ts := r.tokens
	from := ts.fromBefore(relation)
	end := ts.outer(from+1, "group", "having", "window", "order", "limit", "offset", "fetch", "union", "intersect",
		"except", "for", "lock", "into", "returning", "conflict", "duplicate", ")")
	if ts.is(end-1, "on") { // of an INSERT
		end--
	}
	if from < 0 || end <= relation || j.factsOfRead(r).isView || len(ts) >= manyTokens {
		return rowLock{}
	}

	// PostgreSQL locks no table on the right of LEFT JOIN. An inner join finds the same rows of it.
	parts := [][2]int{{from + 1, end}}
	switch {
	case ts.is(relation-2, "left", "join"):
		parts = [][2]int{{from + 1, relation - 2}, {relation - 1, end}}
	case ts.is(relation-3, "left", "outer", "join"):
		parts = [][2]int{{from + 1, relation - 3}, {relation - 1, end}}
	}
	return j.spell(r.execution, r.offerKey(purpose, r.table), columns, clause, parts...)
}

// spell returns a SELECT of columns from the tokens within some bounds, with a clause. It numbers their parameters anew.
func (j *Join) spell(e *execution, key offerKey, columns, clause string, parts ...[2]int) rowLock {
	ts := e.tokens
	if !e.hasPlainArguments() || e.text.statement.opaque {
		return rowLock{}
	}

	var text strings.Builder
	text.WriteString("SELECT " + columns + " FROM")
	var used []int // the indexes of the arguments
	for _, bounds := range parts {
		for i := bounds[0]; i < bounds[1]; i++ {
			t := ts[i]
			isCall := ts.is(i+1, "(") && slices.Contains(e.text.statement.calls, t.text)
			if isCall && j.mayHaveEffect(t.text) || ts.is(i, "@") && !j.postgres() {
				return rowLock{}
			}
			if before := ts[i-1]; i == bounds[0] || t.at > before.at+len(before.spelling) {
				text.WriteByte(' ')
			}

			argument := ts.argumentAt(i)
			if argument >= 0 && !slices.Contains(used, argument) {
				used = append(used, argument)
			}
			if argument >= 0 && j.postgres() {
				text.WriteString("$" + strconv.Itoa(slices.Index(used, argument)+1))
			} else {
				text.WriteString(t.spelling)
			}
		}
	}

	l := rowLock{text: text.String() + " " + clause, key: key}
	for _, argument := range used {
		l.args = append(l.args, e.statement.Args[argument])
	}
	return l
}
