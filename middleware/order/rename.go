package order

import (
	"context"

	"github.com/sekali-mq/sekali/internal/database"
	"github.com/sekali-mq/sekali/internal/settle"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// FollowRename moves the groups of a renamed consumer to its new name now. Otherwise they move when it starts.
func (s *Store) FollowRename(ctx context.Context, b *inbox.Inbox, name string) error {
	row, _, err := b.Consumer(ctx, name)
	if err != nil {
		return err
	}

	c := &consumer{Store: s, Ordered: settle.Ordered{Consumer: name}}
	return wrap("move ordered groups", s.db.Write(ctx, func(q *database.Tx) error {
		for _, former := range row.FormerNames {
			c.adopt(q, former)
		}
		return nil
	}))
}
