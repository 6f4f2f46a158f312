package join

import (
	"slices"
	"strings"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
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

// temporaryTable returns the name of the one that p creates.
func (p part) temporaryTable() (name token, ok bool) {
	if !p.is(0, "create") || !p.has("temp", "table") && !p.has("temporary", "table") {
		return token{}, false
	}

	i := slices.IndexFunc(p.tokens, func(t token) bool { return t.text == "table" }) + 1
	if p.is(i, "if", "not", "exists") {
		i += 3
	}
	return p.at(p.lastOfPath(i)), true
}

// noteTemporaryTables remembers the ON COMMIT of new tables. The catalog does not show it, and a table with DELETE ROWS
// outlasts the run. t may be nil.
func (r *Rules) noteTemporaryTables(t *Nested, s *statement) {
	r.noteTablesOf(t, s.parts)
}

func (r *Rules) noteTablesOf(t *Nested, parts []part) {
	for _, p := range parts {
		r.noteTablesOf(t, p.inner)
		name, ok := p.temporaryTable()
		if !ok || !name.isName() || r.Words.Dialect != sqldb.Postgres {
			continue
		}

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

// removeLeftovers does what COMMIT would. The server writes the statements: it knows what still exists, how to
// quote it, and which role owns it.
func (t *Nested) removeLeftovers() (err error) {
	const (
		ofCursor = "SELECT $2 || quote_ident(name) FROM pg_catalog.pg_cursors WHERE name = $1"
		ofTable  = `SELECT s FROM pg_catalog.pg_class c, unnest(CASE pg_get_userbyid(relowner)
			WHEN current_user THEN ARRAY[$2::text || c.oid::regclass::text]
			ELSE ARRAY['SET LOCAL ROLE ' || relowner::regrole::text, $2::text || c.oid::regclass::text,
				format('SELECT set_config(''role'', %L, true)', current_setting('role'))] END) s
			WHERE c.oid = to_regclass('pg_temp.' || $1::text)`
	)
	j, conn, sent := t.join, t.join.conn, false
	remove := func(verb, query, name string) {
		var statements []string
		if err == nil {
			statements, err = conn.Strings(query, name, verb)
		}
		if err == nil && len(statements) > 0 {
			err, sent = conn.Control(statements...), true
		}
	}

	for _, name := range t.cursors {
		remove("CLOSE ", ofCursor, name)
	}
	for _, name := range t.dropped {
		remove("DROP TABLE ", ofTable, name)
	}
	for name, spelling := range j.rules.emptied.Range {
		name, _ := name.(string)
		if spelling, ok := spelling.(string); ok && (t.tables[name] || t.opaque || len(t.calls) > 0) {
			remove("DELETE FROM ", ofTable, spelling)
		}
	}

	if t == j.setter && err == nil {
		err, sent = j.suspend(t), true
	}
	if sent && j.stack[len(j.stack)-1] != t { // the rollback of a newer transaction would bring them back
		t.writes, j.writes = t.writes+1, j.writes+1
	}
	return err
}
