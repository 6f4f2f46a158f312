package dlq

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/ops/cli/choice"
	"github.com/sekali-mq/sekali/internal/ops/cli/databases"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/usage"
	"github.com/sekali-mq/sekali/internal/ops/cli/views"
	"github.com/sekali-mq/sekali/internal/ops/input"
	"github.com/sekali-mq/sekali/internal/ops/letters"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

func (a *app) dlqEdit() *cobra.Command {
	var f choice.FilterFlags
	var e dlq.Edit
	var body string
	var raw bool
	var headers []string
	c := &cobra.Command{
		Use:   "edit [ID...] --why TEXT",
		Short: "Correct the body, headers or queue of letters",
		Long: `Changes letters in the table, so that sekali dlq redrive sends them corrected. The
original stays beside the change: sekali dlq show ID --original.

With --to, the letters go to another queue, and belong to its consumer. Use this if
a queue was replaced, or if a letter does not name its queue. For another virtual
host, write the queue as in sekali inbox accept-queue: /HOST/QUEUE.

Letters that are parked or discarded change only if you give their ids or --state.
They keep their state until sekali dlq reopen.

If the old body is JSON and the new one is not, it asks, and a script needs --yes.
The body keeps its line ends, and JSON gets no byte order mark or UTF-16 that it did
not have, whatever your editor has saved. A body has at most 16 MiB.

It never sends anything. A letter that follows its consumer to a new queue keeps its
verdict. With another key or consumer, it is "unknown": nothing proves that it was not
processed. Check that, then redrive it with --accept-unknown. If a claim shows that it
was processed as it was before, it stays "processed", and only
--verdict processed --as-new sends it.`,
		Example: `  sekali dlq show 4711 --body > order.json
  sekali dlq edit 4711 --body order.json --why "the price was missing, ticket 881"
  sekali dlq edit --queue orders.stock --to orders.stock.v2 --why "the queue was replaced"`,
	}
	f.RegisterForChange(c, dlq.Waiting, dlq.Parked, dlq.Discarded)
	fs := c.Flags()
	fs.StringVar(&body, "body", "", "the new body is in this `file`; - means standard input")
	fs.BoolVar(&raw, "raw", false, usage.RawUsage)
	fs.StringArrayVar(&headers, "set-header", nil, "set a header, as `name=value`")
	fs.StringArrayVar(&e.Remove, "remove-header", nil, "remove the header with this `name`")
	fs.StringVar(&e.Queue, "to", "", "send them to this `queue`")
	c.RunE = func(c *cobra.Command, ids []string) error {
		if err := f.Read(ids); err != nil {
			return err
		}
		var err error
		if e.Headers, err = usage.HeaderPairs("--set-header", headers); err != nil {
			return err
		}
		if body == "" && len(headers)+len(e.Remove) == 0 && e.Queue == "" {
			return exit.Usagef("what should change? Give --body, --set-header, --remove-header or --to")
		}
		note, err := a.Note()
		if err != nil {
			return err
		}
		if err := f.RequireChoice(); err != nil {
			return err
		}
		if body != "" {
			if e.Body, err = input.ReadFile(body, a.Stdin); err != nil {
				return exit.Failf("--body: %w", err)
			}
		}
		l, err := databases.OpenLetters(c.Context(), a.App)
		if err != nil {
			return err
		}
		to, err := queues.ResolveNames(c.Context(), &l.System, dlq.Filter{Queue: e.Queue})
		if err != nil {
			return l.Explain(err)
		}
		if to.VirtualHost != "" && registers(c.Context(), l, to) {
			e.Queue = wire.QueueOn(to.VirtualHost, to.Queue).Hosted()
		}
		return a.edit(c, l, f, e, note, raw)
	}
	return c
}

// registers reports whether a consumer is known to read the queue of a filter. Otherwise the name that has led to the
// filter may only look as if it had a broker.
func registers(ctx context.Context, l *databases.Letters, f dlq.Filter) bool {
	all, _ := private.Of(l.Letters).Queues(ctx, nil) // the edit reports an error
	return slices.ContainsFunc(all, func(s dlq.Status) bool { return s.Queue == wire.QueueName(f.VirtualHost, f.Queue) })
}

