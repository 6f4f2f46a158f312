package rabbit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
)

// Topology declares queues and exchanges that are missing. Set it if the program owns its queues. Leave it nil if
// operators do.
//
// For a queue "orders", a service declares two durable quorum queues. Operators who declare them give them these arguments:
//
//	orders       x-dead-letter-exchange "", x-dead-letter-routing-key "orders.dlq", x-dead-letter-strategy "at-least-once",
//	             x-overflow "reject-publish"; with a Lane also x-single-active-consumer
//	orders.dlq   gets what the broker itself removes, by a TTL or a limit
//	both         x-delivery-limit -1, but omit that before RabbitMQ 4.0
//
// If "orders" exists already, the service also runs without the permissions for "orders.dlq". With NoDeclare, it collects
// that queue if it exists at the start, and the service may read it.
//
// Dead letters go through the default exchange, so no exchange or binding can be missing.
// Queues and exchanges that exist are never changed. If a queue has other arguments, that is logged once. What is
// deleted while a consumer runs is declared again within about 10 s, and so is its binding.
//
// With RabbitMQ 3.10 to 3.13, dead letters are safe only with the feature flag stream_queue:
// rabbitmqctl enable_feature_flag stream_queue. New clusters have it. See
// https://www.rabbitmq.com/docs/quorum-queues#dead-lettering.
type Topology struct {
	// QueueType is "quorum" or "classic". Classic queues have no delivery limit, and can lose
	// dead letters. Defaults to "quorum".
	QueueType string
	// DeliveryLimit of the queue. Negative means none, if the broker allows that. Classic queues have none. Defaults to
	// none in a service, which counts crashes itself, and to 20 elsewhere or with a DeadLetterQueue.
	DeliveryLimit int
	// DeadLetterQueue names the dead letter queue of a queue. Empty means none. Defaults to the queue's name and ".dlq".
	DeadLetterQueue func(queue string) string
	// RetrySteps are the delays of a service that has no Router.Stack.Delays. They also name the retry queues that an earlier
	// release may have left, so that "sekali status" counts them. Defaults to none: the default delays.
	RetrySteps []time.Duration

	hasTable bool // see besideTable
}

// DeadLetterQueue returns "<queue>.dlq".
func DeadLetterQueue(queue string) string { return queue + ".dlq" }

func (t *Topology) withDefaults() (*Topology, error) {
	if t == nil {
		return nil, nil
	}
	c := *t
	c.QueueType = cmp.Or(c.QueueType, "quorum")
	c.DeliveryLimit = cmp.Or(c.DeliveryLimit, 20)
	if c.DeadLetterQueue == nil {
		c.DeadLetterQueue = DeadLetterQueue
	}
	if c.QueueType != "quorum" && c.QueueType != "classic" {
		return nil, fmt.Errorf("Topology.QueueType is %q: must be quorum or classic", c.QueueType)
	}
	return &c, nil
}

// queue is one queue to be declared.
type queue struct {
	name string
	args amqp.Table
}

func (t *Topology) queues(name string, server int) []queue {
	quorum := t.QueueType == "quorum"
	main := amqp.Table{"x-queue-type": t.QueueType}
	qs := []queue{{name, main}}
	if quorum {
		limit(main, t.DeliveryLimit, server)
	}
	if dlq := t.DeadLetterQueue(name); dlq != "" {
		deadLetter(main, dlq, quorum)
		args := amqp.Table{"x-queue-type": t.QueueType}
		if quorum {
			limit(args, -1, server)
		}
		qs = append(qs, queue{dlq, args})
	}
	return qs
}

// letterQueues names the dead letter queue of a queue, if it has one.
func (t *Topology) letterQueues(name string) (names []string) {
	for _, q := range t.queues(name, 0)[1:] {
		names = append(names, q.name)
	}
	return names
}

// limit sets a delivery limit. Brokers before 4.0 have none by default. They accept -1, and
// then drop a message at its first return.
func limit(args amqp.Table, n int, server int) {
	switch {
	case n >= 0:
		args["x-delivery-limit"] = int64(n)
	case server >= 4:
		args["x-delivery-limit"] = int64(-1)
	}
}

func deadLetter(args amqp.Table, to string, quorum bool) {
	args["x-dead-letter-exchange"] = ""
	args["x-dead-letter-routing-key"] = to
	if quorum {
		args["x-dead-letter-strategy"] = "at-least-once"
		args["x-overflow"] = "reject-publish" // at-least-once needs it
	}
}

// declareTarget declares what a publisher needs for a topic: its exchange, or else its queue.
func (t *Topology) declareTarget(ctx context.Context, l *link, topics Topics, topic string) error {
	if topics.Exchange(topic) == "" {
		return t.declare(ctx, l, topics, topic)
	}
	kind, err := l.declareExchange(ctx, topics, topics.Exchange(topic))
	if err == nil {
		_, err = l.owner.adapt(topics, topic, kind, "", false)
	}

	return err
}

