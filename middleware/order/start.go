package order

import (
	"context"
	"crypto/rand"
	"errors"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/storage/format/audit"
	"github.com/sekali-mq/sekali/internal/storage/format/registryrow"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// prepare refuses what cannot be ordered or was ordered otherwise, and takes over the rows of the consumer's former names.
func (c *consumer) prepare(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, workTimeout)
	defer cancel()

	row, _, err := c.Inbox.Consumer(ctx, c.Consumer)
	switch {
	case err != nil:
		return err
	case row.Mode == inbox.Observe:
		return driver.ConfigErrorf(opStart, "%w", errObserve)
	case registryrow.ParseKeyRule(row.KeyRule).MakesCalls:
		return driver.ConfigErrorf(opStart, "a call runs before its transaction, so it cannot be ordered: remove the Order")
	}

	report, err := c.db.Writable(ctx, groupsTable, heldTable)
	if err != nil {
		return wrap(opStart, err)
	}
	if err := errors.Join(report.Broken, report.Denied); err != nil {
		return driver.ConfigErrorf(opStart, "%w", err)
	}
	if err := c.checkDatabase(ctx); err != nil {
		switch class := private.Of(c.Inbox).Class(err); class {
		case driver.Down, driver.Transient, driver.Unknown, driver.Cancelled:
			return &inbox.Error{Op: opStart, Class: class, Err: err}
		default:
			return driver.ConfigErrorf(opStart, "order.Open needs the SQL database of the inbox: %w", err)
		}
	}

	if err := private.Of(c.Inbox).RegisterOrder(ctx, c.Consumer, c.rule()); err != nil {
		return err
	}
	if err := private.Of(c).FollowRename(ctx, c.Inbox, c.Consumer); err != nil {
		return wrap(opStart, err)
	}
	return wrap(opStart, c.db.Read(ctx, func(q *sqldb.Tx) { c.recount(q) }))
}

// rule describes what all instances of the consumer must agree on. The registry stores this text.
func (c *consumer) rule() string {
	return audit.Ordering{Group: c.group.String(), Number: c.number.String()}.Detail()
}

// checkDatabase writes a row through the inbox, and deletes it through the store.
func (c *consumer) checkDatabase(ctx context.Context) error {
	mark := rand.Text()
	err := c.Inbox.InTx(ctx, func(ctx context.Context) error {
		q := c.inside(ctx)
		q.Exec(c.insertNew(groupsTable, "'', ?, 0, now()"), mark)
		return q.Err
	})
	if err != nil {
		return err
	}

	return c.db.Write(ctx, func(q *sqldb.Tx) error {
		if q.Affected("DELETE FROM "+c.groups+whereGroup, "", mark) == 0 {
			return errors.New("they are different databases")
		}
		return nil
	})
}
