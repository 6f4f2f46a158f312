package ops

import (
	"context"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/letter"
)

// limitedBroker gives up in time, because a connection reconnects forever. Its errors are of type Unknown.
type limitedBroker struct {
	dlq.Broker

	timeout time.Duration
}

func (b limitedBroker) Depth(ctx context.Context, queue string) (dlq.Depth, error) {
	ctx, cancel := context.WithTimeout(ctx, b.timeout)
	defer cancel()

	depth, err := b.Broker.Depth(ctx, queue)
	if err != nil {
		return depth, Unknown{TheBroker, err}
	}

	return depth, nil
}

func (s *System) broker() dlq.Broker {
	if s.Broker == nil {
		return nil
	}

	return limitedBroker{s.Broker, s.Timeout}
}

// registryName returns the name of one of the broker's queues in the registry of consumers.
func (s *System) registryName(queue string) string {
	if s.Broker == nil {
		return queue
	}

	return letter.QueueName(s.Broker.VirtualHost(), queue)
}

// Uncollected returns the queues that have dead letters in the broker. Only the queue and the consumer of f count.
func (s *System) Uncollected(ctx context.Context, f dlq.Filter) ([]dlq.Status, error) {
	all, err := s.Letters.Queues(ctx, s.broker())

	return slices.DeleteFunc(all, func(q dlq.Status) bool {
		return q.Uncollected() == 0 || f.Consumer != "" && q.Consumer != f.Consumer ||
			f.Queue != "" && q.Queue != f.Queue && q.Queue != s.registryName(f.Queue)
	}), err
}

// Empty returns the test by which a collector knows that it is done with a queue.
func (s *System) Empty(queue string) func(context.Context) (bool, error) {
	return func(ctx context.Context) (bool, error) {
		depth, err := s.broker().Depth(ctx, queue)
		return depth.Waiting == 0, err
	}
}
