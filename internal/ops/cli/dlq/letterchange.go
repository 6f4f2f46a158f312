package dlq

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/ops/cli/choice"
	"github.com/sekali-mq/sekali/internal/ops/cli/databases"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/usage"
	"github.com/sekali-mq/sekali/internal/ops/letters"
)

// letterChange is a command that changes letters.
type letterChange struct {
	verb, done string
	next       string      // comes before the command that undoes it; "" suggests a redrive of the same letters
	from       []dlq.State // that it changes, unless --state says others
	also       []dlq.State // that --state can name, too
	change     func(*dlq.Letters, context.Context, dlq.Filter, dlq.Note) (int64, error)
}

func (a *app) changeLetters(c *cobra.Command, change letterChange) *cobra.Command {
	var f choice.FilterFlags
	f.RegisterForChange(c, slices.Concat(change.from, change.also)...)
	c.RunE = func(c *cobra.Command, ids []string) error {
		if err := f.Read(ids); err != nil { // without --state, the library knows the states
			return err
		}
		note, err := a.Note()
		if err != nil {
			return err
		}
		if err := f.RequireChoice(); err != nil {
			return err
		}
		l, err := databases.OpenLetters(c.Context(), a.App)
		if err != nil {
			return err
		}
		all, n, err := choice.Bound(c.Context(), a.App, l, f, change.from...)
		if err != nil {
			return err
		}
		var opensLanes string
		if change.done == string(dlq.Discarded) {
			if opensLanes, err = letters.OpensLanes(c.Context(), all, change.from); err != nil {
				return l.Explain(err)
			}
		}
		question := "This " + change.verb + " " + advice.Plural(n, "letter") + choice.Shares(all)
		if opensLanes != "" && a.CanAsk() {
			err = a.Confirm(c.Context(), question+". "+opensLanes)
		} else {
			err = a.Sure(c.Context(), n, !f.Chooses(), question)
		}
		if err != nil {
			return err
		}
		if err := a.confirmChoices(c.Context(), l, all); err != nil {
			return err
		}
		var named []string
		if n <= namedLetters {
			if named, err = chosenIDs(c.Context(), all, change.from); err != nil {
				return l.Explain(err)
			}
		}
		var skips []advice.Command
		_, end := a.Stderr.Progress(advice.Plural(n, "letter"))
		n, leftOut, err := changeShown(c.Context(), l, all, func(one letters.Choice) (int64, error) {
			if change.done == string(dlq.Discarded) {
				more, err := a.skipsFor(c.Context(), l.Part(one.System), one.Within(change.from...))
				if skips = append(skips, more...); err != nil {
					return 0, err
				}
			}
			return change.change(one.Letters, c.Context(), one.Filter, note)
		})
		end()
		if err != nil {
			return err
		}
		if int64(len(named)) != n { // someone else has changed letters meanwhile
			named = nil
		}
		a.Out.Object(map[string]any{"done": change.done, "letters": n}, func() {
			if n == 0 {
				a.Out.Linef("No letter was %s: none of them is in the right state (see %s).",
					change.done, advice.DLQList.Flag("--state", "all"))
				return
			}
			a.Out.Linef("%s %s.", advice.Plural(n, "letter"), change.done)
			if opensLanes != "" {
				a.Out.Linef("%s.", opensLanes)
			}
			if len(named) > 0 && len(named) != len(ids) {
				a.Out.Linef("IDs: %s", strings.Join(named, " "))
			}
			if len(named) > 0 && len(ids) > 0 { // the other IDs were in a wrong state
				ids = named
			}
			if change.next == "" {
				a.Out.Linef("Next: %s", redriveOf(c, f, ids))
			} else if len(skips) == 0 {
				a.Out.Linef("Next: %s. %s", change.next, undoOf(named))
			}
		})
		return a.endChange(leftOut, a.offerSkips(skips))
	}
	return c
}

// namedLetters is the largest change whose letters are named by their IDs.
const namedLetters = 50

// chosenIDs returns the IDs of the letters that a change is going to take, as commands accept them.
func chosenIDs(ctx context.Context, all []letters.Choice, from []dlq.State) (ids []string, err error) {
	for _, one := range all {
		for letter, err := range one.Letters.Each(ctx, one.Within(from...), dlq.OldestFirst) {
			if err != nil {
				return nil, err
			}
			ids = append(ids, one.Ref("", letter.ID))
		}
	}

	return ids, nil
}

// undoOf says how to reopen letters that were just parked or discarded. ids is empty if there are too many to name.
func undoOf(ids []string) advice.Text {
	if len(ids) == 0 {
		return advice.Textf("To undo this (which also reopens matching letters that were parked or discarded earlier), "+
			"give the same IDs or filters to %s", advice.DLQReopen)
	}

	reopen := advice.DLQReopen
	for _, id := range ids {
		reopen = reopen.ID(id)
	}

	return advice.Textf("To undo this: %s", reopen.Why())
}

func (a *app) dlqPark() *cobra.Command {
	return a.changeLetters(&cobra.Command{
		Use:   "park [ID...] --why TEXT",
		Short: "Keep letters out of redrives",
		Long: `Parks letters that must not be sent with the others: their bug is not fixed
yet, or someone must decide. They still count as open.

It never sends or deletes anything. To undo it, use sekali dlq reopen.`,
		Example: "  sekali dlq park 4711 4712 --why \"asked the shop, ticket 881\"\n  sekali dlq park --kind K --why \"the fix is on its way\"",
	}, letterChange{
		"parks", "parked",
		"a redrive does not send them",
		[]dlq.State{dlq.Waiting, dlq.Sending},
		nil,
		(*dlq.Letters).Park,
	})
}

