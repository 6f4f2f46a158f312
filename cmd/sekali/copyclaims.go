package main

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/cmd/sekali/internal/report"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/claims"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

func (a *app) inboxCopyClaims() *cobra.Command {
	return &cobra.Command{
		Use:   "copy-claims FROM TO --why TEXT",
		Short: "Repair a handler that has started under a new name",
		Long: `If a handler's topic or queue is renamed in the code alone, its consumer TO starts
without the claims of FROM, and runs duplicates of earlier messages. This gives TO
the claims that it lacks. TO may keep running, and the command can be repeated.

TO then skips every message that FROM has processed, so both must be the same
handler. It never deletes a claim, and does not undo duplicates that have run.
Before the new name has started, use sekali inbox rename instead.

First copy from the old name to the new one, and switch the producers. If the old
queue has messages left, stop the service, copy back, and let the old version finish
them; then stop it, repeat the first copy, and start the new version. Last, retire
the old name with sekali inbox retire.`,
		Example: `  sekali inbox copy-claims orders.stock sales.stock --why "the topic was renamed"`,
		Args:    exactly("FROM", "TO"),
		RunE:    func(c *cobra.Command, args []string) error { return a.copyClaims(c.Context(), args[0], args[1]) },
	}
}

func (a *app) copyClaims(ctx context.Context, fromName, toName string) error {
	note, err := a.note()
	if err != nil {
		return err
	}
	o, from, err := a.consumer(ctx, fromName)
	if err != nil {
		return err
	}
	other, to, err := a.consumer(ctx, toName)
	if err != nil {
		return err
	}
	if o.name != other.name {
		return failf("%s is in inbox %s, and %s in %s: a claim stays in the database of its effects",
			from.Name, o.name, to.Name, other.name)
	}

	d := system.NewDatabase(system.Stores{Name: o.name, Inbox: o.box, Explain: o.source.Explain})
	if err := claims.CheckCopy(ctx, d, from, to); err != nil {
		return failIfRefused(err)
	}
	if err := a.confirm(ctx, fmt.Sprintf("%s will skip every message that %s has processed", to.Name, from.Name)); err != nil {
		return err
	}
	copied, err := claims.Copy(ctx, d, from, to, note)
	if err != nil {
		return failIfRefused(err)
	}

	a.out.Object(claimsGivenOut{o.name, from.Name, to.Name, copied}, func() {
		for _, line := range []advice.Text{
			advice.Textf("Copied %s from %s to %s.", plural(copied, "claim"), from.Name, to.Name),
			advice.Textf("Next: start the version with %s, unless it runs.", to.Name),
			advice.Textf("Before %s runs again, stop the service, and copy back:", from.Name),
			advice.Textf("  %s", advice.InboxCopyClaims.With(to.Name, from.Name).Why()),
			advice.Textf("For all steps of the repair, see %s", advice.InboxCopyClaims.Flags("--help")),
		} {
			a.out.Linef("%s", report.PrintableText(line))
		}
	})

	return nil
}
