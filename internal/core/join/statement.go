package join

import (
	"cmp"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// effect is what the text of a statement shows about its writes. When in doubt, it is not reads.
type effect uint8

const (
	reads        effect = iota // apart from the functions that it calls
	changesState               // row locks, settings, cursors
	movesSavepoint
	changesData
)

// statement is what the text of a statement, or of a batch of them, shows.
type statement struct {
	parts  []part
	tokens tokens // of the last part
	args   []any  // of the last text

	refused error // see Verdict
	undoes  bool  // likewise
	effect  effect
	calls   []string // functions that may be the user's
	changed []string // the tables of a write, and some that it only reads
	opaque  bool     // it may change tables that it does not name
	locks   lockUse

	locksRows       bool
	noWait          bool
	onlyInserts     bool // it reads no table
	readsForWrite   bool // a write with a subquery
	mayInsert       bool
	readsLastID     bool
	setsTransaction bool
	altersSession   bool
	callsSetConfig  bool
	callsUnknown    bool // one of calls is not sessionNeutral
}

// part is one statement of several in a text or a batch.
type part struct {
	tokens

	args  []any  // nil unless it calls set_config
	inner []part // see Words.body
}

// harmless are keywords and built-in functions that often stand before a parenthesis. For all others, the server is
// asked.
var harmless = setOf(`select from join on using where and or not in any all exists as by over filter values lateral
	union distinct having when then else cast coalesce nullif ifnull count sum min max avg lower upper length now
	concat replace round abs unnest array_agg row_number current_setting conflict set returning`)

var lastIDs = []string{"lastval", "last_insert_id", "last_insert_rowid"}

// modifiers may stand between a keyword and its table.
var modifiers = setOf(`only ignore low_priority delayed quick or replace rollback abort fail table`)

func setOf(words string) map[string]bool {
	set := map[string]bool{}
	for word := range strings.FieldsSeq(words) {
		set[word] = true
	}
	return set
}

func (w *Words) readTexts(queries []string) statement {
	batch := make([]Statement, len(queries))
	for i, query := range queries {
		batch[i].SQL = query
	}
	return w.read(batch...)
}

func (w *Words) read(batch ...Statement) (s statement) {
	if len(batch) == 1 && len(batch[0].SQL) <= LongestKept {
		s = w.parsed(batch[0].SQL).statement
		s.bind(batch[0].Args)
	} else {
		s = w.parse(batch...)
	}

	for _, one := range batch {
		v := w.Classify(one.SQL)
		s.refused, s.undoes = cmp.Or(s.refused, v.Refused), s.undoes || v.Undoes
	}
	return s
}

// bind gives arguments to a statement from the cache, whose parts are shared.
func (s *statement) bind(args []any) {
	s.args = args
	if !s.callsSetConfig {
		return
	}

	s.parts = slices.Clone(s.parts)
	for i := range s.parts {
		if s.parts[i].has("set_config") {
			s.parts[i].args = args
		}
	}
}

// parse is the part of read that depends only on the dialect.
func (w *Words) parse(batch ...Statement) (s statement) {
	s.onlyInserts = true
	for _, one := range batch {
		s.args = one.Args
		if strings.Contains(one.SQL, `\'`) { // where the literal ends depends on a setting of the session
			s.effect, s.opaque = max(s.effect, changesState), true
		}

		for rest := w.tokens(one.SQL); len(rest) > 0; {
			end := slices.IndexFunc(rest, func(t token) bool { return t.kind == symbol && t.text == ";" })
			if end < 0 {
				end = len(rest)
			}
			if end > 0 {
				p := part{tokens: rest[:end]}
				if p.has("set_config") {
					p.args = one.Args
					s.callsSetConfig = true
				}
				if w.Dialect == sqldb.Postgres {
					p.inner = w.body(p)
				}
				s.add(w.Dialect, p)
			}
			rest = rest[min(end+1, len(rest)):]
		}
	}
	return s
}

func (s *statement) add(d *sqldb.Dialect, p part) {
	s.parts = append(s.parts, p)
	s.tokens = p.tokens

	first := 0
	for p.is(first, "(") {
		first++
	}

	e, verb := changesState, p.at(first).text
	switch verb {
	case "select", "with", "values", "table", "show", "explain", "describe", "desc":
		e = s.effectOfQuery(d, p.tokens)
	case "insert", "replace", "update", "delete", "merge", "copy", "truncate":
		e, s.readsForWrite = changesData, s.readsForWrite || p.has("select")
		s.effectOfQuery(d, p.tokens)
	case "savepoint", "release", "rollback":
		e = movesSavepoint
	case "set":
		ofTransaction := p.is(1, "transaction")
		s.setsTransaction = s.setsTransaction || ofTransaction
		s.altersSession = s.altersSession || d != sqldb.Postgres && !ofTransaction
	case "pragma", "use", "prepare":
		s.altersSession = true
	case "reset", "declare", "fetch", "move", "close", "lock", "notify", "listen", "deallocate":
		s.noWait = s.noWait || p.has("nowait")
	default:
		if verb != "do" || d != sqldb.MySQL { // there, DO only evaluates expressions
			e, s.opaque = changesData, true
		}
		s.altersSession = s.altersSession || d == sqldb.MySQL && p.has("temporary")
	}

	s.effect = max(s.effect, e)
	s.mayInsert = s.mayInsert || e == changesData && verb != "update" && verb != "delete"
	s.onlyInserts = s.onlyInserts && verb == "insert" && !p.has("select") && !p.has("update")
	s.addNames(d, p.tokens, e == changesData)
}

func (s *statement) effectOfQuery(d *sqldb.Dialect, ts tokens) (e effect) {
	for i, t := range ts {
		switch {
		case t.kind != word, ts.is(i-1, ".") && ts.at(i-2).isKeywordOrName(): // a column
		case d == sqldb.MySQL && ts.is(i-1, "@"): // a variable
		case t.text == "into" && d == sqldb.MySQL: // it names variables or a file
		case ts.is(i-1, "for", "update"), ts.is(i-2, "no", "key", "update"), ts.is(i-1, "for", "share"),
			ts.is(i-1, "key", "share"), ts.is(i-1, "in", "share"):
			e, s.locksRows = max(e, changesState), true
		case t.text == "into", t.text == "update", t.text == "delete":
			e = changesData
		case t.text == "nowait":
			s.noWait = true
		}
	}
	return e
}

// addNames collects the functions of a part, and its tables if it writes.
func (s *statement) addNames(d *sqldb.Dialect, ts tokens, writes bool) {
	table := -1
	for i, t := range ts {
		if at := ts.tableAfter(i); at >= 0 && writes {
			table, s.changed = at, append(s.changed, ts.at(at).text)
		}
		isAlias := table >= 0 && i == table+2 && ts.is(i-1, "as")
		beforeColumns := isAlias || i == table && !ts.is(i-1, "from")
		if !t.isName() || !ts.is(i+1, "(") || beforeColumns {
			continue
		}

		qualified := ts.is(i-1, ".")
		bare := t.kind == word && !qualified
		s.readsLastID = s.readsLastID || ts.is(i+2, ")") && slices.Contains(lastIDs, t.text)
		s.locks |= lockFunctions[d][t.text].use
		switch {
		case d == sqldb.SQLite, bare && harmless[t.text]: // no function of SQLite writes
		case d == sqldb.MySQL && qualified: // the server is asked only about the current database
			s.effect, s.opaque = max(s.effect, changesState), true
		default:
			s.callsUnknown = s.callsUnknown || !bare || !sessionNeutral[d][t.text]
			if !slices.Contains(s.calls, t.text) {
				s.calls = append(s.calls, t.text)
			}
		}
	}
}

// tableAfter returns the index of the table that the keyword at i introduces, or -1.
func (ts tokens) tableAfter(i int) int {
	switch t := ts[i]; {
	case t.kind != word:
		return -1
	case t.text == "update" && (ts.is(i-1, "for") || ts.is(i-1, "key") || ts.is(i-1, "do")):
		return -1
	case t.text == "into", t.text == "update", t.text == "from", t.text == "join":
	case i == 0 && slices.Contains([]string{"insert", "replace", "copy", "truncate"}, t.text) && !ts.has("into"):
	default:
		return -1
	}

	for i++; ts.at(i).kind == word && modifiers[ts.at(i).text]; {
		i++
	}
	if i = ts.lastOfPath(i); ts.at(i).isName() {
		return i
	}
	return -1
}

// names reports whether any name in the statement is in the set.
func (s *statement) names(set map[string]bool) bool {
	return slices.ContainsFunc(s.parts, func(p part) bool {
		return slices.ContainsFunc(p.tokens, func(t token) bool { return t.isName() && set[t.text] })
	})
}

// endsWithTransaction reports whether nothing of a statement that changes no rows would outlast a COMMIT.
func (s *statement) endsWithTransaction() bool {
	if s.effect == changesData || s.opaque || s.locks != 0 || s.altersSession || slices.Contains(s.calls, "pg_notify") {
		return false
	}

	return !slices.ContainsFunc(s.parts, func(p part) bool {
		return p.is(0, "notify") || p.is(0, "listen") || p.is(0, "reset") || p.has("with", "hold") ||
			slices.ContainsFunc(p.assignments(), func(a assignment) bool { return !a.local })
	})
}

// savepoint returns the name at the end of a statement that moves one.
func (s *statement) savepoint() string { return s.tokens.at(len(s.tokens) - 1).text }

// Writes reports whether the text of one of the statements shows that it changes rows.
func (w *Words) Writes(batch ...Statement) bool { return w.read(batch...).effect == changesData }

// HoldsState reports whether a statement takes a session lock, or changes the session in another way that later
// statements on its connection may rely on.
func (w *Words) HoldsState(query string) bool {
	s := w.read(Statement{SQL: query})
	return s.locks&takesLock != 0 || s.altersSession || s.tokens.is(0, "set") || slices.Contains(s.calls, "set_config")
}
