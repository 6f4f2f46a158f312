// Package inbox has the commands for consumers, their claims and the audit log.
package inbox

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/ops/cli/databases"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/invocation"
	"github.com/sekali-mq/sekali/internal/ops/cli/report"
	"github.com/sekali-mq/sekali/internal/ops/cli/usage"
	"github.com/sekali-mq/sekali/internal/ops/cli/views"
	"github.com/sekali-mq/sekali/internal/ops/input"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// app adds the steps of these commands to one call of the CLI.
type app struct{ *invocation.App }

// ActionsCommand returns "sekali actions".
func ActionsCommand(a *invocation.App) *cobra.Command { return (&app{a}).actionsCommand() }

// PauseCommand returns "sekali pause".
func PauseCommand(a *invocation.App) *cobra.Command { return (&app{a}).pauseCommand() }

// ResumeCommand returns "sekali resume".
func ResumeCommand(a *invocation.App) *cobra.Command { return (&app{a}).resumeCommand() }

// Command returns "sekali inbox".
func Command(a *invocation.App) *cobra.Command { return (&app{a}).inboxCommand() }

func (a *app) inboxCommand() *cobra.Command {
	return usage.Group("inbox", "Claims and consumers: what was processed, and by which consumer",
		`Shows the claims and consumers in the databases of the services, and changes them.
Each change goes into the audit log, with your name and reason. Nothing here uses the
broker, except check, purge, retire and accept-queue.`,
		"  sekali inbox stats",
		a.inboxCheck(), a.inboxStats(), a.inboxShow(), a.inboxForget(), a.inboxRename(), a.inboxHorizon(),
		a.inboxPurge(), a.inboxMode(), a.inboxKeyRule(), a.inboxQueue(), a.inboxRetryNow(), a.inboxRetire(), a.inboxCopyClaims())
}

// ConsumerOut is a consumer in JSON.
type ConsumerOut struct {
	Inbox string `json:"inbox"`
	inbox.Consumer
}

func (a *app) inboxStats() *cobra.Command {
	return &cobra.Command{
		Use:   "stats [CONSUMER...]",
		Short: "Consumers, and how many claims they have",
		Long: `Counts the claims of all consumers, or of those that you name. SPLIT are claims
whose handler ended the transaction: their dead letters need a decision. Before
HORIZON, a missing claim proves nothing.

It reads all claims, which takes seconds if there are millions. It never changes
anything, and locks nothing.`,
		Example: "  sekali inbox stats\n  sekali inbox stats orders.stock --json",
		RunE: func(c *cobra.Command, names []string) error {
			all, err := databases.Inboxes(c.Context(), a.App)
			if err != nil {
				return err
			}
			table := a.Out.Table("CONSUMER", "MODE", "CLAIMS", "SPLIT", "OLDEST", "HORIZON")
			var known []string
			for _, o := range all {
				consumers, err := o.Box.Consumers(c.Context())
				if err != nil {
					return o.Source.Explain(err)
				}
				retired, err := inboxlink.Retired(c.Context(), o.Box)
				if err != nil {
					return o.Source.Explain(err)
				}
				for _, row := range consumers {
					known = append(known, row.Name)
					if len(names) > 0 && !slices.Contains(names, row.Name) {
						continue
					}
					s, err := o.Box.Stats(c.Context(), row.Name)
					if err != nil {
						return o.Source.Explain(err)
					}
					mode := row.Mode.String()
					if row.Paused() {
						mode = "paused"
					}
					if retired.Has(row.Name) {
						mode = "retired"
					}
					table.Row(struct {
						ConsumerOut
						inbox.Stats
					}{ConsumerOut{o.Name, row}, s}, row.Name, mode, s.Claims, s.Splits, s.Oldest, row.Horizon)
				}
			}
			if len(known) == 0 {
				table.End("No consumer is registered yet: a service registers its own when it starts.")
			} else {
				table.End("No consumer matches.")
			}
			for _, name := range names {
				if !slices.Contains(known, name) {
					return databases.NoConsumer(name, known)
				}
			}
			return nil
		},
	}
}

