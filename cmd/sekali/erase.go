package main

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/cmd/sekali/internal/report"
	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/ops/trace"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/endpoint"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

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
		Args:    exactly("KEY"),
		RunE: func(c *cobra.Command, args []string) error {
			note, err := a.note()
			if err != nil {
				return err
			}
			l, err := a.letters(c.Context())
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

func (a *app) erase(ctx context.Context, l *openLetters, key string, note inbox.Note) error {
	system := a.system(ctx, l)
	a.addResponses(ctx, system, l)
	a.addProducers(ctx, system)
	if err := a.addSharedDatabase(ctx, system); err != nil {
		return err
	}
	would, err := trace.PlanErase(ctx, system, key)
	if err != nil {
		return l.explain(err)
	}
	leftOfPlainKey, err := trace.CheckTypedKey(ctx, system, would)
	if err != nil {
		return l.explain(failIfRefused(err))
	}
	for _, id := range would.Uncertain {
		a.stderr.Linef("sekali: call %s is uncertain, and its service cannot finish it once its letter is erased: see %s",
			id, advice.CallsShow.ID(id))
	}
	if err := a.final(ctx, would.Count(), false, "This deletes "+report.Printable(would.String())); err != nil {
		return err
	}
	if would.Count() > 0 && a.canAsk() && !a.flags.yes {
		if err := trace.ConfirmErase(ctx, system, would); err != nil {
			return l.explain(failIfRefused(err))
		}
	}
	done, err := trace.Erase(ctx, system, would, note)
	if err != nil {
		return l.explain(err)
	}
	a.out.Object(done, func() { a.printErased(done) })

	if !done.FoundKey() && len(done.Unknown) == 0 {
		a.warnTyped(advice.Textf("nothing has exactly this key. Unless it was erased before, check how it is written: %s",
			advice.Explain.Key(key)))
	}
	a.warnTyped(leftOfPlainKey)
	if done.Kept > 0 {
		shared := "correlation id"
		if done.IsLane {
			shared = "lane"
		}
		a.stderr.Linef("sekali: kept, because only the %s matches: %s", shared, plural(done.Kept, "message"))
		for _, command := range done.Advice {
			a.stderr.Linef("  %s", report.PrintableText(command))
		}
	}
	if err := done.Unreached(); err != nil {
		return err
	}

	backlog, err := a.backlog(ctx, l, dlq.Filter{})
	if n := backlog.Count(); err == nil && n > 0 {
		err = leftf("%s may have this key, too: collect them, then erase it again", plural(n, "dead letter"))
	}
	if err == nil && len(backlog.Blind) > 0 {
		err = leftf("a dead letter queue was not found, see above: collect it, then erase the key again")
	}
	if err == nil && done.Kept > 0 {
		err = leftf("see with %s whose messages were kept, and erase this customer's by their own keys",
			advice.Explain)
	}
	if err == nil && len(done.Uncertain) > 0 {
		err = leftf("ask the other service about the uncertain calls above, and do the rest of their work by hand")
	}
	if err == nil && l.lacksInbox {
		err = leftf("the inbox of this database was not searched: erase the key again with --inbox, see above")
	}
	if err == nil && leftOfPlainKey != nil {
		err = leftf("messages stay under another spelling of the key, see above")
	}
	return err
}

func (a *app) printErased(done trace.Erased) {
	key := report.Printable(done.Key)
	answers := plural(done.Answers, "answer") + " to its calls"
	switch {
	case done.Count() > 0:
		a.out.Linef("Erased %s: %s.", key, report.Printable(done.String()))
		if done.Answers > 0 {
			a.out.Linef("Also erased: %s.", answers)
		}
	case done.Answers > 0:
		a.out.Linef("Erased %s: %s.", key, answers)
	case slices.ContainsFunc(done.Unknown, func(u system.Unknown) bool { return errors.Is(u, sqldb.ErrUnconfirmed) }):
		a.out.Linef("No database has confirmed that it erased the key %s.", key)
	default:
		a.out.Linef("Nothing was erased for the key %s.", key)
	}

	if done.Held > 0 {
		a.out.Linef("A group waits for an erased number until it is skipped: %s", advice.OrderList)
	}
	switch {
	case len(done.Processed) > 0:
		a.out.Linef("Its claims stay, so no copy takes effect again at %s.", strings.Join(done.Processed, ", "))
	case done.Lanes > 0:
		a.out.Linef("The claims stay, so no copy takes effect again.")
	default:
		a.out.Linef("No claim is known: if another copy comes, it may be processed.")
	}
	if len(done.Unknown) == 0 {
		a.out.Linef("The audit logs have only a hash of the key, and the recent errors of all consumers are cleared.")
	}
	a.out.Linef("This command never erases messages in the broker, or data in your own tables.")
}

// addResponses opens the responses of each inbox. They have the answers of HTTP endpoints, and the events of handlers behind
// middleware.Idempotent. Any consumer may have such events, so a table that cannot be read is reported.
func (a *app) addResponses(ctx context.Context, s *system.System, l *openLetters) {
	ctx, cancel := context.WithTimeout(ctx, a.flags.timeout*time.Duration(len(l.inboxes)))
	defer cancel()

	for i, o := range l.inboxes {
		if o.db == nil {
			continue
		}

		responses, err := endpoint.Open(ctx, o.db)
		s.Databases[i].Responses = responses
		err = o.unlessHidden(ctx, err, sqldb.ErrNoResponsesTable, "endpoint", sqldb.ResponsesTable)
		if err != nil && !errors.Is(err, sqldb.ErrNoResponsesTable) {
			s.AddUnknown(system.PartResponses, o.name, o.source.Explain(err))
		}
	}
}

func servesHTTP(c inbox.Consumer) bool { return c.KeyRule == identity.RequestRule }
