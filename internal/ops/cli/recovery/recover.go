// Package recovery has the commands for the time after a restore: "recover", "reconcile" and "replay".
package recovery

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/shell"
	"github.com/sekali-mq/sekali/internal/ops/cli/databases"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/invocation"
	"github.com/sekali-mq/sekali/internal/ops/cli/report"
	"github.com/sekali-mq/sekali/internal/ops/cli/schemas"
	"github.com/sekali-mq/sekali/internal/ops/cli/source"
	"github.com/sekali-mq/sekali/internal/ops/cli/usage"
	"github.com/sekali-mq/sekali/internal/ops/input"
	"github.com/sekali-mq/sekali/internal/ops/restore/procedure"
	"github.com/sekali-mq/sekali/internal/ops/restore/reconcile"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// app adds the steps of these commands to one call of the CLI.
type app struct{ *invocation.App }

// RecoverCommand returns "sekali recover".
func RecoverCommand(a *invocation.App) *cobra.Command { return (&app{a}).recoverCommand() }

// ReconcileCommand returns "sekali reconcile".
func ReconcileCommand(a *invocation.App) *cobra.Command { return (&app{a}).reconcileCommand() }

// ReplayCommand returns "sekali replay".
func ReplayCommand(a *invocation.App) *cobra.Command { return (&app{a}).replayCommand() }

const recoverLong = `Guides you through the recovery of services that keep sent messages (KeepSent), after a
restore from a backup or the loss of a broker. Give the
databases of all services with --inbox, and the broker's URL if it has one.

After a restore from a backup, name the inbox, or all that were restored. Run it
before their services start. Its steps:
  migrate   migrates a backup that is older than the schema; --dry-run ends here
  check     refuses what cannot be recovered, and prints the SQL with which you
            advance your ID sequences; --dry-run ends here
  hold      records the restore: no handler runs, and no timer fires
  drain     waits until ordered consumers have what the service had sent
  counters  raises its sequence numbers above those that consumers have seen
  start     waits until you have started the service
  decision  waits for "sekali environment" if the database may be a copy; with
            --yes, it exits with status 3 instead, unless you give --wait
  moves     stops if messages of one of its former queues are missing
  replay    resends the messages that it has lost, while newer messages wait
  retries   waits while its retry queues may have events of the lost period
  compare   sends republished events that cannot run twice; this step repeats
  resume    lets all messages and timers run
  catch-up  waits until it has processed the newer messages
  calls     searches again for uncertain calls, with --stable-reference
  conflicts lets ordered groups pass republished events whose content differs
  gaps      lets ordered groups skip messages that are lost; asks without --yes
  copies    resends messages that share a key, to report their conflicts again
  lost      lists unsent republished events, and events that only consumers have
  unread    lists topics without a known consumer, which it may have read
  overtaken lists failed messages that later replayed messages have overtaken
  verify    lists missing messages, uncertain calls and dead letters

The replay keeps the order of sending, with causes before their answers. A message waits
until the earlier ones are handled, or have failed; --window is faster, but lets messages
swap. Timers wait, because the backup may have some
that were cancelled since. Meanwhile, the service cannot publish other ordered messages.

A consumer of Kafka reads its records again, from the positions of the backup, so give
the service's kafka:// URL. That also works without KeepSent, if the service makes no
calls and publishes nothing.

If you ran sekali inbox accept-key-rule or accept-queue after the backup, run it again, and start the latest version.
Messages from before a change of a key rule run under their old keys, so that their
events keep their IDs. It asks for the time of that change.

With --lost-broker, it waits until the services have declared their queues again, and
replays to all consumers. If a database was restored, too, recover that first.

Interrupt it at any time, and run it again to continue. Without --at, it continues only
a recovery of the last hour, and never records a second restore. After another restore,
give its time with --at.

It exits with status 3 if a wait has timed out, or it reports a problem. The lost
requests of a service without consumers are only a warning: read the last line.`