func (a *app) inboxShow() *cobra.Command {
	return &cobra.Command{
		Use:   "show CONSUMER",
		Short: "One consumer: queue, key rule, mode, horizon, former names",
		Long: `Shows the registry's row of a consumer, and who paused it. It never changes
anything. To see whether a message was processed, use sekali explain KEY.`,
		Example: "  sekali inbox show orders.stock",
		Args:    usage.Exactly("CONSUMER"),
		RunE: func(c *cobra.Command, args []string) error {
			o, row, err := databases.Consumer(c.Context(), a.App, args[0])
			if err != nil {
				return err
			}
			retired, err := inboxlink.Retired(c.Context(), o.Box)
			if err != nil {
				return o.Source.Explain(err)
			}
			a.Out.Object(ConsumerOut{o.Name, row}, func() {
				retirement := ""
				if retired.Has(row.Name) {
					retirement = "since " + report.Time(retired[row.Name])
				}
				paused := ""
				if row.Paused() {
					paused = "since " + report.Time(row.PausedSince) + " by " + row.PausedBy + ": " + row.PausedWhy
				}
				a.Out.Fields("Consumer", row.Name, "Inbox", o.Name+", "+o.Source.String(), "Service", row.Service, "Queue", row.Queue, "Key rule", row.KeyRule,
					"Mode", row.Mode.String(), "Paused", paused, "Horizon", report.Time(row.Horizon)+" (a missing claim of older work proves nothing)",
					"Former names", strings.Join(row.FormerNames, ", "), "Retired", retirement)
			})
			return nil
		},
	}
}

func (a *app) actionsCommand() *cobra.Command {
	limit := 50
	c := &cobra.Command{
		Use:   "actions",
		Short: "What operators did: who, when and why",
		Long: `Lists what operators did with dead letters, redrives, consumers, claims and messages
of an outbox, the newest first. The history of one dead letter is in "sekali dlq
show". It never changes anything.`,
		Example: "  sekali actions --limit 10",
		Args:    usage.NoOperands,
	}
	c.Flags().IntVar(&limit, "limit", limit, "how many to list")
	after := c.Flags().String("after", "", views.AfterUsage)
	c.RunE = func(c *cobra.Command, _ []string) error {
		l, err := databases.LettersIfAny(c.Context(), a.App)
		if err != nil {
			return err
		}
		page, err := l.ActionsAfter(c.Context(), *after, limit)
		if err != nil {
			return exit.Usagef("--after %q: %s", *after, err)
		}

		table := views.ActionsTable(a.App)
		for _, action := range page.Rows {
			shown := action.Action
			shown.Action += views.InTable(action.In)
			views.ActionRow(a.App, table, action, shown)
		}
		if len(page.Rows) > 0 || len(page.Unread) == 0 {
			table.End("No operator has changed anything yet.")
		}
		views.OfferNextPage(a.App, page.Next)

		return databases.Lacking(a.App, l, page.Unread)
	}
	return c
}

// consumerChange is a command that changes a consumer's row.
type consumerChange struct {
	args []string // names of the arguments
	// read makes the change from the last argument.
	read func(arg string) (inbox.Change, error)
	// check refuses the change, or returns a question to ask before it.
	check func(before inbox.Consumer, ch inbox.Change) (question string, err error)
	// next says what happens after the change.
	next func(before, after inbox.Consumer) []advice.Text
}

