package cli

import (
	"database/sql"
	"fmt"
	"os"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// fromDump returns the URL of a database that a release wrote and a statement then changed.
func fromDump(t *testing.T, release, change string) string {
	t.Helper()
	dump, err := os.ReadFile("../../../internal/testing/inttest/upgrade/formats/testdata/" + release + "/postgres.sql")
	if err != nil {
		t.Fatal(err)
	}

	url := testkit.NewPostgresDatabase(t)
	db, err := sql.Open("pgx", url)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()

	if _, err := db.ExecContext(t.Context(), testkit.PortableDump(dump)+"\n"+change); err != nil {
		t.Fatal(err)
	}
	return url
}

func TestMigrateDoesNotShadowTables(t *testing.T) {
	t.Parallel()
	url := fromDump(t, "7a9ae20", "CREATE SCHEMA AUTHORIZATION CURRENT_USER") // first in the default search path
	c := caller{t: t, env: []string{"SEKALI_INBOX=stock=" + url}}

	c.call("migrate", "--apply").wants(exitFailed, "search_path")
	c.call("migrate", "--apply", "--inbox", "stock="+url+"&search_path=public").wants(exitDone, "up to date")
	c.call("migrate", "--apply").wants(exitFailed, "search_path")
}

func TestMigrateDoesNotOverlookACustomTable(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for _, release := range []string{"7a9ae20", "e3ebfa9"} {
		url := fromDump(t, release, "ALTER TABLE public.processed_messages RENAME TO claims")
		c := caller{t: t, env: []string{"SEKALI_INBOX=stock=" + url}}

		c.call("migrate", "--apply").wants(exitFailed, "--table")
		c.call("migrate", "--apply", "--table", "claims").wants(exitDone, "up to date")
	}
}

func TestADatabaseForLettersGetsOnlyTheirTables(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	letters := caller{t: t, env: []string{"SEKALI_DB=sqlite:" + dir + "/b.db"}}
	both := caller{t: t, env: append([]string{"SEKALI_INBOX=stock=sqlite:" + dir + "/a.db"}, letters.env...)}

	both.call("migrate", "--print", "--from", "0").wants(exitDone, "a.db", "give no inbox").lacks("b.db")
	both.call("migrate", "--apply").wants(exitDone, "a.db", "b.db")
	letters.call("migrate").wants(exitDone, "version 10, up to date")

	// As an inbox, it lacks everything else. With any other part, it belongs to a service.
	asInbox := caller{t: t, env: []string{"SEKALI_INBOX=sqlite:" + dir + "/b.db"}}
	asInbox.call("migrate").wants(exitLeft, "version 8 of 10", "create the inbox tables").lacks("dlq")
	asInbox.create("outbox")
	letters.call("migrate").wants(exitLeft, "create the replay tables")
}

func TestMigrateFindsTablesInASchemaOfTheirOwn(t *testing.T) {
	t.Parallel()
	url := testkit.NewPostgresDatabase(t)
	db := testkit.Pool(t, "pgx", url)
	off := caller{t: t, env: []string{"SEKALI_INBOX=" + url}}
	behind := caller{t: t, env: []string{"SEKALI_INBOX=" + url + "&search_path=public,sekali_home"}}

	off.call("migrate", "--apply", "--schema", "sekali_home").wants(exitDone)
	off.call("migrate", "--apply").wants(exitFailed, `"sekali_home"`, "search_path")
	behind.call("migrate").wants(exitDone, "up to date")
	behind.call("migrate", "--apply", "--schema", "other").wants(exitFailed, "SET SCHEMA")

	for _, flags := range [][]string{{"--apply"}, {"--print"}} {
		testkit.Exec(t, db, "DROP TABLE sekali_home.sekali_responses, sekali_home.sekali_crashes")
		r := behind.call(append([]string{"migrate"}, flags...)...).wants(exitDone)
		if flags[0] == "--print" {
			testkit.Exec(t, db, r.out)
		}
		behind.call("migrate").wants(exitDone, "up to date")
	}

	_, err := db.Exec(off.call("migrate", "--print", "--from", "8").wants(exitDone).out)
	testkit.Says(t, fmt.Sprint(err), "--schema")

	var twins int
	testkit.Must(t, db.QueryRow("SELECT count(*) FROM pg_tables WHERE schemaname IN ('public', 'other')").Scan(&twins))
	if twins > 0 {
		t.Errorf("%d tables are outside their schema", twins)
	}
}

func TestTablesOfVersion1AskForMigrateApply(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	c := caller{t: t, env: []string{"SEKALI_INBOX=stock=" + fromDump(t, "7a9ae20", "")}}

	c.call("dlq", "list").wants(exitFailed, "schema version 1", "sekali migrate --apply")
}
