package cli

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/go-sql-driver/mysql"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/ops/cli/databases"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/redriving"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestAHandlersErrorDoesNotMakeARunInterrupted(t *testing.T) {
	t.Parallel()
	reason := "3 of 10 letters came back, the last one with: book: context canceled"
	if got := redriving.State(dlq.Run{State: dlq.Paused, Reason: reason + ": " + dlq.ErrPaused.Error()}); !strings.Contains(got.String(), reason) {
		t.Errorf("the run is shown as %q", got)
	}
}

func TestABusyRunIsExplainedWhole(t *testing.T) {
	t.Parallel()
	const text = "a process works on it; if that is gone, the run is free in 5s"
	err := new(databases.Letters).Explain(fmt.Errorf("resume: %w", fmt.Errorf("%s: %w", text, dlq.ErrBusy)))
	if _, ok := errors.AsType[*exit.Error](err); !ok || !strings.HasPrefix(err.Error(), text) {
		t.Errorf("got %v", err)
	}
}

// MariaDB lists only the tables on which a user has a privilege.
func TestATableWithoutAGrantIsNotTakenForMissing(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newDesk(t, places[2])
	d.create("calls")
	d.letters(1)

	c, err := mysql.ParseDSN(d.dsn)
	if err != nil {
		t.Fatal(err)
	}
	c.User = testkit.RoleName(t)
	c.Passwd = c.User
	d.exec("CREATE USER " + c.User + " IDENTIFIED BY '" + c.User + "'")
	t.Cleanup(func() { d.exec("DROP USER " + c.User) })
	for _, table := range []string{
		"processed_messages", "sekali_consumers", "sekali_actions", "sekali_processes", "sekali_history", "sekali_instances",
		"sekali_crashes", "sekali_schema",
	} {
		d.exec("GRANT SELECT, INSERT, UPDATE, DELETE ON " + table + " TO " + c.User)
	}

	operator := caller{t: t, env: []string{"SEKALI_INBOX=stock=" + c.FormatDSN(), "SEKALI_WHO=ada"}}
	operator.call("pause", "orders.stock", "--why", "x").wants(exitDone)
	operator.call("inbox", "rename", "orders.stock", "stock", "--stopped", "--yes", "--why", "x").wants(exitFailed, "sekali_calls", "GRANT")
	operator.call("inbox", "purge", "orders.stock", "--keep", "30d", "--yes", "--why", "x").wants(exitFailed, "sekali_dead_letters", "GRANT")
}

func TestANewKeyRuleWarnsOfWhatStillUsesTheOldOne(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newDesk(t, places[0])
	d.letters(2)
	d.until("the process reports", func() bool {
		var n int
		return d.db.QueryRowContext(t.Context(), "SELECT count(*) FROM sekali_processes").Scan(&n) == nil && n > 0
	})

	r := d.call("inbox", "accept-key-rule", "orders.stock", "json:/id", "--yes", "--why", "x").wants(exitDone)
	for _, want := range []string{"1 process", "2 dead letters"} {
		if !strings.Contains(r.errText, want) {
			t.Errorf("no warning of %s: %s", want, r.errText)
		}
	}
}
