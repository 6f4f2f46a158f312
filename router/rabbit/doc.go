// Package rabbit is the transport for RabbitMQ (AMQP 0-9-1), on github.com/rabbitmq/amqp091-go. It is for teams that
// keep their router or loop. Most programs reach it through package [github.com/sekali-mq/sekali/router/service], by
// passing an amqp:// URL to service.Open, and import it only for [Topics] and [Topology].
//
// # Guarantee
//
// A delivery is acknowledged only when its handler is done with it, on the channel that brought it. If that channel has
// died, the broker redelivers the message. A publish without an error was confirmed, and at least one queue has the
// message, unless you allow unroutable ones. Redeliveries and repeated publishes can make copies, which an inbox skips.
//
// # Use without package service
//
// The package has a subscriber and a publisher for a Watermill router. They deduplicate nothing by themselves, so add
// the stack of package [github.com/sekali-mq/sekali/middleware]:
//
//	conn, err := rabbit.NewConnection("amqp://user:password@localhost/", rabbit.ConnectionConfig{})
//	sub, err := rabbit.NewSubscriber(conn, rabbit.SubscriberConfig{Concurrency: 32})
//	pub, err := rabbit.NewPublisher(conn, rabbit.PublisherConfig{})
//	router.AddConsumerHandler("stock", "orders", sub, handle).AddMiddleware(stack.Middleware)
//
// Nothing is declared on the broker without a [Topology]. At the end, close the router, then sub and pub, then conn.
//
// [Handle] and [HandleBatch] make a consumer on plain amqp091-go idempotent, without a router.
//
// # Failure modes
//
//	connection lost                   it reconnects without limit; running handlers finish, their messages are redelivered
//	queue deleted                     logged; it subscribes again, and declares the queue if there is a Topology
//	other queue or exchange deleted   declared again if there is a Topology; otherwise Ready names it
//	handler nacks                     the message is requeued after a growing delay
//	Close, context cancelled          no new messages; handlers can finish within CloseTimeout
//	message cannot be read at all     the client closes the connection; the log names the cause
//	publish: no queue bound           ErrUnroutable
//	publish: exchange missing         ErrNoExchange
//	publish: queue full               ErrRefused
//	publish: memory or disk alarm     waits for the Timeout, then ErrNotSent or ErrUnknown
//	publish: connection lost          ErrUnknown if the message was sent already; otherwise the next connection sends it
//	a message fails during an alarm   it waits unacknowledged for its retry or dead letter; the others go on
//	queue is a stream                 refused at start, because a stream cannot requeue a message
//
// See the guides for [RabbitMQ], for [a Watermill router] and for [a plain AMQP loop].
//
// [RabbitMQ]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/rabbitmq.md
// [a Watermill router]: https://github.com/sekali-mq/sekali/blob/main/docs/reference/watermill.md
// [a plain AMQP loop]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/amqp.md
package rabbit
