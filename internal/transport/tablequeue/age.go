package tablequeue

import (
	"context"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// OldestUnhandled returns the time of the oldest message that waits in the table or in a log, or else the present time.
func (b *Broker) OldestUnhandled(ctx context.Context, topic string) (time.Time, error) {
	queue := b.Queue(topic)

	var positions []offsets.Position
	var oldest time.Time
	err := b.db.Read(ctx, func(q *sqldb.Tx) {
		if b.positions != nil { // first, because a position passes a record after it is stored
			positions = offsets.OfQueue(q, b.Name(), queue)
		}
		oldest = b.queue(queue).Oldest(q)
	})
	if err != nil || b.positions == nil {
		return oldest, err
	}

	return offsets.OldestUnread(ctx, b.positions.Log, topic, positions, oldest)
}
