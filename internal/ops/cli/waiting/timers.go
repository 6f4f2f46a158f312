package waiting

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/internal/base/advice"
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

func (a *app) timersCommand() *cobra.Command {
	return usage.Group("timers", "Messages that services have scheduled for later",
		`A timer is a message that a service has scheduled, with PublishAt or a delay. It waits in the
service's outbox, and the relay sends it at its due time.

With several databases, an ID has the name of its inbox, as in mail:7. For a service without an inbox, give its database with --db.

`+usage.IDsHelp+`

A timer's whole name can stand for its ID, unless several timers have that name.`,
		"  sekali timers list --name pay-order-4711",
		a.timersList(), a.timersShow(), a.timersRun(), a.timersCancel())
}

// TimerOut is a timer in JSON.
type TimerOut struct {
	views.WaitingOut

	Name          string `json:"name"`
	Topic         string `json:"topic"`
	Service       string `json:"service,omitempty"`
	Owner         string `json:"owner,omitempty"`
	CauseConsumer string `json:"cause_consumer,omitempty"`
	CauseKey      string `json:"cause_key,omitempty"`
}

func newTimerOut(t waiting.Timer) TimerOut {
	return TimerOut{
		WaitingOut: views.NewWaitingOut(t.Message, t.Why()),
		Name:       t.Name, Topic: t.Topic, Service: t.Service, Owner: t.Owner,
		CauseConsumer: t.CauseConsumer, CauseKey: t.CauseKey,
	}
}

func (a *app) timersList() *cobra.Command {
	var q waiting.TimerQuery
	c := &cobra.Command{
		Use:   "list",
		Short: "List timers, with their names and due times",
		Long: `Lists the timers that are not sent yet, the earliest due time first.

--name uses an index. --topic, --key and --text search the rows for as long as --timeout
allows. If that is not enough, the command exits with status 1, and says how to continue.
--text finds a part of a name, and reads the first 64 KiB of each body, in any case.

It never changes a timer.`,
		Example: "  sekali timers list --name pay-order-4711\n  sekali timers list --key order-4711\n" +
			"  sekali timers list --topic orders.expired --limit 0 --json",
		Args: usage.NoOperands,
	}
	c.Flags().StringVar(&q.Name, "name", "", "only the timers with this whole `name`")
	usage.TopicFlag(c, &q.Topic)
	waitingFlags(c, &q.Query)
	c.RunE = func(c *cobra.Command, _ []string) error { return a.listTimers(c.Context(), q) }

	return c
}

func (a *app) listTimers(ctx context.Context, q waiting.TimerQuery) error {
	s, _, err := systems.ForWaiting(ctx, a.App)
	if err != nil {
		return err
	}

	table := a.Out.Table("ID", "STATE", "DUE", "TOPIC", "NAME")
	read := func(page waiting.Query) (waiting.Page[waiting.Timer], error) {
		q.Query = page
		return waiting.ListTimers(ctx, s, q)
	}
	typed := q
	none := "No timer was found."
	if q.Name+q.Topic+q.Key+q.Text != "" {
		none = "No timer matches."
	}
	mistyped := func() advice.Text { return names.MistypedTopic(ctx, s, "--topic", typed.Topic) }
	rows, err := listWaiting(a, q.Query, table, none, mistyped, read, func(t waiting.Timer) {
		table.Row(newTimerOut(t), t.Ref, t.State, t.Due, t.Topic, t.Name)
	})
	if rows > 0 {
		a.Out.Linef("Next: %s", advice.TimersShow.With("ID"))
	} else if err == nil {
		a.WarnTyped(names.EmptyTimers(ctx, s, typed, names.Flag)...)
	}

	return err
}

func (a *app) timersShow() *cobra.Command {
	var bodyOnly bool
	c := &cobra.Command{
		Use:   "show ID|NAME",
		Short: "One timer: due time, cause, metadata, body",
		Long: `Shows when a timer is due, and which service and message have scheduled it.

It never changes the timer. With --body, it prints only the body: into a file or a
pipe byte by byte, and on a terminal without control characters.`,
		Example: "  sekali timers show 12\n  sekali timers show 12 --body | jq .",
		Args:    usage.Exactly("ID"),
	}
	detail := a.showFlags(c, &bodyOnly)
	c.RunE = func(c *cobra.Command, args []string) error {
		chosen, err := a.chooseTimers(c.Context(), args, "")
		if err != nil {
			return err
		}
		ref, err := chosen.only()
		if err != nil {
			return err
		}
		t, err := waiting.OpenTimer(c.Context(), chosen.System, ref, detail())
		if err != nil {
			return systems.WaitingError(err)
		}
		if bodyOnly {
			return views.Body(a.App, t.Body)
		}

		a.Out.Object(newTimerOut(t), func() { a.showTimer(t) })

		return nil
	}

	return c
}

