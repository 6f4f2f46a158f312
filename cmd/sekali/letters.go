package main

import (
	"cmp"
	"context"
	"encoding/hex"
	"fmt"
	"slices"
	"time"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/cmd/sekali/internal/report"
	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/ops"
)

func (a *app) dlqCommand() *cobra.Command {
	return group("dlq", "Dead letters: collect, look, judge, send back",
		`"collect" moves dead letters from their queues into a table: looking at a queue of
RabbitMQ changes it, looking at the table does not. There each letter gets a
verdict, from what the inbox can prove:

  new         never processed: a redrive sends it
  processed   its work is done: a redrive resolves it without sending it
  conflict    its key was processed with other content: it stays
  split       its claim was committed without all of its writes: it stays
  unknown     nothing is proven: it stays, and show says why

A letter is in one of these states:

  waiting     a redrive can send it
  sending     a redrive stopped before the broker answered; the next repeats it
  sent        the broker has confirmed it; if it dies again, it waits again
  resolved    it was processed, or merged into another letter
  parked      set aside by an operator, or because it came back too often
  discarded   an operator gave it up

A letter that is sent is a copy like any other: its consumer recognises its key.`,
		"  sekali dlq kinds\n  sekali dlq redrive --queue orders.stock --dry-run",
		a.dlqMigrate(), a.dlqCollect(), a.dlqKinds(), a.dlqList(), a.dlqShow(), a.dlqCount(), a.dlqRedrive(), a.dlqRuns(),
		a.dlqEdit(), a.dlqPark(), a.dlqReopen(), a.dlqDiscard(), a.dlqPurge())
}

// filtered completes a command that reads the dead letters which its flags choose.
func (a *app) filtered(c *cobra.Command, limit int, run func(ctx context.Context, l *openLetters, f dlq.Filter) error) *cobra.Command {
	var f filter
	f.register(c, limit)
	c.Args = cobra.NoArgs
	c.RunE = func(c *cobra.Command, _ []string) error {
		if err := f.read(nil, open...); err != nil {
			return err
		}
		l, err := a.letters(c.Context())
		if err != nil {
			return err
		}
		return l.explain(run(c.Context(), l, f.Filter))
	}
	return c
}

// cause of a death: the reason in one word, and the error if there is one.
func cause(reason dlq.Reason, text string) string {
	if text == "" {
		return string(reason)
	}
	return string(reason) + ": " + report.Short(text, 200)
}

// none prints that no letter was found. A name that does not exist is an error, or a typing mistake would
// look like success.
func (a *app) none(ctx context.Context, l *openLetters, f dlq.Filter) error {
	if err := l.known(ctx, f); err != nil {
		return err
	}
	a.out.Linef("No dead letters in the table.")
	return nil
}

// left prints how many dead letters are still in their queues.
func (a *app) left(ctx context.Context, l *openLetters, f dlq.Filter) error {
	_, err := a.backlog(ctx, l, f)
	return err
}

func (a *app) backlog(ctx context.Context, l *openLetters, f dlq.Filter) (backlog ops.Backlog, err error) {
	system := a.lettersSystem(l, nil)
	if system.Broker, err = a.queues(ctx); err != nil {
		return backlog, err
	}

	backlog, err = system.Backlog(ctx, f)
	a.warnUnasked(backlog.Unasked, "dead letters that are not collected yet are not shown", ": set SEKALI_AMQP_URL")
	for _, s := range backlog.Uncollected {
		a.uncollected(a.stderr.Linef, s)
	}
	a.problems(backlog.Problems())

	return backlog, err
}

func (a *app) dlqKinds() *cobra.Command {
	return a.filtered(&cobra.Command{
		Use:   "kinds",
		Short: "Group letters by queue, reason and error: begin here",
		Long: `Groups the letters that need an operator by the queue they died in, the reason, and
the error without ids and numbers. The largest group comes first. Use KIND with
--kind of list, redrive, park and discard. SINCE is the first failure, and NEWEST is
the id of the newest letter.

It never changes a letter.`,
		Example: "  sekali dlq kinds\n  sekali dlq kinds --queue orders.stock --max-age 24h",
	}, -1, func(ctx context.Context, l *openLetters, f dlq.Filter) error {
		kinds, err := l.Kinds(ctx, f)
		if err != nil {
			return err
		}
		table := a.out.Table("KIND", "LETTERS", "QUEUE", "SINCE", "NEWEST")
		for _, k := range kinds {
			table.Row(k, k.ID, k.Count, ops.Label(k.Queue, k.Broker), k.Since, k.Example)
			table.Notef("%s", cause(k.Reason, k.Shape))
		}
		if len(kinds) == 0 {
			err = a.none(ctx, l, f)
		} else {
			table.End("")
			a.out.Linef("Next: sekali dlq show NEWEST, with a number of the last column")
		}
		if err == nil {
			err = a.left(ctx, l, f)
		}
		return err
	})
}

