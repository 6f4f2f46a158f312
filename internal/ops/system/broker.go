package system

import (
	"context"
	"errors"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/broker"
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

	return depth, unreachable(err)
}

func (b limitedBroker) Count(ctx context.Context, queue string) (broker.Count, error) {
	ctx, cancel := context.WithTimeout(ctx, b.timeout)
	defer cancel()

	count, err := port.Count(ctx, b.Broker, queue)

	return count, unreachable(err)
}

// unreachable names the part that has failed: a service's transport counts in its database, too. It leaves the error of
// a broker that answers, but cannot count.
func unreachable(err error) error {
	if err == nil || errors.Is(err, errors.ErrUnsupported) {
		return err
	}
	if history.IsInDatabase(err) {
		return Unknown{Kind: QueuedTable, Err: err}
	}

	return Unknown{Kind: TheBroker, Err: err}
}

// TimedBroker returns Broker with the limit of Timeout on each request, or nil.
func (s *System) TimedBroker() dlq.Broker {
	if s.Broker == nil {
		return nil
	}

	return limitedBroker{s.Broker, s.Timeout}
}

// VirtualHost names the virtual host or broker that is meant, if any.
func (s *System) VirtualHost() string {
	if s.Broker != nil {
		return s.Broker.VirtualHost()
	}

	return s.Host
}

// QueueID identifies one of the broker's queues.
func (s *System) QueueID(queue string) wire.QueueID {
	host := s.VirtualHost()
	if host == "" || host == port.Unnamed {
		return wire.ParseQueueID(queue)
	}

	return wire.QueueOn(host, queue)
}

// Empty returns the test by which a collector knows that it is done with a queue.
func (s *System) Empty(queue string) func(context.Context) (bool, error) {
	return func(ctx context.Context) (bool, error) {
		count, err := port.Count(ctx, s.TimedBroker(), queue)
		return count.Waiting == 0, err
	}
}
