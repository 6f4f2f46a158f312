//go:build long

package rolling

import (
	"os/exec"
	"slices"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/release"
)

// The released instance has newer records in memory, which must not run before the older ones.
func TestAProjectionIsRebuiltUnderARunningRelease(t *testing.T) {
	old := build{"old", release.BuildInModule(t, release.Previous, "./bank", "")}
	mariaDB := databases[2]
	b := newBank(t, kafkaTopic, mariaDB)
	cli := release.CLI(t, release.Checkout)

	arguments := b.arguments(old, nil)
	setting := func(flag string) string { return arguments[slices.Index(arguments, flag)+1] }
	sekali := func(args ...string) {
		t.Helper()
		command := exec.CommandContext(t.Context(), cli, args...)
		command.Env = []string{"SEKALI_INBOX_BANK=" + setting("-dsn"), "SEKALI_BROKER_URL=" + setting("-broker")}
		if out, err := command.CombinedOutput(); err != nil {
			t.Fatalf("sekali %q: %v\n%s", args, err, out)
		}
	}
	change := func(args ...string) { sekali(append(args, setting("-topic")+".bank", "--why", "x", "--yes")...) }

	running := b.start(old, "-migrate")
	b.loaded = true
	b.until("some entries", func() bool { return b.count("SELECT count(*) FROM entries") >= 50 })
	sekali("migrate", "--apply")
	change("pause")
	b.until("the pause", func() bool { return running.Log.Count("an operator paused the consumer") > 0 })
	b.until("the last positions", func() bool {
		return b.count("SELECT count(*) FROM sekali_offsets WHERE updated_at > UTC_TIMESTAMP(6) - INTERVAL 3 SECOND") == 0
	})
	b.loaded = false
	b.exec("UPDATE sekali_consumers SET paused_since = paused_since - INTERVAL 205 SECOND") // the guide's wait

	change("offsets", "set", "--to", "oldest", "--rebuild")
	b.exec("DELETE FROM entries")
	change("resume")

	b.until("all entries", func() bool { return b.count("SELECT count(*) FROM entries") >= b.total() })
	b.stop(running)
	b.audit()
}