func (a *app) showTimer(t waiting.Timer) {
	id := t.Ref.String()
	var cause string
	if t.CauseKey != "" {
		cause = fmt.Sprintf("the handler of %s, for the message with the key %s", t.CauseConsumer, t.CauseKey)
	}

	a.Out.Fields("Timer", id, "State", string(t.State)+". "+t.Why(), "Due", dueText(t.Message),
		"Name", t.Name, "Topic", t.Topic, "Event ID", t.EventID, "UUID", t.UUID,
		"Service", t.Service, "Owner", t.Owner, "Scheduled by", cause, "Scheduled at", report.Time(t.Stored))
	views.Content(a.App, t.Metadata, t.Body, advice.TimersShow.ID(id))

	a.Out.Linef("")
	if t.CanRun() {
		a.Out.Linef("To send it now: %s", advice.TimersRun.ID(id).Why())
	}
	if t.CanCancel() {
		a.Out.Linef("To cancel it: %s", advice.TimersCancel.ID(id).Why())
	}
}

func (a *app) timersRun() *cobra.Command {
	return a.changeTimers(&cobra.Command{
		Use:   "run ID|NAME... --why TEXT",
		Short: "Send timers now",
		Long: `Makes timers due, so that the relay sends them now. A timer's consumers act as if its time had come,
and it is not sent again at its old due time. Until the relay has taken it, a handler can still cancel it.

It refuses during a recovery, and exits with status 1 if a timer no longer waits.

It never sends anything itself: the relay does.`,
		Example: `  sekali timers run 12 --why "the customer has withdrawn the order"`,
	}, timerChange{audit.ActionTimerRun, "This sends %s now", waiting.Timer.CanRun, waiting.RunTimer, a.sayTimerDue})
}

func (a *app) sayTimerDue(res waiting.Result[waiting.Timer]) {
	t := res.Before
	done := doneDue
	text := advice.Textf("Timer %s is due now. See whether the relay has sent it: %s", t.Ref, advice.OutboxList)
	if !res.Changed {
		done = doneNothing
		text = advice.Textf("Timer %s was not changed. %s", t.Ref, t.Why())
	}
	a.sayChanged(t.Message, done, res.Audited, text)
}

func (a *app) timersCancel() *cobra.Command {
	return a.changeTimers(&cobra.Command{
		Use:   "cancel ID|NAME... --why TEXT",
		Short: "Delete timers, so that they are never sent",
		Long: `Deletes timers. At a terminal it asks, because this cannot be undone. To keep a copy,
use sekali timers show ID --json.

If the relay has taken a timer first, it is sent, and the command exits with status 1.
A restore of the database brings a cancelled timer back: cancel it again before the recovery ends.

It never deletes a retry, or another timer with the same name. It refuses a timer that has a number
in an ordered group, because the group's consumers would wait for that number.`,
		Example: `  sekali timers cancel 12 --why "the order was paid by bank transfer"
  sekali timers cancel pay-order-4711 --why "the order was withdrawn"`,
	}, timerChange{audit.ActionTimerCancel, "This deletes %s", waiting.Timer.CanCancel, waiting.CancelTimer, a.sayTimerCancelled})
}

func (a *app) sayTimerCancelled(res waiting.Result[waiting.Timer]) {
	t := res.Before
	text := advice.Textf("Timer %s is cancelled, and will not be sent. Its name was %q.", t.Ref, t.Name)
	a.sayChanged(t.Message, doneCancelled, res.Audited, text)
}

// timerChange is a command that changes timers.
type timerChange struct {
	action   string                   // in the audit log
	question string                   // has a verb for the timer's description
	possible func(waiting.Timer) bool // the command asks only about these timers
	change   func(context.Context, *system.System, waiting.Ref, inbox.Note) (waiting.Result[waiting.Timer], error)
	say      func(waiting.Result[waiting.Timer])
}

func (a *app) changeTimers(c *cobra.Command, ch timerChange) *cobra.Command {
	c.Args = usage.AtLeast("ID")
	c.RunE = func(c *cobra.Command, args []string) error {
		ctx := c.Context()
		note, err := a.Note()
		if err != nil {
			return err
		}
		chosen, err := a.chooseTimers(ctx, args, ch.action)
		if err != nil {
			return err
		}
		all, err := openChosen(ctx, a, chosen, waiting.OpenTimer)
		if err != nil {
			return err
		}

		var questions []string
		for _, t := range all {
			if ch.possible(t) {
				described := fmt.Sprintf(`timer %s ("%s" to %s, due at %s)`, t.Ref, t.Name, t.Topic, report.Time(t.Due))
				questions = append(questions, fmt.Sprintf(ch.question, described))
			}
		}
		if err := a.askForEach(ctx, questions); err != nil {
			return err
		}

		return changeChosen(a, all, func(t waiting.Timer) error {
			note.Version = t.Version()
			res, err := ch.change(ctx, chosen.System, t.Ref, note)
			if err == nil {
				ch.say(res)
			}
			return err
		})
	}

	return c
}
