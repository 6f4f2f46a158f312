package order

import (
	"context"
	"crypto/rand"
	"errors"
	"strings"

	"github.com/sekali-mq/sekali/internal/database"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// prepare refuses what cannot be ordered, and takes over the rows of the consumer's former names.
func (c *consumer) prepare(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, workTimeout)
	defer cancel()

	row, _, err := c.Inbox.Consumer(ctx, c.Consumer)
	switch {
	case err != nil:
		return err
	case row.Mode == inbox.Observe:
		return driver.ConfigErrorf(opStart, "%w", errObserve)
	case strings.HasPrefix(row.KeyRule, "call "):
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
		return driver.ConfigErrorf(opStart, "order.Open needs the SQL database of the inbox: %w", err)
	}

	return wrap(opStart, c.db.Write(ctx, func(q *database.Tx) error {
		for _, former := range row.FormerNames {
			c.adopt(q, former)
		}
		c.recount(q)
		return nil
	}))
}

// checkDatabase writes a row through the inbox, and deletes it through the store.
func (c *consumer) checkDatabase(ctx context.Context) error {
	mark := rand.Text()
	err := c.Inbox.InTx(ctx, func(ctx context.Context) error {
		q := c.inside(ctx)
		q.exec(c.insertNew(groupsTable, "'', ?, 0, now()"), mark)
		return q.err
	})
	if err != nil {
		return err
	}

	return c.db.Write(ctx, func(q *database.Tx) error {
		if affected(q, "DELETE FROM "+c.groups+whereGroup, "", mark) == 0 {
			return errors.New("they are different databases")
		}
		return nil
	})
}

// adopt moves the rows of a former name. If an operator has moved a group under the new name, the later position stays.
func (c *consumer) adopt(q *database.Tx, former string) {
	behind := make(map[string]string)
	q.Each(func(scan func(...any)) {
		var group, name string
		scan(&group, &name)
		behind[group] = name
	}, "SELECT a.group_key, CASE WHEN a.done < b.done THEN a.consumer ELSE b.consumer END FROM "+c.groups+" a JOIN "+
		c.groups+" b ON b.group_key = a.group_key WHERE a.consumer = ? AND b.consumer = ? FOR UPDATE", former, c.Consumer)
	for group, name := range behind {
		q.Exec("DELETE FROM "+c.groups+whereGroup, name, group)
	}

	for _, table := range []string{c.groups, c.held} {
		q.Exec("UPDATE "+table+" SET consumer = ? WHERE consumer = ?", c.Consumer, former)
	}
}
