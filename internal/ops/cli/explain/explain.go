// Package explain has the command that shows what is known about one message.
package explain

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/ops/cli/databases"
	"github.com/sekali-mq/sekali/internal/ops/cli/invocation"
	"github.com/sekali-mq/sekali/internal/ops/cli/report"
	"github.com/sekali-mq/sekali/internal/ops/cli/systems"
	"github.com/sekali-mq/sekali/internal/ops/cli/usage"
	"github.com/sekali-mq/sekali/internal/ops/cli/views"
	"github.com/sekali-mq/sekali/internal/ops/groups"
	"github.com/sekali-mq/sekali/internal/ops/letters"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/ops/trace"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

// app adds the steps of these commands to one call of the CLI.
type app struct{ *invocation.App }

// Command returns "sekali explain".
func Command(a *invocation.App) *cobra.Command { return (&app{a}).explainCommand() }

func (a *app) explainCommand() *cobra.Command {
	var full bool
	c := &cobra.Command{
		Use:   "explain KEY",
		Short: "Find everything about an order number, a message ID or any other text",
		Long: `Give it a message's key, or what you know of the message: an order number, a message ID,
an email address.

It first takes KEY as an idempotency key, and answers "was it processed?": the claims of
all consumers, their calls to other services, its stored retries and dead letters, and what
operators changed. It follows the message through all services to the dead letters, timers
and unsent messages that it caused, and prints that journey as a tree, with up to 100
messages of each database. KEY can also be a correlation id, or a group of an ordered
consumer.

If KEY is a lane, such as an order number, it prints the lane's history in all services:
what was processed, what waits, and what has failed. If a key rule is a join or KeyBy, the
history also has the keys with KEY as their first or second part, such as 1234|paid. It
looks for a second part behind at most 200 first parts, and with --full for any part.

It then lists the other messages that contain KEY in an ID, an error, a header or the body,
in any case: dead letters, stored retries, timers, unsent messages and, with KeepSent, sent
ones. Each has the command that opens it. Whole words come first, so order 12345 does not
hide order 1234. Secrets are not searched.

Messages in the broker cannot be searched. That includes RabbitMQ's retry queues, and dead
letters until they are collected.

It reads the newest 5000 messages of each table, and says if its answer is partial. If KEY
is a known key, it looks for the text in the newest 500. With --full, it searches all of
them, for as long as --timeout allows. If it finds nothing about the key,
it searches all of them for the key, but not for the text.

The exit status tells a script whether the key is known. So it is 1 if no message has the
key and there is no history, even if the search has found messages that contain it. With
--db alone, a whole word counts, too, because the letters of other services have no keys.
It never changes anything, and takes nothing from the broker.`,
		Example: "  sekali explain 4711\n  sekali explain ada@example.com --full\n  sekali explain order-4711 --json",
		Args:    usage.Exactly("KEY"),
		RunE: func(c *cobra.Command, args []string) error {
			system, err := a.explainSystem(c.Context())
			if err != nil {
				return err
			}
			key := args[0]
			a.Out.Linef("Key %s", report.Printable(a.Secrets.Hide(key)))
			if form := wire.StoredForms(key)[0]; form != key {
				a.Out.Linef("stored as %s", form)
			}

			e := trace.Explain(c.Context(), system, key, trace.Reach{Full: full})
			a.explainHistory(&e)
			if e.Journey.Beyond(key) {
				a.explainJourney(e.Journey)
			}
			a.explainClaims(&e)
			a.explainGaps(e.Gaps)
			a.explainGroups(e.Groups)
			a.explainCalls(e.Calls)
			a.explainOutbox(e.Unsent)
			a.explainLane(key, e.Lane)
			a.explainSent(e.Sent)
			a.explainActions(e.Actions)
			a.explainLetters(c.Context(), system, e.Letters)
			hidesParts := a.explainSearch(&e, full || a.Flags.JSON)
			a.explainPartial(&e, hidesParts)
			if len(e.MayWaitUnseen()) > 0 && (e.Known() || len(e.Search.Words) > 0) {
				a.Out.Linef("")
				a.Out.Wrap("", inRetryQueues)
			}

			if err := databases.Incomplete(a.App, e.Unknown); err != nil {
				return err
			}
			// The letters of services without Sekali have no keys, so for their team a match is the whole answer.
			hasInbox := len(private.Of(system.Letters).Inboxes()) > 0
			if e.Known() || len(e.History) > 0 || !hasInbox && len(e.Search.Words) > 0 {
				return nil
			}
			return notKnown(&e, hasInbox)
		},
	}
	c.Flags().BoolVar(&full, "full", false, "search all messages for the text, if given, and for the key")

	return c
}

