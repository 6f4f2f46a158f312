package join

import (
	"slices"
	"strings"
)

// afterFrom has reserved words of PostgreSQL that end a list of tables, or begin a subquery in it.
var afterFrom = setOf(`select where group having window order limit offset fetch for union intersect except
	returning do`)

// fromList is the state of one level of parentheses.
type fromList struct {
	open   bool // a comma is followed by a table
	joined bool // USING is followed by columns
}

// relations returns the names of relationsAt.
func (ts tokens) relations() (names []string) {
	for _, i := range ts.relationsAt() {
		names = append(names, ts.path(i))
	}
	return names
}

// relationsAt returns where the names begin that stand where PostgreSQL expects a table. It misses none, and may add a
// keyword.
func (ts tokens) relationsAt() (found []int) {
	var outer []fromList
	var list fromList
	expected := false
	for i := 0; i < len(ts); i++ {
		t, here := ts[i], expected
		expected = false
		switch {
		case ts.is(i, "("), ts.is(i, "["):
			outer, list, expected = append(outer, list), fromList{open: here}, here
		case (ts.is(i, ")") || ts.is(i, "]")) && len(outer) > 0:
			outer, list = outer[:len(outer)-1], outer[len(outer)-1]
		case ts.is(i, ","):
			expected = list.open
		case ts.is(i-2, ")", "."), ts.is(i-2, "]", "."): // a field
		case ts.is(i, "only"), ts.is(i, "lateral"):
			expected = here
		case ts.is(i-2, "is", "distinct", "from"), ts.is(i-2, "not", "distinct", "from"):
		case ts.is(i, "from"):
			list, expected = fromList{open: true}, true
		case ts.is(i, "join"):
			list.joined, expected = true, true
		case ts.is(i, "using") && !list.joined:
			list.open, expected = true, true
		case t.kind == word && afterFrom[t.text], ts.is(i, "with") && here:
			list = fromList{}
		case ts.is(i, "into"), ts.is(i, "table"), ts.is(i, "update") && !here:
			expected = true
		case t.isKeywordOrName():
			if here {
				found = append(found, i)
			}
			i = ts.lastOfPath(i) // a column may be named like a keyword
		}
	}
	return found
}

// doubtful returns the names of WITH queries, which hide a table, and of types, which may be a table's rows. It also
// returns names with Unicode escapes.
func (ts tokens) doubtful() (names []string) {
	casts := ts.has("cast")
	for i := 0; i < len(ts); i++ {
		if !ts[i].isKeywordOrName() {
			continue
		}

		last := ts.lastOfPath(i)
		query := ts.is(i+1, "as", "(") || ts.is(i+1, "as", "materialized") || ts.is(i+1, "as", "not")
		typed := ts.is(i-2, ":", ":") || casts && ts.is(i-1, "as") || ts.at(last+1).kind == literal
		if query || typed || ts.is(i-2, "u", "&") {
			names = append(names, ts.path(i))
		}
		i = last
	}
	return names
}

// path returns a.b.c, which begins at i, as it is spelled.
func (ts tokens) path(i int) string {
	var path strings.Builder
	for last := ts.lastOfPath(i); i <= last; i++ {
		path.WriteString(ts.at(i).spelling)
	}
	return path.String()
}

// mentions returns where the relations begin whose last name is table.
func (ts tokens) mentions(table string) []int {
	return slices.DeleteFunc(ts.relationsAt(), func(i int) bool { return ts.at(ts.lastOfPath(i)).text != table })
}

// spellingOf returns a name of ts in its own case, without quotes.
func (ts tokens) spellingOf(name string) string {
	for _, t := range ts {
		if t.isName() && t.text == name {
			return strings.Trim(t.spelling, "`\"")
		}
	}
	return name
}

// afterTable has the keywords that can follow a table in a FROM clause, besides afterFrom.
var afterTable = setOf(`join inner left right full cross natural straight_join on using tablesample use force ignore
	partition lock`)

// aliasOf returns the alias of the relation that begins at i, or else its last name.
func (ts tokens) aliasOf(i int) token {
	i = ts.lastOfPath(i)
	next := ts.at(i + 1)
	switch {
	case ts.is(i+1, "as"):
		return ts.at(i + 2)
	case next.kind == quoted, next.kind == word && !afterFrom[next.text] && !afterTable[next.text]:
		return next
	}
	return ts.at(i)
}

// fromBefore returns the index of the FROM whose clause has the relation at i, or -1.
func (ts tokens) fromBefore(i int) int {
	for depth := 0; i >= 0; i-- {
		switch {
		case ts.is(i, ")"):
			depth++
		case ts.is(i, "("): // at depth 0 it encloses a join
			depth = max(0, depth-1)
		case depth == 0 && ts.is(i, "from") && !ts.is(i-1, "distinct"):
			return i
		}
	}
	return -1
}

// isQualified reports whether the name of a relation follows the name of a schema.
func (ts tokens) isQualified(table string) bool {
	return slices.ContainsFunc(ts.mentions(table), func(i int) bool { return ts.lastOfPath(i) > i })
}
