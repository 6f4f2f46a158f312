package activemq

import (
	"context"
	"errors"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/storage/history"
	"github.com/sekali-mq/sekali/internal/transport/stomp"
)

// watchQueue ends the session if its queue is deleted, so that the next session creates the queue again. The broker
// does not tell a consumer, and a virtual topic passes nothing to a queue that does not exist.
func (n *session) watchQueue() {
	for mayAsk := true; backoff.Sleep(n.stopping, n.broker.config.Timeout/3) == nil; {
		if mayAsk {
			count, err := n.countQueues()
			mayAsk = !errors.Is(err, errors.ErrUnsupported) && !forbidden(err)
			if err == nil && count == 0 && n.lacksQueue(n.stopping) {
				history.ReportDeleted(&n.broker.leftovers, n.broker.config.Logger, n.name)
				n.hasStatistics.Store(false) // or the next session would report the deletion again
				n.stop()
			}
		} else if n.queue != n.topic { // a browser creates a missing queue, silently
			_ = n.broker.browse(n.stopping, n.conn, n.queue, stomp.Header{"selector": "1 = 0"}, func(stomp.Frame) {})
		}
	}
}

// countQueues returns 1 if the queue exists. It leaves the session's connection alone, because a broker without XStream
// ends the connection that asks.
func (n *session) countQueues() (int, error) {
	c, err := n.broker.topics.Get(n.stopping)
	if err != nil {
		return 0, err
	}

	found, err := c.statistics(n.stopping, n.queue)
	if err == nil {
		n.hasStatistics.Store(true)
	}

	return len(found), err
}

// lacksQueue reports whether the session's own node is known to lack the queue.
func (n *session) lacksQueue(ctx context.Context) bool {
	if !n.hasStatistics.Load() {
		return false
	}
	found, err := n.client.statistics(ctx, n.queue)

	return err == nil && len(found) == 0
}
