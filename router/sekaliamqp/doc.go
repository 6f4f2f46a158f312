// Package sekaliamqp has Sekali's publisher and subscriber for a Watermill application on RabbitMQ. It
// is for teams that keep their router or loop.
//
// Both take the application's amqp.Config of watermill-amqp v3:
//
//	publisher, err := sekaliamqp.NewPublisher(config, logger)   // was amqp.NewPublisher
//	subscriber, err := sekaliamqp.NewSubscriber(config, logger) // was amqp.NewSubscriber
//
// Exchanges, queues, messages, idempotency keys and fingerprints stay the same. So instances on either library can
// share a queue, and a deploy can be rolled back.
//
// # In a service
//
// On the router of service.App.NewRouter, the subscriber takes Concurrency and Lane from service.Config. It reports its
// backlog to sekali status, and a lost broker to App.Ready. Pauses and database outages do not use up the delivery limit
// of a quorum queue. A subscriber decorator must pass on the context of Subscribe, and should derive each message's
// context from the one that it had.
//
// On any other router, the subscriber delivers one message at a time. A nacked message returns to its queue after a
// backoff of 100 ms to 5 s. Close, or the end of Subscribe's context, cancels the context of a delivered message at once,
// and its ack still counts for 25 s. In a service, running handlers keep their contexts until CloseTimeout.
//
// The outbox sends many events before it waits for their confirms, unless a decorator is between it and the publisher.
//
// # Events without a queue
//
// watermill-amqp silently drops an event for which no queue is bound. Here, Publish.Mandatory declares that every topic
// of a publisher must have a reader:
//
//	sent                         with Publish.Mandatory          without it
//	through a service's outbox   waits for a queue, and is       the same, if the topic had a reader within three
//	                             then set aside for an operator  days; otherwise it is set aside without an alarm
//	through middleware.Trust or  fails                           fails
//	package router/pubsub
//	at once, as with AllowPool   fails                           is dropped, and a warning names the topic
//
// The limits are in https://github.com/sekali-mq/sekali/blob/main/docs/guides/outbox.md. A decorator in front of the
// publisher must pass on the context of each message, or the message counts as sent at once.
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