func (a *app) dlqCount() *cobra.Command {
	failOver, inTable := int64(-1), false
	c := a.filtered(&cobra.Command{
		Use:   "count",
		Short: "Count dead letters, for monitoring",
		Long: `Counts the letters that need an operator: those in the table that are waiting,
sending or parked, and those in dead letter queues that are not collected yet. With
--fail-over N, it exits with status 3 if there are more than N. Use this instead of an alarm
on the depth of a dead letter queue.

Of a letter that is not collected, only the queue is known. So with --state parked,
--kind, --reason, --error, --key, --run, --header or --verdict, it counts only those
in the table.

It never changes a letter.`,
		Example: "  sekali dlq count --fail-over 0\n  sekali dlq count --queue orders.stock --state parked",
	}, 0, func(ctx context.Context, l *openLetters, f dlq.Filter) error {
		n, err := l.Count(ctx, f)
		if err == nil && n == 0 {
			err = l.known(ctx, f)
		}
		var backlog ops.Backlog
		if err == nil && !inTable && mayBeUncollected(f) {
			backlog, err = a.backlog(ctx, l, f)
		}
		if err != nil {
			return err
		}
		left := backlog.Count()
		a.out.Object(map[string]int64{"count": n, "uncollected": left}, func() { a.out.Linef("%d", n+left) })
		if failOver >= 0 && n+left > failOver {
			return leftf("%s, more than %d: see sekali status", plural(n+left, "dead letter"), failOver)
		}
		if failOver >= 0 && len(backlog.Blind) > 0 {
			return leftf("there may be more than %d, see above", failOver)
		}
		return nil
	})
	c.Flags().BoolVar(&inTable, "collected", false, "count only those in the table, and do not ask the broker")
	c.Flags().Int64Var(&failOver, "fail-over", failOver, "exit with status 3 if there are more than `N`; -1 means never")
	return c
}

// mayBeUncollected reports whether letters that are still in their queues belong to the choice. They will wait, and
// nothing else is known about them.
func mayBeUncollected(f dlq.Filter) bool {
	return slices.Contains(f.States, dlq.Waiting) && f.Kind+string(f.Reason)+f.Error+f.Key+f.Run == "" && len(f.Headers)+len(f.Verdicts) == 0
}

// letterOut is a letter in JSON.
type letterOut struct {
	*dlq.Letter
	dlq.Judgement
}

// listOut is a letter in a list. Its body is there only if it was asked for.
type listOut struct {
	letterOut
	*bodyOut
}

// bodyOut is a body in JSON: a text, or other bytes in base64.
type bodyOut struct {
	Text  string `json:"text,omitempty"`
	Bytes []byte `json:"base64,omitempty"`
}

func newBodyOut(b []byte) bodyOut {
	if utf8.Valid(b) && !escapesTooMuch(b) {
		return bodyOut{Text: string(b)}
	}
	return bodyOut{Bytes: b}
}

