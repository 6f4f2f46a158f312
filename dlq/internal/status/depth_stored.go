package status

import (
	"context"
	"errors"
	"io/fs"
	"slices"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/settle"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// storedDepths counts for a consumer on RabbitMQ whose retries and dead letters wait in the database. It needs only its
// own queue. Retry and dead letter queues may be left from before, and its user may have no permission to see them.
type storedDepths struct {
	Broker

	queue string
}

// Count implements broker.Counter. A hidden queue counts as missing, unless it is the consumer's own.
func (b storedDepths) Count(ctx context.Context, name string) (broker.Count, error) {
	n, err := port.Count(ctx, b.Broker, name)
	if name != b.queue && errors.Is(err, fs.ErrPermission) {
		return broker.Count{Missing: true}, nil
	}

	return n, err
}

// Depth implements Broker. RabbitMQ logs each request for a missing queue. So without a dead letter queue, it asks only
// for the longest retry queue, which is the last to become empty, and goes on only if that exists.
func (b storedDepths) Depth(ctx context.Context, queue string) (letter.Depth, error) {
	own, err := b.Count(ctx, queue)
	if err != nil {
		return letter.Depth{}, err
	}
	d := letter.Depth{Waiting: own.Waiting, Consumers: own.Consumers, Missing: own.Missing, DeadLetterQueue: queue + ".dlq"}

	dead, err := b.Count(ctx, d.DeadLetterQueue)
	if err != nil {
		return letter.Depth{}, err
	}
	d.Dead = dead.Waiting
	d.NoDeadLetterQueue = dead.Missing

	mayHaveMore := !dead.Missing
	for _, step := range slices.Backward(settle.DefaultDelays()) {
		name := wire.RetryQueue(queue, step)
		n, err := b.Count(ctx, name)
		if err != nil || n.Missing && !mayHaveMore {
			return d, err
		}

		mayHaveMore = true
		if n.Waiting > 0 {
			d.Retrying += n.Waiting
			d.RetryQueues = slices.Insert(d.RetryQueues, 0, name)
		}
	}

	return d, nil
}
