package join

import (
	"regexp"
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// Reuse is what the text of a statement shows about keeping it prepared on a connection.
type Reuse struct {
	// Keep: only a change of its tables or of the session can make the prepared statement differ from a new one.
	Keep bool
	// Names has each name as it is spelled. It is set only with Keep, as are Tables and Doubtful.
	Names []string
	// Tables has the names, with their schemas, that stand where PostgreSQL expects a table.
	Tables []string
	// Doubtful has the names of WITH queries and of types. The text does not show whether the statement also depends on
	// a table with such a name.
	Doubtful []string
	// Constants: it has a string literal or a cast, which the server resolves only once. It is set only with Keep.
	Constants bool
	// Unsettles: it may change what later statements mean, as SET search_path and USE do, also inside a function.
	Unsettles bool
}

// LongestKept is the length in bytes of the longest statement that is kept.
const LongestKept = 8 << 10

// readOnce matches the literals whose value depends on when they were parsed, or on a setting at that time.
var readOnce = regexp.MustCompile(`\b(now|today|tomorrow|yesterday)\b|\d\D+\d|\d{4}|\\`)

// sessionNeutral has the built-in functions and keywords of Sekali's own statements that are not harmless. They leave the
// session as it is, and the server evaluates them at each execution. But one may take a lock, and on another database
// its name may be a user's function.
var sessionNeutral = map[*sqldb.Dialect]map[string]bool{
	sqldb.Postgres: setOf(`clock_timestamp convert_from pg_advisory_xact_lock pg_try_advisory_xact_lock
		strpos textin textout`),
	sqldb.MySQL: setOf(`index instr timestampadd timestampdiff utc_timestamp`),
}

// ownMark begins the queries with which a Join reads the catalog or takes advisory locks. They change no setting.
const ownMark = "/* sekali */ "

// inspects reports whether a query is one of a Join's own, which do not change what later statements mean.
func (w *Words) inspects(query string) bool {
	switch query {
	case replacedTables, lockedTables, findLocking, rowsWritten, hiding[w.Dialect]:
		return true
	}
	return strings.HasPrefix(query, ownMark)
}

// isReadOnce reports whether a prepared statement could give a token another value than a new statement.
func (w *Words) isReadOnce(t token) bool {
	isEpoch := w.Dialect == sqldb.MySQL && t.spelling == sqldb.MySQLEpoch
	return t.kind == literal && !isEpoch && readOnce.MatchString(t.text)
}

func (s *statement) unsettles() bool {
	if len(s.parts) != 1 || s.callsUnknown {
		return true
	}
	switch s.tokens.at(0).text {
	case "select", "with", "insert", "update", "delete", "replace":
		return s.opaque
	}
	return s.effect != movesSavepoint
}

// Unsettles is Reuse.Unsettles without the cost of the other fields. It is true for a long text, which it does not read.
func (w *Words) Unsettles(query string) bool {
	return !w.inspects(query) && (len(query) > LongestKept || w.parsed(query).statement.unsettles())
}

// Reuse reads a statement.
func (w *Words) Reuse(query string) (r Reuse) {
	if w.inspects(query) {
		return Reuse{}
	}

	s := w.read(Statement{SQL: query})
	if s.unsettles() || s.effect == movesSavepoint {
		return Reuse{Unsettles: s.unsettles()}
	}
	if len(query) > LongestKept || len(s.tokens) >= manyTokens { // readOnce takes over 100 ms for each megabyte
		return Reuse{}
	}

	for i, t := range s.tokens {
		if w.isReadOnce(t) {
			return Reuse{}
		}
		r.Constants = r.Constants || t.kind == literal || s.tokens.is(i, "cast") || t.kind == symbol && t.text[0] == ':'
		if t.isKeywordOrName() {
			r.Names = append(r.Names, t.spelling)
		}
	}
	return Reuse{
		Keep: true, Constants: r.Constants,
		Names: distinct(r.Names), Tables: distinct(s.tokens.relations()), Doubtful: distinct(s.tokens.doubtful()),
	}
}

func distinct(names []string) []string {
	slices.Sort(names)
	return slices.Compact(names)
}
