package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/cmd/sekali/internal/report"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/health"
)

func (a *app) inboxRetire() *cobra.Command {
	c := &cobra.Command{
		Use:   "retire CONSUMER --why TEXT",
		Short: "Stop watching a consumer whose handler was removed",
		Long: `Records that a handler, an endpoint or a job was removed for good. Its claims stay.
The retirement ends by itself when an instance runs the consumer again.

It refuses while an instance runs the consumer, and while that has retries, stored or
held messages, dead letters or uncertain calls. Without --leave-behind, it also refuses
a backlog, a queue that it cannot count, unsent or missing messages, and unfinished
calls. So give the broker's URL, and the producers' databases.

It never deletes anything, in the database or on the broker.`,
		Example: `  sekali inbox retire orders.stock --why "the warehouse does this now"`,
		Args:    exactly("CONSUMER"),
	}
	leave := c.Flags().Bool("leave-behind", false, "retire it although work is left that nothing will do")
	c.RunE = func(c *cobra.Command, args []string) error { return a.retire(c.Context(), args[0], *leave) }

	return c
}

func (a *app) retire(ctx context.Context, name string, leave bool) error {
	note, err := a.note()
	if err != nil {
		return err
	}
	o, consumer, err := a.consumer(ctx, name)
	if err != nil {
		return err
	}
	s, err := a.statusSystem(ctx)
	if err != nil {
		return err
	}

	plan, err := health.PlanRetirement(ctx, s.Reachable(ctx), o.name, consumer)
	if err != nil {
		return err
	}
	if plan.Done {
		return failf("%s is retired already: nothing to do", name)
	}
	if err := plan.Check(leave); err != nil {
		return err
	}

	for _, text := range plan.Left {
		a.stderr.Linef("sekali: warning: left behind: %s", text)
	}
	if err := a.ask(ctx, "This retires "+name+", and keeps its claims"); err != nil {
		return err
	}
	if a.canAsk() && !a.flags.yes {
		if err := plan.Confirm(ctx); err != nil {
			return err
		}
	}
	if err := plan.Apply(ctx, note); err != nil {
		return err
	}

	a.out.Object(struct {
		consumerOut

		Left  []advice.Text `json:"left_behind,omitempty"`
		Notes []advice.Text `json:"notes,omitempty"`
	}{consumerOut{o.name, consumer}, plan.Left, plan.Notes}, func() {
		a.out.Linef("Retired %s. Its claims stay, in case its handler returns.", report.Printable(name))
		for _, text := range plan.Notes {
			a.out.Wrap("", report.PrintableText(text))
		}
	})

	return nil
}
