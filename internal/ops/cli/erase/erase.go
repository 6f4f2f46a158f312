// Package erase has the command that erases the stored copies of personal data.
package erase

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/cli/databases"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/invocation"
	"github.com/sekali-mq/sekali/internal/ops/cli/report"
	"github.com/sekali-mq/sekali/internal/ops/cli/systems"
	"github.com/sekali-mq/sekali/internal/ops/cli/usage"
	"github.com/sekali-mq/sekali/internal/ops/cli/views"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/ops/trace"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/endpoint"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// app adds the steps of these commands to one call of the CLI.
type app struct{ *invocation.App }

// Command returns "sekali erase".
func Command(a *invocation.App) *cobra.Command { return (&app{a}).eraseCommand() }

func (a *app) eraseCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "erase KEY --why TEXT",
		Short: "Delete the personal data of one message",
		Long: `Deletes what is stored of the message with this key, and of the messages that it caused
in every given database: dead letters in every state with their history, timers, unsent and held messages,
retries in the database, messages that KeepSent has kept, and answers that operators gave to calls.
Their claims lose their lanes, and so do all claims whose lane is KEY. It cannot be undone.

The audit logs get a hash in place of the key. Earlier entries about the message lose their reasons and
the texts of their filters. The entry of the erase keeps your name and reason, so give a ticket, and no name.
The recent errors that sekali status shows are cleared for all consumers, because they can name a customer.

KEY is the key of one message, not a name or an address. For a person's data:
  1. Run sekali explain TEXT --full for each text that identifies them, such as
     an email address. It lists the stored messages with it, and their keys.
  2. Open each match to check that it is theirs, and erase it by its key.
  3. Repeat the search, until it finds no message of theirs.

There is no dry run, but sekali explain KEY shows the message and what it caused, and changes nothing.
On a terminal, erase says what it will delete and asks first, unless you give --yes.

The key of an HTTP request is CALLER/KEY. Its stored response is deleted, too.

KEY is compared exactly. If it has an invisible character, or spaces or quotation marks around it, as keys from a
Windows file or a spreadsheet do, and nothing has such a key, the command erases nothing and exits with status 1.

Stored messages that only share a correlation id or a lane may be another customer's: it names them and
exits with status 3. If a database is unreachable, it erases the rest and exits with 1.

It never deletes a claim, so no copy takes effect again. It does not change the broker:
collect dead letters first. You must erase the data in your own tables yourself.`,
		Example: `  sekali erase order-4711 --why "the customer asked for it, ticket 881"`,
		Args:    usage.Exactly("KEY"),
		RunE: func(c *cobra.Command, args []string) error {
			note, err := a.Note()
			if err != nil {
				return err
			}
			l, err := databases.OpenLetters(c.Context(), a.App)
			if errors.Is(err, sqldb.ErrNoLettersTable) && l.Name == "" { // several services, and none collects
				err = nil
			}
			if err != nil {
				return err
			}
			return a.erase(c.Context(), l, args[0], note)
		},
	}
}

