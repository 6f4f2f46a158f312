// Package middleware makes the handlers of a Watermill router idempotent: a message takes effect once, no matter
// how often it is delivered. It also has retries and dead letters.
//
// # Guarantee
//
// A message is acknowledged after the commit of its claim and its handler's writes, or after
// the broker has confirmed its dead letter or delayed retry. Otherwise it returns to its
// queue. See package [inbox] for what a claim guarantees.
//
// [Stack] does all of that. [Idempotent] is only the claim, for routers that have their own retries
// and dead letters.
//
// # Smallest use
//
//	stack, err := middleware.NewStack(box, publisher.ToQueues(), middleware.StackConfig{
//		Config: middleware.Config{Consumer: "orders"},
//	})
//	...
//	router.AddConsumerHandler("stock", "orders", subscriber, handle).AddMiddleware(stack.Middleware)
//
// With the subscriber of package rabbit, the consumer has the name of the queue, and Consumer is
// not needed. In handle, write through the transaction that [inbox.Tx] returns for msg.Context().
//
// To handle many messages in one transaction, use [Stack.Batch].
//
// # What happens to a message
//
//	handler returned nil                      acknowledged after the commit
//	copy of a processed message               acknowledged, and the handler is not called
//	same key, other content                   dead letter
//	no key                                    dead letter, unless ProcessUnclaimed is set
//	inbox.Permanent                           dead letter
//	error, panic, runtime.Goexit              tried again, then a dead letter
//	undone by the database                    tried again, which is no attempt
//	another copy is running                   tried again later
//	database away, configuration error        the consumer pauses, and resumes by itself
//	shutdown                                  a running handler can commit; other messages return
//
// The package links neither an SQL driver nor an AMQP client, and works with every Pub/Sub of
// Watermill. If that delivers one message at a time (watermill-amqp), a failing message delays
// the others for up to InPlace.
//
// See the [guide].
//
// [guide]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/watermill.md
package middleware