// declare declares the queue of a subscription with its exchanges and bindings, all durable. It removes no binding.
func (t *Topology) declare(ctx context.Context, l *link, topics Topics, topic string) error {
	name, err := topics.queue(topic)
	if err != nil {
		return err
	}
	bindings, err := l.declareExchanges(ctx, topics, topic)
	if err != nil {
		return err
	}
	if err := l.checkUnescaped(ctx, topic, name); err != nil {
		return err
	}
	if err := t.declareQueues(ctx, l, name); err != nil {
		return err
	}

	return l.bind(ctx, name, bindings)
}

// declareQueues declares a queue with its dead letter queue.
func (t *Topology) declareQueues(ctx context.Context, l *link, name string) error {
	var server int
	if err := l.onChannel(ctx, func(conn *amqp.Connection, _ *amqp.Channel) error {
		server = majorOf(conn.Properties["version"])
		return nil
	}); err != nil {
		return fmt.Errorf("declare queue %q: %w", name, err)
	}
	all := t.queues(name, server)
	for _, q := range all {
		if err := checkName("queue", q.name); err != nil {
			return err
		}
	}
	if t.hasTable {
		addServiceArguments(all[0].args, l.owner.hasLanes(name))
	}
	// The targets of dead letters come first.
	for _, q := range slices.Backward(all) {
		err := l.declaring(ctx, func(_ *amqp.Connection, ch *amqp.Channel) error {
			_, err := ch.QueueDeclare(q.name, true, false, false, false, q.args)
			return err
		})
		l.owner.noteType(q, err)
		if isCode(err, amqp.PreconditionFailed) { // the queue has other arguments, or the broker will not create it
			switch _, found := l.declared(ctx, q.name); {
			case found == nil:
				l.differs(ctx, q, server, err)
				continue
			case errors.Is(found, ErrNoQueue):
				err = fmt.Errorf("%w: if a limit is reached, raise the broker's max-queues limit, or delete queues", err)
			default:
				err = found
			}
		}
		isTolerated := t.hasTable && l.doesWithout(ctx, q.name, name, err)
		if err != nil && !isTolerated {
			return fmt.Errorf("declare queue %q: %w", q.name, explainDenied(err))
		}
	}
	return nil
}

// explainDenied adds the fix to the error of a declaration that the user may not make.
func explainDenied(err error) error {
	if !isCode(err, amqp.AccessRefused) {
		return err
	}

	return fmt.Errorf("%w: grant that permission; or, if operators create the queues, set NoDeclare, "+
		"or outside of a service remove Topology", err)
}

// differs logs, once for each queue, that it exists with other arguments.
func (l *link) differs(ctx context.Context, q queue, server int, err error) {
	c := l.owner
	if !c.differing.First(q.name) {
		return
	}

	if l.hasOwnForm(ctx, q, server) {
		return
	}
	if l.isPlain(ctx, q.name, server) {
		c.config.Logger.InfoContext(ctx, "the queue exists without arguments, and is used as it is: "+
			"sekali inbox check --management URL shows whether a policy lets it lose messages", "queue", q.name)
		return
	}

	_, argument, _ := strings.Cut(err.Error(), "inequivalent arg '") // RabbitMQ names the first one
	argument, _, _ = strings.Cut(argument, "'")
	c.config.Logger.WarnContext(ctx, "the queue exists with other arguments, and is used as it is: "+
		"sekali inbox check --management URL shows whether it can lose messages, and the policy that prevents it; "+
		"if it is as you want it, set NoDeclare from now on, or outside of a service remove Topology",
		"queue", q.name, "argument", cmp.Or(argument, err.Error()))
}

// isPlain reports whether an existing queue is durable, and has no argument that drops or dead-letters a message. From
// RabbitMQ 4 on, a quorum queue has a delivery limit by default. AMQP shows arguments only by comparing them.
func (l *link) isPlain(ctx context.Context, name string, server int) bool {
	plain := []amqp.Table{{"x-queue-type": "classic"}}
	if server < 4 {
		plain = append(plain, nil, amqp.Table{"x-queue-type": "quorum"})
	}

	return slices.ContainsFunc(plain, func(args amqp.Table) bool {
		return l.onChannel(ctx, func(_ *amqp.Connection, ch *amqp.Channel) error {
			_, err := ch.QueueDeclare(name, true, false, false, false, args)
			return err
		}) == nil
	})
}

// find looks for a queue to publish to. One that the user may not see is assumed to exist: publishing needs no
// permission on it, and fails if it is missing.
func (l *link) find(ctx context.Context, name string) error {
	_, err := l.declared(ctx, name)
	if errors.Is(err, errHidden) {
		l.owner.config.Logger.Info("cannot check that the queue exists, assuming it does", "queue", name, "err", err)
		return nil
	}
	return err
}

// FindQueue returns nil if the queue exists. If it does not, the error wraps ErrNoQueue.
func (c *Connection) FindQueue(ctx context.Context, name string) error {
	_, err := c.consume.declared(ctx, name)
	return err
}

func isCode(err error, code int) bool {
	ae, ok := errors.AsType[*amqp.Error](err)
	return ok && ae.Code == code
}
