package txn

import (
	"cmp"
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/sekali-mq/sekali/internal/sqldb"
)

// leftovers are what a COMMIT of PostgreSQL ends, and the release of a savepoint does not.
type leftovers struct {
	settings []setting
	cursors  []string // their names on the server
	dropped  []string // temporary tables with ON COMMIT DROP, as they are spelt
}

// setting is the value of a run-time parameter before SET LOCAL.
type setting struct{ name, value string }

var (
	errForeignSettings = errors.New("the SET LOCAL of an open transaction would apply to this statement, too: " +
		"send it through that transaction, or after its Commit")
	errSettingName = errors.New("set_config has a computed name, so Commit could not restore the setting: " +
		"pass the name as a literal or as a string argument")

	// settingNames has the settings with a syntax of their own, by its first word.
	settingNames = map[string]string{
		"time": "timezone", "schema": "search_path", "names": "client_encoding", "session": "session_authorization",
		"xml": "xmloption",
	}
)

// assignment is a change of a setting. Its name is empty if it is computed.
type assignment struct {
	name  string
	local bool
}

func (p part) assignments() (all []assignment) {
	if p.is(0, "set") && !p.is(1, "transaction") && !p.is(1, "constraints") {
		first := 1
		if p.is(1, "local") || p.is(1, "session") && !p.is(2, "authorization") {
			first++
		}

		var name strings.Builder
		for i := first; i <= p.lastOfPath(first); i++ {
			name.WriteString(p.at(i).text)
		}
		all = append(all, assignment{cmp.Or(settingNames[name.String()], name.String()), p.is(1, "local")})
	}

	for i := range p.tokens {
		if p.is(i, "set_config", "(") {
			all = append(all, assignment{p.constant(i + 2), !p.is(p.closing(i+1)-2, ",", "false")})
		}
	}
	return all
}

// constant returns the value of the argument at i if it is a literal or a string parameter, with or without a cast.
func (p part) constant(i int) string {
	if !p.is(i+1, ",") && (!p.is(i+1, ":", ":") || !p.is(i+4, ",")) {
		return ""
	}

	t := p.at(i)
	if t.kind == literal {
		return t.text
	}
	if n, err := strconv.Atoi(strings.TrimPrefix(t.text, "$")); err == nil && n >= 1 && n <= len(p.args) {
		name, _ := p.args[n-1].(string)
		return lower(name)
	}
	return ""
}

func (t *Nested) sets(name string) bool {
	return slices.ContainsFunc(t.settings, func(s setting) bool { return s.name == name })
}

// saveSettings remembers what a statement is about to leave behind.
func (t *Nested) saveSettings(s *statement) error {
	if !t.join.postgres() {
		return nil
	}

	for _, p := range s.parts {
		if p.is(0, "declare") && !p.has("with", "hold") {
			t.cursors = append(t.cursors, p.at(1).onServer())
		}

		for _, a := range p.assignments() {
			switch {
			case !a.local: // it outlasts the transaction
				t.settings = slices.DeleteFunc(t.settings, func(s setting) bool { return s.name == a.name })
			case a.name == "":
				return errSettingName
			case !t.sets(a.name):
				values, err := t.join.conn.Strings("SELECT coalesce(current_setting($1, true), '')", a.name)
				if err != nil {
					return err
				}
				t.settings = append(t.settings, setting{a.name, values[0]})
			}
		}
	}
	return nil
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
	conn := t.join.conn
	remove := func(verb, find, name string) {
		var found []string
		if err == nil {
			found, err = conn.Strings(find, name)
		}
		if err == nil && len(found) > 0 {
			err = conn.Control(verb + found[0])
		}
	}

	for _, name := range t.cursors {
		remove("CLOSE ", findCursor, name)
	}
	for _, name := range t.dropped {
		remove("DROP TABLE ", findTable, name)
	}
	for name, spelling := range t.join.rules.emptied.Range {
		name, _ := name.(string)
		if spelling, ok := spelling.(string); ok && (t.tables[name] || t.opaque || len(t.calls) > 0) {
			remove("DELETE FROM ", findTable, spelling)
		}
	}

	for _, old := range slices.Backward(t.settings) {
		if err == nil {
			_, err = conn.Strings("SELECT set_config($1, $2, true)", old.name, old.value)
		}
	}
	return err
}
