package inbox

import (
	"context"
	"fmt"
	"slices"

	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/storage/format/audit"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// checkRenamed refuses an old release of a consumer that was renamed: it has no claims under its former name.
func (b *Inbox) checkRenamed(ctx context.Context, rows []Consumer, c Consumer) error {
	to, err := b.renamedTo(ctx, rows, c)
	if to == "" {
		return err
	}
	return driver.ConfigErrorf(fmt.Sprintf("register consumer %q", c.Name), "the consumer of queue %q was renamed to %q "+
		"with all its claims (did an old deployment come back?): deploy with the new name; "+
		"a new consumer needs another name", c.Queue, to)
}

// renamedTo returns the present name of the consumer that had the name and the queue of c, or "".
func (b *Inbox) renamedTo(ctx context.Context, rows []Consumer, c Consumer) (string, error) {
	left := func(a driver.Action) bool { return audit.ChangedFrom(a.Detail, c.Queue) }
	for _, row := range rows {
		switch {
		case !slices.Contains(row.FormerNames, c.Name):
		case row.Queue == c.Queue:
			return row.Name, nil
		case row.Service == c.Service:
			moves, err := b.history(ctx, row.Name, audit.ActionQueue)
			if err != nil {
				return "", err
			}
			if slices.ContainsFunc(moves, left) {
				return row.Name, nil
			}
		}
	}
	return "", nil
}

// checkVacated refuses a former name to a new consumer while the ordered groups of its last owner are stored under it.
func (b *Inbox) checkVacated(ctx context.Context, rows []Consumer, name string) error {
	store, ok := b.store.(driver.OrderStore)
	owner, err := identity.NameOwner(ctx, b.store, rows, name)
	if !ok || err != nil || owner == "" {
		return err
	}

	positions, held, err := store.OrderRows(ctx, name)
	if err != nil || !positions && held == 0 {
		return err
	}
	return driver.ConfigErrorf(fmt.Sprintf("register consumer %q", name), "consumer %[1]q had this name, and its ordered "+
		"groups are still stored under it: start %[1]q once with its Order, or choose another name", owner)
}

// checkOwnRow refuses the row that a running consumer reads if it belongs to one that took the name after a rename.
func (b *Inbox) checkOwnRow(ctx context.Context, registered, row Consumer) error {
	if row.Service == registered.Service {
		if row.Queue == registered.Queue {
			return nil
		}

		rows, err := b.store.Consumers(ctx)
		if err != nil {
			return err
		}
		if to, err := b.renamedTo(ctx, rows, registered); to == "" {
			return err // its queue has moved
		}
	}
	return driver.ConfigErrorf(fmt.Sprintf("consumer %q", row.Name), "the name belongs to queue %q of service %q now "+
		"(was it renamed?): deploy with the name that is in use: %w", row.Queue, row.Service, ErrNotRegistered)
}

// checkSecondName refuses a new name for a queue of RabbitMQ, as after a change of the name without Rename. With other
// brokers, Queue can be a topic that has a consumer group for each name.
func (b *Inbox) checkSecondName(rows []Consumer, c Consumer, q inboxlink.QueueInfo) error {
	i := slices.IndexFunc(rows, func(row Consumer) bool { return row.Queue == c.Queue && row.Service == c.Service })
	if i < 0 || q.VirtualHost == "" {
		return nil
	}

	other := rows[i].Name

	return driver.ConfigErrorf(fmt.Sprintf("register consumer %q", c.Name), "consumer %q has the claims of queue %q, so "+
		"this one would run duplicates: keep that name, or pause that consumer, and run: %s", other, c.Queue,
		suggest("rename", other, c.Name))
}