func (a *app) changeCommand(c *cobra.Command, change consumerChange) *cobra.Command {
	c.Args = usage.Exactly(change.args...)
	c.RunE = func(c *cobra.Command, args []string) error {
		note, err := a.Note()
		if err != nil {
			return err
		}
		ch, err := change.read(args[len(args)-1])
		if err != nil {
			return exit.Usagef("%w", err)
		}
		o, before, err := databases.Consumer(c.Context(), a.App, args[0])
		if err != nil {
			return err
		}
		if ch.Horizon != nil && ch.Horizon.IsZero() { // now
			if *ch.Horizon, err = o.Box.Clock(c.Context()); err != nil {
				return o.Source.Explain(err)
			}
		}
		question, err := change.check(before, ch)
		if err != nil {
			return err
		}
		if ch.KeyRule != nil {
			a.warnOldRule(c.Context(), o, before)
		}
		if question != "" && (ch.Horizon != nil || ch.KeyRule != nil) && a.CanAsk() && !a.Flags.Yes {
			more, err := a.consequences(c.Context(), o, before, ch.Horizon)
			if err != nil {
				return err
			}
			question += more
		}
		if err := a.Ask(c.Context(), question); err != nil {
			return err
		}
		note.Version = inboxlink.ConsumerVersion(before)
		after, err := o.Box.Change(c.Context(), before.Name, ch, note)
		if err != nil {
			return o.Source.Explain(err)
		}
		a.Out.Object(ConsumerOut{o.Name, after}, func() {
			for _, line := range change.next(before, after) {
				a.Out.Linef("%s", report.PrintableText(line))
			}
		})
		return nil
	}
	return c
}

func (a *app) pauseCommand() *cobra.Command {
	return a.changeCommand(&cobra.Command{
		Use:   "pause CONSUMER --why TEXT",
		Short: "Pause a consumer in all its processes, without a deployment",
		Long: `A paused consumer takes no new messages. They wait in the queue: no attempt is
counted, but the broker's retention, TTL and length limits still apply. All
processes of the consumer stop within 10 seconds; running handlers finish.

Pause a consumer before work that must not meet its handlers: a rename, a repair of
the data, a bug that makes a dead letter of every message. It never resumes
by itself: use sekali resume.

For a consumer that is not needed any more, see sekali inbox retire.`,
		Example: `  sekali pause orders.stock --why "wrong prices, the fix is on its way"`,
	}, consumerChange{
		args: []string{"CONSUMER"},
		read: func(string) (inbox.Change, error) { return inbox.Change{Paused: new(true)}, nil },
		check: func(before inbox.Consumer, _ inbox.Change) (string, error) {
			if before.Paused() {
				return "", exit.Failf("%s is already paused, since %s by %s: %s", before.Name, report.Time(before.PausedSince), before.PausedBy, before.PausedWhy)
			}
			return "", nil
		},
		next: func(_, after inbox.Consumer) []advice.Text {
			if views.ServesHTTP(after) {
				effect := "Its requests get status 503"
				if strings.HasPrefix(after.Name, identity.OncePrefix) {
					effect = "Its calls of Once return an error"
				}
				return []advice.Text{advice.Textf("Paused %s. %s within 10 s. To continue: %s",
					after.Name, effect, advice.Resume.With(after.Name).Why())}
			}
			return []advice.Text{
				advice.Textf("Paused %s. It stops taking new messages within 10 s; running handlers finish.",
					after.Name),
				advice.Textf("Next: messages wait in %s. To continue: %s", queuePhrase(after), advice.Resume.With(after.Name).Why()),
			}
		},
	})
}

// queuePhrase names a consumer's queue at its broker. A Watermill handler is registered without that name.
func queuePhrase(c inbox.Consumer) string {
	queue := wire.ParseQueueID(c.Queue)
	if queue.Host == wire.Application {
		return "the handler's queue"
	}

	return "queue " + report.Printable(queue.Name)
}

