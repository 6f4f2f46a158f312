package cli

import (
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/internal/ops/cli/invocation"
)

// operatorAction is a row of the table of all that an operator can change. It has a command, or a page and a button.
type operatorAction struct {
	// name is the command's path, such as "dlq park", or the console's route, such as "POST set". A colon and a word
	// follow it if there are several rows.
	name string
	// command has the arguments, apart by blanks. --why is added.
	command string
	// page, button and typed are the arguments of visitor.form.
	page, button, typed string

	// prepare fills a database that has all tables. It may add to the environment of the shop.
	prepare func(s *shop)
	// state describes all that the action changes, and what it must leave alone.
	state func(s *shop) string
	// done is the state after the action.
	done string
	// says is in the output or on the page only if this action is done. The repeat of a command must not print it.
	says string
	// exit is the status of the command when it is done.
	exit int
	// audit is the name of the action in the audit log, and entries their number. It is empty if none is written.
	audit   string
	entries int
	// rerunIsLogged says that a command which is run again adds entries, because it writes them whatever is left to do.
	rerunIsLogged bool
	// migrates says that the command reports the state of the schema, so its repeat says the same.
	migrates bool
	// needsServer leaves out SQLite.
	needsServer bool

	// meddle is what a colleague does between the page and the click, or between the question and its answer. Only a
	// command that asks no question goes without it.
	meddle func(s *shop)
	// meddled is the state afterwards, and notices is what the operator is told of it. If notices is empty, the action
	// must succeed: the colleague has only added rows that were not shown.
	meddled, notices string

	// afterCrash does what time does after a process was killed, such as ending its leases. It can be nil.
	afterCrash func(s *shop)
	// settle waits for what continues after the console's answer, such as a redrive. It can be nil.
	settle func(s *shop)
}

func allActions() []operatorAction {
	return slices.Concat(
		letterActions(),

		waitingActions(),

		adminActions(),
	)
}

// readingCommands change nothing. The console's changes are its routes, and the relay is a service.
var readingCommands = []string{
	"actions", "calls list", "calls show", "console", "dlq count", "dlq kinds", "dlq list", "dlq show", "explain",
	"inbox check", "inbox show", "inbox stats", "offsets list", "order list", "outbox list", "outbox relay", "outbox show",
	"reconcile", "retries list", "retries show", "status", "timers list", "timers show",
}

func TestEachActionDoesWhatWasShownOnce(t *testing.T) {
	t.Parallel()
	t.Run("the table is complete", testTableIsComplete)

	for _, p := range actionPlaces() {
		for _, a := range allActions() {
			if a.needsServer && p.name == "SQLite" {
				continue
			}

			t.Run(a.name+"/"+p.name, func(t *testing.T) {
				t.Parallel()
				t.Run("twice", func(t *testing.T) { newTrial(t, p, a).twice() })
				if a.meddle != nil {
					t.Run("changed meanwhile", func(t *testing.T) { newTrial(t, p, a).changedMeanwhile() })
				}

				if testing.Short() { // each write needs two more databases
					return
				}

				// SQLite has no connection to cut, and MariaDB changes a schema without a COMMIT.
				if p.name == "PostgreSQL" || p.name == "MariaDB" && !a.migrates {
					interruptEachWrite(t, p, a)
				}
			})
		}
	}
}

func testTableIsComplete(t *testing.T) {
	covered := slices.Clone(readingCommands)
	for _, a := range allActions() {
		name, _, _ := strings.Cut(a.name, ":")
		covered = append(covered, name)
		if a.page != "" && a.meddle == nil {
			t.Errorf("%s needs a colleague who changes its rows", a.name)
		}
	}

	existing := commandPaths(newApp(nil, io.Discard, io.Discard, nil).root())
	for _, route := range consoleRoutes(t, "changes") {
		existing = append(existing, "POST "+route)
	}
	for _, name := range existing {
		if !slices.Contains(covered, name) {
			t.Errorf("%q is neither in the table of actions nor a reading command", name)
		}
	}
	for _, name := range covered {
		if !slices.Contains(existing, name) {
			t.Errorf("%q is no command and no route", name)
		}
	}
}

// commandPaths returns the commands that the help shows.
func commandPaths(c *cobra.Command) (paths []string) {
	for _, sub := range c.Commands() {
		paths = append(paths, commandPaths(sub)...)
	}
	if c.HasParent() && invocation.NeedsSystem(c) && !c.Hidden {
		paths = append(paths, invocation.PathOf(c))
	}

	return paths
}