func (a *app) dlqList() *cobra.Command {
	var oldest, bodies bool
	var search search
	c := a.filtered(&cobra.Command{
		Use:   "list",
		Short: "List letters with their verdicts",
		Long: `Lists the letters that need an operator (waiting, sending, parked), the newest
first, each with its verdict as of now. With --state all, it lists the others, too.
With --body, it also prints the bodies. In JSON, they are in the field "text".

--text searches keys, errors, header values and bodies, in any case. A long search
says every second how far it got. --after continues a list that --limit has cut.

It never changes a letter, and takes nothing from the broker.`,
		Example: `  sekali dlq list --queue orders.stock
  sekali dlq list --text ada@example.com --since "2026-03-01 14:00"
  sekali dlq list --verdict unknown --limit 0 --json
  sekali dlq list --kind K --body --json | jq -r '.text | fromjson | .customer'`,
	}, 50, func(ctx context.Context, l *openLetters, f dlq.Filter) error {
		order := dlq.NewestFirst
		if oldest {
			order = dlq.OldestFirst
		}
		table := a.out.Table("ID", "STATE", "VERDICT", "QUEUE", "KEY", "DIED")
		rows, last := 0, int64(0)
		var page []*dlq.Letter
		flush := func() error {
			judged, err := l.Judge(ctx, page...)
			for i, j := range judged {
				letter := page[i]
				out := listOut{letterOut: letterOut{letter, j}}
				if bodies {
					full, err := l.Get(ctx, letter.ID)
					if err != nil {
						return err
					}
					out.bodyOut = new(newBodyOut(full.Message.Body))
				}
				table.Row(out, letter.ID, letter.State, verdict(letter, j, ""), letter.Queue, letter.Key, report.Duration(letter.Age)+" ago")
				back := ""
				if letter.Redrives > 0 {
					back = fmt.Sprintf(" (sent again %d times)", letter.Redrives)
				}
				table.Notef("%s%s", cause(letter.Reason, letter.Error), back)
				if out.bodyOut != nil {
					table.Notef("%s", report.Short(cmp.Or(out.Text, hex.EncodeToString(out.Bytes), "(empty)"), shown))
				}
			}
			page = page[:0]
			return err
		}
		for letter, err := range a.search(ctx, l, search, f, order) {
			if err != nil {
				return err
			}
			rows, last = rows+1, letter.ID
			if page = append(page, letter); len(page) == 200 {
				if err := flush(); err != nil {
					return err
				}
			}
		}
		if err := flush(); err != nil {
			return err
		}
		switch {
		case rows > 0:
			table.End("")
		case search.given():
			if err := l.known(ctx, f); err != nil {
				return err
			}
			a.out.Linef("No dead letter matches.")
		default:
			if err := a.none(ctx, l, f); err != nil {
				return err
			}
		}
		if f.Limit > 0 && rows == f.Limit {
			a.stderr.Linef("(the first %d; --limit 0 lists all)", rows)
			a.stderr.Linef("(the next page: --after %d)", last)
		}
		err := a.left(ctx, l, f)
		return err
	})
	search.register(c)
	c.Flags().BoolVar(&oldest, "oldest", false, "the oldest first")
	c.Flags().BoolVar(&bodies, "body", false, "with the bodies")
	return c
}

// letterChange is a command that changes letters.
type letterChange struct {
	verb, done, next string
	from             []dlq.State // that it changes, unless --state says others
	change           func(*dlq.Letters, context.Context, dlq.Filter, dlq.Note) (int64, error)
}

func (a *app) changeLetters(c *cobra.Command, change letterChange) *cobra.Command {
	var f filter
	f.register(c, 0)
	c.RunE = func(c *cobra.Command, ids []string) error {
		if err := f.read(ids); err != nil { // without --state, the library knows the states
			return err
		}
		note, err := a.note()
		if err != nil {
			return err
		}
		l, err := a.letters(c.Context())
		if err != nil {
			return err
		}
		f.All = !f.chooses()
		if f.UpTo, err = l.newest(c.Context()); err != nil {
			return err
		}
		chosen := f.Filter
		if len(chosen.States) == 0 {
			chosen.States = change.from
		}
		n, err := l.Count(c.Context(), chosen)
		if err == nil && n == 0 {
			err = l.known(c.Context(), f.Filter)
		}
		if err != nil {
			return l.explain(err)
		}
		if err := a.sure(c.Context(), n, f.All, "This "+change.verb+" "+plural(n, "letter")); err != nil {
			return err
		}
		var skips []string
		if change.done == string(dlq.Discarded) {
			if skips, err = a.skipsFor(c.Context(), l, chosen); err != nil {
				return err
			}
		}
		_, end := a.stderr.Progress(plural(n, "letter"))
		n, err = change.change(l.Letters, c.Context(), f.Filter, note)
		end()
		if err != nil {
			return l.explain(err)
		}
		a.out.Object(map[string]any{"done": change.done, "letters": n}, func() {
			if n == 0 {
				a.out.Linef("No letter was %s: none of them is in the right state (see sekali dlq list --state all).", change.done)
				return
			}
			a.out.Linef("%s %s.", plural(n, "letter"), change.done)
			if len(skips) == 0 {
				a.out.Linef("Next: %s", change.next)
			}
		})
		return a.offerSkips(skips)
	}
	return c
}

