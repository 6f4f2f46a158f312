package rabbit

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"strings"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/settle"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// Depth says how many messages a broker has for one queue. Its fields are:
//
//	Waiting           int            // in the queue, without those that are being handled
//	Retrying          int            // in its retry queues
//	RetriesUnknown    bool           // Retrying says nothing: only RabbitMQ has retry queues that can be counted
//	RetryQueues       []string       // the retry queues that have messages
//	Dead              int            // in the dead letter queue, and so not in the table of package dlq
//	DeadLetterQueue   string         // its name
//	NoDeadLetterQueue bool           // there is no queue of that name
//	DeadIn            map[string]int // Dead by dead letter queue; set by package dlq
//	UnstorableIn      map[string]int // dead letters that the database refused, by queue; set by package dlq
//	Consumers         int            // that are connected to the queue
//	Missing           bool           // there is no such queue
//	Scheduled         int            // not due yet, and no part of Waiting
//	Stranded          int            // the part of Waiting on nodes of the broker that have no consumer
type Depth = letter.Depth

// VirtualHost that the connection uses.
func (c *Connection) VirtualHost() string { return c.vhost }

// Depth counts the messages in a queue, in its dead letter queue, and in the retry queues that an earlier release may have
// left. It knows only their default names; the Status of package dlq adds the others.
func (c *Connection) Depth(ctx context.Context, queue string) (d Depth, err error) {
	d.DeadLetterQueue = DeadLetterQueue(queue)
	count := func(name string) (n broker.Count) {
		if err == nil {
			n, err = c.count(ctx, name)
		}
		return n
	}

	own, dead := count(queue), count(d.DeadLetterQueue)
	d.Waiting, d.Consumers, d.Missing = own.Waiting, own.Consumers, own.Missing
	d.Dead, d.NoDeadLetterQueue = dead.Waiting, dead.Missing
	for _, step := range settle.DefaultDelays() {
		if n := count(wire.RetryQueue(queue, step)).Waiting; n > 0 {
			d.Retrying, d.RetryQueues = d.Retrying+n, append(d.RetryQueues, wire.RetryQueue(queue, step))
		}
	}
	return d, err
}

// Count counts the messages in one queue. It implements broker.Counter.
func (c *Connection) Count(ctx context.Context, queue string) (broker.Count, error) {
	n, err := c.count(ctx, queue)
	if errors.Is(err, errHidden) && strings.HasSuffix(queue, wire.Unstorable) { // this queue is optional
		return n, nil
	}
	return n, err
}

func (c *Connection) count(ctx context.Context, queue string) (broker.Count, error) {
	q, err := c.consume.declaredOn(ctx, queue, c.consume.onIdleChannel)
	if errors.Is(err, ErrNoQueue) {
		return broker.Count{Missing: true}, nil
	}
	return broker.Count{Waiting: q.Messages, Consumers: q.Consumers}, err
}

// errHidden means that the broker does not say whether a queue exists.
var errHidden error = hiddenError{}

type hiddenError struct{}

func (hiddenError) Error() string {
	return "RabbitMQ 4.3 and later show a queue only to users with a permission on it: " +
		"add it to the write pattern with rabbitmqctl set_permissions, or on 4.2.6 and 4.3.0 to the configure pattern"
}

// Is lets package dlq, which knows no transport, recognise the refusal.
func (hiddenError) Is(target error) bool { return target == fs.ErrPermission }

// nodeIsDown reports whether a 404 is about a queue that exists. Only the text tells, and the broker cuts off its end.
// An unknown text counts as an outage, because a missing queue counts as empty.
func nodeIsDown(err error) bool {
	e, ok := errors.AsType[*amqp.Error](err)
	return ok && e.Code == amqp.NotFound && !strings.HasPrefix(e.Reason, "NOT_FOUND - no ")
}

// declared returns a queue that exists.
func (l *link) declared(ctx context.Context, name string) (amqp.Queue, error) {
	return l.declaredOn(ctx, name, l.declaring)
}

type channelFunc = func(conn *amqp.Connection, ch *amqp.Channel) error

// idleChannels is how many channels stay open between counts.
const idleChannels = 16

// onIdleChannel is onChannel for calls that leave no state on the channel. It saves two of three round trips.
func (l *link) onIdleChannel(ctx context.Context, f channelFunc) error {
	conn, err := l.get(ctx)
	if err != nil {
		return err
	}

	return bounded(ctx, func() (err error) {
		var ch *amqp.Channel
		for err == nil && (ch == nil || ch.IsClosed()) {
			select {
			case ch = <-l.idle:
			default:
				ch, err = conn.Channel()
			}
		}
		if err != nil {
			return err
		}

		if err = f(conn, ch); err == nil {
			select {
			case l.idle <- ch:
				return nil
			default:
			}
		}
		_ = ch.Close()

		return err
	}, nil)
}

func (l *link) declaredOn(ctx context.Context, name string, on func(context.Context, channelFunc) error) (amqp.Queue, error) {
	var q amqp.Queue // read only after a success: if ctx ends first, the call still writes it
	err := on(ctx, func(_ *amqp.Connection, ch *amqp.Channel) (err error) {
		q, err = ch.QueueDeclarePassive(name, true, false, false, false, nil)
		if isCode(err, amqp.AccessRefused) {
			return fmt.Errorf("%w (%w)", errHidden, err)
		}
		return err
	})
	switch {
	case nodeIsDown(err):
		return amqp.Queue{}, fmt.Errorf("queue %q: %w (%s)", name, errUnavailable, err.Error())
	case isCode(err, amqp.NotFound):
		return amqp.Queue{}, fmt.Errorf("queue %q at %s: %w", name, l.owner.addr, ErrNoQueue)
	case err != nil:
		return amqp.Queue{}, fmt.Errorf("look for queue %q: %w", name, err)
	}
	return q, nil
}
