package inbox

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/cli/databases"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/report"
	"github.com/sekali-mq/sekali/internal/ops/cli/systems"
	"github.com/sekali-mq/sekali/internal/ops/cli/usage"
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
		Args:    usage.Exactly("CONSUMER"),
	}
	leave := c.Flags().Bool("leave-behind", false, "retire it although work is left that nothing will do")
	c.RunE = func(c *cobra.Command, args []string) error { return a.retire(c.Context(), args[0], *leave) }

	return c
}

func (a *app) retire(ctx context.Context, name string, leave bool) error {
	note, err := a.Note()
	if err != nil {
		return err
	}
	o, consumer, err := databases.Consumer(ctx, a.App, name)
	if err != nil {
		return err
	}
	s, err := systems.ForStatus(ctx, a.App)
	if err != nil {
		return err
	}

	plan, err := health.PlanRetirement(ctx, s.Reachable(ctx), o.Name, consumer)
	if err != nil {
		return err
	}
	if plan.Done {
		return exit.Failf("%s is retired already: nothing to do", name)
	}
	if err := plan.Check(leave); err != nil {
		return err
	}

	for _, text := range plan.Left {
		a.Stderr.Linef("sekali: warning: left behind: %s", text)
	}
	if err := a.Ask(ctx, "This retires "+name+", and keeps its claims"); err != nil {
		return err
	}
	if a.CanAsk() && !a.Flags.Yes {
		if err := plan.Confirm(ctx); err != nil {
			return err
		}
	}
	if err := plan.Apply(ctx, note); err != nil {
		return err
	}

	a.Out.Object(struct {
		ConsumerOut

		Left  []advice.Text `json:"left_behind,omitempty"`
		Notes []advice.Text `json:"notes,omitempty"`
	}{ConsumerOut{o.Name, consumer}, plan.Left, plan.Notes}, func() {
		a.Out.Linef("Retired %s. Its claims stay, in case its handler returns.", report.Printable(name))
		for _, text := range plan.Notes {
			a.Out.Wrap("", report.PrintableText(text))
		}
	})

	return nil
}
