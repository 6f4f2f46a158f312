package queues

import (
	"context"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/core/message/letter"
	"github.com/sekali-mq/sekali/internal/operate/system"
	"github.com/sekali-mq/sekali/internal/storage/format/traits"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Rewiring is a consumer's move between a middleware.Stack and service.Watermill. It keeps its subscribers, so nothing
// is left on the broker. But the old instances leave rows in the database until they stop, so a Rewiring can be repeated.
type Rewiring struct {
	// From and To are queues as in the registry.
	From, To string
}

// FindRewiring reports whether a consumer's move to a queue is a Rewiring, or has been one.
func FindRewiring(ctx context.Context, box *inbox.Inbox, c inbox.Consumer, queue string) (Rewiring, bool, error) {
	r := Rewiring{From: c.Queue, To: queue}
	if r.From == r.To {
		former, err := identity.FormerQueues(ctx, private.Of(box))
		if err != nil {
			return r, false, err
		}
		r.From = former[c.Name]
	}
	if r.From == "" || wire.OfApplication(r.From) == wire.OfApplication(r.To) {
		return r, false, nil
	}

	topologies, err := private.Of(box).Topologies(ctx)
	recorded := topologies[c.Name]
	mayBeStock := traits.Recorded(recorded).VirtualHosts || recorded.Broker == wire.Application

	return r, mayBeStock && !hasScheme(r.From) && !hasScheme(r.To), err
}

func hasScheme(registered string) bool {
	broker, _ := wire.SplitQueueName(registered)
	return traits.Presume(broker).Scheme != ""
}

// Follow moves the dead letters of a consumer that has its new queue, and makes dead letters of the rows that only
// the service would have read.
func (r Rewiring) Follow(
	ctx context.Context, s *system.System, database string, c inbox.Consumer, n inbox.Note,
) (letters, rows int64, err error) {
	for _, t := range s.Tables() {
		if private.Of(t).Inbox(database) == nil {
			continue
		}

		moved, collected, err := letter.FollowOf(t.Letters)(ctx, c, r.From, n)
		letters += moved
		rows += collected
		if err != nil {
			return letters, rows, err
		}
	}
	if unread := s.Unread(); len(unread) > 0 {
		return letters, rows, unread[0]
	}

	return letters, rows, nil
}
