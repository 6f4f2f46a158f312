package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/cmd/sekali/internal/report"
	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/letter"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

func (a *app) explainCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "explain KEY",
		Short: "Everything about one message: claims, calls, changes, dead letters",
		Long: `Answers "was it processed?" for one key: the claims of all consumers in all inboxes,
their calls to other services, the messages that came of it and are not sent yet,
what operators changed, and the dead letters with that key and their history.
Give the key as it is in the message, or as sekali prints it.

It ends with 1 if nothing is known about the key. It never changes anything, and takes
nothing from the broker.`,
		Example: "  sekali explain order-4711\n  sekali explain order-4711 --json",
		Args:    exactly("KEY"),
		RunE: func(c *cobra.Command, args []string) error {
			all, err := a.inboxes(c.Context())
			if err != nil {
				return err
			}
			key, known := args[0], false
			a.out.Linef("Key %s", report.Printable(a.secrets.Hide(key)))
			if form := letter.StoredForms(key)[0]; form != key {
				a.out.Linef("stored as %s", form)
			}
			for _, part := range []func(context.Context, []openInbox, string) (found bool, err error){
				a.explainClaims, a.explainCalls, a.explainOutbox, a.explainActions, a.explainLetters,
			} {
				found, err := part(c.Context(), all, key)
				if err != nil {
					return err
				}
				known = known || found
			}
			if !known {
				return failf("nothing is known about this key: check how it is written. If it is right, no consumer has processed its message, which may still be in a queue: see sekali status")
			}
			return nil
		},
	}
}

// explained is one line in JSON. Its kind says which other field it has.
type explained struct {
	Kind   string         `json:"kind"`
	Claim  *claimOut      `json:"claim,omitempty"`
	Call   *calls.Call    `json:"call,omitempty"`
	Unsent *outbox.Unsent `json:"unsent,omitempty"`
	Action *inbox.Action  `json:"action,omitempty"`
	Letter *letterOut     `json:"letter,omitempty"`
	Event  *dlq.Event     `json:"event,omitempty"`
}

func (a *app) explainClaims(ctx context.Context, all []openInbox, key string) (found bool, err error) {
	table := a.out.Table("CONSUMER", "CLAIM")
	var without []string
	for _, o := range all {
		consumers, err := o.box.Consumers(ctx)
		if err != nil {
			return false, o.source.Explain(err)
		}
		for _, c := range consumers {
			records, err := o.lookup(ctx, c.Name, key)
			if err != nil {
				return false, err
			}
			out := newClaimOut(o.name, records[0])
			line := explained{Kind: "claim", Claim: &out}
			if !records[0].Found {
				without = append(without, c.Name)
				a.out.Object(line, func() {})
				continue
			}
			if !found {
				a.out.Linef("\nClaims")
			}
			found = true
			table.Row(line, c.Name, describe(records[0]))
		}
	}
	if found {
		table.End("")
	}
	if len(without) > 0 {
		a.out.Linef("")
		a.out.Wrap("", report.Printable("No claim under this key: "+strings.Join(without, ", ")))
	}
	if found && len(without) > 0 {
		a.out.Linef("Messages that a handler returned have keys of their own. Look for their event_id, too.")
	}
	return found, nil
}

func (a *app) explainCalls(ctx context.Context, all []openInbox, key string) (known bool, err error) {
	for _, o := range all {
		ledger, err := calls.Open(ctx, o.db)
		if errors.Is(err, calls.ErrNoTable) {
			continue
		}
		var found []calls.Call
		for _, form := range letter.StoredForms(key) {
			var some []calls.Call
			if err == nil {
				some, err = ledger.List(ctx, calls.Filter{Key: form})
			}
			found = append(found, some...)
		}
		if err != nil {
			return false, o.source.Explain(err)
		}
		if len(found) == 0 {
			continue
		}
		known = true
		a.out.Linef("\nCalls (%s)", o.name)
		table := a.callsTable()
		for _, call := range found {
			callRow(table, explained{Kind: "call", Call: &call}, call)
			if call.State == "uncertain" {
				table.Notef("Next: sekali calls show %d", call.ID)
			}
		}
		table.End("")
	}
	return known, nil
}