func (a *app) erase(ctx context.Context, l *databases.Letters, key string, note inbox.Note) error {
	system := systems.Open(ctx, a.App, l)
	a.addResponses(ctx, system, l)
	systems.AddProducers(ctx, a.App, system)
	if err := systems.AddSharedDatabase(ctx, a.App, system); err != nil {
		return err
	}
	would, err := trace.PlanErase(ctx, system, key)
	if err != nil {
		return l.Explain(err)
	}
	leftOfPlainKey, err := trace.CheckTypedKey(ctx, system, would)
	if err != nil {
		return l.Explain(exit.FailIfRefused(err))
	}
	for _, id := range would.Uncertain {
		a.Stderr.Linef("sekali: call %s is uncertain, and its service cannot finish it once its letter is erased: see %s",
			id, advice.CallsShow.ID(id))
	}
	if err := a.Final(ctx, would.Count(), false, "This deletes "+report.Printable(would.String())); err != nil {
		return err
	}
	if would.Count() > 0 && a.CanAsk() && !a.Flags.Yes {
		if err := trace.ConfirmErase(ctx, system, would); err != nil {
			return l.Explain(exit.FailIfRefused(err))
		}
	}
	done, err := trace.Erase(ctx, system, would, note)
	if err != nil {
		return l.Explain(err)
	}
	a.Out.Object(done, func() { a.printErased(done) })

	if !done.FoundKey() && len(done.Unknown) == 0 {
		a.WarnTyped(advice.Textf("nothing has exactly this key. Unless it was erased before, check how it is written: %s",
			advice.Explain.Key(key)))
	}
	a.WarnTyped(leftOfPlainKey)
	if done.Kept > 0 {
		shared := "correlation id"
		if done.IsLane {
			shared = "lane"
		}
		a.Stderr.Linef("sekali: kept, because only the %s matches: %s", shared, advice.Plural(done.Kept, "message"))
		for _, command := range done.Advice {
			a.Stderr.Linef("  %s", report.PrintableText(command))
		}
	}
	if err := done.Unreached(); err != nil {
		return err
	}

	backlog, err := views.Backlog(ctx, a.App, l, dlq.Filter{})
	if n := backlog.Count(); err == nil && n > 0 {
		err = exit.Leftf("%s may have this key, too: collect them, then erase it again", advice.Plural(n, "dead letter"))
	}
	if err == nil && len(backlog.Blind) > 0 {
		err = exit.Leftf("a dead letter queue was not found, see above: collect it, then erase the key again")
	}
	if err == nil && done.Kept > 0 {
		err = exit.Leftf("see with %s whose messages were kept, and erase this customer's by their own keys",
			advice.Explain)
	}
	if err == nil && len(done.Uncertain) > 0 {
		err = exit.Leftf("ask the other service about the uncertain calls above, and do the rest of their work by hand")
	}
	if err == nil && l.LacksInbox {
		err = exit.Leftf("the inbox of this database was not searched: erase the key again with --inbox, see above")
	}
	if err == nil && leftOfPlainKey != nil {
		err = exit.Leftf("messages stay under another spelling of the key, see above")
	}
	return err
}

func (a *app) printErased(done trace.Erased) {
	key := report.Printable(done.Key)
	answers := advice.Plural(done.Answers, "answer") + " to its calls"
	switch {
	case done.Count() > 0:
		a.Out.Linef("Erased %s: %s.", key, report.Printable(done.String()))
		if done.Answers > 0 {
			a.Out.Linef("Also erased: %s.", answers)
		}
	case done.Answers > 0:
		a.Out.Linef("Erased %s: %s.", key, answers)
	case slices.ContainsFunc(done.Unknown, func(u system.Unknown) bool { return errors.Is(u, sqldb.ErrUnconfirmed) }):
		a.Out.Linef("No database has confirmed that it erased the key %s.", key)
	default:
		a.Out.Linef("Nothing was erased for the key %s.", key)
	}

	if done.Held > 0 {
		a.Out.Linef("A group waits for an erased number until it is skipped: %s", advice.OrderList)
	}
	switch {
	case len(done.Processed) > 0:
		a.Out.Linef("Its claims stay, so no copy takes effect again at %s.", strings.Join(done.Processed, ", "))
	case done.Lanes > 0:
		a.Out.Linef("The claims stay, so no copy takes effect again.")
	default:
		a.Out.Linef("No claim is known: if another copy comes, it may be processed.")
	}
	if len(done.Unknown) == 0 {
		a.Out.Linef("The audit logs have only a hash of the key, and the recent errors of all consumers are cleared.")
	}
	a.Out.Linef("This command never erases messages in the broker, or data in your own tables.")
}

// addResponses opens the responses of each inbox. They have the answers of HTTP endpoints, and the events of handlers behind
// middleware.Idempotent. Any consumer may have such events, so a table that cannot be read is reported.
func (a *app) addResponses(ctx context.Context, s *system.System, l *databases.Letters) {
	ctx, cancel := context.WithTimeout(ctx, a.Flags.Timeout*time.Duration(len(l.Inboxes)))
	defer cancel()

	for i, o := range l.Inboxes {
		if o.DB == nil {
			continue
		}

		responses, err := endpoint.Open(ctx, o.DB)
		s.Databases[i].Responses = responses
		err = o.UnlessHidden(ctx, err, sqldb.ErrNoResponsesTable, "endpoint", sqldb.ResponsesTable)
		if err != nil && !errors.Is(err, sqldb.ErrNoResponsesTable) {
			s.AddUnknown(system.PartResponses, o.Name, o.Source.Explain(err))
		}
	}
}
