// Package calls has the commands that inspect and resolve calls to other services.
package calls

import (
	"context"
	"errors"
	"iter"
	"time"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/cli/databases"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/invocation"
	"github.com/sekali-mq/sekali/internal/ops/cli/report"
	"github.com/sekali-mq/sekali/internal/ops/cli/usage"
	"github.com/sekali-mq/sekali/internal/ops/cli/views"
	"github.com/sekali-mq/sekali/internal/ops/ledgers"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/calls"
)

// app adds the steps of these commands to one call of the CLI.
type app struct{ *invocation.App }

// Command returns "sekali calls".
func Command(a *invocation.App) *cobra.Command { return (&app{a}).callsCommand() }

func (a *app) callsCommand() *cobra.Command {
	return usage.Group("calls", "Calls of services to other services",
		`A service that calls another one (a courier, a bank) remembers each call in its
database, and repeats it only when that is safe. If an answer is lost, and the other service
neither accepts idempotency keys nor can be searched, the call is uncertain: it is not repeated,
and its message is a dead letter.

Ask the other service what it did under the key of the call, and resolve the call.

`+usage.IDsHelp,
		"  sekali calls list",
		a.callsList(), a.callsShow(), a.callsResolve(), a.callsPurge())
}

// openCalls is a ledger of calls in its database.
type openCalls = databases.Store[*calls.Ledger]

// foundCall is a call with its ledger.
type foundCall = databases.Stored[*calls.Ledger, calls.Call]

// calls opens the ledgers of all given databases.
func (a *app) calls(ctx context.Context) (databases.Stores[*calls.Ledger], error) {
	open := func(ctx context.Context, o databases.Inbox) (*calls.Ledger, error) { return o.Ledger(ctx) }
	s, err := databases.OpenStores(ctx, a.App, databases.StoreKind[*calls.Ledger]{Part: system.PartCalls, Table: "sekali_calls", NoTable: sqldb.ErrNoCallsTable, Open: open})
	if errors.Is(err, sqldb.ErrNoCallsTable) {
		return s, exit.Failf(`%w in %s: name the database of a service that makes calls, or run "%s"`,
			sqldb.ErrNoCallsTable, s.Place, advice.Migrate.Flags("--apply"))
	}
	return s, err
}

// findCall returns one call. If there is none in the gap of a range, the result has no ledger.
func findCall(ctx context.Context, s databases.Stores[*calls.Ledger], r usage.Ref) (found foundCall, err error) {
	found.In, found.Row, err = databases.Locate(s, r, func(o *openCalls) (calls.Call, bool, error) {
		all, err := o.Table.List(ctx, calls.Filter{ID: r.ID})
		if len(all) == 0 {
			return calls.Call{}, false, err
		}
		return all[0], true, err
	})
	if found.In == nil && err == nil && !r.InRange {
		err = exit.Failf("there is no call with the id %s: see %s", r, advice.CallsList)
	}
	return found, err
}

// CallOut is a call in JSON. In and Ref are set if there are several ledgers.
type CallOut struct {
	ledgers.DescribedCall

	In  string `json:"in,omitempty"`
	Ref string `json:"ref,omitempty"`
}

func newCallOut(c foundCall) CallOut {
	out := CallOut{DescribedCall: ledgers.DescribedCall{Call: c.Row}, In: c.In.Label}
	if out.In != "" {
		out.Ref = system.Ref(out.In, out.ID)
	}
	return out
}

