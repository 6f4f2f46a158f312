// Package router runs a service that consumes from a broker, and whose messages take effect once. It puts together
// Watermill's router, a claim for each message, retries and dead letters. [New] runs on RabbitMQ, and [NewOn] on any
// broker.Broker.
//
// # Guarantee
//
// Every message of a handled queue takes effect once in the inbox's database. It is
// acknowledged after the commit. A message that cannot be handled becomes a dead letter,
// and is acknowledged after the broker has confirmed that. See package inbox for what
// exactly is guaranteed, and package middleware for when a message becomes a dead letter.
//
// # Smallest use
//
//	box, err := pginbox.Open(ctx, db, pginbox.Config{Config: inbox.Config{Service: "shop"}})
//	...
//	svc, err := router.New(url, box, router.Config{})
//	...
//	err = svc.Handle("orders.stock", handler)
//	...
//	err = svc.Run(ctx) // until ctx ends; handlers finish first
//
// A handler writes through the transaction that inbox.Tx(msg.Context()) returns. If it also returns messages, add it
// with [Router.HandleAndPublish]. If it calls another service, use [Router.HandleCall], and for many messages in one
// transaction [Router.HandleBatch].
//
// # What happens when
//
//	queue or dead letter queue missing     Run returns an error with its name, unless Topology declares them
//	retry queues missing                   delayed retry is off for that queue, which is logged
//	broker away                            an error at start; later it reconnects without limit
//	database away                          messages wait
//	fewer connections than handlers        Concurrency is lowered to the size of the pool, which is logged
//	name used by another queue or service  Run returns an error
//
// See the [guide].
//
// [guide]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/rabbitmq.md
package router
