package main

import (
	"context"
	"errors"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/cmd/sekali/internal/report"
	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/ops"
	"github.com/sekali-mq/sekali/middleware/calls"
)

func (a *app) callsCommand() *cobra.Command {
	return group("calls", "Calls of services to other services",
		`A service that calls another one (a courier, a bank) remembers each call in its
database, and repeats it only when that is safe. If an answer is lost, and the other service
neither knows keys nor can be searched, the call is uncertain: it is not repeated,
and its message is a dead letter.

Ask the other service what it did under the key of the call, and resolve the call.`,
		"  sekali calls list",
		a.callsMigrate(), a.callsList(), a.callsShow(), a.callsResolve(), a.callsPurge())
}

// openCalls is the ledger of calls that an operator named.
type openCalls struct {
	*calls.Ledger
	openInbox
}

func (a *app) calls(ctx context.Context) (*openCalls, error) {
	source, err := a.outboxSource()
	if err != nil {
		return nil, err
	}
	o := &openCalls{openInbox: source}
	if err := a.connect(ctx, &o.openInbox, false); err != nil {
		return nil, err
	}
	limited, cancel := context.WithTimeout(ctx, a.flags.timeout)
	defer cancel()
	o.Ledger, err = calls.Open(limited, o.db)
	if errors.Is(err, calls.ErrNoTable) {
		return o, failf(`%w in %s: name the database of a service that makes calls, or run "sekali calls migrate"`, calls.ErrNoTable, o.source)
	}
	return o, o.source.Explain(err)
}

// find returns one call.
func (o *openCalls) find(ctx context.Context, text string) (calls.Call, error) {
	id, err := strconv.ParseInt(text, 10, 64)
	if err != nil || id <= 0 {
		return calls.Call{}, usagef("%q is not the id of a call: ids are the numbers in the first column of sekali calls list", text)
	}
	found, err := o.List(ctx, calls.Filter{ID: id})
	switch {
	case err != nil:
		return calls.Call{}, o.source.Explain(err)
	case len(found) == 0:
		return calls.Call{}, failf("there is no call with the id %d: see sekali calls list", id)
	}
	return found[0], nil
}

func (a *app) callsTable() *report.Table {
	return a.out.Table("ID", "STATE", "CONSUMER", "FIRST REQUEST", "REQUESTS")
}

// callRow has the key below the other facts, because people need all of it.
func callRow(t *report.Table, object any, c calls.Call) {
	first := "-"
	if !c.First.IsZero() {
		first = report.Time(c.First)
	}
	t.Row(object, number(c.ID), c.State, c.Consumer, first, number(int64(c.Requests)))
	t.Notef("%s", c.Key)
}

func (a *app) callsList() *cobra.Command {
	limit, state := 50, "uncertain"
	c := &cobra.Command{
		Use:   "list",
		Short: "Calls that need a decision",
		Long: `Lists the calls of which it is not known whether they took effect, the oldest first.
With --state, it lists others: open (no answer yet), made (an operator gave the
answer, and the message has to be sent again), done, or all.

It never changes anything.`,
		Example: "  sekali calls list\n  sekali calls list --state open",
		Args:    cobra.NoArgs,
	}
	c.Flags().IntVar(&limit, "limit", limit, "at most this number; 0 means no limit")
	c.Flags().StringVar(&state, "state", state, "calls in this `state`: uncertain, open, made, done, or all")
	c.RunE = func(c *cobra.Command, _ []string) error {
		wanted := state
		if state == "all" {
			wanted = ""
		} else if _, err := oneOf("--state", state, []string{"uncertain", "open", "made", "done"}); err != nil {
			return err
		}
		if limit < 0 {
			return usagef("--limit is %d: must not be negative", limit)
		}
		o, err := a.calls(c.Context())
		if errors.Is(err, calls.ErrNoTable) {
			a.out.Linef("No call is %s: there is no table for calls in %s.", state, o.source)
			return nil
		}
		if err != nil {
			return err
		}
		var uncertain []calls.Call // others are many, and are printed as they come
		table, rows, more := a.callsTable(), 0, false
		for call, err := range ops.EachCall(c.Context(), o.Ledger, wanted) {
			if err != nil {
				return o.source.Explain(err)
			}
			if more = limit > 0 && rows == limit; more {
				break
			}
			if rows++; state == "uncertain" {
				uncertain = append(uncertain, call)
			} else {
				callRow(table, call, call)
			}
		}
		for _, call := range a.describeCalls(c.Context(), uncertain...) {
			callRow(table, call, call.Call)
			table.Notef("%s", report.Short(string(call.Excerpt), report.Width-2))
		}
		table.End("No call is " + state + ".")
		if more {
			a.stderr.Linef("(the first %d; --limit 0 lists all)", limit)
		}
		if rows > 0 && state == "uncertain" {
			a.out.Linef("Next: sekali calls show ID")
		}
		return nil
	}
	return c
}

