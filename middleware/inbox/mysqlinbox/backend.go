package mysqlinbox

import (
	"strconv"

	"github.com/sekali-mq/sekali/internal/core/join"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqlstore"
)

// words refuses what ends a transaction, and everything that commits it implicitly.
// https://dev.mysql.com/doc/refman/8.0/en/implicit-commit.html
// https://mariadb.com/kb/en/sql-statements-that-cause-an-implicit-commit/
var words = join.Words{
	Refused: append([]string{
		"XA", "START", "STOP", "CHANGE", "CREATE", "ALTER", "DROP", "RENAME", "TRUNCATE", "IMPORT",
		"ANALYZE TABLE", "ANALYZE LOCAL", "ANALYZE NO_WRITE_TO_BINLOG", "OPTIMIZE", "REPAIR", "CHECK", "CACHE", "LOAD INDEX",
		"FLUSH", "RESET", "BACKUP", "GRANT", "REVOKE", "SET PASSWORD", "SET DEFAULT ROLE", "INSTALL", "UNINSTALL", "LOCK", "UNLOCK",
	}, join.RefusedEverywhere...),
	Allowed: []string{"CREATE TEMPORARY", "CREATE OR REPLACE TEMPORARY", "DROP TEMPORARY", "DROP PREPARE"},
	Known:   []string{"SELECT", "INSERT", "UPDATE", "DELETE", "REPLACE", "WITH", "VALUES", "SAVEPOINT", "RELEASE", "ROLLBACK"},
	Dialect: sqldb.MySQL,
}

func (c *claimer) backend() *sqlstore.Backend {
	d := &sqlstore.Backend{
		Dialect: sqldb.MySQL,
		Words:   words,
		Bind:    bind,

		Claim:        c.claim,
		ClaimAll:     c.claimAll,
		Prove:        prove,
		ProvesAlways: true,
		AbortsTx:     abortsTx,
		MayIgnore:    isAnswer,
		OneResult:    true,
		WaitTimeout:  c.waitTimeout,

		Lookup:    c.lookup,
		Register:  register,
		Duplicate: func(err error) bool { return number(err) == duplicateEntry },

		ProcessedAt: c.micros,
		Renewed:     c.clock(),
		Among:       sqlstore.IsIn,

		Class:       class,
		Uncommitted: uncommitted,
	}
	if c.set != "" {
		d.Pin = c.pin
	}
	if c.local {
		// The session's time may be 12 hours behind UTC, and one more in summer: a claim with such
		// a time may be that much younger.
		d.Latest = func(column string) string { return c.micros(column) + " + 13 * 3600 * 1000000" }
	}
	return d
}

// micros of processed_at. An existing table may have a TIMESTAMP, which the server itself keeps
// in UTC.
func (c *claimer) micros(column string) string {
	if c.timestamp {
		return "CAST(UNIX_TIMESTAMP(" + column + ") * 1000000 AS SIGNED)"
	}
	return sqldb.MySQL.Time(column)
}

func (c *claimer) lookup(_ *sqldb.Binder, t sqlstore.Table, cs []driver.Claim) string {
	prints := t.Prints("NULL")
	at := c.micros("p.processed_at")
	// MySQL and MariaDB write a list of VALUES differently.
	return "SELECT v.n, p.message_key IS NOT NULL, " + prints + ", " + at + ", " + sqldb.MySQL.Now() + " - " + at + ", " + sqldb.MySQL.Time("r.horizon") +
		" FROM (" + sqlstore.Join(cs, " UNION ALL ", func(n int, c driver.Claim) string {
		return "SELECT " + strconv.Itoa(n) + " AS n, " + text(c.Consumer) + " AS c, " + text(c.Key) + " AS k"
	}) + ") v LEFT JOIN " + t.Claims + " p ON p.consumer_name = v.c AND p.message_key = v.k" +
		" LEFT JOIN " + t.Consumers + " r ON r.name = v.c"
}

func register(b *sqldb.Binder, t sqlstore.Table, c driver.Consumer, former string) string {
	return "INSERT INTO " + t.Consumers + " (name, service, queue, key_rule, mode, horizon, former_names) VALUES (" +
		b.Text(c.Name) + ", " + b.Text(c.Service) + ", " + b.Text(c.Queue) + ", " + b.Text(c.KeyRule) + ", " +
		b.Text(c.Mode.String()) + ", UTC_TIMESTAMP(6), " + b.Text(former) + ")"
}