func (a *app) resumeCommand() *cobra.Command {
	return a.changeCommand(&cobra.Command{
		Use:   "resume CONSUMER --why TEXT",
		Short: "Resume a paused consumer",
		Long: `All processes of the consumer continue within 10 seconds, with the messages that
waited. It never skips or loses any of them. At a terminal, it asks before it ends
the pause of another operator.

To continue a redrive that stopped, use sekali dlq redrive --resume RUN.`,
		Example: `  sekali resume orders.stock --why "the fix is deployed"`,
	}, consumerChange{
		args: []string{"CONSUMER"},
		read: func(string) (inbox.Change, error) { return inbox.Change{Paused: new(false)}, nil },
		check: func(before inbox.Consumer, _ inbox.Change) (string, error) {
			if !before.Paused() {
				return "", exit.Failf("%s is not paused: nothing to do", before.Name)
			}
			who, err := a.Who()
			if err != nil || who == before.PausedBy {
				return "", err
			}
			return fmt.Sprintf("This resumes %s, which %s has paused since %s: %s",
				before.Name, before.PausedBy, report.Time(before.PausedSince), before.PausedWhy), nil
		},
		next: func(_, after inbox.Consumer) []advice.Text {
			if views.ServesHTTP(after) {
				return []advice.Text{advice.Textf("Resumed %s. It serves requests again within 10 s.", after.Name)}
			}
			return []advice.Text{advice.Textf("Resumed %s. It takes messages from %s again within 10 s.",
				after.Name, queuePhrase(after))}
		},
	})
}

func (a *app) inboxMode() *cobra.Command {
	return a.changeCommand(&cobra.Command{
		Use:   "mode CONSUMER enforce|observe --why TEXT",
		Short: "Let a consumer skip duplicates, or only count them",
		Long: `enforce skips duplicates. This is the normal mode. observe also claims messages, but
always runs the handler, and counts what enforce would skip: use it in the first
days of a service with Sekali.

Running services follow within 10 seconds. It never changes existing claims.`,
		Example: `  sekali inbox mode orders.stock enforce --why "a week without surprises"`,
	}, consumerChange{
		args: []string{"CONSUMER", "MODE"},
		read: func(arg string) (inbox.Change, error) {
			mode, err := driver.ParseMode(arg)
			return inbox.Change{Mode: &mode}, err
		},
		check: func(before inbox.Consumer, ch inbox.Change) (string, error) {
			if *ch.Mode == inbox.Observe && before.Mode == inbox.Enforce {
				return "From now on, " + before.Name + " processes duplicates again", nil
			}
			return "", nil
		},
		next: func(before, after inbox.Consumer) []advice.Text {
			if after.Mode == before.Mode {
				return []advice.Text{advice.Textf("%s has the mode %s already.", after.Name, after.Mode)}
			}
			if after.Mode == inbox.Observe {
				return []advice.Text{advice.Textf("%s observes: within 10 s its handler runs for every copy, and "+
					"duplicates are only counted.", after.Name)}
			}
			return []advice.Text{advice.Textf("%s enforces: within 10 s it skips duplicates.", after.Name)}
		},
	})
}

func (a *app) inboxHorizon() *cobra.Command {
	return a.changeCommand(&cobra.Command{
		Use:   "horizon CONSUMER TIME|now --why TEXT",
		Short: "Set the time before which a missing claim proves nothing",
		Long: `Dead letters from before the horizon that have no claim are "unknown", and a redrive
leaves them to you. If a script or a person has deleted claims, move the horizon to the
time of the deletion. After you restore the consumer's database without KeepSent,
move it to when you restored it, not to the time of the backup.

TIME has a zone, as in "2026-12-24 03:00:00Z", or is relative, as in "2h ago". The
horizon never moves back. Running services are not affected.`,
		Example: `  sekali inbox horizon orders.stock now --why "restored last night's backup"`,
	}, consumerChange{
		args: []string{"CONSUMER", "TIME"},
		read: func(arg string) (inbox.Change, error) {
			if strings.EqualFold(strings.TrimSpace(arg), "now") { // by the clock of the database
				return inbox.Change{Horizon: new(time.Time)}, nil
			}
			at, err := input.ParseTime(arg, time.Now(), nil)
			return inbox.Change{Horizon: &at}, err
		},
		check: func(before inbox.Consumer, ch inbox.Change) (string, error) {
			if !ch.Horizon.After(before.Horizon) {
				return "", exit.Failf("the horizon of %s is later, at %s: it never moves back", before.Name, report.Time(before.Horizon))
			}
			return fmt.Sprintf("Dead letters of %s from before %s will be unknown", before.Name, report.Time(*ch.Horizon)), nil
		},
		next: func(_, after inbox.Consumer) []advice.Text {
			return []advice.Text{
				advice.Textf("The horizon of %s is %s.", after.Name, report.Time(after.Horizon)),
				advice.Textf("Next: look at the letters from before it: %s",
					advice.DLQList.Flag("--consumer", after.Name).Flag("--verdict", "unknown")),
			}
		},
	})
}