func (a *app) dlqPark() *cobra.Command {
	return a.changeLetters(&cobra.Command{
		Use:   "park [ID...] --why TEXT",
		Short: "Set letters aside, so that no redrive sends them",
		Long: `Sets letters aside that must not be sent with the others: their bug is not fixed
yet, or someone must decide. They still count as open.

It never sends or deletes anything. To undo it, use sekali dlq reopen.`,
		Example: "  sekali dlq park 4711 4712 --why \"asked the shop, ticket 881\"\n  sekali dlq park --kind K --why \"the fix is on its way\"",
	}, letterChange{"parks", "parked", "a redrive does not send them. To undo this, call sekali dlq reopen with the same choice", []dlq.State{dlq.Waiting, dlq.Sending}, (*dlq.Letters).Park})
}

func (a *app) dlqReopen() *cobra.Command {
	return a.changeLetters(&cobra.Command{
		Use:   "reopen [ID...] --why TEXT",
		Short: "Let parked or discarded letters wait again",
		Long: `Lets letters wait again that were parked or discarded. The count of their redrives
begins at 0. Letters in other states are reopened only with --state.

It never sends anything: use sekali dlq redrive.`,
		Example: "  sekali dlq reopen 4711 --why \"the shop confirmed\"\n  sekali dlq reopen --state parked --kind K --why \"fixed in 1.4\"",
	}, letterChange{"reopens", "reopened", "sekali dlq redrive sends them.", []dlq.State{dlq.Parked, dlq.Discarded}, (*dlq.Letters).Reopen})
}

func (a *app) dlqDiscard() *cobra.Command {
	return a.changeLetters(&cobra.Command{
		Use:   "discard [ID...] --why TEXT",
		Short: "Give letters up",
		Long: `Gives letters up that must never be processed. They stay in the table, and can be
read and reopened until sekali dlq purge deletes them. If an ordered group waits for
one, it prints the command that skips its number, and exits with status 3.

It never deletes anything itself, and does not touch the inbox or the broker.`,
		Example: "  sekali dlq discard 4711 --why \"test order\"",
	}, letterChange{"discards", "discarded", "nothing. To undo this, call sekali dlq reopen with the same choice", []dlq.State{dlq.Waiting, dlq.Parked, dlq.Sending}, (*dlq.Letters).Discard})
}

func (a *app) dlqPurge() *cobra.Command {
	keep := 30 * 24 * time.Hour
	c := &cobra.Command{
		Use:   "purge --why TEXT",
		Short: "Delete old letters that need nothing any more",
		Long: `Deletes letters that were resolved or discarded longer ago than --keep, with their
messages and their history. Run it once a day.

It never deletes letters that are waiting, sending, sent or parked.`,
		Example: "  sekali dlq purge --keep 30d --why \"daily\"",
		Args:    cobra.NoArgs,
	}
	c.Flags().Var((*duration)(&keep), "keep", "keep letters for this long after they were resolved or discarded")
	c.RunE = func(c *cobra.Command, _ []string) error {
		if keep <= 0 {
			return usagef("--keep must be positive")
		}
		note, err := a.note()
		if err != nil {
			return err
		}
		l, err := a.letters(c.Context())
		if err != nil {
			return err
		}
		n, err := l.Old(c.Context(), keep)
		if err != nil {
			return l.explain(err)
		}
		if n > 0 {
			if err := a.confirmKeep(c.Context(), keep); err != nil {
				return err
			}
			if err := a.ask(c.Context(), "This deletes "+plural(n, "letter")+" with their messages and history"); err != nil {
				return err
			}
		}
		_, end := a.stderr.Progress("deleting letters")
		n, err = l.Purge(c.Context(), keep, note)
		end()
		if err != nil {
			return l.explain(err)
		}
		a.out.Object(map[string]int64{"deleted": n}, func() { a.out.Linef("Deleted %s.", plural(n, "letter")) })
		return nil
	}
	return c
}
