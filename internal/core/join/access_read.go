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
	a := &Access{Text: w.withoutValues(ts), Names: ts.names(), Reads: ts.sources()}
	if where := slices.IndexFunc(ts, func(t token) bool { return t.kind == word && t.text == "where" }); where >= 0 {
		a.Filter = ts[where:].names()
	}

	for i, t := range ts {
		switch {
		case ts.is(i, "*"):
			a.AllColumns = a.AllColumns || ts.is(i-1, "select") || ts.is(i-1, "distinct") || ts.is(i-1, ".") || ts.is(i-1, ",")
		case t.kind != word:
		case ts.is(i, "for", "update"), ts.is(i, "for", "no", "key"), ts.is(i, "for", "share"), ts.is(i, "in", "share", "mode"),
			i == 0 && t.text == "lock", ts.is(i+1, "(") && w.takesLock(t.text):
			a.Locks = true
		default:
			if c, ok := ts.changeAt(i); ok {
				a.Changes = append(a.Changes, c)
			}
		}
	}

	facts := *a
	facts.Text = ""
	a.Shape = maphash.Bytes(shapes, fmt.Append(nil, facts))
	return a
}

var shapes = maphash.MakeSeed()

func (w *Words) takesLock(function string) bool {
	return lockFunctions[w.Dialect][function].use == takesLock || strings.Contains(function, "_advisory_xact_lock")
}

// names returns the names and keywords of ts, sorted. They are copies, so that they keep no large statement in memory.
func (ts tokens) names() (all []string) {
	for _, t := range ts {
		if t.isKeywordOrName() {
			all = append(all, t.text)
		}
	}
	slices.Sort(all)
	all = slices.Clone(slices.Compact(all))
	for i, name := range all {
		all[i] = strings.Clone(name)
	}
	return all
}

// sources returns the tables that ts reads or locks.
func (ts tokens) sources() (tables []string) {
	for _, i := range ts.relationsAt() {
		last := ts.lastOfPath(i)
		if ts.is(i-1, "only") {
			i--
		}
		isTarget := ts.is(i-1, "into") || ts.is(i-1, "update") || ts.is(i-2, "delete", "from") || ts.is(0, "truncate")
		if name := ts.at(last).text; !isTarget && !ts.is(last+1, "(") && !slices.Contains(tables, name) {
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
	for len(rest) > 0 && rest[0].kind == word && (modifiers[rest[0].text] || rest[0].text == "into" || rest[0].text == "from") {
		rest = rest[1:]
	}
	table := rest.at(rest.lastOfPath(0))
	if c.Table = strings.Clone(table.text); !table.isKeywordOrName() {
		return c, false
	}

	alias := rest.lastOfPath(0) + 1 // without an alias, this is a keyword or a symbol, which qualifies no column
	if rest.is(alias, "as") {
		alias++
	}
	target := []string{table.text, rest.at(alias).text}

	for at, depth := 0, 0; at < len(rest); at++ {
		switch {
		case rest.is(at, "("):
			depth++
		case rest.is(at, ")"):
			depth--
		case depth == 0 && (rest.is(at, "set") && (verb == "update" || rest.is(at-1, "update")) || rest.is(at-1, "key", "update")):
			c.Searches = true
			c.assign(rest[at+1:], target)
		}
	}
	if c.Inserts {
		c.Columns = nil
	}
	return c, true
}

// assign reads the assignments of an UPDATE or an upsert, and the condition after them. target has the names of
// the table that is written.
func (c *Change) assign(ts tokens, target []string) {
	var relative []string
	end, begin := 0, 0
	for ; end <= len(ts); end++ {
		last := end == len(ts) || ts.is(end, "where") || ts.is(end, "from") || ts.is(end, "returning")
		if ts.is(end, "(") {
			end = min(ts.closing(end), len(ts)-1)
		} else if last || ts.is(end, ",") {
			columns, own := ts[begin:end].assignment(target)
			c.Columns, relative, begin = append(c.Columns, columns...), append(relative, own...), end+1
		}
		if last {
			break
		}
	}
	c.Replaced = slices.DeleteFunc(slices.Clone(c.Columns), func(name string) bool { return slices.Contains(relative, name) })

	for ; end < len(ts) && !ts.is(end, "where"); end++ { // the FROM clause compares nothing
		if ts.is(end, "(") {
			end = ts.closing(end)
		}
	}
	for i := end; i < len(ts) && !ts.is(i, "returning"); i++ {
		name := ts[i].text
		expects := ts.is(i+1, "=") && (slices.Contains(c.Columns, name) || name == "xmin")
		if ts[i].isName() && (expects || slices.Contains(relative, name) && ts.isColumnOf(i, target)) {
			c.Compared = append(c.Compared, strings.Clone(name))
		}
	}
}

// assignment returns the columns that "a = ..." or "(a, b) = ..." sets, and those among them whose old value it uses.
func (ts tokens) assignment(target []string) (columns, relative []string) {
	equals := slices.IndexFunc(ts, func(t token) bool { return t.kind == symbol && t.text == "=" })
	for i := range equals {
		if ts[i].isName() && !ts.is(i+1, ".") {
			columns = append(columns, strings.Clone(ts[i].text))
		}
	}

	for i := equals + 1; i < len(ts); i++ {
		if at := slices.Index(columns, ts[i].text); at >= 0 && ts.isColumnOf(i, target) {
			relative = append(relative, columns[at])
		}
	}
	return columns, relative
}

// isColumnOf reports whether the name at i can be a stored column of a table with these names. A parameter, a column of
// a joined table and the new value of an upsert are not.
func (ts tokens) isColumnOf(i int, table []string) bool {
	isNew := ts.is(i-2, "values", "(") || ts.is(i-2, "value", "(") || ts.is(i-1, "@") || ts.is(i-1, ":")
	return ts[i].isName() && !isNew && (!ts.is(i-1, ".") || slices.Contains(table, ts.at(i-2).text))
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
