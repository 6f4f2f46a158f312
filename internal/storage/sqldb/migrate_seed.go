package sqldb

import (
	"context"
	"slices"

	"github.com/sekali-mq/sekali/internal/base/advice"
)

// EmptiedWarning is logged when a service starts on tables that have lost the rows of their migration.
const EmptiedWarning = "Sekali's tables were emptied, as by a test's reset or a schema-only dump, so earlier messages " +
	"can run again: if this is production, stop the service, and see " + advice.Manual + "operations/recovery.md"

// bookkeeping lists the tables without data of messages. An idle service fills them again while it stops.
var bookkeeping = []string{
	recordTable, "sekali_actions", "sekali_crashes", "sekali_history", "sekali_instances", "sekali_lane_locks",
	"sekali_outbox_relay", "sekali_outbox_topics", "sekali_processes", "sekali_turns",
}

// FilledTable returns a table of any component that has data, or "" if there is none. db must come from Tables.Open.
func (db *DB) FilledTable(ctx context.Context) (filled string, err error) {
	var tables []string
	for o := range db.Catalog.objects {
		if o.kind == "" && o.table != defaultClaimsTable && !slices.Contains(bookkeeping, o.table) {
			tables = append(tables, o.table)
		}
	}
	slices.Sort(tables)

	err = db.Read(ctx, func(q *Tx) {
		if q.hasTable(defaultClaimsTable) { // under another name, its consumers are in the registry
			tables = append(tables, defaultClaimsTable)
		}
		for _, table := range tables {
			if q.One([]any{new(int)}, "SELECT 1 FROM "+table+" LIMIT 1") {
				filled = table
				return
			}
		}
	})

	return filled, err
}

// Seed inserts the missing rows of the migrations. It needs no privilege for DDL, and is safe in several processes at once.
func (t Tables) Seed(ctx context.Context, db *DB) error {
	return db.Write(ctx, func(q *Tx) error {
		for _, step := range t.files(db.Dialect).steps() {
			if step.seeds != "" && q.Err == nil {
				_, q.Err = q.sql.ExecContext(q.ctx, step.SQL)
			}
		}
		return nil
	})
}

// emptied reports whether the tables are complete, and lack a row that a migration has inserted.
func (s SchemaState) emptied() bool {
	return s.complete() && slices.ContainsFunc(s.Due, func(step Step) bool { return step.seeds != "" })
}
