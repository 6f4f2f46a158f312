package queues

import (
	"context"
	"path"
	"strings"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/offsets"
	"github.com/sekali-mq/sekali/internal/storage/queued"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// moveQueued takes the rows of table sekali_queued along to a consumer's new queue. Both names are as in the registry.
// Another kind of broker may not read that table, so its rows go through the outbox.
func moveQueued(ctx context.Context, db *sqldb.DB, from, to string) (moved int64, err error) {
	if exists, err := queued.Beside(ctx, db); !exists || from == to {
		return 0, err
	}

	if err := copyPositions(ctx, db, from, to); err != nil {
		return 0, err
	}

	open := func(registered string) (queue queued.Queue, product string) {
		broker, name := wire.SplitQueueName(registered)
		product, _, _ = strings.Cut(broker, ":")

		return queued.NewQueue(db, broker, name), product
	}
	source, sourceProduct := open(from)
	target, targetProduct := open(to)

	err = db.Write(ctx, func(q *sqldb.Tx) error {
		if moved = source.MoveTo(q, target); sourceProduct != targetProduct {
			target.MoveToOutbox(q)
		}
		return nil
	})

	return moved, err
}

// copyPositions lets a new queue of the same Kafka topic go on where the old queue is. Old instances may still run, so
// the old queue keeps its rows.
func copyPositions(ctx context.Context, db *sqldb.DB, from, to string) error {
	if !OnKafka(from) || !OnKafka(to) {
		return nil
	}
	if exists, err := offsets.Beside(ctx, db); !exists {
		return err
	}

	oldBroker, oldQueue := wire.SplitQueueName(from)
	broker, queue := wire.SplitQueueName(to)
	topic := strings.TrimSuffix(queue, path.Ext(queue)) // the service follows the last dot

	return db.Write(ctx, func(q *sqldb.Tx) error {
		for _, p := range offsets.OfQueue(q, oldBroker, oldQueue) {
			if p.Broker, p.Queue, p.Version = broker, queue, 0; p.Topic == topic {
				offsets.Delete(q, p)
				offsets.Save(q, p)
			}
		}
		return nil
	})
}
