package main

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/queues"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

func (a *app) outboxMove() *cobra.Command {
	c := &cobra.Command{
		Use:   "move FROM TO --why TEXT",
		Short: "Give the unsent messages of a topic another topic",
		Long: `Changes the topic of timers, and of messages that wait or were set aside, in the outbox
of --db, or else in the outbox of each inbox's database.
Use it after a topic was renamed. The messages keep their IDs, times and
names. Queues that read only FROM do not get them. Messages that are written
while it asks keep their topic, and it then exits with status 3.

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
		unsent, found, err := findUnsent(ctx, all, from)
		if err != nil {
			return err
		}
		if found > 0 {
			question := fmt.Sprintf("%s of topic %q will go to %q instead", plural(found, "unsent message"), from, to)
			if err := a.ask(ctx, question); err != nil {
				return err
			}
		}

		var n int64
		for i, u := range unsent {
			moved, err := u.Move(ctx, to, note)
			if err != nil {
				return all[i].source.Explain(err)
			}
			n += moved
		}

		if found == 0 {
			if err := a.refuseMistypedTopic(ctx, "topic", from, to); err != nil {
				return err
			}
			a.warnTyped(advice.Textf("no unsent message has exactly the topic %q: compare it with the topics in %s and %s",
				from, advice.TimersList, advice.OutboxList))
		}
		a.out.Object(map[string]any{"done": "moved", "messages": n}, func() {
			a.out.Linef("%s moved from topic %q to %q.", plural(n, "message"), from, to)
		})
		if n < found {
			a.stderr.Linef("sekali: left out %s that no longer waited under this topic", plural(found-n, "message"))
		}

		_, newer, err := findUnsent(ctx, all, from)
		if err == nil && newer > 0 {
			return leftf("%s came to topic %q meanwhile, and stayed there: to move those, too, run this again",
				plural(newer, "message"), from)
		}
		return err
	}
	return c
}

// findUnsent returns the messages of a topic in each outbox, and their sum.
func findUnsent(ctx context.Context, outboxes []openOutbox, topic string) (all []queues.Unsent, sum int64, err error) {
	for _, o := range outboxes {
		u, err := queues.FindUnsent(ctx, system.NewDatabase(system.Stores{Outbox: o.table}).Link, topic)
		if err != nil {
			return nil, 0, o.source.Explain(err)
		}
		all = append(all, u)
		sum += u.Count
	}

	return all, sum, nil
}
