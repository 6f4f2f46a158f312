package rabbit

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// A service keeps its retries and dead letters in a table of its database, see package tablequeue. This file has what the
// transport does for that table. The transport keeps the name of its virtual host, and so its claims and letters.

// besideTable returns t with the defaults of a service. t may be nil. The dead letter queue stays, for what the broker removes by
// a TTL or a limit. By default a queue gets no delivery limit, because the count of crashes makes a poison message a dead letter.
func (t *Topology) besideTable() *Topology {
	if t == nil {
		return nil
	}

	own := *t
	own.hasTable = true
	if own.DeadLetterQueue == nil && own.DeliveryLimit <= 0 {
		own.DeliveryLimit = -1
	}

	return &own
}

// queueSet is a set of queue names. It is safe for concurrent use, and the zero value is empty.
type queueSet struct{ names sync.Map }

func (s *queueSet) add(queue string) { s.names.Store(queue, nil) }

func (s *queueSet) has(queue string) bool {
	_, found := s.names.Load(queue)
	return found
}

// SetKeyLanes implements port.KeyLaner.
func (b *transport) SetKeyLanes(queue string, lanes port.KeyLanes) { b.lanes.Store(queue, lanes) }

// HasSoleReader implements port.SoleReaderFinder.
func (b *transport) HasSoleReader(queue string) bool { return b.soleReaders.HasSoleReader(queue) }

func (c *Connection) lanesOf(queue string) (lanes port.KeyLanes, has bool) {
	found, _ := c.lanes.Load(queue)
	lanes, has = found.(port.KeyLanes)

	return lanes, has
}

func (c *Connection) hasLanes(queue string) bool {
	_, has := c.lanesOf(queue)
	return has
}

// InWireForm implements port.WireFormer.
func (b *transport) InWireForm(queue string, msg *message.Message) (*message.Message, error) {
	out, err := b.publisher.ToQueues().marshalLetter(queue, true, msg)
	if err != nil {
		return nil, broker.Refused.Errorf("store a message for queue %q: %w", queue, err)
	}

	p := out.Publishing
	d := amqp.Delivery{
		RoutingKey: queue, Headers: p.Headers, Body: p.Body, ContentType: p.ContentType, ContentEncoding: p.ContentEncoding,
		DeliveryMode: p.DeliveryMode, Priority: p.Priority, CorrelationId: p.CorrelationId, ReplyTo: p.ReplyTo,
		MessageId: p.MessageId, Timestamp: p.Timestamp, Type: p.Type, AppId: p.AppId,
	}
	received := delivered(context.Background(), b.vhost, queue, &d)
	restore(&d, &received)

	formed, err := DefaultMarshaler{}.Unmarshal(d)
	formed.SetContext(inbound.WithAMQP(msg.Context(), &received))

	return formed, err
}

// addServiceArguments completes the arguments of a service's work queue.
func addServiceArguments(args amqp.Table, hasLanes bool) {
	args["x-overflow"] = "reject-publish" // otherwise a length limit, which a policy can add, drops the oldest messages
	if hasLanes {
		args[amqp.SingleActiveConsumerArg] = true // unlike a turn, it also holds when a node of the broker fails
	}
}

// doesWithout reports whether a work queue is used without the dead letter queue whose declaration has failed with err.
// A service needs no permission beyond a work queue that exists already.
func (l *link) doesWithout(ctx context.Context, deadLetterQueue, workQueue string, err error) bool {
	isRefusal := isCode(err, amqp.AccessRefused) || isCode(err, amqp.PreconditionFailed)
	if deadLetterQueue == workQueue || !isRefusal {
		return false
	}
	if _, err := l.declared(ctx, workQueue); err != nil {
		return false
	}

	l.owner.refusedQueues.add(deadLetterQueue)
	return true
}

// isOptional reports whether a dead letter queue may be missing, because the transport has not declared it.
func (b *transport) isOptional(deadLetterQueue string) bool {
	t := b.publisher.config.Topology
	return t == nil || t.DeadLetterQueue("any") == "" || b.refusedQueues.has(deadLetterQueue)
}

// hasOwnForm reports whether Sekali has declared an existing queue: in a service, with or without a Lane, outside of a
// service, or in a release that gave it no dead letter queue. A program can change between these without a warning.
func (l *link) hasOwnForm(ctx context.Context, q queue, server int) bool {
	kind, _ := q.args["x-queue-type"].(string)
	limited, _ := (&Topology{QueueType: kind}).withDefaults()
	topologies := []*Topology{
		{QueueType: kind, DeliveryLimit: -1, DeadLetterQueue: none},
		{QueueType: kind, DeliveryLimit: -1, DeadLetterQueue: DeadLetterQueue},
		limited,
	}

	var forms []amqp.Table
	for _, t := range topologies {
		for _, hasLanes := range []bool{true, false} {
			args := t.queues(q.name, server)[0].args
			addServiceArguments(args, hasLanes)
			forms = append(forms, args)
		}
	}
	forms = append(forms, limited.queues(q.name, server)[0].args)

	return slices.ContainsFunc(forms, func(args amqp.Table) bool { return l.redeclare(ctx, q.name, args) == nil })
}

// isAbsent reports whether the broker lacks a queue, or does not let this user read it.
func isAbsent(err error) bool {
	return errors.Is(err, ErrNoQueue) || isCode(err, amqp.AccessRefused)
}

// absentError says that the broker lacks a dead letter queue that need not exist. It is errors.ErrUnsupported, so a service
// reads only its table.
type absentError struct{ error }

func (e absentError) Unwrap() []error { return []error{e.error, errors.ErrUnsupported} }