func (a *app) callsShow() *cobra.Command {
	return &cobra.Command{
		Use:   "show ID",
		Short: "One call, with the key that the other service got",
		Long: `Shows what is known about a call. Ask the other service what it did under the key.

It never changes anything.`,
		Example: "  sekali calls show 12",
		Args:    exactly("ID"),
		RunE: func(c *cobra.Command, args []string) error {
			o, err := a.calls(c.Context())
			if err != nil {
				return err
			}
			call, err := o.find(c.Context(), args[0])
			if err != nil {
				return err
			}
			until := "Could act until"
			if call.State == "done" {
				until = "Answered at"
			}
			described := a.describeCalls(c.Context(), call)[0]
			a.out.Object(described, func() {
				a.out.Fields("Call", number(call.ID), "State", call.State, "Consumer", call.Consumer, "Message", call.Key, "Key of the call", call.CallKey,
					"Requests", number(int64(call.Requests)), "First request", report.Time(call.First), until, report.Time(call.Until))
				if call.SentKeys != "" {
					a.out.Fields("Keys in requests", call.SentKeys)
				}
				if described.Letter != 0 {
					a.out.Fields("Its dead letter", number(described.Letter), "Correlation id", described.CorrelationID,
						"Error", described.Error, "Body", string(described.Excerpt))
				} else if call.State == "uncertain" {
					a.out.Fields("Its dead letter", "not in the table: collect it to see the body and the error")
				}
				if call.Forgotten {
					a.out.Fields("Restore", "it may have lost requests with other keys: search by the message's content")
				}
				if call.State == "uncertain" {
					a.out.Linef("\nNext: ask the other service what it did under the key of the call. Then:")
					a.out.Linef("  sekali calls resolve %d --made FILE --why ...   it took effect; FILE has the answer", call.ID)
					a.out.Linef("  sekali calls resolve %d --not-made --why ...    it did nothing; the call is made again", call.ID)
					a.out.Linef("It may not have got the key. Before --not-made, also search by the message's content.")
				}
			})
			return nil
		},
	}
}

// callsSystem returns the dead letters for a command about calls. Without a table for them, the letters are nil.
func (a *app) callsSystem(ctx context.Context) (*ops.System, *openLetters, error) {
	l, err := a.letters(ctx)
	if _, ok := errors.AsType[*exitError](err); ok {
		return &ops.System{}, nil, nil
	}
	if err != nil {
		return nil, nil, err
	}
	return a.lettersSystem(l, nil), l, nil
}

// describeCalls adds what the dead letters say. The calls are an answer without that, too.
func (a *app) describeCalls(ctx context.Context, all ...calls.Call) (described []ops.DescribedCall) {
	if len(all) == 0 {
		return nil
	}

	s, _, err := a.callsSystem(ctx)
	if err == nil {
		described, err = s.DescribeCalls(ctx, all)
	}
	if err != nil {
		a.stderr.Linef("sekali: dead letters are not shown: %s", err)
		for _, call := range all {
			described = append(described, ops.DescribedCall{Call: call})
		}
	}
	return described
}

// redriveSystem is lettersSystem with the call ledgers and ordering. A redrive also works without permission to read them.
func (a *app) redriveSystem(ctx context.Context, l *openLetters, b *broker) *ops.System {
	ctx, cancel := context.WithTimeout(ctx, a.flags.timeout)
	defer cancel()

	s := a.lettersSystem(l, b)
	for _, o := range l.inboxes {
		d := ops.Database{Name: o.name, Explain: o.source.Explain}
		if ledger, err := calls.Open(ctx, o.db); err == nil {
			d.Calls = ledger
		}
		d.Order, _ = o.ordering(ctx)
		s.Databases = append(s.Databases, d)
	}
	return s
}

// ids returns those of the letters that f chooses.
func (l *openLetters) ids(ctx context.Context, f dlq.Filter) (all []int64, err error) {
	for letter, err := range l.Each(ctx, f, dlq.OldestFirst) {
		if err != nil {
			return nil, l.explain(err)
		}
		all = append(all, letter.ID)
	}
	return all, nil
}