// ClaimsGivenOut is the JSON result of moving or copying claims to another consumer.
type ClaimsGivenOut struct {
	Inbox    string `json:"inbox"`
	Consumer string `json:"consumer"`
	To       string `json:"to"`
	Claims   int64  `json:"claims"`
}

func (a *app) inboxRename() *cobra.Command {
	var stopped bool
	c := &cobra.Command{
		Use:   "rename FROM TO --why TEXT",
		Short: "Give a consumer another name, with all its claims",
		Long: `Moves a consumer and all its claims to another name, in one transaction. Messages
that were processed under the old name are recognised under the new one, and so are
its dead letters.

Pause the consumer first, and wait until no earlier run can commit: the command says
how long. If its services set a longer Deadline or LockWait than the defaults, stop
all its processes instead, and give --stopped: that is refused while one still sends
heartbeats. Then deploy the new name. It never leaves a claim behind.`,
		Example: `  sekali pause stock --why "renaming"
  sekali inbox rename stock orders.stock --why "one name for each queue"
  sekali resume orders.stock --why "renamed"`,
		Args: usage.Exactly("FROM", "TO"),
	}
	c.Flags().BoolVar(&stopped, "stopped", false, "all processes of the consumer are stopped")
	c.RunE = func(c *cobra.Command, args []string) error {
		note, err := a.Note()
		if err != nil {
			return err
		}
		o, before, err := databases.Consumer(c.Context(), a.App, args[0])
		if err != nil {
			return err
		}
		s, err := o.Box.Stats(c.Context(), before.Name)
		if err != nil {
			return o.Source.Explain(err)
		}
		if err := a.Ask(c.Context(), fmt.Sprintf("This renames %s to %s, with %s", before.Name, args[1], advice.Plural(s.Claims, "claim"))); err != nil {
			return err
		}
		note.Stopped = stopped
		note.Version = inboxlink.ConsumerVersion(before)
		moved, err := rename(c.Context(), o, before.Name, args[1], note)
		if err != nil {
			return o.Source.Explain(err)
		}
		if err := followRename(c.Context(), o, args[1]); err != nil {
			a.Stderr.Linef("sekali: ordered groups keep the old name until the consumer starts: %s", err)
		}
		a.Out.Object(ClaimsGivenOut{o.Name, before.Name, args[1], moved}, func() {
			a.Out.Linef("Renamed %s to %s, with %s.", before.Name, report.Printable(args[1]), advice.Plural(moved, "claim"))
			a.Out.Linef("Next: deploy the version with this name. A process with the old one is refused.")
			a.Out.Linef("If its queue changes, too, the first start prints the command that accepts it.")
			if before.Paused() {
				a.Out.Linef("The consumer is still paused. To continue: %s", advice.Resume.With(args[1]).Why())
			}
		})
		return nil
	}
	return c
}

// rename renames a consumer, with its calls if its service makes some.
func rename(ctx context.Context, o databases.Inbox, from, to string, n inbox.Note) (claims int64, err error) {
	ledger, err := o.Ledger(ctx)
	switch {
	case errors.Is(err, sqldb.ErrNoCallsTable):
		return o.Box.Rename(ctx, from, to, n)
	case err != nil:
		return 0, err
	}
	return ledger.Rename(ctx, o.Box, from, to, n)
}

func followRename(ctx context.Context, o databases.Inbox, name string) error {
	store, err := o.Ordering(ctx)
	if store == nil {
		return err
	}

	return private.Of(store).FollowRename(ctx, o.Box, name)
}