func (a *app) edit(c *cobra.Command, l *databases.Letters, f choice.FilterFlags, e dlq.Edit, note dlq.Note, raw bool) (err error) {
	states := []dlq.State{dlq.Waiting}
	if len(f.Refs) > 0 {
		states = append(states, dlq.Parked, dlq.Discarded)
	}
	all, n, err := choice.Bound(c.Context(), a.App, l, f, states...)
	switch {
	case err != nil:
		return err
	case n > 1 && e.Body != nil:
		return exit.Usagef("--body would give the same body to %s: choose one", advice.Plural(n, "letter"))
	}
	for _, one := range all {
		if one.Found == 1 && e.Body != nil && !raw {
			if e.Body, err = a.newBody(c.Context(), l.Part(one.System), one.Within(states...), e.Body); err != nil {
				return err
			}
		}
	}
	if err := a.Sure(c.Context(), n, !f.Chooses(), "This changes "+advice.Plural(n, "letter")+choice.Shares(all)+" ("+e.String()+")"); err != nil {
		return err
	}
	if err := a.confirmChoices(c.Context(), l, all); err != nil {
		return err
	}
	_, end := a.Stderr.Progress("editing " + advice.Plural(n, "letter"))
	n, leftOut, err := changeShown(c.Context(), l, all, func(one letters.Choice) (int64, error) {
		return one.Letters.Edit(c.Context(), one.Filter, e, note)
	})
	end()
	if err != nil {
		return err
	}
	a.Out.Object(map[string]any{"done": "edited", "letters": n}, func() {
		if n == 0 {
			a.Out.Linef("No letter was edited: they are already as you ask, or in another state. Only waiting letters can " +
				"be edited, and with their ids or --state those that are parked or discarded.")
			return
		}
		a.Out.Linef("%s edited.", advice.Plural(n, "letter"))
		switch {
		case n == 1 && len(f.Refs) == 1:
			a.Out.Linef("Next: %s", advice.DLQShow.ID(all[0].Ref("", f.Refs[0].ID)))
		case e.Queue != "":
			queue := wire.ParseQueueID(e.Queue).Name
			a.Out.Linef("Next: %s", advice.DLQRedrive.Flag("--queue", queue).Flags("--dry-run"))
		default:
			a.Out.Linef("Next: %s", advice.DLQRedrive.Flags("--dry-run"))
		}
	})
	return a.endChange(leftOut, nil)
}

// newBody returns the body that a saved file means for the chosen letter. It asks if the letter is JSON, and the file
// is not.
func (a *app) newBody(ctx context.Context, l *databases.Letters, f dlq.Filter, saved []byte) ([]byte, error) {
	ids, err := ids(ctx, l, f)
	if err != nil || len(ids) != 1 {
		return saved, err
	}
	letter, err := l.Letters.Get(ctx, ids[0])
	if err != nil {
		return nil, l.Explain(err)
	}

	file := input.ParseEdited(letter.Message.Body, saved)
	if file.Adapted != "" {
		a.Stderr.Linef("sekali: the body %s; --raw takes the bytes of the file", file.Adapted)
	}

	ref := l.Ref("", letter.ID)
	if broken := letters.BreaksJSON(letter.Message.Body, file.Body); broken != nil {
		return file.Body, a.Confirm(ctx, fmt.Sprintf("The body of letter %s is JSON, and the new one is not (%s)", ref, broken))
	}
	if file.Doubt != nil {
		return file.Body, a.Confirm(ctx, fmt.Sprintf("The new body of letter %s may be wrong (%s)", ref, file.Doubt))
	}

	return file.Body, nil
}

// original prints the message of a letter as it died.
func (a *app) original(c *cobra.Command, l *databases.Letters, id int64, bodyOnly bool) error {
	ref := l.Ref("", id)
	queue, m, err := private.Of(l.Letters).Original(c.Context(), id)
	switch {
	case errors.Is(err, letter.ErrNotEdited):
		return exit.Failf("letter %s was never edited: %s is the original", ref, advice.DLQShow.ID(ref))
	case err != nil:
		return l.Explain(err)
	case bodyOnly:
		return views.Body(a.App, m.Body)
	}
	a.Out.Object(struct {
		Queue   string     `json:"queue"`
		Message MessageOut `json:"message"`
	}{queue, a.newMessageOut(m)}, func() {
		a.Out.Fields("Letter", ref+", before it was edited", "Died in", queue)
		a.message(m, advice.DLQShow.ID(ref).Flags("--original", "--body"))
	})
	return nil
}

// ids returns those of the letters that f chooses.
func ids(ctx context.Context, l *databases.Letters, f dlq.Filter) (all []int64, err error) {
	for letter, err := range l.Letters.Each(ctx, f, dlq.OldestFirst) {
		if err != nil {
			return nil, l.Explain(err)
		}
		all = append(all, letter.ID)
	}
	return all, nil
}