// inRetryQueues says where else a message can be.
var inRetryQueues = advice.Textf("Its message may wait in RabbitMQ's retry queues, which cannot be searched: %s counts "+
	"them.", advice.Status)

// explainLane prints the stored messages of a lane as "retries list" does.
func (a *app) explainLane(name string, lane trace.Lane) {
	if len(lane.Retries) == 0 {
		return
	}

	a.Out.Linef("\nWaiting in this lane")
	table := a.Out.Table("ID", "STATE", "DUE", "QUEUE", "KEY")
	for _, r := range lane.Retries {
		table.Row(Explained{Kind: "retry", Retry: new(views.NewRetryOut(r))}, r.Ref, r.State, r.Due, r.Queue, r.Label())
		views.NoteRetry(a.App, table, r)
	}
	table.End("")
	if text := lane.Advice(); text != "" {
		a.Out.Linef("%s", text)
	}

	if lane.More {
		a.Stderr.Linef("sekali: the lane has more messages: %s", advice.RetriesList.Flag("--lane", a.Secrets.Hide(name)))
	}
	a.Out.Linef("Next: %s", advice.RetriesShow.ID(lane.Retries[0].Ref.String()))
}

// Explained is one line in JSON. Its kind says which other field it has.
type Explained struct {
	Kind   string             `json:"kind"`
	Claim  *views.ClaimOut    `json:"claim,omitempty"`
	Call   *calls.Call        `json:"call,omitempty"`
	Unsent *outbox.Unsent     `json:"unsent,omitempty"`
	Sent   *trace.SentMessage `json:"sent,omitempty"`
	Action *driver.Action     `json:"action,omitempty"`
	Letter *views.LetterOut   `json:"letter,omitempty"`
	Event  *dlq.Event         `json:"event,omitempty"`
	Step   *trace.Step        `json:"step,omitempty"`
	Gap    *groups.Gap        `json:"gap,omitempty"`
	Group  *trace.Group       `json:"group,omitempty"`
	// History is an entry in the history of the lane, or of the keys that contain the text.
	History *trace.Entry `json:"history,omitempty"`
	// Retry is a stored message of the lane with this name.
	Retry *views.RetryOut `json:"retry,omitempty"`
	// Partial is a search that has left out older rows.
	Partial *trace.PartialSearch `json:"partial,omitempty"`
	// Match is a message that only contains the key as a text, and Omitted says why there may be more of them.
	Match   *matchOut       `json:"match,omitempty"`
	Omitted *trace.Omission `json:"omitted,omitempty"`
	// Dead says that Unsent is an uncollected dead letter.
	Dead bool `json:"dead,omitempty"`
	// In names the inbox in whose own table a letter or an event is.
	In string `json:"in,omitempty"`
}

func (a *app) explainJourney(j trace.Journey) {
	a.Out.Linef("\nJourney")
	for _, root := range j.Roots {
		a.explainStep(root, "", "")
	}

	a.Out.Linef("Other steps are not known: they have finished, are in a queue, or did not happen.")
	if j.Cut {
		a.Stderr.Linef("sekali: the journey has more messages than are shown: explain one of its keys")
	}
}

// explainStep prints a step behind branch, and what belongs to it behind indent.
func (a *app) explainStep(s *trace.Step, branch, indent string) {
	left := len(s.Facts) + len(s.Next)
	fork := func() (string, string) {
		if left--; left == 0 {
			return indent + "└─ ", indent + "   "
		}
		return indent + "├─ ", indent + "│  "
	}

	a.Out.Object(Explained{Kind: "step", Step: s}, func() {
		title := cmp.Or(s.Key, "(no key)")
		if s.Gap {
			title += ", after steps that are not known"
		} else if s.By != "" {
			title += ", from " + s.By
		}
		a.Out.Linef("%s%s", branch, report.Printable(title))

		for _, f := range s.Facts {
			line, _ := fork()
			line += report.Printable(f.Where) + ": " + f.Text
			if !f.At.IsZero() {
				line += " (" + report.Time(f.At) + ")"
			}
			a.Out.Linef("%s", line)
		}
	})

	for _, next := range s.Next {
		branch, indent := fork()
		a.explainStep(next, branch, indent)
	}
}

