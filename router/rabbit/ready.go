package rabbit

import (
	"context"
	"errors"
	"fmt"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/base/stall"
	"github.com/sekali-mq/sekali/router/internal/hosted"
)

// probeEvery is how often a subscription without deliveries asks whether its queue is available.
const probeEvery = 3 * time.Second

var errUnavailable = errors.New("the queue is unavailable: check that its node, or a majority of its replicas, is running")

// Ready returns an error if, for 12 s, the broker has been unreachable or has blocked publishers, a subscribed queue
// has been unavailable, or an unreadable message has closed each new connection. It also names queues and exchanges that a
// consumer needs, and that were deleted and not declared again. It does not wait for the broker.
func (c *Connection) Ready() error {
	const silent = "the broker does not answer"
	errs := []error{
		c.consume.outage.Check(stall.After, "connection for consuming", silent),
		c.consume.garbled.Check(stall.After, "connection for consuming", silent),
		c.publish.outage.Check(stall.After, "connection for publishing", silent),
		c.consume.upkeep.fault(),
	}
	for key := range c.subscriptions.Range {
		if s, ok := key.(*subscription); ok {
			errs = append(errs, s.alive.Check(stall.After, fmt.Sprintf("queue %q", s.queue), silent))
		}
	}

	return errors.Join(errs...)
}

// showConnection lets a service that subscribes with ctx report a lost broker, and stop the subscription.
func (s *Subscriber) showConnection(ctx context.Context, sub *subscription) {
	if call := hosted.CallOf(ctx); call != nil {
		call.AddConnection(s.conn.consume.isLost, sub.stop, sub.unacked)
	}
}

// isLost reports that the link is in use, and has no connection.
func (l *link) isLost() bool {
	l.mu.Lock()
	defer l.mu.Unlock()

	return l.started && l.conn == nil && l.ctx.Err() == nil
}

// noteOutage records why the link is unusable, or nil. The caller holds l.mu.
func (l *link) noteOutage(cause error) {
	switch {
	case cause != nil && !l.down:
		l.outage.Begin()
	case cause == nil && l.down:
		l.outage.End(nil)
	}

	l.down = cause != nil
	l.outage.Note(cause)
}

// probe tells an empty queue from an unavailable one until the session ends. Heartbeats cannot: a healthy node keeps
// the consumers of a queue that has no leader. A channel of its own keeps errors away from the deliveries.
func (s *subscription) probe(ses *session) {
	var ch *amqp.Channel
	for backoff.Sleep(ses.until, probeEvery) == nil {
		if ses.active.Swap(false) {
			continue
		}

		if ch == nil || ch.IsClosed() {
			var err error
			if ch, err = ses.conn.Channel(); err != nil {
				if errors.Is(err, amqp.ErrChannelMax) {
					s.alive.Note(nil) // it cannot ask
				}
				continue
			}
		}

		q, err := ch.QueueDeclarePassive(s.queue, true, false, false, false, nil)
		switch {
		case isCode(err, amqp.AccessRefused): // an answer, too
			err = nil
		case err == nil && q.Consumers == 0: // the session is one, so the leader did not count
			err = errUnavailable
		}
		s.alive.Note(err)
	}

	if ch != nil {
		_ = ch.Close()
	}
}
