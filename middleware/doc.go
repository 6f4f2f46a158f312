// Package middleware makes the handlers of a Watermill router idempotent, and adds retries and dead letters. It is for
// teams that keep their router or loop. Most programs reach it through package
// [github.com/sekali-mq/sekali/router/service], whose App.NewRouter also runs the handlers of a Watermill application.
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
// [Stack.Batch] handles many messages in one transaction. [Idempotent] only deduplicates, for routers that have their
// own retries and dead letters.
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
// See the [guide].
//
// [guide]: https://github.com/sekali-mq/sekali/blob/main/docs/reference/watermill.md
package middleware
