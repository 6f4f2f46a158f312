package cli

import (
	"bytes"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/ops/cli/schemas"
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
	for _, dialect := range schemas.Dialects {
		script := migrateWithoutDatabase(t, "migrate --print --dialect "+dialect, exitDone, "processed_messages")
		script += script // as after "goose reset"
		if dialect != "sqlite" {
			script += migrateWithoutDatabase(t, "migrate --print --from 2 --dialect "+dialect, exitDone, "ADD COLUMN")
		}
		db := testinbox.Open(t, dialect, testinbox.NewSource(t, dialect))
		for statement := range strings.SplitSeq(strings.TrimSuffix(strings.TrimSpace(script), ";"), ";\n") {
			testkit.Exec(t, db, statement)
		}

		if found, lags := sqldb.Survey(t.Context(), db, "", sqldb.Parts...); found != dialect || len(lags) > 0 {
			t.Errorf("after the script for %s, %s lacks %+v", dialect, found, lags)
		}
	}
}

func TestMigratePrintsAnUpgradeForADialect(t *testing.T) {
	t.Parallel()
	migrateWithoutDatabase(t, "migrate --print --from 2 --dialect mysql --table claims", exitDone,
		"ALTER TABLE `claims` ADD COLUMN content_print", "sekali_owner")
	migrateWithoutDatabase(t, "migrate --print --from 1 --dialect postgres", exitLeft, "sekali migrate --apply")

	for args, want := range map[string]string{
		"migrate --print --from 2":                       "--dialect",
		"migrate --print --dialect oracle":               "sqlite",
		"migrate --apply --dialect sqlite":               "need --print",
		"migrate --print --dialect sqlite --grant shop":  "no roles",
		"migrate --print --dialect mysql --schema x":     "for PostgreSQL",
		"migrate --print --dialect mysql --format goose": "--dir",
		"migrate --print --dialect postgres --grant a$b": "cannot be the name",
		"migrate --grant shop":                           "--apply or --print",
	} {
		migrateWithoutDatabase(t, args, exitUsage, want)
	}
}

// A release's recording shows which tables and columns its version has.
func TestTheScriptFromEachVersionUpgradesItsRecording(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for i, release := range strings.Fields("e3ebfa9 dcf7982 41204895 39ef692b bc2cf063 37dab8ea b0b24ad7 44de440e/service") {
		dump, err := os.ReadFile("../../../internal/testing/inttest/upgrade/formats/testdata/" + release + "/sqlite.sql")
		testkit.Must(t, err)
		file := filepath.Join(t.TempDir(), "shop.db")
		db := testkit.Pool(t, "sqlite", file) // which refuses to add a column twice
		testkit.Exec(t, db, string(dump))

		c := caller{t: t, env: []string{"SEKALI_INBOX=" + file}}
		version := strconv.Itoa(sqldb.BaseVersion + i)
		c.call("migrate").wants(exitLeft, "version "+version+" of")
		testkit.Exec(t, db, c.call("migrate", "--print", "--from", version).wants(exitDone).out)
		c.call("migrate").wants(exitDone, "up to date")
	}
}

func TestTheScriptFromVersion8LocksNoTableThatItLeavesAlone(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	db := testkit.Pool(t, "pgx", fromDump(t, "b0b24ad7", ""))
	handler, err := db.BeginTx(t.Context(), nil)
	testkit.Must(t, err)
	defer handler.Rollback()
	_, err = handler.Exec("LOCK sekali_consumers, sekali_outbox_later, sekali_dead_letter_events IN ROW EXCLUSIVE MODE")
	testkit.Must(t, err)

	script := migrateWithoutDatabase(t, "migrate --print --from 8 --dialect postgres", exitDone)
	testkit.Exec(t, db, "SET LOCAL lock_timeout = 1000;\n"+script)
}
