package dlq

import (
	"context"
	"database/sql"
	"embed"
	"regexp"
	"strings"

	"github.com/sekali-mq/sekali/internal/database"
	"github.com/sekali-mq/sekali/internal/migrate"
)

//go:embed upgrade
var upgradeFiles embed.FS

// upgradeSteps convert the tables of format 1. The step in Go comes last, so a migration tool can run all others.
func upgradeSteps(dialect string, d *database.Dialect) (steps []migrate.Step) {
	oldLetters := func(c migrate.Catalog) bool { return c.Column("sekali_dead_letters", "spared") }
	oldEvents := func(c migrate.Catalog) bool { return c.Column("sekali_dead_letter_events", "n") }
	oldRuns := func(c migrate.Catalog) bool { return c.Column("sekali_runs", "config") }
	noDetails := func(c migrate.Catalog) bool { return oldRuns(c) && !c.Column("sekali_runs", "details") }

	add := func(name, file string, due func(migrate.Catalog) bool) {
		steps = append(steps, migrate.Step{Name: name, Due: due, SQL: upgradeSQL(dialect, file)})
	}

	if dialect == "mysql" {
		add("count redrives from the last reopening", "letters-values", oldLetters)
	}
	add("convert table sekali_dead_letters", "letters", oldLetters)

	if dialect == "mysql" {
		add("keep the numbers of redrives", "events-values", oldEvents)
	}
	add("convert table sekali_dead_letter_events", "events", oldEvents)
	add("add column sekali_runs.details", "runs", noDetails)

	return append(steps, migrate.Step{
		Name: "re-encode runs and dead letters",
		Due:  oldRuns,
		Run: func(ctx context.Context, conn *sql.Conn) error {
			return (&tx{d.Within(ctx, conn)}).upgradeRows(dialect)
		},
	})
}

// upgradeRows converts the rows that are left. Only then it drops the old columns of the runs, which keep it due.
func (q *tx) upgradeRows(dialect string) error {
	endPage := func() {
		if dialect == "mysql" { // the others convert everything or nothing
			q.Exec("START TRANSACTION") // commits the open one
		}
	}

	for q.upgradeRuns() {
		endPage()
	}
	for last := q.upgradeLetters(0); last != 0; last = q.upgradeLetters(last) {
		endPage()
	}

	for statement := range strings.SplitSeq(upgradeSQL(dialect, "finish"), ";\n") {
		if statement != "" {
			q.Exec(statement)
		}
	}
	return q.Err
}

// include is a line that stands for a released schema file.
var include = regexp.MustCompile(`(?m)^-- include (.+)\n`)

func upgradeSQL(dialect, file string) string {
	read := func(files embed.FS, name string) string {
		b, err := files.ReadFile(name)
		if err != nil {
			panic(err) // the files are embedded
		}
		return strings.ReplaceAll(string(b), "\r\n", "\n")
	}

	return include.ReplaceAllStringFunc(read(upgradeFiles, "upgrade/"+dialect+"/"+file+".sql"), func(line string) string {
		return read(schema, include.FindStringSubmatch(line)[1])
	})
}
