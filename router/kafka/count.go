package kafka

import (
	"context"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/broker"
)

var _ broker.Counter = (*transport)(nil)

// Count implements broker.Counter for the queue of any service. Waiting is the lag in offsets up to the first open
// transaction. It can include transaction markers, and aborted or compacted records, but they alone are no backlog. A
// queue is missing if its topic is.
func (b *transport) Count(ctx context.Context, queue string) (broker.Count, error) {
	if _, ok := topicOf(queue); !ok {
		return broker.Count{Missing: true}, nil
	}

	n, err := b.count(ctx, queue)
	switch {
	case needsOperator(err) && errors.Is(err, kerr.UnknownTopicOrPartition):
		return broker.Count{Missing: true}, nil
	case needsOperator(err) && b.config.Service == "": // Kafka is not unreachable; but a service would never ask again
		return broker.Count{}, fmt.Errorf("%w: %w", errors.ErrUnsupported, err)
	case err != nil:
		return broker.Count{}, fmt.Errorf("count queue %q: %w", queue, err)
	}

	return n, nil
}

func (b *transport) count(ctx context.Context, queue string) (n broker.Count, err error) {
	logs, err := b.inspect(ctx, queue)
	if err != nil {
		return n, err
	}

	rows := b.rows.recent(queue)
	behind, _ := offsets.Lag(logs, rows)
	idle := len(rows) > 0 && behind == 0
	if db, _ := b.keeper.Positions().Get(queue); db != nil && !idle {
		if err := db.Read(ctx, func(q *sqldb.Tx) { rows = offsets.OfQueue(q, b.Name(), queue) }); err != nil {
			return n, err
		}
	}

	var known bool
	if n.Waiting, known = offsets.Lag(logs, rows); !known {
		return n, setupErrorf("group %q has no offsets: start the service, or use its URL", b.groupOf(queue))
	}

	topic, _ := topicOf(queue)
	c, err := b.shared.Get(ctx)
	if err == nil {
		n.Consumers, err = countReaders(ctx, c.client, b.groupOf(queue), topic)
	}

	// A running consumer passes markers and aborted records by itself.
	if err == nil && n.Consumers == 0 && offsets.LagIsEmpty(ctx, rereader{b}, topic, logs, rows) {
		n.Waiting = 0
	}

	return n, err
}
