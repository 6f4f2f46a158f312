package sqldb

import (
	"strings"
	"time"
)

// SQLite has one write lock, and no row locks. A migration runs all steps in one transaction.
var SQLite = &Dialect{
	Name: "sqlite",

	words: strings.NewReplacer("now()", "CAST(round(unixepoch('subsec') * 1000) AS INTEGER)",
		" FOR UPDATE SKIP LOCKED", "", " FOR UPDATE NOWAIT", "", " FOR UPDATE", ""),
	micros: "%s * 1000",
	at:     "((%s) / 1000)",
	text:   "%s",
	settings: `SELECT '', '', CASE WHEN journal_mode IN ('wal', 'truncate', 'persist') AND synchronous >= 2 OR journal_mode = 'delete' AND synchronous >= 3 THEN ''
			ELSE 'journal_mode is ' || journal_mode || ' and synchronous is ' || synchronous END,
			EXISTS (SELECT 1 FROM sqlite_master WHERE name = 'our_table') FROM pragma_journal_mode, pragma_synchronous`,

	begin: func(time.Duration) string { return "BEGIN IMMEDIATE" },
	catalog: func(_, main, others string, _ bool) (string, []any) {
		return `WITH t AS (
				SELECT name AS real, CASE WHEN name = ? COLLATE NOCASE THEN '' ELSE name END AS ours FROM sqlite_master
				WHERE type IN ('table', 'view') AND (name = ? COLLATE NOCASE OR name ` + others + `))
			SELECT ours, 'column', c.name FROM t, pragma_table_xinfo(t.real) c
			UNION ALL SELECT ours, 'index', i.name FROM t, pragma_index_list(t.real) i`, []any{main, main}
	},
}

// An INTEGER PRIMARY KEY numbers itself.
const sqliteColumns = `lower(name), "notnull", dflt_value IS NOT NULL OR pk = 1 AND lower(type) = 'integer',
	hidden IN (2, 3), 'select,insert,update,delete', NULL FROM pragma_table_xinfo(?)`
