// Package router runs Watermill handlers as idempotent consumers, with retries and dead letters. It is for teams that
// keep their router or loop. Most programs reach it through package [github.com/sekali-mq/sekali/router/service], which
// adds typed handlers, and also runs the collector of dead letters and the purge of old claims. Use it directly if your
// handlers take a *message.Message and you want to connect these parts yourself.
//
// # Guarantee
//
// The writes of a handler in the inbox's database happen once for each idempotency key, and the message is acknowledged
// after their commit. A message that cannot be handled becomes a dead letter, and is acknowledged after the broker has
// confirmed that letter. Package [inbox] has the exact guarantee, and package [middleware] says when a message becomes
// a dead letter.
//
// # Use without package service
//
//	box, err := pginbox.Open(ctx, db, pginbox.Config{Config: inbox.Config{Service: "shop"}})
//	...
//	svc, err := router.New(url, box, router.Config{Concurrency: 1, Topology: &rabbit.Topology{}}) // declares missing queues
//	...
//	err = svc.Handle("orders.stock", handler)
//	...
//	err = svc.Run(ctx) // until ctx ends; running handlers finish first
//
// [New] runs on RabbitMQ, and [NewOn] on any [broker.Broker]. The handler writes through the pool of [inbox.Inbox.DB],
// with msg.Context(). There are three more kinds of handler:
//
//   - [Router.HandleAndPublish] is for a handler that returns messages. It needs [Config.Outbox], whose relay Run
//     starts.
//   - [Router.HandleCall] is for a request to another service. It needs [Config.Calls], and the outbox for its answers.
//   - [Router.HandleBatch] is for many messages in one transaction.
//
// A Router leaves dead letters in their queues, and deletes no claims. Package [github.com/sekali-mq/sekali/dlq] does
// both.
//
// # Failure modes
//
//	queue or dead letter queue missing      Run returns an error that names it, unless Topology declares it
//	retry queues missing                    delayed retries are off for that queue, which is logged
//	broker unavailable                      an error at start; later, the router reconnects without limit
//	database unavailable                    messages wait
//	fewer connections than handlers         Concurrency is lowered to what the pool allows, which is logged
//	name used by another queue or service   Run returns an error
//
// See the guides for [Watermill] and [RabbitMQ].
//
// [Watermill]: https://github.com/sekali-mq/sekali/blob/main/docs/reference/watermill.md
// [RabbitMQ]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/rabbitmq.md
package router
