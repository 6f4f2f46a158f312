package cli

import (
	"errors"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/cli/invocation"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// changeViews has the command that shows the effect of a change, by the changing command or its group. The audit log
// shows the other changes. It does not serve for these, because a service without an inbox has none.
var changeViews = map[string]advice.Command{
	"calls":           advice.CallsList.Flag("--state", "all"),
	"dlq":             advice.DLQList.Flag("--state", "all"),
	"dlq edit":        advice.DLQShow.With("ID"),
	"dlq redrive":     advice.DLQRuns,
	"environment":     advice.Environment,
	"inbox retry-now": advice.RetriesList,
	"outbox":          advice.OutboxList,
	"outbox move":     advice.TimersList,
	"retries":         advice.RetriesList,
	"timers":          advice.TimersList,
}

// sayHowToCheck follows the error of a command whose change the database has not confirmed.
func (a *app) sayHowToCheck(c *cobra.Command, err error) {
	if !errors.Is(err, sqldb.ErrUnconfirmed) {
		return
	}
	if slices.Contains([]string{"migrate", "erase", "purge", "collect", "resolve"}, c.Name()) {
		a.Stderr.Linef("Next: run the same command again. That is safe, and it does only what is left.")
		return
	}

	group, _, _ := strings.Cut(invocation.PathOf(c), " ")
	view := advice.Actions
	for _, path := range []string{group, invocation.PathOf(c)} {
		if own, found := changeViews[path]; found {
			view = own
		}
	}
	a.Stderr.Linef("Next: before you repeat the command, see whether the change was made: %s", view)
}
