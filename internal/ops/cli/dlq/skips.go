package dlq

import (
	"context"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/ops/cli/databases"
	"github.com/sekali-mq/sekali/internal/ops/cli/exit"
	"github.com/sekali-mq/sekali/internal/ops/cli/systems"
	"github.com/sekali-mq/sekali/internal/ops/groups"
)

// skipsFor returns the commands that release the groups of letters that are about to be discarded.
func (a *app) skipsFor(ctx context.Context, l *databases.Letters, f dlq.Filter) (commands []advice.Command, err error) {
	s, err := systems.ForOrder(ctx, a.App, l)
	var gaps []groups.Gap
	if err == nil {
		gaps, err = groups.GapsOf(ctx, s, f)
	}
	if err != nil && ctx.Err() == nil { // this user need not have access to the tables of ordering
		a.Stderr.Linef("sekali: warning: an ordered group may wait for these letters, see %s: %s",
			advice.OrderList, err)
	}

	for _, g := range gaps {
		commands = append(commands, databases.ForInbox(a.App, g.Database, g.Release()))
	}

	return commands, ctx.Err()
}

func (a *app) offerSkips(commands []advice.Command) error {
	if len(commands) == 0 {
		return nil
	}

	for _, command := range commands {
		a.Stderr.Linef("  %s", command)
	}

	return exit.Leftf("an ordered group waits for a discarded letter until its number is skipped, see above")
}