func (a *app) recoverCommand() *cobra.Command {
	config, at, backupAt := procedure.Config{Wait: procedure.DefaultWait}, "", ""
	var ruleChanges []string
	c := &cobra.Command{
		Use:   "recover [INBOX...] --why TEXT",
		Short: "Guide through a restore from a backup, or the loss of a broker",
		Long:  recoverLong,
		Example: `  sekali recover stock --why "restored last night's backup"
  sekali recover --lost-broker --why "the queues were deleted"`,
		Args: usage.AtLeast(),
	}

	fs := c.Flags()
	fs.BoolVar(&config.LostBroker, "lost-broker", false, "the broker has lost messages, and no database was restored")
	fs.StringVar(&at, "at", "", "the `time` at which the lost database stopped, or a later one; defaults to now")
	fs.StringVar(&backupAt, "backup-at", "", "the `time` up to which the backup had handled its messages; needed after a purge")
	fs.StringArrayVar(&ruleChanges, "key-rule-changed", nil, "when the version with the old key rule first stopped, as `CONSUMER=TIME`; one for each change")
	fs.BoolVar(&config.DryRun, "dry-run", false, "only check and count")
	fs.BoolVar(&config.Force, "force", false, "go on if messages have expired, may be purged, or were sent or handled without KeepSent")
	fs.Var((*usage.Duration)(&config.Wait), "wait", "how long each step may wait")
	fs.Var((*usage.Duration)(&config.Window), "window", "replay the messages that were sent within this time together")
	fs.StringArrayVar(&config.StableReferences, "stable-reference", nil, "the FindBy of this `consumer` searches by a value that is the same in every run")
	fs.StringArrayVar(&config.MatchContent, "match-content", nil, "in this `topic`, treat a republished event as a lost one if their contents are equal")
	fs.StringArrayVar(&config.Skip, "skip", nil, "do not wait or stop in this `step`, as the output suggests; can be repeated")
	fs.BoolVar(&config.Abandon, "abandon", false, "give the recovery up, and let the services work")

	c.RunE = func(c *cobra.Command, args []string) (err error) {
		if config.Restored = args; at != "" {
			if config.At, err = fixedTime(at); err != nil {
				return err
			}
		}
		if config.Declared, err = declared(backupAt, ruleChanges); err != nil {
			return err
		}
		if !config.DryRun {
			if config.Note, err = a.Note(); err != nil {
				return err
			}
		}

		config.Unattended = a.Flags.Yes && !fs.Changed("wait")

		switch err := config.Check(); {
		case a.Flags.In != "":
			return exit.Usagef("a recovery needs all inboxes: leave out --in, and name the restored one as an argument")
		case len(args) == 0 && !config.LostBroker:
			return exit.Usagef("INBOX is missing: name the one that was restored, or give --lost-broker")
		case config.Wait <= 0:
			return exit.Usagef("--wait must be positive")
		case err != nil:
			return exit.Usagef("%s", err)
		}

		return a.guide(c.Context(), config)
	}

	return c
}

func declared(backupAt string, ruleChanges []string) (d reconcile.Declared, err error) {
	if backupAt != "" {
		if d.BackupAt, err = input.ParseTime(backupAt, time.Now(), nil); err != nil {
			return d, exit.Usagef("--backup-at: %s", err)
		}
	}

	d.KeyRuleChanges = make(map[string][]time.Time)
	for _, change := range ruleChanges {
		i := strings.LastIndex(change, "=")
		if i <= 0 {
			return d, exit.Usagef("--key-rule-changed %q: write it as CONSUMER=TIME", change)
		}
		at, err := input.ParseTime(change[i+1:], time.Now(), nil)
		if err != nil {
			return d, exit.Usagef("--key-rule-changed: %s", err)
		}
		d.KeyRuleChanges[change[:i]] = append(d.KeyRuleChanges[change[:i]], at)
	}

	return d, nil
}

// fixedTime refuses a time that would mean another restore each time the command is run.
func fixedTime(text string) (time.Time, error) {
	now := time.Now()
	at, err := input.ParseTime(text, now, nil)
	if err != nil {
		return at, exit.Usagef("--at: %s", err)
	}
	if later, _ := input.ParseTime(text, now.Add(time.Hour), nil); !later.Equal(at) {
		return at, exit.Usagef("--at %q would be another restore in each run: write it as %s", text, at.UTC().Add(time.Second).Format(time.RFC3339))
	}

	return at, nil
}

func (a *app) guide(ctx context.Context, c procedure.Config) error {
	if err := a.migrateBackups(ctx, c); err != nil {
		return err
	}

	system, _, err := a.wholeSystem(ctx)
	if err != nil {
		return err
	}

	c.Restored, c.Report = databases.FirstNames(a.App, c.Restored...), a.printStep
	c.Confirm = func(question string) error { return a.Confirm(ctx, question) }
	c.Release = func(question string) bool { return a.Confirm(ctx, question) == nil }

	switch err := procedure.Recover(ctx, system, c); {
	case errors.Is(err, procedure.ErrUnfinished):
		return exit.Leftf("%w", err)
	case err == nil && c.DryRun:
		a.Out.Linef("This was a dry run: nothing was changed.")
		return nil
	default:
		return err
	}
}

