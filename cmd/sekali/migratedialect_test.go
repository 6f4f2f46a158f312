package main

import (
	"bytes"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
)

func migrateWithoutDatabase(t *testing.T, args string, code int, want ...string) string {
	t.Helper()
	var out, log bytes.Buffer
	got := newApp(strings.NewReader(""), &out, &log, nil).run(t.Context(), strings.Fields(args))
	for _, part := range want {
		if got != code || !strings.Contains(out.String()+log.String(), part) {
			t.Fatalf("%s: status %d, want %d and %q:\n%s%s", args, got, code, part, &log, &out)
		}
	}
	return out.String()
}

func TestMigratePrintsAllTablesForADialect(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for _, dialect := range dialects {
		script := migrateWithoutDatabase(t, "migrate --print --dialect "+dialect, exitDone, "processed_messages")
		if strings.Contains(script, "sekali_sent") || strings.Contains(script, "sekali_queued") {
			t.Errorf("the script for %s has optional tables unasked", dialect)
		}
		script += migrateWithoutDatabase(t, "migrate replay queues --print --dialect "+dialect, exitDone,
			"sekali_sent", "sekali_queued")
		script += script // as after "goose reset"
		if dialect != "sqlite" {
			script += migrateWithoutDatabase(t, "migrate --print --from 2 --dialect "+dialect+" "+strings.Join(components, " "), exitDone, "ADD COLUMN")
		}
		db := testinbox.Open(t, dialect, testinbox.NewSource(t, dialect))
		for statement := range strings.SplitSeq(strings.TrimSuffix(strings.TrimSpace(script), ";"), ";\n") {
			testkit.Exec(t, db, statement)
		}

		if found, lags := sqldb.Survey(t.Context(), db, "", components...); found != dialect || len(lags) > 0 {
			t.Errorf("after the script for %s, %s lacks %+v", dialect, found, lags)
		}
	}
}

func TestMigratePrintsAnUpgradeForADialect(t *testing.T) {
	t.Parallel()
	script := migrateWithoutDatabase(t, "migrate inbox outbox --print --from 2 --dialect mysql --table claims", exitDone,
		"ALTER TABLE `claims` ADD COLUMN content_print", "sekali_owner")
	if strings.Contains(script, "sekali_calls") || strings.Contains(script, "create table sekali_outbox\n") {
		t.Errorf("the script has too much:\n%s", script)
	}

	migrateWithoutDatabase(t, "migrate inbox order --print --from 3 --dialect sqlite", exitDone, "order, version 2 to 2")
	migrateWithoutDatabase(t, "migrate dlq --print --from 1 --dialect postgres", exitLeft, "sekali migrate --apply")
	for args, want := range map[string]string{
		"migrate inbox outbox --print --from 2":     "--dialect",
		"outbox migrate --print":                    "--dialect",
		"migrate --print --dialect oracle":          "sqlite",
		"migrate --apply --dialect sqlite":          "needs --print",
		"migrate --print --dialect sqlite --from 2": "a component",
	} {
		migrateWithoutDatabase(t, args, exitUsage, want)
	}
}
