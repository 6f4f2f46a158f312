package inbox

import (
	"context"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/storage/format/traits"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// queuedSince returns when the oldest message of a consumer was stored in its database, or zero. Such a message can be a
// duplicate, and it waits behind a dead letter for as long as that letter waits for an operator.
func (b *Inbox) queuedSince(ctx context.Context, row Consumer) (time.Time, error) {
	store, ok := b.store.(sqldb.InboxStore)
	if !ok || row.Queue == "" {
		return time.Time{}, nil
	}

	queue := wire.ParseQueueID(row.Queue).Name
	since, err := store.OldestQueued(ctx, slices.Compact([]string{queue, row.Name}))
	if sqldb.IsDenied(err) && !b.mayQueueInDatabase(ctx, row) { // the table is another service's
		return time.Time{}, nil
	}

	return since, err
}

func (b *Inbox) mayQueueInDatabase(ctx context.Context, row Consumer) bool {
	topologies, err := private.Of(b).Topologies(ctx)

	return err != nil || traits.Recorded(topologies[row.Name]).DatabaseQueues
}