func (a *app) explainClaims(e *trace.Explanation) {
	table, found := a.Out.Table("CONSUMER", "CLAIM"), false
	var without []string
	for _, c := range e.Claims {
		line := Explained{Kind: "claim", Claim: new(views.NewClaimOut(c.Database, c.Record))}
		if !c.Found {
			without = append(without, c.Claim.Consumer)
			a.Out.Object(line, func() {})
			continue
		}
		if !found {
			a.Out.Linef("\nClaims")
		}
		found = true
		table.Row(line, c.Claim.Consumer, views.Describe(c.Record))
	}
	if found {
		table.End("")
	}
	historyAnswers := len(e.History) > 0 && !found
	if len(without) > 0 && !historyAnswers {
		a.Out.Linef("")
		consumers := report.Printable(strings.Join(without, ", "))
		if noKeyNote := e.NoKeyNote(); noKeyNote != "" {
			a.Out.Wrap("", advice.Textf("This text is not the key of a claim at %s. %s", consumers, noKeyNote))
		} else {
			a.Out.Wrap("", advice.Textf("No claim under this key: %s", consumers))
		}
	}
	if found && len(without) > 0 {
		a.Out.Linef("Messages that a handler returned have keys of their own. A missing claim says nothing about them.")
	}
}

func (a *app) explainGroups(all []trace.Group) {
	if len(all) > 0 {
		a.Out.Linef("\nOrdered group")
	}
	for _, g := range all {
		a.Out.Object(Explained{Kind: "group", Group: &g}, func() {
			a.Out.Wrap("", report.PrintableText(advice.Textf("%s (%s): %s", g.Consumer, g.Database, g.State())))
		})
	}
}

func (a *app) explainCalls(all []trace.Call) {
	var table *report.Table
	for i, c := range all {
		if i == 0 || c.Database != all[i-1].Database {
			a.Out.Linef("\nCalls (%s)", c.Database)
			table = views.CallsTable(a.App)
		}
		views.CallRow(table, Explained{Kind: "call", Call: &c.Call}, c.Call, "")
		if c.State == "uncertain" {
			table.Notef("Next: %s", advice.CallsShow.ID(databases.StoreRef(a.App, c.Database, c.ID)))
		}
		if i == len(all)-1 || c.Database != all[i+1].Database {
			table.End("")
		}
	}
}

func (a *app) explainOutbox(all []trace.Unsent) {
	var table *report.Table
	for i, u := range all {
		if i == 0 || u.Database != all[i-1].Database {
			a.Out.Linef("\nWaiting in the database (%s)", u.Database)
			table = a.Out.Table("WRITTEN", "TOPIC", "EVENT ID", "STATE")
		}
		state := advice.Prose("waits for the relay")
		dead := u.DeadLetter()
		switch {
		case dead != nil:
			state = advice.Prose("dead letter")
			u.SendAt = time.Time{}
		case u.Aside != 0:
			state = advice.Textf("set aside: %s", advice.OutboxShow.ID(databases.StoreRef(a.App, u.Database, u.Aside)))
		case u.Withheld:
			state = advice.Textf("withheld, because the database may be a copy: %s", advice.Environment)
		case u.Behind:
			state = advice.Textf("waits behind %q in lane %q", u.BlockedBy, u.Group)
		case u.LastError != "" && !u.SendAt.IsZero():
			state = advice.Textf("will be retried at %s", report.Time(u.SendAt))
		case u.IsReceived():
			state = advice.Textf("is due to run at %s", report.Time(u.SendAt))
		case !u.SendAt.IsZero():
			state = advice.Textf("will be sent at %s", report.Time(u.SendAt))
		}
		line := Explained{Kind: "unsent", Unsent: &u.Unsent, Dead: dead != nil}
		table.Row(line, report.Time(u.WrittenAt), u.Topic, u.EventID, state)
		if dead != nil {
			table.Notef("It is %s", dead)
		}
		if u.LastError != "" {
			table.Notef("%s failed. Last error: %s", advice.Plural(u.Attempts, "attempt"), report.Printable(u.LastError))
		}
		if show, waits := views.ShowWaiting(a.App, u); waits {
			table.Notef("Next: %s", show)
		}
		if i == len(all)-1 || u.Database != all[i+1].Database {
			table.End("")
		}
	}
}

