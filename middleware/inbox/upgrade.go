package inbox

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/base/shell"
	"github.com/sekali-mq/sekali/internal/storage/format/audit"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// adoptVirtualHost completes a row of schema version 1, whose queue had no virtual host. It does so
// only for the first registration after the migration: later, a bare name means the host "/", and
// the same name in another host is another queue.
func (b *Inbox) adoptVirtualHost(ctx context.Context, row, c Consumer) (Consumer, error) {
	parts := strings.SplitN(c.Queue, "/", 3) // "", host, queue
	if row.Service != c.Service || len(parts) != 3 || parts[0] != "" || parts[2] != row.Queue {
		return row, nil
	}

	first, err := b.untouchedSinceUpgrade(ctx, c.Name)
	if err != nil {
		return row, err
	}
	if !first { // another instance may just have done it
		row, _, err = b.store.Consumer(ctx, c.Name)
		return row, err
	}

	note := Note{Who: "sekali", Why: "first registration after the migration from schema version 1"}
	return b.store.Change(ctx, c.Name, func(locked Consumer, now time.Time) (Consumer, []driver.Action, error) {
		if locked.Queue != row.Queue {
			return locked, nil, nil
		}
		return Change{Queue: &c.Queue}.edit(locked, now, note)
	})
}

// untouchedSinceUpgrade reports whether the consumer was migrated, and has not run, moved or been renamed since.
func (b *Inbox) untouchedSinceUpgrade(ctx context.Context, consumer string) (bool, error) {
	actions, err := b.history(ctx, consumer, audit.ActionUpgrade, audit.ActionQueue, audit.ActionRename)
	if err != nil || len(actions) == 0 || actions[0].Action != audit.ActionUpgrade {
		return false, err
	}

	processes, err := b.store.Processes(ctx)
	return !slices.ContainsFunc(processes, func(p Process) bool { return p.Consumer == consumer }), err
}

// checkLeftBehind refuses a new consumer that takes the place of a migrated one. In schema version 1,
// the queues of rabbit.TopicExchange did not end in "@exchange".
func (b *Inbox) checkLeftBehind(ctx context.Context, rows []Consumer, c Consumer) error {
	for _, row := range rows {
		if row.Service != c.Service || !strings.HasPrefix(c.Name, row.Name+"@") {
			continue
		}

		left, err := b.untouchedSinceUpgrade(ctx, row.Name)
		if err != nil {
			return err
		}
		if left {
			return driver.ConfigErrorf(fmt.Sprintf("register consumer %q", c.Name),
				"the messages and claims of %[1]q would be left behind: let Topics.Queue return %[1]q; "+
					`or drain that queue, then run: sekali inbox rename %s %s --why "..."`,
				row.Name, shell.Quote(row.Name), shell.Quote(c.Name))
		}
	}
	return nil
}
