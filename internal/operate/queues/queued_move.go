package queues

import (
	"context"
	"path"
	"strings"

	"github.com/sekali-mq/sekali/internal/storage/environment"
	"github.com/sekali-mq/sekali/internal/storage/format/traits"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/offsets"
	"github.com/sekali-mq/sekali/internal/storage/queued"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// moveQueued takes the rows of table sekali_queued along to a consumer's new queue. Both names are as in the registry.
// Another kind of broker may not read that table, so its rows go through the outbox, unless only the virtual host changes.
func moveQueued(ctx context.Context, db *sqldb.DB, from, to string, onlyHost bool) (moved int64, err error) {
	if exists, err := queued.Beside(ctx, db); !exists || from == to {
		return 0, err
	}

	oldBroker, oldQueue := wire.SplitQueueName(from)
	broker, queue := wire.SplitQueueName(to)
	throughOutbox := !onlyHost && !traits.PresumeAlike(oldBroker, broker)
	if throughOutbox { // the rows get new IDs there, so a copy would no longer withhold them
		if err := environment.CheckDecided(ctx, db); err != nil {
			return 0, err
		}
	}

	if err := copyPositions(ctx, db, from, to); err != nil {
		return 0, err
	}

	err = db.Write(ctx, func(q *sqldb.Tx) error {
		moved = 0
		for _, name := range TableBrokers(oldBroker) {
			target := queued.NewQueue(db, broker, queue)
			if broker == oldBroker {
				target = queued.NewQueue(db, name, queue)
			}

			moved += queued.NewQueue(db, name, oldQueue).MoveTo(q, target)
			if throughOutbox {
				target.MoveToOutbox(q)
			}
		}
		return nil
	})

	return moved, err
}

// copyPositions lets a new queue of the same Kafka topic go on where the old queue is. Old instances may still run, so
// the old queue keeps its rows.
func copyPositions(ctx context.Context, db *sqldb.DB, from, to string) error {
	oldBroker, oldQueue := wire.SplitQueueName(from)
	broker, queue := wire.SplitQueueName(to)
	if !traits.Presume(oldBroker).Log || !traits.Presume(broker).Log { // see MayHavePositions
		return nil
	}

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
