package main

import (
	"context"
	"strings"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/cmd/sekali/internal/report"
	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func (a *app) eraseCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "erase KEY --why TEXT",
		Short: "Delete the personal data of one message",
		Long: `Deletes what is stored of the message with this key: its dead letters, in every
state, with their history, the messages that came of it and are not sent yet, and
answers that operators gave to its calls. It cannot be undone. The list of changes
keeps the key, your name and the reason.

It never deletes a claim, so no copy takes effect again. It does not change queues:
collect dead letters first. Your own tables are yours.`,
		Example: `  sekali erase order-4711 --why "the customer asked for it, ticket 881"`,
		Args:    exactly("KEY"),
		RunE: func(c *cobra.Command, args []string) error {
			note, err := a.note()
			if err != nil {
				return err
			}
			l, err := a.letters(c.Context())
			if err != nil {
				return err
			}
			return a.erase(c.Context(), l, args[0], note)
		},
	}
}

func (a *app) erase(ctx context.Context, l *openLetters, key string, note inbox.Note) error {
	system := a.system(ctx, l)
	would, err := system.PlanErase(ctx, key)
	if err != nil {
		return l.explain(err)
	}
	if err := a.final(ctx, would.Letters+would.Unsent, false, "This deletes "+would.String()); err != nil {
		return err
	}
	done, err := system.Erase(ctx, would, note)
	if err != nil {
		return l.explain(err)
	}
	a.out.Object(done, func() {
		a.out.Linef("Erased %s: %s.", report.Printable(key), done)
		if done.Answers > 0 {
			a.out.Linef("Also erased: %s to its calls.", plural(done.Answers, "answer"))
		}
		if len(done.Processed) > 0 {
			a.out.Linef("Its claims stay, so no copy takes effect again at %s.", strings.Join(done.Processed, ", "))
		} else {
			a.out.Linef("It was not processed: if another copy comes, it is.")
		}
	})
	n, err := a.left(ctx, l, dlq.Filter{})
	if err == nil && n > 0 {
		err = leftf("%s may have this key, too: collect them, then erase it again", plural(n, "dead letter"))
	}
	return err
}