func (a *app) explainSent(all []trace.SentMessage) {
	var table *report.Table
	for i, m := range all {
		if i == 0 || m.Database != all[i-1].Database {
			a.Out.Linef("\nSent (%s)", m.Database)
			table = a.Out.Table("SENT", "TOPIC", "EVENT ID")
		}
		table.Row(Explained{Kind: "sent", Sent: &m}, report.Time(m.At), m.Topic, m.EventID)
		if m.Unclaimed {
			table.Notef("Sent, but no consumer has a claim under this ID. Next: %s", advice.Reconcile)
		}
		if i == len(all)-1 || m.Database != all[i+1].Database {
			table.End("")
		}
	}
}

// explainActions shows what operators did with claims, calls and unsent messages. Dead letters have a history of their own.
func (a *app) explainActions(all []driver.Action) {
	if len(all) == 0 {
		return
	}

	a.Out.Linef("\nChanges by operators")
	table := views.ActionsTable(a.App)
	for _, action := range all {
		views.ActionRow(a.App, table, Explained{Kind: "action", Action: &action}, action)
	}
	table.End("")
}

func (a *app) explainLetters(ctx context.Context, sys *system.System, all []trace.Letter) {
	for i, l := range all {
		if i == 0 || l.In != all[i-1].In {
			a.Out.Linef("\nDead letters%s", views.InTable(l.In))
		}
		a.Out.Object(Explained{Kind: "letter", Letter: new(views.NewLetterOut(a.App, l.Judged, l.In)), In: l.In}, func() {
			a.Out.Wrap(system.Ref(l.In, l.ID)+"  ", report.PrintableText(advice.Textf("%s, died in %s: %s",
				l.State, l.Queue, views.ShortError(a.App, cmp.Or(l.Error, letters.Reason(l.Reason))))))
			if text := views.Verdict(l.Letter, l.Judgement, ": "+l.Why); text != nil {
				a.Out.Wrap("   ", report.PrintableText(text))
			}
		})
		for _, e := range l.History {
			a.Out.Object(Explained{Kind: "event", Event: &e, In: l.In}, func() {
				by := ""
				if e.Who != "" {
					by = " (" + e.Who + ": " + e.Why + ")"
				}
				a.Out.Wrap("   "+report.Time(e.At)+"  ", report.PrintableText(advice.Textf("%s %s%s",
					e.What, advice.Read(e.Text), by)))
			})
		}
		if part, err := sys.In(l.In); err == nil {
			views.PrintNext(a.App, "   ", letters.Next(ctx, part, l.Letter, l.Judgement))
		}
	}
}

func (a *app) explainGaps(gaps []groups.Gap) {
	if len(gaps) > 0 {
		a.Out.Linef("\nHeld for ordering")
		views.PrintGaps(a.App, gaps, func(g groups.Gap) any { return Explained{Kind: "gap", Gap: &g} })
	}
}

// explainSystem needs an inbox or a table of dead letters: each is an answer already.
func (a *app) explainSystem(ctx context.Context) (*system.System, error) {
	l, err := databases.OpenLetters(ctx, a.App)
	if errors.Is(err, sqldb.ErrNoLettersTable) && len(l.Inboxes) > 0 {
		which := "dead letters"
		if len(l.Own) > 0 {
			which = "the dead letters of --db"
		}
		a.Stderr.Linef("sekali: %s are not shown: %s", which, err)
		err = nil
	}
	if err != nil {
		return nil, err
	}

	s := systems.Open(ctx, a.App, l)

	return s, systems.AddSharedDatabase(ctx, a.App, s)
}
