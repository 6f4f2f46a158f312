package cli

import (
	"bytes"
	"database/sql"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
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

	execute("CREATE TABLE stock (n INT)")
	migrate("", exitLeft, "version 0 of 10")
	execute(migrate("--print --from 0", exitDone, "processed_messages"))
	migrate("", exitDone, "version 10, up to date")

	execute("DROP INDEX sekali_outbox_later_at")
	migrate("--json", exitLeft, `"due":["create index sekali_outbox_later_at"]`)
	execute(migrate("--print", exitDone, "CREATE INDEX"))
	migrate("", exitDone, "up to date")

	execute("DROP TABLE sekali_turns; DROP TABLE sekali_sent")
	migrate("", exitLeft, "version 7 of 10, due:\n  create the replay tables\n  create table sekali_turns\n")
	migrate("--apply", exitDone, "migrated to version 10, and now up to date. Applied:\n  create the replay tables\n")
	migrate("--apply", exitDone, "version 10, up to date")
	migrate("", exitDone, "up to date")

	migrate("--apply --print", exitUsage, "only one")
	migrate("--apply --from 1", exitUsage, "--print")
	migrate("--print --from 99", exitUsage, "versions 0 to 10")
	migrate("inbox", exitUsage, "no arguments")
}

func TestMigrateAddsNumberedFilesOnce(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	testkit.Must(t, os.WriteFile(filepath.Join(dir, "041_stock.up.sql"), nil, 0o600))
	write := func(more ...string) result {
		args := append(strings.Fields("migrate --print --dialect mysql --format golang-migrate --dir"), dir)
		return caller{t: t}.call(append(args, more...)...)
	}

	write().wants(exitDone, "042_sekali_v8.up.sql", "043_sekali_v9.up.sql", "044_sekali_v10.up.sql")
	write().wants(exitDone, "Wrote nothing")
	write("--from", "10", "--grant", "a`b@10.%").wants(exitDone, "045_sekali_grants.up.sql")

	text, err := os.ReadFile(filepath.Join(dir, "045_sekali_grants.up.sql"))
	testkit.Must(t, err)
	testkit.Says(t, string(text), "DELETE ON sekali_lane_locks TO `a``b`@`10.%`;", "GRANT SELECT ON sekali_schema TO")
}

// PostgreSQL only warns if a user who may read a table grants it.
func TestMigrateReportsAGrantThatHadNoEffect(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	s := newShop(t, places[1])
	reader := s.grantee("--grant-read")
	name := regexp.MustCompile(`//(\w+):`).FindStringSubmatch(reader)[1]

	s.call("migrate", "--apply", "--grant", name, "--inbox", reader).wants(exitFailed, "connect as the owner")
}