func (a *app) dlqReopen() *cobra.Command {
	return a.changeLetters(&cobra.Command{
		Use:   "reopen [ID...] --why TEXT",
		Short: "Allow redrives of parked or discarded letters again",
		Long: `Puts parked or discarded letters into the state waiting, so that a redrive sends them. The count of their redrives
begins at 0. Letters in other states are reopened only with --state.

It never sends anything: use sekali dlq redrive.`,
		Example: "  sekali dlq reopen 4711 --why \"the shop confirmed\"\n  sekali dlq reopen --state parked --kind K --why \"fixed in 1.4\"",
	}, letterChange{
		"reopens", "reopened",
		"",
		[]dlq.State{dlq.Parked, dlq.Discarded},
		[]dlq.State{dlq.Resolved, dlq.Sent, dlq.Sending},
		(*dlq.Letters).Reopen,
	})
}

// redriveOf suggests a redrive for reopened letters. Only IDs tell them from the letters that were waiting before.
func redriveOf(c *cobra.Command, f choice.FilterFlags, ids []string) advice.Text {
	redrive := advice.DLQRedrive
	for _, id := range ids {
		redrive = redrive.ID(id)
	}
	for _, name := range []string{"queue", "consumer", "kind", "reason", "error", "key", "text"} {
		if f.Given(name) {
			redrive = redrive.Flag("--"+name, c.Flag(name).Value.String())
		}
	}

	if f.WholeWord {
		redrive = redrive.Flags("--whole-word")
	}

	if len(ids) > 0 {
		return advice.Textf("to send them: %s", redrive.Why())
	}

	return advice.Textf("other letters may wait, too, so check what a redrive would send: %s", redrive.Flags("--dry-run"))
}

func (a *app) dlqDiscard() *cobra.Command {
	return a.changeLetters(&cobra.Command{
		Use:   "discard [ID...] --why TEXT",
		Short: "Discard letters that must never be processed",
		Long: `Discards letters that must never be processed. They stay in the table, and can be
read and reopened until sekali dlq purge deletes them. If an ordered group waits for
one, it prints the command that skips its number, and exits with status 3.

It never deletes anything itself, and does not touch the inbox or the broker.`,
		Example: "  sekali dlq discard 4711 --why \"test order\"",
	}, letterChange{
		"discards", "discarded",
		"nothing",
		[]dlq.State{dlq.Waiting, dlq.Parked, dlq.Sending},
		nil,
		(*dlq.Letters).Discard,
	})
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
		Args:    usage.NoOperands,
	}
	c.Flags().Var((*usage.Duration)(&keep), "keep", "keep letters for this long after they were resolved or discarded")
	c.RunE = func(c *cobra.Command, _ []string) error {
		if keep <= 0 {
			return exit.Usagef("--keep must be positive")
		}
		note, err := a.Note()
		if err != nil {
			return err
		}
		l, err := databases.OpenLetters(c.Context(), a.App)
		if err != nil {
			return err
		}
		all, err := choice.Choose(c.Context(), a.App, l, choice.FilterFlags{})
		if err != nil {
			return err
		}
		var n int64
		for i := range all {
			if err := all[i].ShowFinished(c.Context(), keep); err != nil {
				return l.Part(all[i].System).Explain(err)
			}
			n += all[i].Found
		}
		if n > 0 {
			if err := choice.ConfirmKeep(c.Context(), a.App, keep); err != nil {
				return err
			}
			if err := a.Ask(c.Context(), "This deletes "+advice.Plural(n, "letter")+" with their messages and history"); err != nil {
				return err
			}
		}
		_, end := a.Stderr.Progress("deleting letters")
		n, leftOut, err := changeShown(c.Context(), l, all, func(one letters.Choice) (int64, error) {
			return private.Of(one.Letters).PurgeBefore(c.Context(), one.Filter.AsOf, note)
		})
		end()
		if err != nil {
			return err
		}
		a.Out.Object(map[string]int64{"deleted": n}, func() { a.Out.Linef("Deleted %s.", advice.Plural(n, "letter")) })
		if !a.CanAsk() { // a service's own retention may have deleted the others
			return nil
		}
		return a.endChange(leftOut, nil)
	}
	return c
}

// confirmChoices compares the choices with their tables after a question. Without a terminal, nothing was shown.
func (a *app) confirmChoices(ctx context.Context, l *databases.Letters, all []letters.Choice) error {
	if !a.CanAsk() {
		return nil
	}

	for i := range all {
		if err := all[i].Confirm(ctx); err != nil {
			return exit.Failf("nothing was done: %w", l.Explain(err))
		}
	}

	return nil
}

// changeShown changes one table after the other, and returns the sum. leftOut tells of the letters that someone else has
// changed first. An error says what was done before it.
func changeShown(
	ctx context.Context, l *databases.Letters, all []letters.Choice, change func(letters.Choice) (int64, error),
) (sum int64, leftOut []string, _ error) {
	for _, c := range all {
		n, err := change(c)
		sum += n
		if err != nil && !l.Several() {
			return sum, nil, l.Explain(err)
		}
		if err != nil {
			return sum, nil, exit.Failf("%s%w; %s changed before, and the same command finds the rest",
				c.Prefix(), l.Part(c.System).Explain(err), advice.Plural(sum, "letter"))
		}

		if overtaken := c.Overtaken(ctx, n); overtaken > 0 {
			leftOut = append(leftOut, c.LeftOut(overtaken))
		}
	}

	return sum, leftOut, nil
}

// endChange returns the result of a change that has printed what it did. other is its result if it left nothing out.
func (a *app) endChange(leftOut []string, other error) error {
	if len(leftOut) == 0 {
		return other
	}

	text := strings.Join(leftOut, "; ")
	if other == nil {
		return exit.Leftf("%s", text)
	}
	a.Stderr.Linef("sekali: %s", text)

	return other
}
