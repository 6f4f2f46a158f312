package txn

import (
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/sqldb"
)

// leftovers are what a COMMIT of PostgreSQL ends, and the release of a savepoint does not.
type leftovers struct {
	settings []setting
	cursors  []string // their names on the server
	dropped  []string // temporary tables with ON COMMIT DROP, as they are spelt
}

// noteCursors remembers those that a statement declares.
func (t *Nested) noteCursors(s *statement) {
	for _, p := range s.parts {
		if p.is(0, "declare") && !p.has("with", "hold") && t.join.postgres() {
			t.cursors = append(t.cursors, p.at(1).onServer())
		}
	}
}

// onServer returns a name as PostgreSQL stores it.
func (t token) onServer() string {
	if t.kind == quoted {
		return strings.ReplaceAll(strings.TrimSuffix(t.spelling[1:], `"`), `""`, `"`)
	}
	return t.text
}

// noteTemporaryTables remembers the ON COMMIT of new tables. The catalog does not show it, and a table with DELETE ROWS
// outlasts the run. t may be nil.
func (r *Rules) noteTemporaryTables(t *Nested, s *statement) {
	for _, p := range s.parts {
		if r.Words.Dialect != sqldb.Postgres || !p.is(0, "create") || !p.has("temp", "table") && !p.has("temporary", "table") {
			continue
		}

		i := slices.IndexFunc(p.tokens, func(t token) bool { return t.text == "table" }) + 1
		if p.is(i, "if", "not", "exists") {
			i += 3
		}
		name := p.at(p.lastOfPath(i))

		if p.has("on", "commit", "delete") {
			r.emptied.Store(name.text, name.spelling)
		} else {
			r.emptied.Delete(name.text)
		}
		if t != nil && p.has("on", "commit", "drop") {
			t.dropped = append(t.dropped, name.spelling)
		}
	}
}

// removeLeftovers does what COMMIT would. The server says what still exists, and quotes the names.
func (t *Nested) removeLeftovers() (err error) {
	const (
		findCursor = "SELECT quote_ident(name) FROM pg_catalog.pg_cursors WHERE name = $1"
		findTable  = "SELECT t::text FROM to_regclass('pg_temp.' || $1::text) t WHERE t IS NOT NULL"
	)
	j, conn, sent := t.join, t.join.conn, false
	remove := func(verb, find, name string) {
		var found []string
		if err == nil {
			found, err = conn.Strings(find, name)
		}
		if err == nil && len(found) > 0 {
			err, sent = conn.Control(verb+found[0]), true
		}
	}

	for _, name := range t.cursors {
		remove("CLOSE ", findCursor, name)
	}
	for _, name := range t.dropped {
		remove("DROP TABLE ", findTable, name)
	}
	for name, spelling := range j.rules.emptied.Range {
		name, _ := name.(string)
		if spelling, ok := spelling.(string); ok && (t.tables[name] || t.opaque || len(t.calls) > 0) {
			remove("DELETE FROM ", findTable, spelling)
		}
	}

	if t == j.setter && err == nil {
		err, sent = j.suspend(t), true
	}
	if sent { // the rollback of a newer transaction would bring them back
		t.writes, j.writes = t.writes+1, j.writes+1
	}
	return err
}
