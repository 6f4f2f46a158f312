// Package upgrade converts the tables of format 1.
package upgrade

import (
	"context"
	"database/sql"
	"embed"
	"regexp"
	"strings"

	"github.com/sekali-mq/sekali/dlq/internal/redrive"
	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

//go:embed steps
var upgradeFiles embed.FS

// Steps convert the tables of format 1. The step in Go comes last, so a migration tool can run all others.
//
// Letters keep their ids, states, messages and history. These things change:
//
//   - Kinds are computed anew, and Redrives counts from the last reopening.
//   - A letter outside the virtual host "/" has no host, and belongs to the only registered queue of its name and consumer.
//   - The number of a redrive moves to the note of its event "sending".
//   - A run's Copies and Held count as Stayed.
//   - An unfinished run that filters by kind, key, run or age resumes with the ids of its remaining letters. With over
//     10,000, it is cancelled.
//   - On SQLite the tables are rebuilt, without the user's own indexes and triggers.
func Steps(d *sqldb.Dialect, schema embed.FS) (steps []sqldb.Step) {
	oldLetters := func(c sqldb.Catalog) bool { return c.Column("sekali_dead_letters", "spared") }
	oldEvents := func(c sqldb.Catalog) bool { return c.Column("sekali_dead_letter_events", "n") }
	oldRuns := func(c sqldb.Catalog) bool { return c.Column("sekali_runs", "config") }
	noDetails := func(c sqldb.Catalog) bool { return oldRuns(c) && !c.Column("sekali_runs", "details") }

	add := func(name, file string, due func(sqldb.Catalog) bool) {
		steps = append(steps, sqldb.Step{Name: name, Due: due, SQL: upgradeSQL(schema, d.Name, file)})
	}

	if d.MySQL() {
		add("count redrives from the last reopening", "letters-values", oldLetters)
	}
	add("convert table sekali_dead_letters", "letters", oldLetters)

	if d.MySQL() {
		add("keep the numbers of redrives", "events-values", oldEvents)
	}
	add("convert table sekali_dead_letter_events", "events", oldEvents)
	add("add column sekali_runs.details", "runs", noDetails)

	return append(steps, sqldb.Step{
		Name: "re-encode runs and dead letters",
		Due:  oldRuns,
		Run: func(ctx context.Context, conn *sql.Conn) error {
			return upgradeRows(&store.Tx{Tx: d.Within(ctx, conn)}, schema)
		},
	})
}

// upgradeRows converts the rows that are left. Only then it drops the old columns of the runs, which keep it due.
func upgradeRows(q *store.Tx, schema embed.FS) error {
	endPage := func() {
		if q.MySQL() { // the others convert everything or nothing
			q.Exec("START TRANSACTION") // commits the open one
		}
	}

	for redrive.UpgradeRuns(q) {
		endPage()
	}
	for last := upgradeLetters(q, 0); last != 0; last = upgradeLetters(q, last) {
		endPage()
	}

	for statement := range strings.SplitSeq(upgradeSQL(schema, q.Name, "finish"), ";\n") {
		if statement != "" {
			q.Exec(statement)
		}
	}
	return q.Err
}

// include is a line that stands for a released schema file.
var include = regexp.MustCompile(`(?m)^-- include (.+)\n`)

func upgradeSQL(schema embed.FS, dialect, file string) string {
	read := func(files embed.FS, name string) string {
		b, err := files.ReadFile(name)
		if err != nil {
			panic(err) // the files are embedded
		}
		return strings.ReplaceAll(string(b), "\r\n", "\n")
	}

	return include.ReplaceAllStringFunc(read(upgradeFiles, "steps/"+dialect+"/"+file+".sql"), func(line string) string {
		return read(schema, include.FindStringSubmatch(line)[1])
	})
}
