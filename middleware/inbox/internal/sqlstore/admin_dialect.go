package sqlstore

import (
	"context"
	"database/sql"
	"strings"

	"github.com/sekali-mq/sekali/internal/failover"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// AdminDialect says how a database does what operators need. Times are microseconds since
// 1970, UTC, in both directions.
type AdminDialect struct {
	// Now is the database's clock.
	Now string
	// Micros reads a time from a column of our own tables.
	Micros func(column string) string
	// Time makes the value of such a column from microseconds.
	Time func(micros string) string
	// ProcessedAt reads a claim's time.
	ProcessedAt func(column string) string
	// Renewed is the value of processed_at for a claim that is made now.
	Renewed string
	// Latest reads the latest time at which a claim may have been inserted, if an existing
	// table does not know it exactly. Defaults to ProcessedAt.
	Latest func(column string) string
	// Text reads a text unchanged, whatever the connection's character set is. Defaults to
	// nil: no conversion.
	Text func(column string) string
	// Among is the condition that a column is one of keys, at most keyStep of them.
	Among func(b *Binder, column string, keys []string) string
	// FindTable makes a SELECT that has a row if a table of ours can be named without a schema.
	FindTable func(name string) string
	// Pages lets a purge read the table in the order of its storage. Defaults to nil: it follows the key.
	Pages PageDialect

	// Await makes an INSERT of a claim that waits, within the limit that AwaitLimit sets, for an open
	// transaction that has inserted it. It is undone. Defaults to nil: an UPDATE waits for that, too.
	Await      func(b *Binder, t Table, c driver.Claim) string
	AwaitLimit string

	// ForUpdate ends a SELECT that locks its rows. TryForUpdate ends one that does not wait:
	// it returns no row, or an error for which Locked is true. Both are empty if Touch locks.
	ForUpdate, TryForUpdate string
	// Locked defaults to nil: there is no such error.
	Locked func(err error) bool
	// Lacks asks the catalog whether a table is missing, or its column if that is not empty. Defaults to nil: the
	// code of an error says that.
	Lacks func(ctx context.Context, tx *sql.Tx, table, column string) bool
	// Touch makes the first statement of a write. It takes the database's write lock, or sets limits.
	// Defaults to nil: none is needed.
	Touch func(t Table) string
}

func (a AdminDialect) text(column string) string {
	if a.Text == nil {
		return column
	}
	return a.Text(column)
}

// missing reports whether a statement failed with err for lack of a table, or of its column if that is not empty.
func (a AdminDialect) missing(ctx context.Context, tx *sql.Tx, err error, table, column string) bool {
	switch {
	case err == nil:
		return false
	case a.Lacks != nil:
		return a.Lacks(ctx, tx, table, column)
	case column == "":
		return failover.NoTable(err)
	}
	return failover.NoColumn(err)
}

func (a AdminDialect) latest(column string) string {
	if a.Latest == nil {
		return a.ProcessedAt(column)
	}
	return a.Latest(column)
}

// consumers makes the SELECT of all rows of the registry, or of one.
func (a AdminDialect) consumers(b *Binder, t Table, name ...string) string {
	var columns []string
	for _, c := range []string{"name", "service", "queue", "key_rule", "mode", "former_names", "paused_by", "paused_why"} {
		columns = append(columns, a.text(c))
	}
	columns = append(columns, a.Micros("horizon"), a.Micros("paused_since"))
	query := "SELECT " + strings.Join(columns, ", ") + " FROM " + t.Consumers
	if len(name) > 0 {
		return query + " WHERE name = " + b.Text(name[0])
	}
	return query + " ORDER BY name"
}

// IsIn is an Among for lists of values.
func IsIn(b *Binder, column string, keys []string) string {
	return column + " IN (" + Join(keys, ", ", func(_ int, key string) string { return b.Text(key) }) + ")"
}

// claimIs is the condition that a row is the claim.
func claimIs(b *Binder, c driver.Claim) string {
	return "consumer_name = " + b.Text(c.Consumer) + " AND message_key = " + b.Text(c.Key)
}
