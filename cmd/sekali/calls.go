package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/cmd/sekali/internal/report"
	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/ops"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func (a *app) callsCommand() *cobra.Command {
	return group("calls", "Calls of services to other services",
		`A service that calls another one (a courier, a bank) remembers each call in its
database, so that it takes effect once. If an answer is lost, and the other service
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
		table, rows, more := a.callsTable(), 0, false
		for call, err := range ops.EachCall(c.Context(), o.Ledger, wanted) {
			if err != nil {
				return o.source.Explain(err)
			}
			if more = limit > 0 && rows == limit; more {
				break
			}
			callRow(table, call, call)
			rows++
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
			a.out.Object(call, func() {
				a.out.Fields("Call", number(call.ID), "State", call.State, "Consumer", call.Consumer, "Message", call.Key, "Key of the call", call.CallKey,
					"Requests", number(int64(call.Requests)), "First request", report.Time(call.First), until, report.Time(call.Until))
				if call.SentKeys != "" {
					a.out.Fields("Keys in requests", call.SentKeys)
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

func (a *app) callsResolve() *cobra.Command {
	var made string
	var notMade bool
	c := &cobra.Command{
		Use:   "resolve ID --made FILE|--not-made --why TEXT",
		Short: "Say whether an uncertain call took effect",
		Long: `Decides about an uncertain call, and sends its dead letter back to its queue. If the
letter is not in the table yet, it is collected first.

  --made FILE  The call took effect. FILE has the answer, as the handler of the
               service would return it. The service publishes it. If the handler
               returns nothing, give an empty file. "-" is standard input.
  --not-made   The call did nothing. The service makes it again, with a new key.

If you say --not-made and the call did take effect, it happens twice. It never
changes a call that is not uncertain.`,
		Example: `  sekali calls resolve 12 --made label.json --why "the courier has label 4711"
  sekali calls resolve 13 --not-made --why "the courier found nothing"`,
		Args: exactly("ID"),
	}
	c.Flags().StringVar(&made, "made", "", "the call took effect, and this `file` has the answer")
	c.Flags().BoolVar(&notMade, "not-made", false, "the call did nothing")
	c.RunE = func(c *cobra.Command, args []string) error {
		if (made != "") == notMade {
			return usagef("did the call take effect? Give either --made FILE or --not-made")
		}
		note, err := a.note()
		if err != nil {
			return err
		}
		o, err := a.calls(c.Context())
		if err != nil {
			return err
		}
		call, err := o.find(c.Context(), args[0])
		if err != nil {
			return err
		}
		if call.State != "uncertain" {
			return failf("call %d is not uncertain, but %s: nothing was done", call.ID, call.State)
		}
		var answer []byte
		detail, question := "not made", "This makes the call again"
		if made != "" {
			if answer, err = a.readFile(made); err != nil {
				return failf("read the answer: %w", err)
			}
			detail, question = fmt.Sprintf("made, with an answer of %d bytes", len(answer)), "This publishes the answer"
		}
		if err := a.ask(c.Context(), question); err != nil {
			return err
		}
		if made != "" {
			err = o.ResolveMade(c.Context(), call.ID, answer, note)
		} else {
			err = o.ResolveNotMade(c.Context(), call.ID, note)
		}
		if errors.Is(err, calls.ErrNotUncertain) {
			return failf("another operator has just resolved this call, or its answer came: see sekali calls show %d", call.ID)
		} else if err != nil {
			return o.source.Explain(err)
		}
		a.out.Object(map[string]any{"call": call.ID, "resolved": detail}, func() { a.out.Linef("Resolved call %d: %s.", call.ID, report.Printable(detail)) })
		return a.sendBack(c.Context(), call, note)
	}
	return c
}

func (a *app) readFile(name string) ([]byte, error) {
	if name == "-" {
		return io.ReadAll(a.stdin)
	}
	return os.ReadFile(name)
}

// sendBack redrives the dead letter of a call.
func (a *app) sendBack(ctx context.Context, call calls.Call, note inbox.Note) error {
	later := "its dead letter is not in the table: collect its dead letter queue (sekali dlq collect), then: " +
		ops.SuggestRedrive(call.Key)
	l, err := a.letters(ctx)
	if _, ok := errors.AsType[*exitError](err); ok {
		return leftf("%s", later)
	}
	if err != nil {
		return err
	}
	f := redriveFlags{config: dlq.RedriveConfig{Note: note, Cap: math.MaxInt32}} // earlier redrives could not succeed
	f.States = []dlq.State{dlq.Waiting, dlq.Parked}
	f.Key, f.Consumer = call.Key, call.Consumer
	if f.IDs, err = l.ids(ctx, f.Filter); err == nil && len(f.IDs) == 0 {
		if url, _ := a.brokerURL(); url == "" {
			return leftf("%s", later)
		}
		b, err := a.broker(ctx)
		if err != nil {
			return err
		}
		if err := a.collectFirst(ctx, l, b, dlq.Filter{Consumer: call.Consumer}); err != nil {
			return err
		}
		f.IDs, err = l.ids(ctx, f.Filter)
		if err != nil {
			return err
		}
	}
	switch {
	case err != nil:
		return err
	case len(f.IDs) == 0:
		return leftf("%s", later)
	}

	if _, err := l.Reopen(ctx, dlq.Filter{IDs: f.IDs, States: []dlq.State{dlq.Parked}}, note); err != nil {
		return l.explain(err)
	}
	f.States = []dlq.State{dlq.Waiting}
	return a.redrive(ctx, f)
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

func (a *app) callsPurge() *cobra.Command {
	var keep time.Duration
	c := &cobra.Command{
		Use:   "purge --keep DURATION",
		Short: "Forget old calls whose answers were committed",
		Long: `Deletes calls that were done longer ago than --keep. It never deletes a call that is
open or uncertain. Keep calls as long as claims, or longer: if a dead letter
comes back when both are gone, its call is made again.`,
		Example: "  sekali calls purge --keep 2160h",
		Args:    cobra.NoArgs,
	}
	c.Flags().DurationVar(&keep, "keep", 0, "how long calls are kept, for example 2160h")
	c.RunE = func(c *cobra.Command, _ []string) error {
		if keep <= 0 {
			return usagef("how long are calls kept? Give --keep, for example --keep 2160h for 90 days")
		}
		o, err := a.calls(c.Context())
		if err != nil {
			return err
		}
		n, err := o.Purge(c.Context(), keep)
		a.out.Object(map[string]int64{"deleted": n}, func() { a.out.Linef("Deleted %s.", plural(n, "call")) })
		return o.source.Explain(err)
	}
	return c
}