func (a *app) explainOutbox(ctx context.Context, all []openInbox, key string) (known bool, err error) {
	for _, o := range all {
		box, err := outbox.Open(ctx, o.db, outbox.Config{AllowLossOnCrash: true, AllowReadOnly: true, Logger: a.logger()})
		if errors.Is(err, outbox.ErrNoTable) {
			continue
		}
		var unsent []outbox.Unsent
		if err == nil {
			unsent, err = box.Unsent(ctx, key)
		}
		if err != nil { // the claims are an answer already
			a.stderr.Linef("sekali: messages that are not sent are not shown: %s", o.source.Explain(err))
			continue
		}
		if len(unsent) == 0 {
			continue
		}
		known = true
		a.out.Linef("\nNot sent yet (%s)", o.name)
		table := a.out.Table("WRITTEN", "TOPIC", "EVENT ID", "STATE")
		for _, u := range unsent {
			state := "waits for the relay"
			switch {
			case u.Aside != 0:
				state = fmt.Sprintf("set aside: sekali outbox show %d", u.Aside)
			case !u.SendAt.IsZero():
				state = "will be sent at " + report.Time(u.SendAt)
			}
			table.Row(explained{Kind: "unsent", Unsent: &u}, report.Time(u.WrittenAt), u.Topic, u.EventID, state)
		}
		table.End("")
	}
	return known, nil
}

// actionsLimit is how far explain reads the list of changes back.
const actionsLimit = 10000

// explainActions shows what operators did with claims, calls and unsent messages. Dead letters have a history of their own.
func (a *app) explainActions(ctx context.Context, all []openInbox, key string) (known bool, err error) {
	table, forms := a.actions(), letter.StoredForms(key)
	for _, o := range all {
		actions, err := o.box.Actions(ctx, actionsLimit)
		if err != nil {
			return false, o.source.Explain(err)
		}
		for _, action := range actions {
			if !slices.Contains(forms, action.Key) {
				continue
			}
			if !known {
				a.out.Linef("\nChanges by operators")
			}
			known = true
			actionRow(table, explained{Kind: "action", Action: &action}, action)
		}
	}
	if known {
		table.End("")
	}
	return known, nil
}

func (a *app) explainLetters(ctx context.Context, _ []openInbox, key string) (known bool, err error) {
	l, err := a.letters(ctx)
	if _, ok := errors.AsType[*exitError](err); ok { // the claims are an answer already
		a.stderr.Linef("sekali: dead letters are not shown: %s", err)
		return false, nil
	}
	if err != nil {
		return false, err
	}
	for letter, err := range l.Each(ctx, dlq.Filter{Key: key}, dlq.OldestFirst) {
		if err != nil {
			return false, l.explain(err)
		}
		if !known {
			a.out.Linef("\nDead letters")
		}
		known = true
		judged, err := l.Judge(ctx, letter)
		if err != nil {
			return false, l.explain(err)
		}
		events, err := l.History(ctx, letter.ID)
		if err != nil {
			return false, l.explain(err)
		}
		a.out.Object(explained{Kind: "letter", Letter: &letterOut{letter, judged[0]}}, func() {
			a.out.Wrap(fmt.Sprintf("%d  ", letter.ID), report.Printable(fmt.Sprintf("%s, died in %s: %s", letter.State, letter.Queue, report.Short(letter.Error, 200))))
			if text := verdict(letter, judged[0], ": "+judged[0].Why); text != "" {
				a.out.Wrap("   ", report.Printable(text))
			}
		})
		for _, e := range events {
			a.out.Object(explained{Kind: "event", Event: &e}, func() {
				by := ""
				if e.Who != "" {
					by = " (" + e.Who + ": " + e.Why + ")"
				}
				a.out.Wrap("   "+report.Time(e.At)+"  ", report.Printable(e.What+" "+e.Text+by))
			})
		}
		a.out.Linef("   Next: %s", report.Printable(next(letter, judged[0])))
	}
	return known, nil
}
