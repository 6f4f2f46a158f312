// Package middleware makes the handlers of a Watermill router idempotent. [Idempotent] only deduplicates, and leaves
// retries and dead letters to your router; its Example is the place to start. The rest of this page is about [Stack], which
// adds both. App.NewRouter of package [github.com/sekali-mq/sekali/router/service] wires a Stack, the outbox relay and the
// purge for you.
//
// # Guarantee
//
// A message is acknowledged after its claim and its handler's writes have committed, or after the broker has confirmed
// its dead letter or delayed retry. Otherwise the message returns to its queue. Package [inbox] says what a claim
// guarantees.
//
// # Use without package service
//
//	stack, err := middleware.NewStack(box, publisher.ToQueues(), middleware.StackConfig{
//		Config: middleware.Config{Consumer: "shop.stock"}, Delayer: delayer,
//	})
//	...
//	router.AddConsumerHandler("stock", "orders", subscriber, handle).AddMiddleware(stack.Middleware)
//
// box is the inbox of a store, such as pginbox. The handler writes through the pool of [inbox.Inbox.DB], with
// msg.Context(). Each handler needs its own consumer name; with the subscriber of package rabbit, it defaults to the
// name of the queue. Without a [Delayer], a message that still fails after [StackConfig.InPlace] becomes a dead letter.
//
// [Stack.Batch] handles many messages in one transaction.
//
// On RabbitMQ, publisher.ToQueues() publishes the dead letters, and rabbit.NewDelayer needs the subscriber of package
// rabbit. [Trust] adapts other publishers. If Java producers send over AMQP 1.0, read the payload with rabbit.Body.
//
// To shut down, wait for the router, and then stop the outbox relay. Then close the subscriber, the publisher and the
// connection, and call [inbox.Inbox.Ended].
//
// # What happens to a message
//
//	the handler returns nil                     acknowledged after the commit
//	copy of a processed message                 acknowledged, and the handler is not called
//	same key, other content                     dead letter
//	no key                                      dead letter, unless ProcessUnclaimed is set
//	inbox.Permanent                             dead letter
//	error, panic, runtime.Goexit                retried, then a dead letter
//	deadlock, serialization failure             retried, which costs no attempt
//	another copy is running                     retried later
//	database unavailable, configuration error   the circuit breaker opens, and closes again by itself
//	shutdown                                    a running handler can commit; other messages are requeued
//
// The package links neither an SQL driver nor an AMQP client, and works with any Pub/Sub of Watermill. If that delivers
// one message at a time, as watermill-amqp does, a failing message delays the others for up to InPlace.
//
// # More features
//
//   - Events: open the outbox on the inbox's database, set [Config.Outbox], pass the outbox to AddHandler as the publisher,
//     and run its Relay. Disaster recovery needs that field, too. The router's publisher decorators are bypassed, so
//     decorate the relay's publisher.
//   - Keys: set [Config.Key], from [inbox.ParseKey].
//   - Batches: use [Stack.Batch] on the subscriber of package rabbit, with a Concurrency of rabbit.BatchPrefetch.
//   - Ordering: set [StackConfig.Order], from the By of order.Open, and call [Stack.StartOrder].
//   - Calls: pass the result of calls.Ledger.Inbox as the inbox.
//   - Traces: add the Middleware of package sekaliotel before the stack, or use its Batch. To continue a trace from outside
//     a handler, call msg.SetContext before you write to the outbox. If you publish directly, inject the header traceparent
//     yourself.
//   - Readiness: call Ready of the inbox, the outbox and the connection.
//
// # Beside Watermill's middleware
//
// Remove your retry, poison queue, recoverer, Deduplicator and InstantAck, and replace Timeout with inbox.Config.Deadline.
// To keep your own retries, put [Idempotent] inside them. Your middleware must derive its context from msg.Context(), and
// filter by returning [inbox.Skip] inside the stack. A handler's msg.Nack fails the attempt, as an error does.
//
// Middleware that you add before the stack runs around it, and so sees no errors. Each warning names the risk and the fix:
//
//	                                        around the stack   inside the stack
//	CorrelationID, Throttle, RandomFail,    works              works
//	RandomPanic
//	Recoverer, CircuitBreaker, Timeout      no effect          works
//	DelayOnError                            no effect          no effect: use inbox.RetryAfter
//	Retry                                   no effect          warning; repeated writes are rolled back; behind a
//	                                                           Timeout, the circuit breaker opens
//	PoisonQueue                             no effect          the circuit breaker opens
//	IgnoreErrors                            no effect          the circuit breaker opens
//	Duplicator                              works              the circuit breaker opens
//	Deduplicator                            warning; Sekali's  warning; a dropped retry becomes a dead letter
//	                                        subscriber requeues
//	                                        a dropped retry
//	InstantAck                              warning            no effect
//
// FanIn, Forwarder and Requeuer keep a message's key, but must publish to a broker, not to a GoChannel. The outbox
// schedules a delay.Message to the second, without a name. A replay through [Trust] goes to the topic, so its other readers
// get copies.
//
// # CQRS processors
//
// Add the stack with [Config.ConsumerIsHandler] before the processors, and give each command and event handler its own
// queue. Make the outbox the publisher of both buses and of a requestreply backend. Pass the buses the handler's context,
// or one from [inbox.Inbox.InTx].
//
// Leave AckCommandHandlingErrors and AckOnUnknownEvent off. They turn errors into success, so the claim commits, and no
// later copy runs. With a [Config.Fingerprint], two types that share a key can count as copies, so join the header "name"
// to the key.
//
// # Other brokers
//
// On Kafka or Redis Streams, create two private topics, such as "stock" for retries and redrives, and "stock.dlq". Set
// [Config.Queue] to "stock", and subscribe the handler to that topic as well as to the shared one. Make the outbox the
// [Delayer], and run its Relay in each instance. Relay and redrive through [Trust]. Wrap the publisher to return
// [inbox.Permanent] for a message that the broker never accepts, or the relay retries it forever.
//
// To leave watermill-sql topics, first add a handler for the new queue. Put one stack with Consumer and Queue around both
// handlers, so that they share their claims. Then switch the producers, and remove the old handler when its group has read
// the whole topic. The [guide] has the query for that.
//
// # From a service back to a Stack
//
//  1. Run "sekali inbox accept-queue" with the old queue, for each consumer.
//  2. Wait about 5 s, until the instances on package service log "the consumers were moved back". If you start the version
//     with the stack earlier, its outbox relay exits with an error.
//  3. Start the instances with the stack, and then stop the others. If the version with the stack has no relay, timers stay
//     unsent.
//  4. Run the commands again. They turn the service's retries, which a stack cannot read, into dead letters.
//  5. Redrive these letters. One that waited behind another message's retry needs --accept-unknown, and has lost its place
//     in the order.
//
// See the [guide].
//
// [guide]: https://github.com/sekali-mq/sekali/blob/main/docs/reference/watermill.md
package middleware