func (a *app) printStep(s procedure.Line) {
	brief := s.Text.For(advice.Person).Mask(a.Secrets.Hide)
	s.Text = s.Text.Mask(a.Secrets.Hide)
	a.Out.Object(s, func() {
		text := report.PrintableText(brief)
		if s.Kind != procedure.Result {
			text = advice.Textf("%s: %s", s.Kind, text)
		}
		a.Out.Wrap(s.Name+strings.Repeat(" ", 10-len(s.Name)), text)
	})
}

// stepMigrate is the first step of a recovery. A backup can be older than the schema, and the other steps cannot open its
// tables then. So this step runs before them, and outside package procedure.
const stepMigrate = "migrate"

// migrateBackups migrates the restored databases whose schema is outdated. It prints nothing about the others.
func (a *app) migrateBackups(ctx context.Context, c procedure.Config) error {
	all, _ := databases.Sources(a.App) // the step check reports a wrong or missing inbox

	for _, o := range all {
		if !slices.Contains(c.Restored, o.Name) {
			continue
		}
		if err := a.migrateBackup(ctx, o, c.DryRun); err != nil {
			return fmt.Errorf("%s: %w", stepMigrate, err)
		}
	}

	return nil
}

func (a *app) migrateBackup(ctx context.Context, o databases.Inbox, dryRun bool) error {
	var m schemas.Migration
	m.Table, _ = a.Either("", a.Flags.Table, "SEKALI_TABLE")
	series, states, err := schemas.Inspect(ctx, a.App, m, &o)
	if err != nil {
		return err
	}

	// A program that is wired by hand has only some parts, so a missing part alone is no reason to migrate.
	lastOutdated := -1
	for i, state := range states {
		if state.Version > 0 && state.Version < sqldb.SchemaVersion {
			lastOutdated = i
		}
	}
	if lastOutdated < 0 {
		return nil
	}

	command := databases.ForInbox(a.App, o.Name, advice.Migrate.Flags("--apply"))
	if a.Flags.Table != "" {
		command = command.Flag("--table", shell.Word(a.Flags.Table))
	}

	version := schemas.ReportOf(o, series, states).Version
	a.printMigrateStepf("%s has schema version %d, and needs version %d.", o.Name, version, sqldb.SchemaVersion)
	if dryRun {
		return exit.Leftf("nothing was changed, and the other steps can be checked only after the migration: %s", command)
	}
	if err := a.Confirm(ctx, fmt.Sprintf("Migrate the tables of %s to version %d", o.Name, sqldb.SchemaVersion)); err != nil {
		return err
	}

	// One outdated part comes last. After an interruption, it makes the next run create the parts that are still missing.
	for _, part := range slices.Concat(series[:lastOutdated], series[lastOutdated+1:], series[lastOutdated:lastOutdated+1]) {
		err := part.Apply(ctx, o.DB)
		if sqldb.IsDenied(err) {
			return askOwner(ctx, o, command)
		}
		if err != nil {
			return o.Source.Explain(err)
		}
	}

	a.printMigrateStepf("%s is migrated.", o.Name)
	if o.Source.Kind != source.SQLite {
		a.printMigrateStepf("If its service does not own the tables, grant it the new ones: %s", command.Flag("--grant", "ROLE"))
	}

	return nil
}

// askOwner returns the refusal for a user who may not change tables. The command also grants that user the new tables,
// because the other steps need them.
func askOwner(ctx context.Context, o databases.Inbox, command advice.Command) error {
	var user string
	if err := o.DB.QueryRowContext(ctx, "SELECT current_user").Scan(&user); err != nil {
		return o.Source.Explain(err)
	}

	return exit.Failf("%s may not change the tables of %s. Let their owner run this, with another --grant if the service has its "+
		"own role, and then recover again: %s", user, o.Name, command.Flag("--grant", shell.Word(user)))
}

func (a *app) printMigrateStepf(format string, args ...any) {
	a.printStep(procedure.Line{Name: stepMigrate, Kind: procedure.Result, Text: advice.Textf(format, args...)})
}
