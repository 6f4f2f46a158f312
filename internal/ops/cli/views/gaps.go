package views

import (
	"context"
	"slices"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/delivery/orderview"
	"github.com/sekali-mq/sekali/internal/ops/cli/databases"
	"github.com/sekali-mq/sekali/internal/ops/cli/invocation"
	"github.com/sekali-mq/sekali/internal/ops/cli/systems"
	"github.com/sekali-mq/sekali/internal/ops/groups"
	"github.com/sekali-mq/sekali/internal/ops/system"
)

// Gaps reads the gaps of all inboxes.
func Gaps(ctx context.Context, a *invocation.App, f orderview.Filter) (all []groups.Gap, err error) {
	if _, err := databases.Sources(a); err != nil {
		return nil, err
	}
	l, err := databases.LettersIfAny(ctx, a)
	if err != nil {
		return nil, err
	}

	for _, o := range l.Inboxes {
		store, err := o.Ordering(ctx)
		if err != nil {
			return nil, err
		}
		found, err := groups.Gaps(ctx, system.NewDatabase(system.Stores{Name: o.Name, Order: store}), f)
		if err != nil {
			return nil, o.Source.Explain(err)
		}
		if len(found) == f.Limit {
			a.Stderr.Linef("(the first %d of %s; raise --limit for more)", f.Limit, o.Name)
		}
		all = append(all, found...)
	}
	slices.SortStableFunc(all, func(x, y groups.Gap) int { return x.Since.Compare(y.Since) })

	if len(all) == 0 && f.Consumer != "" { // a typing mistake must not look like health
		_, _, err = databases.Consumer(ctx, a, f.Consumer)
		return nil, err
	}

	if len(all) == 0 {
		return nil, nil
	}

	s := systems.Open(ctx, a, l)
	if err := systems.AddBroker(ctx, a, s); err != nil {
		a.Stderr.Linef("sekali: warning: retries and uncollected dead letters are not shown: %s", err)
	}

	return all, l.Explain(groups.FindMissing(ctx, s, all))
}

// PrintGaps prints a table, or the JSON of object for each gap.
func PrintGaps(a *invocation.App, gaps []groups.Gap, object func(groups.Gap) any) {
	table := a.Out.Table("CONSUMER", "GROUP", "WAITS FOR", "HELD", "SINCE")
	for _, g := range gaps {
		table.Row(object(g), g.Consumer, g.Group, g.Missing(), g.Held, g.Since)
		switch {
		case g.Letter != 0:
			table.Notef("It is a dead letter: %s", advice.DLQShow.ID(g.Ref()))
		case g.Doubt != nil:
			table.Notef("It can still come: %s", g.Doubt)
		case !g.Due():
			table.Notef("To give up: %s", databases.ForInbox(a, g.Database, g.Release()))
		}
	}
	table.End("No group holds a message.")

	if len(gaps) > 0 {
		a.Out.Linef("Next: see whether messages are retried or dead letters: %s", advice.Status)
	}
}
