//go:build long

package rolling

import (
	"net/url"
	"os/exec"
	"slices"
	"strings"

	"github.com/go-sql-driver/mysql"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/process"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// The permissions page of the previous release names these for a service without KeepSent and stored retries.
var (
	releasedTables = strings.Fields(`processed_messages sekali_crashes sekali_consumers sekali_actions sekali_processes
		sekali_history sekali_instances sekali_dead_letters sekali_dead_letter_events sekali_letter_originals
		sekali_letter_links sekali_letter_identities sekali_letter_actions sekali_runs sekali_run_leases
		sekali_outbox sekali_outbox_later sekali_outbox_aside sekali_outbox_relay sekali_outbox_topics sekali_calls
		sekali_order_groups sekali_order_held sekali_responses sekali_outbox_numbers`)
	releasedSequences = []string{
		"sekali_outbox_id_seq", "sekali_outbox_later_id_seq", "sekali_outbox_aside_id_seq", "sekali_calls_id_seq",
	}
)

// shopTables are the program's own.
var shopTables = []string{"effects", "changes", "requests"}

// useReleasedRole lets the owner create the tables with the old build. All later instances run as a role that has only
// the grants of the release's manual.
func (w *world) useReleasedRole(old build) {
	w.run(old, "-migrate", "-redrive")

	w.role = testkit.RoleName(w.t)
	tables := slices.Concat(releasedTables, shopTables)
	if w.database.driver == "mysql" {
		w.addMySQLUser()
		tables = append(tables, "sekali_schema")
	} else {
		w.addPostgresRole()
	}

	for _, table := range tables {
		testkit.Exec(w.t, w.db, "GRANT SELECT, INSERT, UPDATE, DELETE ON "+table+" TO "+w.role)
	}
}

func (w *world) addMySQLUser() {
	testkit.Exec(w.t, w.db, "CREATE USER "+w.role+" IDENTIFIED BY 'secret'")
	w.t.Cleanup(func() { testkit.Exec(w.t, w.db, "DROP USER "+w.role) })

	config, err := mysql.ParseDSN(w.ownerDSN)
	w.must(err)
	config.User = w.role
	config.Passwd = "secret"
	w.serviceDSN = config.FormatDSN()
}

func (w *world) addPostgresRole() {
	testkit.Exec(w.t, w.db, "CREATE ROLE "+w.role+" LOGIN PASSWORD 'secret'",
		"GRANT USAGE ON SEQUENCE "+strings.Join(releasedSequences, ", ")+" TO "+w.role)
	w.t.Cleanup(func() { testkit.Exec(w.t, w.db, "DROP OWNED BY "+w.role, "DROP ROLE "+w.role) })

	address, err := url.Parse(w.ownerDSN)
	w.must(err)
	address.User = url.UserPassword(w.role, "secret")
	w.serviceDSN = address.String()
}

// migrate follows docs/upgrading.md while the old build works.
func (w *world) migrate(old, head build) {
	w.wantRefusal(head, "sekali migrate")
	if w.grantsLate {
		w.migrateWithoutGrants(old, head)
	}

	switch {
	case w.migratesItself:
		w.stop(w.start(head, "-migrate"))
	case w.role != "":
		w.sekali("migrate", "--apply", "--grant", w.role)
	default:
		w.sekali("migrate", "--apply")
	}

	w.sekali("migrate") // it fails if anything is due
	w.awaitWork(old)
}

// migrateWithoutGrants is the mistake of an operator. Old instances must still work, start and crash without harm.
func (w *world) migrateWithoutGrants(old, head build) {
	w.sekali("migrate", "--apply")

	restarted := w.start(old)
	w.awaitWork(old)
	w.crash(restarted, "before the commit")
	w.wantRefusal(head, "GRANT")
}

// wantRefusal wants the start of a build to fail, and to name the fix.
func (w *world) wantRefusal(b build, fix string) {
	refused := w.launch(b, nil)
	w.awaitExit(refused, 1)
	testkit.Says(w.t, refused.Log.String(), fix)
}

// sekali runs a command of the new CLI as the owner, and keeps up the load.
func (w *world) sekali(args ...string) {
	cmd := exec.Command(w.cli, args...)
	cmd.Env = []string{"SEKALI_INBOX=" + w.ownerDSN}
	cli := process.Start(w.t, cmd)

	w.until("the CLI", func() bool { return !cli.Alive() })
	if !cmd.ProcessState.Success() {
		w.t.Fatalf("sekali %q: %s\n%s", args, cmd.ProcessState, cli.Out.String())
	}
}
