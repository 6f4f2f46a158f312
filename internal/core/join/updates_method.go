package join

import (
	"slices"
	"strings"
	"sync"

	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// method says how a read can be checked.
type method struct {
	// repeats reports that the statement can be executed a second time.
	repeats bool
	// locks reports that it also accepts a locking clause for its table.
	locks bool
	// namesTable reports that the clause names the table, so that it locks no joined table. MariaDB cannot do that.
	namesTable bool
	// rowSecurity reports that a locking read finds only the rows that the table's policies let the user update. A plain
	// read must follow it for the comparison.
	rowSecurity bool
}

// methods has what the server has said about the reads of a store.
type methods struct {
	mu     sync.Mutex
	byRead map[methodKey]method
}

type methodKey struct {
	text, table string
	shape       uint64
}

// mostMethods bounds the memory for a service whose statements keep changing.
const mostMethods = 1024

// methodFor asks the server only once about each statement that it must ask about.
func (j *Join) methodFor(r *unlockedRead) (method, error) {
	if !j.looksRepeatable(r) {
		return method{}, nil
	}

	known := &j.rules.methods
	key := methodKey{r.access.Text, r.table, r.access.Shape}
	known.mu.Lock()
	how, found := known.byRead[key]
	known.mu.Unlock()
	if found {
		return how, nil
	}

	how, err := j.askForMethod(r)
	if err != nil {
		return method{}, err
	}

	known.mu.Lock()
	defer known.mu.Unlock()
	if known.byRead == nil || len(known.byRead) >= mostMethods {
		known.byRead = map[methodKey]method{}
	}
	known.byRead[key] = how
	return how, nil
}

// looksRepeatable reports whether the text of a statement allows a second execution. An UPDATE that has found no row can
// be repeated: if it finds one then, the run is rolled back.
func (j *Join) looksRepeatable(r *unlockedRead) bool {
	s := &r.text.statement
	ts := s.tokens
	switch {
	case len(s.parts) != 1 || s.opaque || s.locks != 0:
		return false
	case !j.postgres() && (ts.has("@") || ts.has("into")): // it may set a variable
		return false
	case r.isWrite:
		showsRows := r.statement.Result.get().counted || ts.has("returning")
		return showsRows && (ts.is(0, "update") || ts.is(0, "delete"))
	}
	return s.effect == reads && (ts.is(0, "select") || ts.is(0, "with"))
}

func (j *Join) askForMethod(r *unlockedRead) (how method, err error) {
	s := &r.text.statement
	called, err := j.effectOf(s.calls)
	if err != nil || called != reads {
		return how, err
	}

	how.repeats = true
	if r.isWrite || s.tokens.outerName(r.table) == "" {
		return how, nil
	}
	if j.postgres() {
		return j.askPostgres(r)
	}

	how.locks = true
	if len(r.access.Reads) > 1 {
		version, err := j.conn.Strings("SELECT VERSION()")
		if err != nil {
			return how, err
		}
		how.namesTable = !strings.Contains(version[0], "MariaDB")
	}
	return how, nil
}

const findRowSecurity = "SELECT relname::text FROM pg_catalog.pg_class WHERE relrowsecurity AND lower(relname) = $1"

// askPostgres tries the locking clause in a savepoint, without reading a row. The server refuses it for aggregates,
// DISTINCT, window functions and the nullable side of an outer join, and the text does not show all of those.
func (j *Join) askPostgres(r *unlockedRead) (method, error) {
	how := method{repeats: true, namesTable: true}
	isRefusal := func(err error) bool {
		class := j.rules.Class(err)
		return j.rules.State(err) != "" && class != driver.Transient && class != driver.Down
	}

	trial := Statement{SQL: "SELECT 1 FROM (" + j.lockingText(r, how) + ") locked LIMIT 0", Args: r.statement.Args}
	err := j.guard(func() error { return j.conn.Record(j.tx.Owner, trial, false) }, isRefusal)
	if err != nil && j.failed == nil && j.conn.Failure() == nil {
		return how, nil
	}
	if err != nil {
		return how, err
	}

	secured, err := j.conn.Strings(findRowSecurity, r.table)
	how.locks = true
	how.rowSecurity = len(secured) > 0
	return how, err
}

// lockingText returns a read with a locking clause. On PostgreSQL, the lock lets foreign keys to the rows be inserted.
func (j *Join) lockingText(r *unlockedRead, how method) string {
	ts := r.text.statement.tokens
	text := strings.TrimRight(r.statement.SQL, "; \t\r\n")
	if len(ts) < manyTokens { // so the last token is known, and a comment after it can go
		last := ts[len(ts)-1]
		text = text[:last.at+len(last.spelling)]
	}

	clause := "\nFOR UPDATE"
	if j.postgres() {
		clause = "\nFOR NO KEY UPDATE"
	}
	if how.namesTable {
		clause += " OF " + ts.outerName(r.table)
	}
	return text + clause
}

// afterTable has the keywords that can follow a table in a FROM clause, besides afterFrom.
var afterTable = setOf(`join inner left right full cross natural straight_join on using tablesample use force ignore
	partition`)

// outerName returns the alias or the name of a table in the outermost FROM clause, as it is spelled. It returns "" if a
// locking clause at the end would not reach the table.
func (ts tokens) outerName(table string) string {
	relations := ts.relationsAt()
	name := ""
	for i := 0; i < len(ts); i++ {
		switch {
		case ts.is(i, "("):
			i = ts.closing(i)
		case ts.is(i, "union"), ts.is(i, "intersect"), ts.is(i, "except"):
			return ""
		case name == "" && slices.Contains(relations, i) && ts.at(ts.lastOfPath(i)).text == table:
			name = ts.aliasOf(ts.lastOfPath(i))
		}
	}
	return name
}

// aliasOf returns the alias of the table whose name is at i, or else that name.
func (ts tokens) aliasOf(i int) string {
	next := ts.at(i + 1)
	switch {
	case ts.is(i+1, "as"):
		return ts.at(i + 2).spelling
	case next.kind == quoted, next.kind == word && !afterFrom[next.text] && !afterTable[next.text]:
		return next.spelling
	}
	return ts[i].spelling
}
