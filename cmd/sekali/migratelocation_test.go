package main

import (
	"database/sql"
	"os"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// fromDump returns the URL of a database that a release wrote and a statement then changed.
func fromDump(t *testing.T, release, change string) string {
	t.Helper()
	dump, err := os.ReadFile("../../internal/testing/inttest/upgrade/formats/testdata/" + release + "/postgres.sql")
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

	c.call("inbox", "migrate").wants(exitFailed, "search_path")
	c.call("dlq", "migrate").wants(exitFailed, "search_path")
	c.call("migrate", "--apply", "--inbox", "stock="+url+"&search_path=public").wants(exitDone, "up to date")
	c.call("migrate", "inbox", "--apply").wants(exitFailed, "search_path")
}

func TestMigrateDoesNotOverlookACustomTable(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for _, release := range []string{"7a9ae20", "e3ebfa9"} {
		url := fromDump(t, release, "ALTER TABLE public.processed_messages RENAME TO claims")
		c := caller{t: t, env: []string{"SEKALI_INBOX=stock=" + url}}

		c.call("migrate", "--apply").wants(exitFailed, "--table")
		c.call("migrate", "--apply", "--table", "claims").wants(exitDone, "inbox in")
	}
}

func TestMigrateDoesNotMixDatabasesInAScript(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	c := caller{t: t, env: []string{"SEKALI_INBOX=stock=sqlite:" + dir + "/a.db", "SEKALI_DB=sqlite:" + dir + "/b.db"}}

	c.call("migrate", "inbox", "dlq", "--print", "--from", "0").wants(exitUsage, "separately")
	c.call("migrate", "dlq", "--print", "--from", "0").wants(exitDone, "sekali_dead_letters")
}

func TestTablesOfVersion1AskForMigrateApply(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	c := caller{t: t, env: []string{"SEKALI_INBOX=stock=" + fromDump(t, "7a9ae20", "")}}

	c.call("dlq", "list").wants(exitFailed, "schema version 1", "sekali migrate --apply")
}
