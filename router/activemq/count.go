package activemq

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"

	"github.com/sekali-mq/sekali/internal/transport/stomp"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// pageSize is how far a selector looks into a queue, unless the broker's maxPageSize is raised.
const pageSize = 200

// Count implements broker.Counter. Without the broker's statisticsBrokerPlugin, its error is errors.ErrUnsupported.
func (b *transport) Count(ctx context.Context, queue string) (broker.Count, error) {
	s, err := sourceOfQueue(queue)
	if err != nil {
		return broker.Count{}, err
	}

	c, err := b.topics.Get(ctx)
	if err != nil {
		return broker.Count{}, err
	}

	found, err := c.statistics(ctx, s.queue)
	switch {
	case err != nil:
		return broker.Count{}, err
	case len(found) == 0:
		return broker.Count{Missing: s.from == ""}, nil // the broker creates its own when it needs it
	case s.from == "":
		private, err := countPrivate(ctx, c, s.queue)
		return broker.Count{Waiting: found[0].Size + private, Consumers: found[0].Consumers}, err
	case found[0].Size == 0:
		return broker.Count{}, nil
	}

	n, err := b.countShared(ctx, s)
	if err == nil && n == 0 && found[0].Size > pageSize {
		err = fmt.Errorf("%w: %s has %d messages, and those of %q cannot be found behind the first %d: empty it, or give "+
			"the broker an individualDeadLetterStrategy and the URL its name, as in ?dlq=DLQ.*",
			errors.ErrUnsupported, s.queue, found[0].Size, s.from, pageSize)
	}

	return broker.Count{Waiting: n}, err
}

// countPrivate counts the copies that wait for the consumers which read a queue with a selector.
func countPrivate(ctx context.Context, c *client, queue string) (n int, err error) {
	if strings.Contains(queue, "."+virtualPrefix) || strings.HasSuffix(queue, ".dlq") { // these have no private queues
		return 0, nil
	}

	found, err := c.statistics(ctx, queue+privateMark+"*")
	for _, s := range found {
		n += s.Size
	}

	return n, err
}

func (b *transport) countShared(ctx context.Context, s source) (int, error) {
	conn, err := b.dial(ctx)
	if err != nil {
		return 0, err
	}
	defer conn.Close()

	var n atomic.Int64
	h := stomp.Header{"selector": strings.Join(s.conditions(), " AND ")}
	if err := b.browse(ctx, conn, s.queue, h, func(stomp.Frame) { n.Add(1) }); err != nil {
		return 0, fmt.Errorf("browse %s: %w", s.queue, err)
	}

	return int(n.Load()), nil
}

// browse shows the messages of a queue without taking them, also those that a consumer holds. An error can end conn.
func (b *transport) browse(ctx context.Context, conn *stomp.Conn, queue string, h stomp.Header, show func(stomp.Frame)) error {
	ctx, cancel := context.WithTimeout(ctx, b.config.Timeout)
	defer cancel()

	shown, end := context.WithCancel(context.Background())
	defer end()

	h["destination"], h["browser"] = "/queue/"+queue, "true"
	subscribe, forget := conn.Subscription(h, func(f stomp.Frame) {
		last := f.Header["browser"] == "end" && f.Header["message-id"] == "0"
		if !last {
			show(f)
		}
		if last || f.Damage != "" { // a wrong length may have swallowed the last frame
			end()
		}
	})
	defer forget()
	conn.Send(subscribe)

	select {
	case <-shown.Done():
		conn.Send(stomp.Frame{Command: "UNSUBSCRIBE", Header: stomp.Header{"id": h["id"]}})
		return nil
	case <-conn.Ended().Done():
		return context.Cause(conn.Ended())
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}
