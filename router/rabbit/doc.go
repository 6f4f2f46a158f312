// Package rabbit is the transport for RabbitMQ (AMQP 0-9-1), on github.com/rabbitmq/amqp091-go. Most programs pass an amqp://
// URL to Open of package [github.com/sekali-mq/sekali/router/service], and import this package only for [Topics] and
// [Topology].
//
// # Guarantee
//
// A delivery is acknowledged only when its handler is done with it, on the channel that brought it. If that channel has
// died, the broker redelivers the message. A publish without an error was confirmed, and at least one queue has the
// message, unless you allow unroutable ones. Redeliveries and repeated publishes can make copies, which an inbox skips.
//
// # Use on a Watermill router
//
// The package has a subscriber and a publisher for a Watermill router. They deduplicate nothing by themselves, so once below
// is the result of Attach of package [github.com/sekali-mq/sekali/middleware]:
//
//	conn, err := rabbit.NewConnection("amqp://user:password@localhost/", rabbit.ConnectionConfig{})
//	sub, err := rabbit.NewSubscriber(conn, rabbit.SubscriberConfig{Concurrency: 32})
//	pub, err := rabbit.NewPublisher(conn, rabbit.PublisherConfig{})
//	router.AddConsumerHandler("stock", "orders", sub, handle).AddMiddleware(once.Middleware)
//
// Nothing is declared on the broker without a [Topology]. At the end, close the router, then sub and pub, then conn.
//
// A [Publisher] also sends the events of an outbox relay. A loop on plain amqp091-go calls Inbox.Do, and needs no subscriber.
//
// # Failure modes
//
//	connection lost                   it reconnects without limit; running handlers finish, their messages are redelivered
//	queue deleted                     logged; it subscribes again, and declares the queue if there is a Topology
//	other queue or exchange deleted   declared again if there is a Topology; otherwise Ready names it
//	handler nacks                     the message is requeued after a growing delay
//	Close, context cancelled          no new messages; handlers can finish within CloseTimeout
//	headers that the client rejects   they are altered, and a service makes the message a dead letter; see below
//	publish: no queue bound           ErrUnroutable
//	publish: exchange missing         ErrNoExchange
//	publish: queue full               ErrRefused
//	publish: memory or disk alarm     waits for the Timeout, then ErrNotSent or ErrUnknown
//	publish: connection lost          ErrUnknown if the message was sent already; otherwise the next connection sends it
//	queue is a stream                 refused at start, because a stream cannot requeue a message
//
// [Subscriber] describes the prefetch, pauses and lanes. [DefaultMarshaler] describes headers and properties, including
// the headers of retries, dead letters and replies.
//
// # Memory and disk alarms
//
// When RabbitMQ is short of memory or disk, it blocks all publishers. Nothing is lost, and a service resumes by itself. Its
// consumers have a connection of their own, so they keep draining their queues, which helps to end the alarm. Events wait
// in the outbox. The log has one error for each blocked connection, and Ready fails after 12 s.
//
// Retries and dead letters wait in the database, so an alarm does not hold them up.
//
// # Login with a client certificate
//
// For auth_mechanism=external in the URL, or [ConnectionConfig.External], the broker needs the plugin
// rabbitmq_auth_mechanism_ssl, EXTERNAL in auth_mechanisms, and ssl_cert_login_from = common_name. Each node's certificate
// must be valid for its host in the URL.
//
// # Frozen nodes
//
// A freeze can crash that node's replica of a quorum queue. The queue then accepts nothing during the next freeze, but no
// message is lost. While a queue has no majority of replicas, only the instances that publish become unready.
//
// # Deleted queues, exchanges and bindings
//
// Consumers check and repair their topology every 8 s, so stop a service before you unbind its queue. The messages of a
// deleted queue are lost, and until the repair, the service also misses events that another service's queue takes. With
// NoDeclare, nothing is repaired. Ready then names a deleted queue or exchange, which takes 12 s for the consumer's own
// queue, but it does not notice a deleted binding.
//
// RabbitMQ 3 can stop delivering to the consumer of a queue that is deleted and at once declared again. Sekali's guard
// against that can cause two harmless lines in the broker's log. One is "invalid arg 'x-cancel-on-ha-failover'", for a quorum
// queue that Sekali has not declared. The other is the warning of 3.13 that global_qos is deprecated: keep it permitted,
// although Sekali does not use it on RabbitMQ 4. A loop of your own lacks this guard, so restart it after you replace its
// queue.
//
// # Unreadable headers
//
// RabbitMQ delivers some headers at which amqp091-go closes its connection. A [Connection] alters them before the client
// reads them, so the other messages go on:
//
//	a list or table of more than 8,192 values, or deeper than 32 levels   becomes a byte array with its AMQP encoding
//	more than 8,192 headers                                               the last ones are removed
//	headers that exceed frame_max, which is usually 128 KiB               the largest ones are removed
//
// The header sekali-altered says what was changed. A service makes such a message a dead letter, and a redrive
// runs it with the altered headers. If the header that names its lane was removed, that letter holds no lane. A 64-bit
// integer of the type 'L', which amqp091-go rejects too, is read as any other, and its message runs.
//
// A loop of your own reads from its own connection, which such a message still closes. Use a [Subscriber] for a queue
// whose producers may send one.
//
// # Priorities
//
// Set the metadata amqp-priority, in a service with Topic.Metadata or service.WithHeader. Prefetched messages are not
// reordered.
//
// Quorum queues ignore priorities before RabbitMQ 4.0. There, give urgent messages their own topic, or declare a classic
// queue with x-max-priority before the service first starts. From 4.0 to 4.2, quorum queues deliver two messages with a
// priority above 4 for each other message, and 4.3 has strict priorities.
//
// On 4.3, a message without a priority counts as 4. Sekali sends none, while Spring AMQP and kombu send 0, so their messages
// are overtaken. Where the order matters, call setPriority(null) in Spring, and pass priority=None to kombu.
//
// # Permissions
//
// The manual has the usual [permissions] of a service and of operators. These are the exceptions:
//
//   - From RabbitMQ 4.2.6 on, looking at a queue (a passive declaration) needs a permission on that queue. Services and the
//     CLI both do that. 4.2.6 and 4.3.0 accept only configure, and 4.2.7 and 4.3.1 accept any permission.
//   - If a service may not look at a dead letter queue, it assumes that the queue exists.
//   - Collecting from an old retry queue or an .unstorable queue, and "sekali reconcile --peek 10", need read on that queue.
//
// # Coming from watermill-amqp
//
// Use package sekaliamqp, which takes the configuration of watermill-amqp. If you keep watermill-amqp's subscriber, wrap its
// marshaler in [TextHeaders], because the broker and other producers add headers that are not strings.
//
// If typed handlers replace the router, your queues stay as they are, and these settings of service.Config take the place of
// watermill-amqp's:
//
//	NewDurableQueueConfig               Router.Topics: Queues()
//	NewDurablePubSubConfig, suffix s    PubSub(s); if s is empty or has a "_", let its Queue return the old name
//	NewDurableTopicConfig(url, ex, q)   TopicExchange(ex, ""); let its Queue return q
//	TLSConfig, AmqpConfig               Router.Connection.TLS, Router.Connection.External
//	Qos.PrefetchCount                   Concurrency and Router.Prefetch
//	Consume.Exclusive                   x-single-active-consumer on the queue
//
// Reconnect, ConfirmDelivery and Mandatory are always on. Non-durable queues, NoRequeueOnNack, Transactional and
// ChannelPoolSize have no equivalent.
//
// # Order after a move to the database
//
// A service moves returned messages to its database, where they keep the order of their lane or loop. That also holds when
// it takes over from a consumer with a larger prefetch. A loop on a queue with a single active consumer keeps its order across
// instances, too, and no instance runs a retry beside it, if the service has the configure permission.
//
// See the guides for [RabbitMQ], for [a Watermill router] and for [a plain AMQP loop].
//
// [permissions]: https://github.com/sekali-mq/sekali/blob/main/docs/reference/permissions.md
// [RabbitMQ]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/rabbitmq.md
// [a Watermill router]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/watermill.md
// [a plain AMQP loop]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/amqp.md
package rabbit
