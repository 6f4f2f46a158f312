package main

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/operate/queues"
	"github.com/sekali-mq/sekali/internal/operate/system"
)

func (a *app) outboxMove() *cobra.Command {
	c := &cobra.Command{
		Use:   "move FROM TO --why TEXT",
		Short: "Give the unsent messages of a topic another topic",
		Long: `Changes the topic of timers, and of messages that wait or were set aside, in the outbox
of --db, or else in the outbox of each inbox's database.
Use it after a topic was renamed. The messages keep their IDs, times and
names. Queues that read only FROM do not get them.

It never sends anything itself: the relay does.`,
		Example: `  sekali outbox move orders.overdue orders.late --why "the topic was renamed"`,
		Args:    exactly("FROM", "TO"),
	}
	c.RunE = func(c *cobra.Command, args []string) error {
		ctx, from, to := c.Context(), args[0], args[1]
		if strings.TrimSpace(to) == "" || to == from {
			return usagef("TO must name another topic")
		}
		note, err := a.note()
		if err != nil {
			return err
		}
		s, err := a.outboxes(ctx)
		if err != nil {
			return err
		}
		all, err := s.toChange(a)
		if err != nil {
			return err
		}
		if err := a.ask(ctx, fmt.Sprintf("The unsent messages of topic %q will go to %q instead", from, to)); err != nil {
			return err
		}

		var n int64
		for _, o := range all {
			d := system.NewDatabase(system.Stores{Outbox: o.table})
			moved, err := queues.MoveTopic(ctx, d.Link, from, to, note)
			if err != nil {
				return o.source.Explain(err)
			}
			n += moved
		}

		if n == 0 {
			if err := a.refuseMistypedTopic(ctx, "topic", from, to); err != nil {
				return err
			}
			a.warnTyped(advice.Textf("no unsent message has exactly the topic %q: compare it with the topics in %s and %s",
				from, advice.TimersList, advice.OutboxList))
		}
		a.out.Object(map[string]any{"done": "moved", "messages": n}, func() {
			a.out.Linef("%s moved from topic %q to %q.", plural(n, "message"), from, to)
		})
		return nil
	}
	return c
}
