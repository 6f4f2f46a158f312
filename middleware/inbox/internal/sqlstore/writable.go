package sqlstore

import (
	"context"
	"database/sql"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// CheckWritable refuses a user who lacks a privilege on any table of the inbox, and tables that do not accept our rows.
// Live checks the definition of the table of claims.
func (t Table) CheckWritable(ctx context.Context, tx *sql.Tx, d *sqldb.Dialect) error {
	consumers := sqldb.TableSpec{
		Name: ConsumerTable, Inserted: "name, service, queue, key_rule, mode, former_names",
		Nullable: "paused_since, purger, purger_until", Defaulted: "paused_by, paused_why",
	}
	if d == sqldb.MySQL {
		consumers.Inserted += ", horizon"
	} else {
		consumers.Defaulted += ", horizon"
	}

	report, err := d.CheckWritable(ctx, tx, t.Schema, []sqldb.TableSpec{
		{Name: t.Name},
		consumers,
		{Name: ActionTable, Inserted: "at, who, why, action, consumer, message_key, detail", Defaulted: "id", AppendOnly: true},
		{Name: ProcessTable, Inserted: "consumer, process, stopped, since, seen"},
		{Name: HistoryTable},
		{Name: InstanceTable},
		{Name: CrashTable},
	}...)
	if err != nil {
		return err
	}
	return report.Err()
}
