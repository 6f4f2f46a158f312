package order

import (
	"context"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// FollowRename moves the groups of a renamed consumer to its new name now. Otherwise they move when it starts.
// A former name that another consumer has taken since keeps its groups.
func (s privateStore) FollowRename(ctx context.Context, b *inbox.Inbox, name string) error {
	row, _, err := b.Consumer(ctx, name)
	if err != nil {
		return err
	}

	// Look for rows before asking whose they are: no consumer can take a name while it has some.
	if row.FormerNames, err = s.withRows(ctx, row.FormerNames); err != nil {
		return wrap(opMove, err)
	}
	owned, err := identity.OwnedNames(ctx, private.Of(b), row)
	if err != nil || len(owned) == 0 {
		return err
	}

	return wrap(opMove, s.db.Write(ctx, func(q *sqldb.Tx) error {
		for _, from := range owned {
			s.adopt(q, from, name)
		}
		return nil
	}))
}

const opMove = "move ordered groups"

// withRows returns those consumers that have positions or held messages.
func (s *Store) withRows(ctx context.Context, consumers []string) (found []string, err error) {
	if len(consumers) == 0 {
		return nil, nil
	}

	err = s.db.Read(ctx, func(q *sqldb.Tx) {
		found = nil
		for _, name := range consumers {
			has := func(table string) bool {
				return q.One([]any{new(int)}, "SELECT 1 FROM "+table+" WHERE consumer = ? LIMIT 1", name)
			}
			if has(s.groups) || has(s.held) {
				found = append(found, name)
			}
		}
	})
	return found, err
}

// adopt moves the rows of a former name. If an operator has moved a group under the new name, the later position stays.
func (s *Store) adopt(q *sqldb.Tx, from, to string) {
	behind := make(map[string]string)
	q.Each(func(scan func(...any)) {
		var group, name string
		scan(&group, &name)
		behind[group] = name
	}, "SELECT a.group_key, CASE WHEN a.done < b.done THEN a.consumer ELSE b.consumer END FROM "+s.groups+" a JOIN "+
		s.groups+" b ON b.group_key = a.group_key WHERE a.consumer = ? AND b.consumer = ? FOR UPDATE", from, to)
	for group, name := range behind {
		q.Exec("DELETE FROM "+s.groups+whereGroup, name, group)
	}

	for _, table := range []string{s.groups, s.held} {
		q.Exec("UPDATE "+table+" SET consumer = ? WHERE consumer = ?", to, from)
	}
}
