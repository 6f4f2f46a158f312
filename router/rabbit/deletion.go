package rabbit

import (
	"maps"
	"strings"

	amqp "github.com/rabbitmq/amqp091-go"
)

// deletionGuard makes the broker cancel a consumer whose queue is deleted.
//
// RabbitMQ 3 takes a deletion for a failover, and first tries to subscribe the consumer again. That succeeds if the
// queue was declared again meanwhile. But the channel then forgets the queue, and drops every delivery: messages stay
// unacknowledged until it closes, and AMQP shows nothing wrong. See handle_consuming_queue_down_or_eol in
// rabbit_channel.erl. Each type of queue needs its own guard.
type deletionGuard int

const (
	// noGuard is for RabbitMQ 4, which always cancels.
	noGuard deletionGuard = iota
	// classicGuard asks for the cancel with an argument, which other types of queues refuse.
	classicGuard
	// quorumGuard sets a global prefetch once the consumer runs. A quorum queue ignores it for that consumer, but
	// refuses new ones, and so the broker's own attempt. The prefetch of our next consumer lifts it.
	quorumGuard
)

const cancelOnFailover = "x-cancel-on-ha-failover"

// firstGuard returns the guard to try first. AMQP does not tell the type of a queue, and the broker logs a refusal as
// an error, so it relies on what this connection has declared.
func (c *Connection) firstGuard(conn *amqp.Connection, queue string) deletionGuard {
	if conn.Properties["product"] != "RabbitMQ" || majorOf(conn.Properties["version"]) != 3 {
		return noGuard
	}
	if _, known := c.quorumQueues.Load(queue); known {
		return quorumGuard
	}
	return classicGuard
}

// noteType records for firstGuard and readDeclaration what a declaration has proved about a queue.
func (c *Connection) noteType(q queue, declared error) {
	if declared == nil && q.args["x-queue-type"] == "quorum" {
		c.quorumQueues.Store(q.name, q.args)
	} else {
		c.quorumQueues.Delete(q.name)
	}
}

// refusedBy reports whether err says that the queue needs quorumGuard.
func (g deletionGuard) refusedBy(err error) bool {
	return g == classicGuard && isCode(err, amqp.PreconditionFailed) && strings.Contains(err.Error(), cancelOnFailover)
}

// consume starts a guarded consumer, and calls accepted when the broker has confirmed it. The user's arguments win
// over the guard's.
func (g deletionGuard) consume(
	ch *amqp.Channel, queue, tag string, prefetch int, exclusive bool, own amqp.Table, accepted func(),
) (<-chan amqp.Delivery, error) {
	args := amqp.Table{}
	if g == classicGuard {
		args[cancelOnFailover] = true
	}
	maps.Copy(args, own)

	deliveries, err := ch.Consume(queue, tag, false, exclusive, false, false, args)
	if err != nil {
		return nil, err
	}

	accepted()
	if g == quorumGuard {
		err = ch.Qos(prefetch, 0, true)
	}
	return deliveries, err
}
