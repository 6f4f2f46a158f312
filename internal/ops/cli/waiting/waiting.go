// Package waiting has the commands for stored retries and timers.
package waiting

import (
	"math"
	"time"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/shell"
	"github.com/sekali-mq/sekali/internal/ops/cli/databases"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/invocation"
	"github.com/sekali-mq/sekali/internal/ops/cli/report"
	"github.com/sekali-mq/sekali/internal/ops/cli/systems"
	"github.com/sekali-mq/sekali/internal/ops/cli/views"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/ops/waiting"
)

// app adds the steps of these commands to one call of the CLI.
type app struct{ *invocation.App }

// RetriesCommand returns "sekali retries".
func RetriesCommand(a *invocation.App) *cobra.Command { return (&app{a}).retriesCommand() }

// TimersCommand returns "sekali timers".
func TimersCommand(a *invocation.App) *cobra.Command { return (&app{a}).timersCommand() }

// waitingFlags registers the flags that both lists have. The query's Limit counts the rows of all pages.
func waitingFlags(c *cobra.Command, q *waiting.Query) {
	fs := c.Flags()
	fs.StringVar(&q.Key, "key", "", "messages with this `key`, event ID or correlation ID, and those published while handling it")
	fs.StringVar(&q.Text, "text", "", "messages with this `text` in a key, name, error, header or body")
	fs.StringVar(&q.After, "after", "", "continue at this `position`, which the last page has printed")
	fs.IntVar(&q.Limit, "limit", waiting.DefaultLimit, "at most this number; 0 means no limit")
}

// listWaiting prints up to q.Limit rows. It continues partial pages until they have taken as long as --timeout. none is
// printed only if it is certain that there is no row, and mistyped finds no wrong name in the query.
func listWaiting[T any](
	a *app, q waiting.Query, table *report.Table, none string, mistyped func() advice.Text,
	read func(waiting.Query) (waiting.Page[T], error), row func(T),
) (rows int, err error) {
	if q.Limit < 0 {
		return 0, exit.Usagef("--limit is %d: give a positive number, or 0 for no limit", q.Limit)
	}

	var page waiting.Page[T]
	var unread []system.Unknown
	var truncated int
	var searched time.Duration
	limit := q.Limit
	q.Budget = min(time.Second, a.Flags.Timeout)
	for more := true; more; {
		q.Limit = waiting.MaxLimit
		if limit > 0 {
			q.Limit = limit - rows
		}
		page, err = read(q)
		if err != nil {
			return rows, systems.WaitingError(err)
		}

		for _, item := range page.Items {
			row(item)
		}
		for _, u := range page.Unread {
			unread = system.AppendUnknown(unread, u)
		}
		rows += len(page.Items)
		truncated += page.Truncated
		if page.Partial {
			searched += q.Budget
		}

		q.After = page.Next
		more = page.Next != "" && (limit == 0 || rows < limit) && searched < a.Flags.Timeout
	}

	isEmpty := rows == 0 && len(unread) == 0 && page.Next == ""
	if isEmpty {
		if mistake := mistyped(); mistake != nil {
			return 0, exit.Failf("%s", mistake)
		}
	}
	if rows > 0 || isEmpty {
		table.End(none)
	}

	return rows, a.sayWhatListLacks(page.Next, page.Partial, truncated, unread)
}

// sayWhatListLacks fails unless only --limit has cut the list.
func (a *app) sayWhatListLacks(next string, partial bool, truncated int, unread []system.Unknown) error {
	if truncated > 0 {
		a.Stderr.Linef("(%s had a body too large to search in full)", advice.Plural(truncated, "other message"))
	}
	databases.WarnUnknown(a.App, unread)

	switch {
	case partial:
		return exit.Failf("the search has not reached the end of the list within --timeout: "+
			"raise that, or continue with --after %s", shell.Word(next))
	case next != "":
		a.Stderr.Linef("(the next page: --after %s)", shell.Word(next))
	}
	if len(unread) > 0 {
		return databases.ErrIncomplete
	}

	return nil
}

// dueText returns a due time with its distance from now, or "" if there is none.
func dueText(m waiting.Message) string {
	switch left := m.Due.Sub(m.Now); {
	case m.Due.IsZero():
		return ""
	case left == math.MaxInt64: // too far for a Duration
		return report.Time(m.Due)
	case left > 0:
		return report.Time(m.Due) + ", in " + report.Duration(left)
	default:
		return report.Time(m.Due) + ", " + report.Duration(-left) + " ago"
	}
}

// showFlags registers the flags of a command that opens one message. detail is valid after they are parsed.
func (a *app) showFlags(c *cobra.Command, bodyOnly *bool) (detail func() waiting.Detail) {
	c.Flags().BoolVar(bodyOnly, "body", false, "print only the body")
	c.Flags().BoolVar(&a.ShowSecrets, "show-secrets", false, views.ShowSecretsUsage)

	return func() waiting.Detail { return waiting.Detail{BodyBytes: math.MaxInt32, ShowSecrets: a.ShowSecrets} }
}

// ChangedOut is the result of a change to a retry or timer in JSON.
type ChangedOut struct {
	ID string `json:"id"`
	// Done is "due", "cancelled", or "nothing" for a message that was due or running already.
	Done string `json:"done"`
	// Was is the state before the change.
	Was waiting.State `json:"was"`
}

// sayChanged prints the result of a change.
func (a *app) sayChanged(m waiting.Message, done string, audited bool, text advice.Text) {
	if done != doneNothing && !audited {
		a.Stderr.Linef("sekali: warning: the change is not recorded, because this database has no inbox with an audit log")
	}
	a.Out.Object(ChangedOut{ID: m.Ref.String(), Done: done, Was: m.State}, func() {
		a.Out.Wrap("", report.PrintableText(text))
	})
}

// The values of ChangedOut.Done.
const (
	doneDue       = "due"
	doneCancelled = "cancelled"
	doneNothing   = "nothing"
)
