package main

import (
	"bytes"
	"database/sql"
	"path/filepath"
	"strings"
	"testing"
)

func TestMigrateShowsPrintsAndAppliesWhatIsDue(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "shop.db")
	migrate := func(args string, code int, want string) string {
		t.Helper()
		var out, log bytes.Buffer
		got := newApp(strings.NewReader(""), &out, &log, []string{"SEKALI_INBOX=" + file}).
			run(t.Context(), strings.Fields("migrate "+args))
		if got != code || !strings.Contains(out.String()+log.String(), want) {
			t.Fatalf("migrate %s: status %d, want %d and %q:\n%s%s", args, got, code, want, &out, &log)
		}
		return out.String()
	}

	db, err := sql.Open("sqlite", file)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	execute := func(script string) {
		t.Helper()
		if _, err := db.Exec(script); err != nil {
			t.Fatal(err)
		}
	}

	execute(migrate("inbox outbox --print --from 0", exitDone, "processed_messages"))
	if out := migrate("", exitDone, "up to date"); strings.Contains(out, "dlq in") {
		t.Errorf("a component without tables is listed:\n%s", out)
	}

	execute("DROP INDEX sekali_outbox_later_at")
	migrate("--json", exitLeft, `"due":["create index sekali_outbox_later_at"]`)
	execute(migrate("--print", exitDone, "CREATE INDEX"))
	migrate("", exitDone, "up to date")

	migrate("dlq", exitLeft, "version 0")
	migrate("dlq calls --apply", exitDone, "up to date")
	migrate("", exitDone, "dlq in")

	if out := migrate("--apply", exitDone, "up to date"); strings.Contains(out, "replay in") {
		t.Errorf("the tables of KeepSent were created unasked:\n%s", out)
	}
	migrate("replay --apply", exitDone, "up to date")
	migrate("", exitDone, "replay in")

	migrate("--apply --print", exitUsage, "only one")
	migrate("--apply --from 1", exitUsage, "--print")
	migrate("inbox --print --from 99", exitUsage, "versions 0 to")
	migrate("inbx", exitUsage, "no component")
}
