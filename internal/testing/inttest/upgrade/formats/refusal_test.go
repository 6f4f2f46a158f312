package formats

import (
	"fmt"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/inttest/upgrade/formats/shop"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/router/service"
)

// checkRefusals wants each way to open outdated tables to name the command that migrates them, and to change nothing.
func (r recording) checkRefusals(t *testing.T, d shop.Database) {
	ctx := t.Context()
	before := contents(t, d)
	format := r.format()

	refusals := make(map[string]error)
	_, refusals["inbox"] = d.OpenInbox(ctx)
	_, refusals["service"] = service.Open(ctx, d.ForService(), service.Watermill, service.Config{
		Name: "shop", Logger: new(testkit.Log).Logger(),
	})

	if format < 9 { // its tables have not changed since
		_, refusals["dlq"] = dlq.Open(ctx, d.DB, dlq.Config{})
	}

	// Format 1 had neither of these parts. Their tables have not changed since the formats 8 and 3.
	if format >= 2 && format < 8 {
		_, refusals["outbox"] = outbox.Open(ctx, d.DB, outbox.Config{})
	}
	if format == 2 {
		_, refusals["calls"] = calls.Open(ctx, d.DB)
	}

	out, err := command(t, d, "dlq", "list").CombinedOutput()
	if err != nil {
		err = fmt.Errorf("%w: %s", err, out)
	}
	refusals["CLI"] = err

	for opener, err := range refusals {
		if err == nil || !strings.Contains(err.Error(), "sekali migrate") {
			t.Errorf("%s: got %v; want a refusal that names the command", opener, err)
		}
	}
	want(t, "tables after the refusals", contents(t, d), before)
}

// contents returns the columns and rows of all tables.
func contents(t *testing.T, d shop.Database) map[string][]string {
	listTables := map[string]string{
		"postgres": "SELECT tablename FROM pg_tables WHERE schemaname = current_schema()",
		"mysql":    "SHOW TABLES",
		"sqlite":   "SELECT name FROM sqlite_master WHERE type = 'table'",
	}

	all := make(map[string][]string)
	for _, table := range d.Column(t, listTables[d.Driver]) {
		all[table] = tableRows(t, d, table)
	}
	return all
}

// tableRows returns the names of a table's columns, and then its rows in sorted order.
func tableRows(t *testing.T, d shop.Database, table string) []string {
	t.Helper()
	rows, err := d.DB.Query("SELECT * FROM " + table) //nolint:unqueryvet // every column is compared
	shop.Must(t, err)
	defer rows.Close()
	columns, err := rows.Columns()
	shop.Must(t, err)

	values := make([]any, len(columns))
	into := make([]any, len(columns))
	for i := range values {
		into[i] = &values[i]
	}

	var all []string
	for rows.Next() {
		shop.Must(t, rows.Scan(into...))
		all = append(all, fmt.Sprintf("%q\n", values))
	}
	shop.Must(t, rows.Err())

	return append(columns, sorted(all)...)
}
