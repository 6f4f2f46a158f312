package queues

import (
	"context"
	"path"
	"strings"

	"github.com/sekali-mq/sekali/internal/delivery/tables/environment"
	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/storage/format/traits"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// moveQueued takes the rows of table sekali_queued along to a consumer's new queue. Both names are as in the registry.
// Another kind of broker may not read that table, so its rows go through the outbox, unless only the virtual host changes.
func moveQueued(ctx context.Context, db *sqldb.DB, from, to string, onlyHost bool) (moved int64, err error) {
	if exists, err := queued.Beside(ctx, db); !exists || from == to {
		return 0, err
	}

	source := wire.ParseQueueID(from)
	target := wire.ParseQueueID(to)
	throughOutbox := !onlyHost && !traits.PresumeAlike(source.Host, target.Host)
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
		for _, name := range TableBrokers(source.Host) {
			rows := queued.NewQueue(db, target.Host, target.Name)
			if target.Host == source.Host {
				rows = queued.NewQueue(db, name, target.Name)
			}

			moved += queued.NewQueue(db, name, source.Name).MoveTo(q, rows)
			if throughOutbox {
				rows.MoveToOutbox(q)
			}
		}
		return nil
	})

	return moved, err
}

// copyPositions lets a new queue of the same Kafka topic go on where the old queue is. Old instances may still run, so
// the old queue keeps its rows.
func copyPositions(ctx context.Context, db *sqldb.DB, from, to string) error {
	source := wire.ParseQueueID(from)
	target := wire.ParseQueueID(to)
	if !traits.Presume(source.Host).Log || !traits.Presume(target.Host).Log { // see MayHavePositions
		return nil
	}

	topic := strings.TrimSuffix(target.Name, path.Ext(target.Name)) // the service follows the last dot

	return db.Write(ctx, func(q *sqldb.Tx) error {
		for _, p := range offsets.OfQueue(q, source.Host, source.Name) {
			if p.Broker, p.Queue, p.Version = target.Host, target.Name, 0; p.Topic == topic {
				offsets.Delete(q, p)
				offsets.Save(q, p)
			}
		}
		return nil
	})
}
