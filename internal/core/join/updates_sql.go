package join

import (
	"slices"
	"strconv"
	"strings"
)

// This file spells the locking reads of updates_rows.go. Each is made of parts of one of the user's statements, and the
// server may refuse it, see offer.

// rowLock is a SELECT that locks rows. Its text is "" if a statement has no form from which to make it.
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
		isCall := ts.is(i+1, "(") && slices.Contains([]string{"count", "sum", "min", "max", "avg"}, ts[i].text)
		switch {
		case ts.is(i, "(", "select"):
			i = ts.closing(i)
		case isCall, ts.is(i, "group", "by"), ts.is(i, "select", "distinct"):
			return true
		}
	}
	return false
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
	return j.spellLock(w, w.offerKey("write", table), j.forUpdate(), target, [2]int{where, end})
}

// sourceLocks returns a lock for each place at which a read names its table: that SELECT without its columns, and
// without all that follows its condition. It returns none unless it has one for each place.
func (j *Join) sourceLocks(r *unlockedRead) (locks []rowLock) {
	ts := r.tokens
	if j.factsOfRead(r).isView || len(ts) >= manyTokens {
		return nil
	}

	for n, relation := range ts.mentions(r.table) {
		from := ts.fromBefore(relation)
		end := ts.outer(from+1, "group", "having", "window", "order", "limit", "offset", "fetch", "union", "intersect",
			"except", "for", "lock", "into", "returning", "conflict", "duplicate", ")")
		if ts.is(end-1, "on") { // of an INSERT
			end--
		}
		if from < 0 || end <= relation {
			return nil
		}

		key := r.offerKey("source "+strconv.Itoa(n), r.table)
		l := j.spellLock(r.execution, key, j.lockingClause(r, relation, false), [2]int{from + 1, end})
		if l.text == "" {
			return nil
		}
		locks = append(locks, l)
	}
	return locks
}

// spellLock returns "SELECT 1 FROM", the tokens within some bounds, and a clause. It numbers their parameters anew.
func (j *Join) spellLock(e *execution, key offerKey, clause string, parts ...[2]int) rowLock {
	ts := e.tokens
	if !e.hasPlainArguments() || e.text.statement.opaque {
		return rowLock{}
	}

	var text strings.Builder
	text.WriteString("SELECT 1 FROM")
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
