package sqlstore

import (
	"io/fs"
	"strings"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// upgrade returns the steps from schema version 1, which kept pauses in sekali_keeping and the audit
// log in sekali_audit. Claims stay as they are.
//
// These things change:
//
//   - Pauses move to sekali_consumers.
//   - The audit log moves to sekali_actions. "hold" becomes "pause", and each consumer gets an action "upgrade".
//   - A queue outside the virtual host "/" gains its host when its service first starts.
//
// Existing consumers keep the default key rule "header:event_id, message-id", so that copies of CloudEvents keep their keys.
func upgrade(d *sqldb.Dialect, files fs.FS) []sqldb.Step {
	consumers := embedded(files, "0002_sekali_consumers.sql")

	// The last step adds purger_until, so its absence also marks an upgrade that was interrupted.
	old := func(c sqldb.Catalog) bool {
		return c.Column(ConsumerTable, "former_names") && !c.Column(ConsumerTable, "purger_until")
	}
	while := func(table, name, text string) sqldb.Step {
		return sqldb.Step{Name: name, SQL: text, Due: func(c sqldb.Catalog) bool { return old(c) && c.Table(table) }}
	}
	add := func(column string) sqldb.Step {
		step := sqldb.StepOf("ALTER TABLE sekali_consumers ADD COLUMN " + columnDefinition(consumers, column))
		step.Due = func(c sqldb.Catalog) bool { return old(c) && !c.Column(ConsumerTable, column) }
		return step
	}
	kept := func(value string) string {
		return "(SELECT " + value + " FROM sekali_keeping WHERE consumer_name = name)"
	}

	by, why, now := "held_by", "held_why", "clock_timestamp()"
	switch d {
	case sqldb.MySQL: // the new columns are shorter; the audit log has the whole texts
		by, why, now = "left(held_by, 255)", "left(held_why, 1000)", "UTC_TIMESTAMP(6)"
	case sqldb.SQLite:
		now = "CAST(round(unixepoch('subsec') * 1000) AS INTEGER)"
	}

	const insertAction = "INSERT INTO sekali_actions (at, who, why, action, consumer, message_key, detail)\n"
	return []sqldb.Step{
		add("paused_since"), add("paused_by"), add("paused_why"), add("purger"),
		while("sekali_keeping", "copy the pauses", "UPDATE sekali_consumers SET\n    paused_since = "+kept("held_since")+
			",\n    paused_by = "+kept("coalesce("+by+", '')")+",\n    paused_why = "+kept("coalesce("+why+", '')")+
			"\nWHERE name IN (SELECT consumer_name FROM sekali_keeping WHERE held_since IS NOT NULL)"),
		while("sekali_keeping", "drop table sekali_keeping", "DROP TABLE sekali_keeping"),
		{
			Name: "create table sekali_actions", SQL: embedded(files, "0003_sekali_actions.sql"),
			Due: func(c sqldb.Catalog) bool { return old(c) && !c.Table(ActionTable) },
		},
		while("sekali_audit", "move the audit log", insertAction+
			"SELECT at, who, why, CASE act WHEN 'hold' THEN 'pause' ELSE act END, consumer, message_key, detail\n"+
			"FROM sekali_audit ORDER BY id;\nDELETE FROM sekali_audit"),
		while("sekali_audit", "drop table sekali_audit", "DROP TABLE sekali_audit"),
		// Inbox.Register looks for these rows.
		while(ConsumerTable, "note the upgrade of each consumer", insertAction+
			"SELECT "+now+", 'sekali', 'migration from schema version 1', 'upgrade', name, '', '' FROM sekali_consumers\n"+
			"WHERE name NOT IN (SELECT consumer FROM sekali_actions WHERE action = 'upgrade') ORDER BY name"),
		add("purger_until"),
	}
}

// columnDefinition returns the line of a CREATE TABLE statement that defines a column.
func columnDefinition(create, column string) string {
	_, rest, _ := strings.Cut(create, "\n    "+column+" ")
	rest, _, _ = strings.Cut(rest, "\n")
	return column + " " + strings.TrimRight(rest, " ,\r")
}

func embedded(files fs.FS, name string) string {
	text, err := fs.ReadFile(files, "schema/"+name)
	if err != nil {
		panic(err) // the files are embedded
	}
	return string(text)
}
