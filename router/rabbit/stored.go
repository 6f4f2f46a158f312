package rabbit

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/core/message/inbound"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// tableUser implements port.TableUser.
type tableUser struct{ broker *transport }

// UseTable implements port.TableUser.
func (u tableUser) UseTable() []time.Duration {
	b := u.broker
	given := b.givenTopology
	if b.stored == nil {
		b.stored = &storedBroker{transport: b}
	}
	if given == nil {
		return nil
	}

	reduced, _ := given.besideTable().withDefaults() // NewBroker has validated it
	*b.publisher.config.Topology = *reduced          // in place, because all publishers of the transport share it
	if len(given.RetrySteps) == 0 {
		return nil
	}

	return given.RetrySteps
}

// besideTable returns t without retry queues. The dead letter queue stays, for what the broker removes by a TTL or a limit.
// By default a queue gets no delivery limit, because the count of crashes makes a poison message a dead letter.
func (t *Topology) besideTable() *Topology {
	own := *t
	own.RetrySteps = []time.Duration{}
	if own.DeadLetterQueue == nil && own.DeliveryLimit <= 0 {
		own.DeliveryLimit = -1
	}

	return &own
}

// storedBroker has the state and the optional interfaces that a transport gains when its retries and dead letters wait in
// the database, as those of a service do. The transport keeps the name of its virtual host, and so its claims and letters.
type storedBroker struct {
	*transport

	lanes   sync.Map // port.KeyLanes, by queue
	absent  sync.Map // the dead letter queues that the broker lacks or hides, as keys
	refused sync.Map // the dead letter queues that the broker has refused to declare, as keys
}

var (
	_ port.KeyLaner   = (*storedBroker)(nil)
	_ port.WireFormer = (*storedBroker)(nil)
)

// lacks reports whether a dead letter queue was found missing. b may be nil.
func (b *storedBroker) lacks(queue string) bool {
	if b == nil {
		return false
	}
	_, absent := b.absent.Load(queue)

	return absent
}

// SetKeyLanes implements port.KeyLaner.
func (b *storedBroker) SetKeyLanes(queue string, lanes port.KeyLanes) { b.lanes.Store(queue, lanes) }

func (b *storedBroker) lanesOf(queue string) (lanes port.KeyLanes, has bool) {
	found, _ := b.lanes.Load(queue)
	lanes, has = found.(port.KeyLanes)

	return lanes, has
}

func (b *storedBroker) hasLanes(queue string) bool {
	_, has := b.lanesOf(queue)
	return has
}

// InWireForm implements port.WireFormer.
func (b *storedBroker) InWireForm(queue string, msg *message.Message) (*message.Message, error) {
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

// addStoredArguments completes the arguments of a work queue.
func addStoredArguments(args amqp.Table, hasLanes bool) {
	args["x-overflow"] = "reject-publish" // otherwise a length limit, which a policy can add, drops the oldest messages
	if hasLanes {
		args[amqp.SingleActiveConsumerArg] = true // unlike a turn, it also holds when a node of the broker fails
	}
}

// doesWithout reports whether a work queue is used without the dead letter queue whose declaration has failed with err.
// A service with its dead letters in the database needs no permission beyond a work queue that exists already.
func (l *link) doesWithout(ctx context.Context, deadLetterQueue, workQueue string, err error) bool {
	stored := l.owner.stored
	isRefusal := isCode(err, amqp.AccessRefused) || isCode(err, amqp.PreconditionFailed)
	if stored == nil || deadLetterQueue == workQueue || !isRefusal {
		return false
	}
	if _, err := l.declared(ctx, workQueue); err != nil {
		return false
	}

	stored.refused.Store(deadLetterQueue, nil)
	return true
}

// isRefused reports whether the broker has refused to declare a dead letter queue. b may be nil.
func (b *storedBroker) isRefused(deadLetterQueue string) bool {
	if b == nil {
		return false
	}
	_, refused := b.refused.Load(deadLetterQueue)

	return refused
}

// isOptional reports whether a dead letter queue may be missing, because this service has not declared it.
func (b *storedBroker) isOptional(deadLetterQueue string) bool {
	t := b.publisher.config.Topology
	return t == nil || t.DeadLetterQueue("any") == "" || b.isRefused(deadLetterQueue)
}

// hasOwnForm reports whether Sekali has declared an existing queue, with or without retry queues or a Lane, or in a
// release that gave it no dead letter queue. A program can change between these without a warning.
func (l *link) hasOwnForm(ctx context.Context, q queue, server int) bool {
	kind, _ := q.args["x-queue-type"].(string)
	usual, _ := (&Topology{QueueType: kind}).withDefaults()
	topologies := []*Topology{
		{QueueType: kind, DeliveryLimit: -1, DeadLetterQueue: none},
		{QueueType: kind, DeliveryLimit: -1, DeadLetterQueue: DeadLetterQueue},
	}

	var forms []amqp.Table
	if l.owner.stored != nil {
		topologies = append(topologies, usual)
	}
	for _, t := range topologies {
		for _, hasLanes := range []bool{true, false} {
			args := t.queues(q.name, server)[0].args
			addStoredArguments(args, hasLanes)
			forms = append(forms, args)
		}
	}
	if l.owner.stored != nil {
		forms = append(forms, usual.queues(q.name, server)[0].args)
	}

	return slices.ContainsFunc(forms, func(args amqp.Table) bool { return l.redeclare(ctx, q.name, args) == nil })
}

// isAbsent reports whether the broker lacks a queue, or does not let this user read it.
func isAbsent(err error) bool {
	return errors.Is(err, ErrNoQueue) || isCode(err, amqp.AccessRefused)
}
