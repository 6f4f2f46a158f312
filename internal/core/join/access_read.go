package join

import (
	"fmt"
	"hash/maphash"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// access reads one statement.
func (w *Words) access(ts tokens) *Access {
	a := &Access{Text: w.withoutValues(ts), Reads: ts.sources()}
	for i, t := range ts {
		switch {
		case t.kind != word:
		case ts.isLockingClause(i), i == 0 && t.text == "lock", ts.is(i+1, "(") && w.takesLock(t.text):
			a.Locks = true
		default:
			if c, ok := ts.changeAt(i); ok {
				a.Changes = append(a.Changes, c)
			}
		}
	}

	switch {
	case len(a.Changes) == 0 && w.hidesWrites(ts):
		a.Changes = []Change{{Table: anyTable, Searches: true}}
	case w.Dialect == sqldb.MySQL && ts.writesJoin():
		a.addJoinedChanges(ts)
	case ts.isOnOneTable():
		a.equalities = ts.equalities()
		if ts.is(0, "update") && len(a.Changes) == 1 {
			a.Changes[0].relative, a.Changes[0].guarded = ts.updateForm()
		}
	}
	if a.Locks {
		a.lockedReads = slices.DeleteFunc(slices.Clone(a.Reads), func(table string) bool { return !ts.locksRowsOf(table) })
	}

	a.Shape = maphash.Bytes(shapes, fmt.Append(nil, ts.names(), a.Reads, a.Changes, a.Locks))
	return a
}

// hidesWrites reports whether a statement runs code that the server has stored, or that is quoted.
func (w *Words) hidesWrites(ts tokens) bool {
	return ts.is(0, "call") || ts.is(0, "execute") || ts.is(0, "do") && w.Dialect == sqldb.Postgres
}

// writesJoin reports whether an UPDATE or DELETE of MySQL names several tables before its assignments or its condition.
func (ts tokens) writesJoin() bool {
	if !ts.is(0, "update") && !ts.is(0, "delete") {
		return false
	}
	return ts.outer(0, ",", "join", "straight_join", "using") < ts.outer(0, "set", "where", "order", "returning")
}

// addJoinedChanges is for writesJoin. Such a statement may write each of the joined tables, so none counts as only read.
func (a *Access) addJoinedChanges(ts tokens) {
	relations := ts.relationsAt()
	for i, end := 1, ts.outer(0, "set", "where"); i < end; i++ {
		if !slices.Contains(relations, i) && !ts.is(i-1, ",") && !ts.is(i-1, "straight_join") {
			continue
		}

		joined := Change{Table: strings.Clone(ts.at(ts.lastOfPath(i)).text), Searches: true}
		if !slices.Contains(a.Changes, joined) {
			a.Changes = append(a.Changes, joined)
		}
		a.Reads = slices.DeleteFunc(a.Reads, func(table string) bool { return table == joined.Table })
	}
}

var shapes = maphash.MakeSeed()

func (w *Words) takesLock(function string) bool {
	return lockFunctions[w.Dialect][function].use == takesLock || strings.Contains(function, "_advisory_xact_lock")
}

// names returns the names and keywords of ts, sorted.
func (ts tokens) names() (all []string) {
	for _, t := range ts {
		if t.isKeywordOrName() {
			all = append(all, t.text)
		}
	}
	return distinct(all)
}

// sources returns the tables that ts reads or locks.
func (ts tokens) sources() (tables []string) {
	for _, i := range ts.relationsAt() {
		last := ts.lastOfPath(i)
		if ts.is(i-1, "only") {
			i--
		}
		isTarget := ts.is(i-1, "into") || ts.is(i-1, "update") || ts.is(i-2, "delete", "from") || ts.is(0, "truncate")
		if name := ts.at(last).text; name != "" && !isTarget && !ts.is(last+1, "(") && !slices.Contains(tables, name) {
			tables = append(tables, strings.Clone(name))
		}
	}
	return tables
}

// changeAt returns the write whose verb is at i.
func (ts tokens) changeAt(i int) (c Change, ok bool) {
	verb := ts[i].text
	switch {
	case i > 0 && !ts.is(i-1, "(") && !ts.is(i-1, ")"), ts.is(i+1, "("): // a clause, a column or a function
		return c, false
	case verb == "insert", verb == "copy":
		c.Inserts = true
	case verb == "replace", verb == "merge":
		c.Inserts, c.Searches = true, true
	case verb == "update", verb == "delete", verb == "truncate":
		c.Searches = true
	default:
		return c, false
	}

	rest := ts[i+1:]
	if ts.is(i-1, "(") {
		rest = ts[i+1 : ts.closing(i-1)]
	}
	ignores := rest.is(0, "ignore") || rest.is(1, "ignore")
	for len(rest) > 0 && rest[0].kind == word && (modifiers[rest[0].text] || rest[0].text == "into" || rest[0].text == "from") {
		rest = rest[1:]
	}
	table := rest.at(rest.lastOfPath(0))
	if c.Table = strings.Clone(table.text); !table.isKeywordOrName() {
		return c, false
	}

	if c.Inserts {
		c.Searches = c.Searches || rest.has("do", "update") || rest.has("duplicate", "key", "update")
		c.ignoresDuplicates = c.Searches || rest.has("on", "conflict") || ignores
	}
	return c, true
}

// withoutValues spells a statement with ? for each literal: some libraries write customers' data into the text.
func (w *Words) withoutValues(ts tokens) string {
	const longest = 400

	var text strings.Builder
	for i, t := range ts {
		if text.Len() > longest {
			return text.String() + " ..."
		}
		if before := ts.at(i - 1); i > 0 && t.at > before.at+len(before.spelling) {
			text.WriteByte(' ')
		}

		first := t.spelling[0]
		if t.kind == literal || first >= '0' && first <= '9' || first == '"' && w.Dialect == sqldb.MySQL {
			text.WriteByte('?')
		} else {
			text.WriteString(t.spelling)
		}
	}
	return text.String()
}
