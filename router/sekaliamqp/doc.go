// Package sekaliamqp replaces the publisher and subscriber of watermill-amqp. Use it when you convert a Watermill
// application on RabbitMQ: it adds concurrency, lanes, pipelined confirms and a counted backlog.
//
// Both take the application's amqp.Config of watermill-amqp v3:
//
//	publisher, err := sekaliamqp.NewPublisher(config, logger)   // was amqp.NewPublisher
//	subscriber, err := sekaliamqp.NewSubscriber(config, logger) // was amqp.NewSubscriber
//
// Exchanges, queues, messages, idempotency keys and fingerprints stay the same. So instances on either library can
// share a queue, and a deploy can be rolled back.
//
// Two AMQP properties count even if the marshaler does not read them. Messages with one key and different types conflict.
// And if the key rule finds no key in a message without a UUID, its source message-id is the property of that name.
//
// # In a service
//
// With middleware.Attach, the subscriber takes Concurrency and Lane from service.Config. It reports its
// backlog to sekali status, and a lost broker to App.Ready. Pauses and database outages do not use up the delivery limit
// of a quorum queue. A subscriber decorator must pass on the context of Subscribe, and should derive each message's
// context from the one that it had.
//
// A handler can also have Options.Lane, in service.Config.Handlers. One instance at a time then reads its queue, so the
// order holds with several instances.
//
// A message that the marshaler cannot read becomes a dead letter with the raw delivery. Its redrive asks the marshaler
// again, and then publishes the delivery to the end of its queue, behind later messages of its lane. That needs the write
// permission on the default exchange.
//
// Each publisher and subscriber has its own connection. If the broker limits connections, give several handlers one
// subscriber.
//
// On any other router, the subscriber delivers one message at a time. A nacked message returns to its queue after a
// backoff of 100 ms to 5 s. Close, or the end of Subscribe's context, cancels the context of a delivered message at once,
// and its ack still counts for 25 s. In a service, running handlers keep their contexts until CloseTimeout.
//
// The outbox sends many events before it waits for their confirms, unless a decorator is between it and the publisher.
//
// # Events without a queue
//
// watermill-amqp silently drops an event for which no queue is bound. Here, every message is mandatory. In a service, such
// an event waits in the outbox until a queue takes it. A direct Publish returns an error that wraps
// rabbit.ErrUnroutable.
//
// Name the topics that may lack a reader in Outbox.OptionalTopics of service.Config. Their events are dropped if no queue
// takes them, also when App.Publisher sends them at once. That includes a topic on a headers exchange, if some of its events
// rightly match no queue. See https://github.com/sekali-mq/sekali/blob/main/docs/guides/outbox.md.
//
// # If you keep watermill-amqp
//
// A service also runs on watermill-amqp. It then handles one message of a handler at a time, waits one round trip for each
// event's confirm, and cannot count the backlog. A lost broker shows in "sekali status", but does not make the instance
// unready. Its publisher drops an event that no queue takes, so the start demands service.LossUnrouted in Config.AllowLoss.
// Also change three settings:
//
//	config.Marshaler = rabbit.TextHeaders(config.Marshaler)
//	config.Publish.ConfirmDelivery = true
//	config.Publish.ChannelPoolSize = 64
//
// Its publisher loses a pooled channel if the connection breaks while it reopens the channel. Once all channels are gone,
// events wait and Ready fails until you restart the instance.
//
// On RabbitMQ 4, a quorum queue by default drops a message at its 21st return, and watermill-amqp can reach that limit in
// two ways. First, it nacks a message in a loop if its marshaler fails, and Sekali never sees that message. Both stock
// marshalers fail on the header x-delivery-count, which each redelivery has, and rabbit.TextHeaders prevents that. Let a
// marshaler of your own leave other errors to the handler, where they make a dead letter.
//
// Second, watermill-amqp prefetches while its consumer is paused, and each stop returns those messages once or twice. So
// about ten restarts during a pause can drop them. A start during a database outage returns none, because service.Open
// fails first. Give the queue a dead letter exchange, or raise its limit:
//
//	rabbitmqctl set_policy orders '^orders$' '{"delivery-limit": 10000}' --apply-to quorum_queues
//
// Only one policy applies to a queue, so add the key to an existing policy if you have one. The start cannot see policies,
// so also add service.LossAtDeliveryLimit to Config.AllowLoss. The service still stops a message that crashes it.
//
// # Configuration
//
// Fields that are not listed work as in watermill-amqp.
//
//	Connection                 Required, also in place of a shared ConnectionWrapper. Each publisher and subscriber
//	                           has a TCP connection of its own. A subscriber opens a second one if it must republish.
//	Connection.Reconnect       Only the two intervals apply. They default to 100 ms and 5 s.
//	Connection.AmqpConfig      Recovery is ignored, because this package reconnects. TLSConfig applies beside it.
//	Marshaler                  Wrapped in rabbit.TextHeaders. In a service, a message that it cannot read becomes a
//	                           dead letter, and a redrive puts it at the end of its queue. A network error or
//	                           inbox.RetryAfter is retried first. On another router, the message returns to its queue.
//	NoWait, in each place      Ignored, so that the broker's refusal is reported.
//	Publish.ConfirmDelivery    Always on.
//	Publish.Mandatory          Always on.
//	Publish.Transactional      Replaced by confirms. To send all messages or none, use the outbox.
//	Publish.ChannelPoolSize    Ignored: one channel carries up to 256 unconfirmed messages.
//	Publish.Immediate          Refused, as RabbitMQ does.
//	Consume.NoRequeueOnNack    Refused: a shutdown would drop messages.
//	Consume.Consumer           Begins the consumer tag.
//	Consume.Exclusive          While the queue has another consumer, the subscriber stands by, and asks at least once
//	                           a second. Its service starts and is ready. Quorum queues ignore the flag.
//	Consume.NoLocal            Ignored, as RabbitMQ does.
//	Consume.Qos                Only PrefetchCount applies, and 0 means 20. With a Concurrency above 1, it is at least
//	                           four times that. Router.Prefetch of the service replaces it. Watermill's presets set 1:
//	                           each message then waits for the broker, which can cost a fast handler a third of its
//	                           rate. Set 20, unless a requeued message must keep its place or jobs are slow.
//
// Subscribe refuses a stream, and a queue without a name.
package sekaliamqp

// The service passes its settings to the subscriber in the context of Subscribe, because nothing else gets past an
// application's decorators. Each publisher and subscriber has its own connection, because RabbitMQ answers some mistakes
// by closing the whole connection.
//
// Watermill's marshalers read no AMQP property. The type and the message ID are therefore added to the metadata behind the
// application's decorators, under names that no existing key rule or fingerprint reads.
//
// A delivery that the marshaler cannot read becomes a dead letter. Its redrive returns the raw delivery to the queue,
// because only there does it pass the marshaler and the subscriber's decorators again.
