package database

import (
	"database/sql"
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/migrate"
)

// Dialect says how a database writes our statements.
type Dialect struct {
	name    string
	migrate *migrate.Dialect
	// words replaces what the database writes in another way.
	words *strings.Replacer
	// micros reads a time column in microseconds since 1970. at is the opposite.
	micros, at string
	// numbered arguments are $1, $2, and INSERT returns the id of the row.
	numbered bool
	// binary: the columns of texts are binary, so texts are bound as bytes.
	binary bool
	// oneWriter: the database has one write lock.
	oneWriter bool
	// implicitBegin: autocommit can be off, and then any statement begins a transaction.
	implicitBegin bool
	// GroupJumps: GROUP BY jumps from group to group in an index, instead of reading all of it.
	GroupJumps bool
	// settings is a SELECT of three texts, and of whether our_table exists. The first text
	// begins every transaction: it undoes what others left on a pooled connection. The others
	// are DB.Schema and DB.Loss.
	settings string
}

var dialects = map[string]*Dialect{
	"postgres": {
		name: "postgres", migrate: migrate.Postgres, numbered: true,
		words:  strings.NewReplacer("now()", "clock_timestamp()", "instr(", "strpos("),
		micros: "(EXTRACT(EPOCH FROM %s) * 1000000)::bigint", at: "(TIMESTAMPTZ 'epoch' + (%s)::bigint * INTERVAL '1 microsecond')",
		settings: `SELECT 'SET LOCAL search_path = ' || s.name || '; SET LOCAL client_encoding = ''UTF8''; SET LOCAL jit = off; SET LOCAL synchronous_commit = ' ||
			replace(current_setting('synchronous_commit'), 'off', 'on'), s.name || '.', CASE current_setting('fsync') WHEN 'off' THEN 'fsync is off' ELSE '' END,
			to_regclass('our_table') IS NOT NULL
			FROM (SELECT coalesce((SELECT quote_ident(nspname) FROM pg_namespace n JOIN pg_class c ON c.relnamespace = n.oid WHERE c.oid = to_regclass('our_table')), 'public') AS name) s`,
	},
	"mysql": {
		name: "mysql", migrate: migrate.MySQL, binary: true, GroupJumps: true, implicitBegin: true,
		words:  strings.NewReplacer("now()", "UTC_TIMESTAMP(6)"),
		micros: "TIMESTAMPDIFF(MICROSECOND, '1970-01-01 00:00:00', %s)", at: "TIMESTAMPADD(MICROSECOND, %s, '1970-01-01 00:00:00')",
		settings: "SELECT concat('USE `', replace(DATABASE(), '`', '``'), '`'), concat('`', replace(DATABASE(), '`', '``'), '`.'), CASE WHEN @@GLOBAL.innodb_flush_log_at_trx_commit NOT IN (1, 3) " +
			"THEN 'innodb_flush_log_at_trx_commit is not 1' WHEN @@GLOBAL.log_bin = 1 AND @@GLOBAL.sync_binlog <> 1 THEN 'sync_binlog is not 1' ELSE '' END, " +
			"EXISTS (SELECT 1 FROM information_schema.tables WHERE table_schema = DATABASE() AND table_name = 'our_table')",
	},
	"sqlite": {
		name: "sqlite", migrate: migrate.SQLite,
		words:  strings.NewReplacer("now()", "CAST(round(unixepoch('subsec') * 1000) AS INTEGER)", " FOR UPDATE SKIP LOCKED", "", " FOR UPDATE NOWAIT", "", " FOR UPDATE", ""),
		micros: "%s * 1000", at: "((%s) / 1000)",
		oneWriter: true,
		settings: `SELECT '', '', CASE WHEN journal_mode IN ('wal', 'truncate', 'persist') AND synchronous >= 2 OR journal_mode = 'delete' AND synchronous >= 3 THEN ''
			ELSE 'journal_mode is ' || journal_mode || ' and synchronous is ' || synchronous END,
			EXISTS (SELECT 1 FROM sqlite_master WHERE name = 'our_table') FROM pragma_journal_mode, pragma_synchronous`,
	},
}

