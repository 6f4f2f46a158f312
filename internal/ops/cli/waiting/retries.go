package waiting

import (
	"context"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/cli/databases"
	"github.com/sekali-mq/sekali/internal/ops/cli/report"
	"github.com/sekali-mq/sekali/internal/ops/cli/systems"
	"github.com/sekali-mq/sekali/internal/ops/cli/usage"
	"github.com/sekali-mq/sekali/internal/ops/cli/views"
	"github.com/sekali-mq/sekali/internal/ops/names"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/ops/waiting"
	"github.com/sekali-mq/sekali/internal/storage/format/audit"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func (a *app) retriesCommand() *cobra.Command {
	return usage.Group("retries", "Failed messages that wait in a database for their next attempt",
		`A message whose handler has failed is retried after a backoff. In a service, it waits
in the database. Later messages of its lane wait behind it, so that they keep their order. A lane is
the messages with one value of Options.Lane, with one Kafka record key, or of one message group.
A message whose handler has returned NotYet is pending: it has not failed, and later ones pass it.

An earlier release may have left messages in RabbitMQ's retry queues.
These cannot be listed or hurried: sekali status counts them.

An ID is a number, or begins with "o" if the retry waits in the outbox. With several databases, it has the
name of its inbox, as in mail:7. A retry that fails again gets a new ID.

`+usage.IDsHelp,
		"  sekali retries list --key order-4711",
		a.retriesList(), a.retriesShow(), a.retriesRun())
}

func (a *app) retriesList() *cobra.Command {
	var q waiting.RetryQuery
	c := &cobra.Command{
		Use:   "list",
		Short: "List stored retries, with their errors and due times",
		Long: `Lists the retries that wait in the databases, the earliest due time first. The messages that
wait behind a retry come last. RabbitMQ's retry queues are not listed.

--consumer, --queue and --lane use an index. --key and --text search the rows for as long as --timeout
allows. If that is not enough, the command exits with status 1, and says how to continue.
--text reads the first 64 KiB of each body, in any case.

It never changes a message.`,
		Example: "  sekali retries list --consumer orders.stock\n  sekali retries list --lane order-4711\n" +
			"  sekali retries list --text ada@example.com --json",
		Args: usage.NoOperands,
	}
	c.Flags().StringVar(&q.Consumer, "consumer", "", "only the retries of this `consumer`")
	c.Flags().StringVar(&q.Queue, "queue", "", "only the retries of this `queue`")
	c.Flags().StringVar(&q.Lane, "lane", "", "only the messages with this value of Options.Lane, Kafka record key or message `group`")
	waitingFlags(c, &q.Query)
	c.RunE = func(c *cobra.Command, _ []string) error { return a.listRetries(c.Context(), q) }

	return c
}

func (a *app) listRetries(ctx context.Context, q waiting.RetryQuery) error {
	s, _, err := systems.ForWaiting(ctx, a.App)
	if err != nil {
		return err
	}
	q.Consumer = databases.ConsumerName(ctx, a.App, q.Consumer)
	if err := checkConsumer(ctx, s, q.Consumer); err != nil {
		return err
	}

	table := a.Out.Table("ID", "STATE", "DUE", "QUEUE", "KEY")
	read := func(page waiting.Query) (waiting.Page[waiting.Retry], error) {
		q.Query = page
		return waiting.ListRetries(ctx, s, q)
	}
	typed := q
	none := "No stored retry was found."
	if q.Consumer+q.Queue+q.Lane+q.Key+q.Text != "" {
		none = "No stored retry matches."
	}
	mistyped := func() advice.Text { return names.UnknownInRetries(ctx, s, typed, names.Flag) }
	rows, err := listWaiting(a, q.Query, table, none, mistyped, read, func(r waiting.Retry) {
		table.Row(views.NewRetryOut(r), r.Ref, r.State, r.Due, r.Queue, r.Label())
		views.NoteRetry(a.App, table, r)
	})
	if rows > 0 {
		a.Out.Linef("Next: %s", advice.RetriesShow.With("ID"))
	} else if err == nil {
		a.WarnTyped(names.EmptyRetries(ctx, s, typed, names.Flag)...)
	}

	unlisted := waiting.Unlisted(ctx, s)
	if len(unlisted) > 0 && (q.Consumer == "" || slices.Contains(unlisted, q.Consumer)) {
		a.Stderr.Linef("sekali: the retries in RabbitMQ's retry queues cannot be listed. To count them: %s", advice.Status)
	}

	return err
}

// checkConsumer tells a misspelt name from a consumer without retries.
func checkConsumer(ctx context.Context, s *system.System, name string) error {
	if name == "" || len(s.Unknown) > 0 {
		return nil
	}

	var known []string
	for _, d := range s.Databases {
		if d.Inbox == nil {
			continue
		}
		consumers, err := d.Inbox.Consumers(ctx)
		if err != nil {
			return d.Explained(err)
		}
		for _, c := range consumers {
			known = append(known, c.Name)
		}
	}
	if !slices.Contains(known, name) {
		return databases.NoConsumer(name, known)
	}

	return nil
}

func (a *app) retriesShow() *cobra.Command {
	var bodyOnly bool
	c := &cobra.Command{
		Use:   "show ID",
		Short: "One stored retry: why and until when it waits, metadata, body",
		Long: `Shows why a message waits, its last error, its attempts and due time, and how many messages wait behind it.

It never changes the message. With --body, it prints only the body: into a file or a
pipe byte by byte, and on a terminal without control characters.`,
		Example: "  sekali retries show 12\n  sekali retries show 12 --body | jq .",
		Args:    usage.Exactly("ID"),
	}
	detail := a.showFlags(c, &bodyOnly)
	c.RunE = func(c *cobra.Command, args []string) error {
		chosen, err := a.chooseRetries(c.Context(), args, "")
		if err != nil {
			return err
		}
		ref, err := chosen.only()
		if err != nil {
			return err
		}
		r, err := waiting.OpenRetry(c.Context(), chosen.System, ref, detail())
		if err != nil {
			return systems.WaitingError(err)
		}
		if bodyOnly {
			return views.Body(a.App, r.Body)
		}

		a.Out.Object(views.NewRetryOut(r), func() { a.showRetry(r) })

		return nil
	}

	return c
}

func (a *app) showRetry(r waiting.Retry) {
	id := r.Ref.String()
	a.Out.Fields("Retry", id, "State", string(r.State)+". "+r.Why(), "Due", dueText(r.Message),
		"Waits behind", views.FrontText(r), "Behind it", views.BlocksText(r),
		"Consumer", r.Consumer, "Queue", r.Queue, "Type", r.Type, "Lane", r.Lane, "Key", r.Key, "Event ID", r.EventID, "UUID", r.UUID,
		"Failed attempts", usage.Number(r.Attempts), "First failure", views.Moment(r.FirstFailure), "Last error", advice.Read(r.Error),
		"Pending until", views.Moment(r.PendingUntil), "Stored at", report.Time(r.Stored))
	views.Content(a.App, r.Metadata, r.Body, advice.RetriesShow.ID(id))

	switch {
	case r.CanRun() && r.State == waiting.Pending:
		a.Out.Linef("\nTo run it now: %s", advice.RetriesRun.ID(id).Why())
	case r.CanRun():
		a.Out.Linef("\nNext: fix the cause, then %s", advice.RetriesRun.ID(id).Why())
	case r.Letter != nil:
		a.Out.Linef("\nNext: %s", advice.DLQShow.ID(r.Letter.String()))
	case r.Front != nil:
		a.Out.Linef("\nNext: %s", advice.RetriesShow.ID(r.Front.Ref.String()))
	}
}

func (a *app) retriesRun() *cobra.Command {
	return &cobra.Command{
		Use:   "run ID... --why TEXT",
		Short: "End the backoff of stored retries",
		Long: `Makes retries due, so that their consumers run them now. Fix the cause first: each run uses an
attempt, and after the last attempt the message becomes a dead letter. For all retries of a consumer,
use sekali inbox retry-now.

It refuses a message that waits behind another in its lane, for a recovery, or for its own due time, as a Celery task
with an eta does. It exits with status 1 if a retry no longer waits. One that it refuses does not stop the others.

It never runs a message itself, and never changes a retry that is running.`,
		Example: `  sekali retries run 12 --why "the warehouse is back"`,
		Args:    usage.AtLeast("ID"),
		RunE:    func(c *cobra.Command, args []string) error { return a.runRetries(c.Context(), args) },
	}
}

func (a *app) runRetries(ctx context.Context, operands []string) error {
	note, err := a.Note()
	if err != nil {
		return err
	}
	chosen, err := a.chooseRetries(ctx, operands, audit.ActionRetryRun)
	if err != nil {
		return err
	}
	all, err := openChosen(ctx, a, chosen, waiting.OpenRetry)
	if err != nil {
		return err
	}

	var questions []string
	for _, r := range all {
		if r.CanRun() {
			questions = append(questions, fmt.Sprintf("Retry %s of %s in queue %s will use an attempt now", r.Ref, r.Label(), r.Queue))
		}
	}
	if err := a.askForEach(ctx, questions); err != nil {
		return err
	}

	return changeChosen(a, all, func(r waiting.Retry) error {
		note.Version = r.Version()
		return a.runRetry(ctx, chosen.System, r.Ref, note)
	})
}

func (a *app) runRetry(ctx context.Context, s *system.System, ref waiting.Ref, note inbox.Note) error {
	res, err := waiting.RunRetry(ctx, s, ref, note)
	if err != nil {
		return err
	}

	r := res.Before
	done := doneDue
	text := advice.Textf("Retry %s is due now. Next: %s", r.Ref, advice.Explain.Key(r.Label()))
	switch {
	case !res.Changed:
		done = doneNothing
		text = advice.Textf("Retry %s was not changed. %s", r.Ref, r.Why())
	case r.Paused:
		text = advice.Textf("Retry %s is due now, but its consumer is paused. Next: %s",
			r.Ref, databases.ForInbox(a.App, r.Ref.Database, advice.Resume.With(r.Consumer).Why()))
	}
	a.sayChanged(r.Message, done, res.Audited, text)

	return nil
}
