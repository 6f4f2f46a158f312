package queues

import (
	"context"
	"slices"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/shown"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// ConfirmMove follows the operator's answer. It refuses if the consumer has changed, or if messages of a kind that was not
// shown would stay behind. The change of the queue compares the consumer again, but by then MoveRetries has committed.
func ConfirmMove(ctx context.Context, s *system.System, database string, c inbox.Consumer, move Move, seen Leftovers) error {
	d := s.Databases[slices.IndexFunc(s.Databases, func(d system.Database) bool { return d.Name == database })]
	row, found, err := d.Inbox.Consumer(ctx, c.Name)
	if err != nil {
		return d.Explained(err)
	}
	if !found {
		return shown.Changedf("%s has been renamed since it was shown", c.Name)
	}
	if err := inboxlink.CheckConsumer(row, inboxlink.ConsumerVersion(c)); err != nil {
		return err
	}

	stranded := FindLeftovers(ctx, s, database, c, move).Stranded
	if len(stranded) > len(seen.Stranded) {
		return shown.Changedf("not accepted, because more could stay behind than was shown: %s", advice.Join(stranded, "; "))
	}

	return nil
}