// MySQL reports whether the database is MySQL or MariaDB.
func (d *Dialect) MySQL() bool { return d.name == "mysql" }

// HasBytes returns the condition that a binary column contains the argument.
func (d *Dialect) HasBytes(column string) string {
	if d.name == "postgres" {
		return "position(? IN " + column + ") > 0"
	}

	return "instr(" + column + ", ?) > 0"
}

// Time reads a time column; scan it with Micros.
func (d *Dialect) Time(column string) string { return fmt.Sprintf(d.micros, column) }

// DeleteByID begins a DELETE whose condition begins with the ids. MySQL reads all rows of a short table
// instead, and then waits for each open transaction that has inserted one.
func (d *Dialect) DeleteByID(table string) string {
	if d.name == "mysql" {
		return "DELETE " + table + " FROM " + table + " FORCE INDEX (PRIMARY) WHERE "
	}
	return "DELETE FROM " + table + " WHERE "
}

// Micros scans a time in microseconds. NULL is the zero time.
type Micros struct{ Into *time.Time }

// Scan implements sql.Scanner.
func (m Micros) Scan(src any) error {
	var n sql.NullInt64
	err := n.Scan(src)
	if *m.Into = (time.Time{}); n.Valid {
		*m.Into = time.UnixMicro(n.Int64).UTC()
	}
	return err
}

// UTF8 is an argument for a text column in the transaction of someone else, which can have any client_encoding.
type UTF8 string

// statement is a text with its arguments.
type statement struct {
	d    *Dialect
	text strings.Builder
	args []any
}

// Compose returns a statement as the database wants it. In text, each ? stands for an argument. A
// slice becomes a list, a time becomes the value of a column, and a duration becomes the time so
// long from now.
func (d *Dialect) Compose(text string, args ...any) (string, []any) {
	s := &statement{d: d, args: make([]any, 0, len(args))}
	s.text.Grow(2 * len(text))
	for i, part := range strings.Split(d.words.Replace(text), "?") {
		if i > 0 {
			s.text.WriteString(s.argument(args[i-1]))
		}
		s.text.WriteString(part)
	}
	return s.text.String(), s.args
}

func (s *statement) argument(v any) string {
	switch v := v.(type) {
	case nil, []byte:
		return s.bind(v)
	case UTF8:
		if s.d.name == "postgres" {
			return "convert_from(" + s.bind([]byte(v)) + "::bytea, 'UTF8')"
		}
	case time.Time:
		if v.IsZero() {
			return "NULL"
		}
		return fmt.Sprintf(s.d.at, s.bind(v.UnixMicro()))
	case time.Duration:
		if s.d.name == "postgres" { // without the detour through a numeric epoch
			return "(clock_timestamp() + " + s.bind(v.Microseconds()) + "::bigint * INTERVAL '1 microsecond')"
		}
		return fmt.Sprintf(s.d.at, s.d.Time(s.d.words.Replace("now()"))+" + "+s.bind(v.Microseconds()))
	}
	switch r := reflect.ValueOf(v); r.Kind() { //nolint:exhaustive // all others are bound as they are
	case reflect.Slice:
		list := make([]string, r.Len())
		for i := range list {
			list[i] = s.argument(r.Index(i).Interface())
		}
		return "(" + strings.Join(list, ", ") + ")"
	case reflect.String:
		if s.d.binary {
			return s.bind([]byte(r.String()))
		}
		return s.bind(r.String())
	}
	return s.bind(v)
}

func (s *statement) bind(v any) string {
	s.args = append(s.args, v)
	if s.d.numbered {
		return "$" + strconv.Itoa(len(s.args))
	}
	return "?"
}
