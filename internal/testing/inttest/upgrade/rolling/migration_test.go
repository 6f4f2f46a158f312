//go:build long

package rolling

import (
	"net/url"
	"os/exec"

	"github.com/go-sql-driver/mysql"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/process"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// shopTables are the program's own.
var shopTables = []string{"effects", "changes", "requests"}

// useReleasedRole lets the owner create the tables with the old build. All later instances run as a role that has only
// the grants of the release's CLI.
func (w *world) useReleasedRole(old build, oldCLI string) {
	w.run(old, "-migrate", "-redrive")

	w.role = testkit.RoleName(w.t)
	if w.database.driver == "mysql" {
		w.addMySQLUser()
	} else {
		w.addPostgresRole()
	}

	w.mustRun(oldCLI, "migrate", "--apply", "--grant", w.role)
	for _, table := range shopTables {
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
	testkit.Exec(w.t, w.db, "CREATE ROLE "+w.role+" LOGIN PASSWORD 'secret'")
	w.t.Cleanup(func() { testkit.Exec(w.t, w.db, "DROP OWNED BY "+w.role, "DROP ROLE "+w.role) })

	address, err := url.Parse(w.ownerDSN)
	w.must(err)
	address.User = url.UserPassword(w.role, "secret")
	w.serviceDSN = address.String()
}

// migrate upgrades the tables while the old build works. The new build must refuse an older schema.
func (w *world) migrate(old, head build) {
	if w.count("SELECT max(version) FROM sekali_schema") < sqldb.SchemaVersion {
		w.wantRefusal(head, "sekali migrate")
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

// wantRefusal wants the start of a build to fail, and to name the fix.
func (w *world) wantRefusal(b build, fix string) {
	refused := w.launch(b, nil)
	w.awaitExit(refused, 1)
	testkit.Says(w.t, refused.Log.String(), fix)
}

// sekali runs a command of the new CLI.
func (w *world) sekali(args ...string) { w.mustRun(w.cli, args...) }

// mustRun runs a command of a CLI as the owner, and keeps up the load.
func (w *world) mustRun(executable string, args ...string) {
	cmd := exec.Command(executable, args...)
	cmd.Env = []string{"SEKALI_INBOX=" + w.ownerDSN}
	cli := process.Start(w.t, cmd)

	w.until("the CLI", func() bool { return !cli.Alive() })
	if !cmd.ProcessState.Success() {
		w.t.Fatalf("sekali %q: %s\n%s", args, cmd.ProcessState, cli.Out.String())
	}
}
