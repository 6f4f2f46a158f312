package sqlstore

import (
	"context"
	"database/sql"
	"log/slog"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// CheckWritable refuses the tables beside that of claims if they do not accept our rows. Admin.Ready reports
// those that are missing and needed.
func (t Table) CheckWritable(ctx context.Context, tx *sql.Tx, d *sqldb.Dialect, log *slog.Logger) error {
	consumers := sqldb.TableSpec{
		Name: ConsumerTable, IfExists: true, Inserted: "name, service, queue, key_rule, mode, former_names",
		Nullable: "paused_since, purger, purger_until", Defaulted: "paused_by, paused_why", Updated: true,
	}
	if d == sqldb.MySQL {
		consumers.Inserted += ", horizon"
	} else {
		consumers.Defaulted += ", horizon"
	}

	actions := sqldb.TableSpec{
		Name: ActionTable, IfExists: true, Inserted: "at, who, why, action, consumer, message_key, detail", Defaulted: "id",
	}
	processes := sqldb.TableSpec{
		Name: ProcessTable, IfExists: true, Inserted: "consumer, process, stopped, since, seen", Updated: true,
	}

	report, err := d.CheckWritable(ctx, tx, t.Schema, consumers, actions, processes)
	if err != nil {
		return err
	}
	return report.Accept(ctx, log)
}