func (a *app) callsList() *cobra.Command {
	limit, state := 50, "uncertain"
	c := &cobra.Command{
		Use:   "list",
		Short: "Calls that need a decision",
		Long: `Lists the calls of which it is not known whether they took effect, the oldest first.
With --state, it lists others: open (no answer yet), made (an operator gave the
answer, and the message has to be sent again), done, or all. In JSON, "forgotten"
marks the calls whose requests a restore may have lost.

It never changes anything.`,
		Example: "  sekali calls list\n  sekali calls list --state open",
		Args:    usage.NoOperands,
	}
	c.Flags().IntVar(&limit, "limit", limit, "at most this number; 0 means no limit")
	c.Flags().StringVar(&state, "state", state, "calls in this `state`: uncertain, open, made, done, or all")
	c.RunE = func(c *cobra.Command, _ []string) error {
		state, err := usage.OneOf("--state", state, []string{"uncertain", "open", "made", "done", "all"})
		if err != nil {
			return err
		}
		wanted := state
		if state == "all" {
			wanted = ""
		}
		if limit < 0 {
			return exit.Usagef("--limit is %d: must not be negative", limit)
		}
		s, err := a.calls(c.Context())
		if errors.Is(err, sqldb.ErrNoCallsTable) {
			a.Out.Linef("No call is %s: there is no table for calls in %s.", state, s.Place)
			return nil
		}
		if err != nil {
			return err
		}
		var uncertain []foundCall // others are many, and are printed as they come
		table, rows, more := views.CallsTable(a.App), 0, false
		each := func(o *openCalls) iter.Seq2[calls.Call, error] { return ledgers.EachCall(c.Context(), o.Table, wanted) }
		for call := range databases.Merged(&s, each, func(c calls.Call) time.Time { return c.First }) {
			if more = limit > 0 && rows == limit; more {
				break
			}
			if rows++; state == "uncertain" {
				uncertain = append(uncertain, call)
			} else {
				views.CallRow(table, newCallOut(call), call.Row, call.In.Label)
			}
		}
		for _, call := range a.describeCalls(c.Context(), uncertain...) {
			views.CallRow(table, call, call.Call, call.In)
			table.Notef("%s", a.Out.Short(string(call.Excerpt), report.Width-2))
		}
		if rows > 0 || len(s.Unread) == 0 {
			table.End("No call is " + state + ".")
		}
		if more {
			a.Stderr.Linef("(the first %d; --limit 0 lists all)", limit)
		}
		if rows > 0 && state == "uncertain" {
			a.Out.Linef("Next: %s", advice.CallsShow.With("ID"))
		}
		return s.Lacking(a.App)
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
		Args:    usage.Exactly("ID"),
		RunE: func(c *cobra.Command, args []string) error {
			s, err := a.calls(c.Context())
			if err != nil {
				return err
			}
			r, err := usage.ParseRef("call", advice.CallsList, args[0])
			if err != nil {
				return err
			}
			found, err := findCall(c.Context(), s, r)
			if err != nil {
				return err
			}
			call, id := found.Row, system.Ref(found.In.Label, found.Row.ID)
			until := "Could act until"
			if call.State == "done" {
				until = "Answered at"
			}
			described := a.describeCalls(c.Context(), found)[0]
			a.Out.Object(described, func() {
				a.Out.Fields("Call", id, "State", call.State, "Consumer", call.Consumer, "Message", call.Key, "Key of the call", call.CallKey,
					"Requests", usage.Number(int64(call.Requests)), "First request", report.Time(call.First), until, report.Time(call.Until))
				if call.SentKeys != "" {
					a.Out.Fields("Keys in requests", call.SentKeys)
				}
				if described.Letter != 0 {
					letter := system.Ref(described.LetterIn, described.Letter)
					if described.LetterState == dlq.Discarded {
						letter += " (discarded)"
					}
					a.Out.Fields("Its dead letter", letter, "Correlation id", described.CorrelationID,
						"Error", advice.Read(described.Error), "Body", string(described.Excerpt))
				} else if call.State == "uncertain" {
					a.Out.Fields("Its dead letter", "not in the table: collect it to see the body and the error")
				}
				if call.Forgotten {
					a.Out.Fields("Restore", "it may have lost requests with other keys: search by the message's content")
				}
				if call.State == "uncertain" {
					a.Out.Linef("\nNext: ask the other service what it did under the key of the call. Then:")
					a.Out.Linef("  it took effect; FILE has the answer: %s",
						advice.CallsResolve.ID(id).Flag("--made", "FILE").Why())
					a.Out.Linef("  it did nothing; the call is made again: %s",
						advice.CallsResolve.ID(id).Flags("--not-made").Why())
					a.Out.Linef("It may not have got the key. Before --not-made, also search by the message's content.")
				}
			})
			return nil
		},
	}
}

// callsLetters returns the dead letters for a command about calls. They can have no table at all.
func (a *app) callsLetters(ctx context.Context) (*databases.Letters, error) {
	l, err := databases.OpenLetters(ctx, a.App)
	if errors.Is(err, sqldb.ErrNoLettersTable) {
		err = nil
	}
	return l, err
}

// describeCalls adds what the dead letters say. The calls are an answer without that, too.
func (a *app) describeCalls(ctx context.Context, all ...foundCall) (out []CallOut) {
	if len(all) == 0 {
		return nil
	}

	places := make(map[*openCalls][]int) // in all
	for i, call := range all {
		out, places[call.In] = append(out, newCallOut(call)), append(places[call.In], i)
	}

	l, err := a.callsLetters(ctx)
	for o, own := range places {
		var rows []calls.Call
		var described []ledgers.DescribedCall
		for _, i := range own {
			rows = append(rows, all[i].Row)
		}
		if err == nil {
			described, err = ledgers.DescribeCalls(ctx, l.Of(o.Name), rows)
		}
		for n, d := range described {
			out[own[n]].DescribedCall = d
		}
	}
	if err == nil {
		err = system.Incomplete(l.Unread())
	}
	if err != nil {
		a.Stderr.Linef("sekali: dead letters are not shown: %s", err)
	}
	return out
}
