package sqlstore

import (
	"context"
	"database/sql"
	"log/slog"

	"github.com/sekali-mq/sekali/internal/writable"
)

// CheckWritable refuses the tables beside that of claims if they do not accept our rows. Admin.Ready reports
// those that are missing and needed.
func (t Table) CheckWritable(ctx context.Context, tx *sql.Tx, d writable.Dialect, log *slog.Logger) error {
	consumers := writable.Table{
		Name: ConsumerTable, IfExists: true, Inserted: "name, service, queue, key_rule, mode, former_names",
		Nullable: "paused_since, purger, purger_until", Defaulted: "paused_by, paused_why", Updated: true,
	}
	if d == writable.MySQL {
		consumers.Inserted += ", horizon"
	} else {
		consumers.Defaulted += ", horizon"
	}

	actions := writable.Table{
		Name: ActionTable, IfExists: true, Inserted: "at, who, why, action, consumer, message_key, detail", Defaulted: "id",
	}
	processes := writable.Table{
		Name: ProcessTable, IfExists: true, Inserted: "consumer, process, stopped, since, seen", Updated: true,
	}

	report, err := d.Check(ctx, tx, t.Schema, consumers, actions, processes)
	if err != nil {
		return err
	}
	return report.Accept(ctx, log)
}
