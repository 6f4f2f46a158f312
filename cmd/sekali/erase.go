package main

import (
	"context"
	"errors"
	"strings"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/cmd/sekali/internal/report"
	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/letter"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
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

// erased is what was deleted, or would be.
type erased struct {
	Key       string   `json:"key"`
	Letters   int64    `json:"letters"`
	Unsent    int64    `json:"unsent"`
	Answers   int64    `json:"answers"`
	Processed []string `json:"processed"` // by these consumers: their claims stay
}

func (e erased) String() string {
	return plural(e.Letters, "dead letter") + ", " + plural(e.Unsent, "unsent message")
}

func (a *app) erase(ctx context.Context, l *openLetters, key string, note inbox.Note) error {
	would := erased{Key: key}
	boxes := make([]*outbox.Outbox, len(l.inboxes))
	var err error
	if would.Letters, err = l.Count(ctx, dlq.Filter{Key: key}); err != nil {
		return l.explain(err)
	}
	for i, o := range l.inboxes {
		for _, form := range letter.StoredForms(key) {
			claims, err := o.box.Claims(ctx, form)
			if err != nil {
				return o.source.Explain(err)
			}
			for _, claim := range claims {
				would.Processed = append(would.Processed, claim.Claim.Consumer)
			}
		}
		boxes[i], err = outbox.Open(ctx, o.db, outbox.Config{AllowLossOnCrash: true, AllowReadOnly: true, Logger: a.logger()})
		if errors.Is(err, outbox.ErrNoTable) {
			boxes[i] = nil
			continue
		}
		var found []outbox.Unsent
		if err == nil {
			found, err = boxes[i].Unsent(ctx, key)
		}
		if err != nil {
			return o.source.Explain(err)
		}
		would.Unsent += int64(len(found))
	}
	if err := a.final(ctx, would.Letters+would.Unsent, false, "This deletes "+would.String()); err != nil {
		return err
	}
	done := erased{Key: key, Processed: would.Processed}
	for i, o := range l.inboxes {
		if boxes[i] != nil {
			n, err := boxes[i].Erase(ctx, key, note)
			if done.Unsent += n; err != nil {
				return o.source.Explain(err)
			}
		}
		ledger, err := calls.Open(ctx, o.db)
		if errors.Is(err, calls.ErrNoTable) {
			continue
		}
		for _, form := range letter.StoredForms(key) {
			n := int64(0)
			if err == nil {
				n, err = ledger.Erase(ctx, form, note)
			}
			done.Answers += n
		}
		if err != nil {
			return o.source.Explain(err)
		}
	}
	if done.Letters, err = l.Erase(ctx, key, note); err != nil {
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
