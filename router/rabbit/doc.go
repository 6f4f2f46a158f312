// Package rabbit connects Watermill to RabbitMQ (AMQP 0-9-1) without losing messages. It uses
// github.com/rabbitmq/amqp091-go. Package router uses it for a whole service. [Handle] makes your own consume loop
// idempotent, without Watermill.
//
// # Guarantee
//
// A delivery is acknowledged only when its handler is done with it, on the channel that
// brought it. If that channel has died, the broker delivers the message again. A publish
// without an error is confirmed, and at least one queue has the message. Both can make copies,
// which an inbox skips.
//
// # Smallest use
//
//	conn, err := rabbit.NewConnection("amqp://user:password@localhost/", rabbit.ConnectionConfig{})
//	sub, err := rabbit.NewSubscriber(conn, rabbit.SubscriberConfig{Concurrency: 32})
//	pub, err := rabbit.NewPublisher(conn, rabbit.PublisherConfig{})
//	router.AddConsumerHandler("stock", "orders", sub, handle)
//
// Nothing is declared on the broker without a [Topology]. At the end, close the router, then sub
// and pub, then conn.
//
// # What happens when
//
//	connection lost                 it reconnects without limit; running handlers finish, and their messages come again
//	queue deleted                   logged; it tries again, and declares the queue if there is a Topology
//	other queue or exchange deleted declared again if there is a Topology; otherwise Ready names it
//	handler nacks                   the message returns to its queue after a wait that grows
//	Close, context cancelled        no new messages; handlers can finish within CloseTimeout
//	message cannot be read at all   the client closes the connection; the log names the cause
//	publish: no queue bound         ErrUnroutable
//	publish: exchange missing       ErrNoExchange
//	publish: queue full             ErrRefused
//	publish: memory or disk alarm   waits for the Timeout, then ErrNotSent or ErrUnknown
//	publish: connection lost        ErrUnknown if the message was sent already; otherwise the next connection sends it
//	alarm, and a message fails      it waits unacknowledged for its retry or dead letter; the others go on
//	queue is a stream               refused at start, because a stream cannot take a message back
//
// See the guides for [Watermill and topologies], and for [a plain AMQP service].
//
// [Watermill and topologies]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/rabbitmq.md
// [a plain AMQP service]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/amqp.md
package rabbit
