// Package router runs Watermill handlers as idempotent consumers, with retries and dead letters. Use it directly if your
// handlers take a *message.Message, and you want to run the collector of dead letters and the purge of old claims yourself.
// Most programs use package [github.com/sekali-mq/sekali/router/service] instead, which runs both, and adds typed handlers.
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
//	svc, err := router.New(url, box, router.Config{Topology: &rabbit.Topology{}}) // declares missing queues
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
// [Router.Configure] sets the key rule or the ordering of one handler, and [Router.Ready] reports readiness. Add tracing
// middleware and CQRS processors to [Router.Watermill], and give the processors subscribers from [Router.Subscriber].
// [Config.Topics] tells the relay which topics are queues, and which are exchanges.
//
// With NewOn, wrap Artemis, Kafka or a Pub/Sub with InDatabase in sqlqueue.Open, so that it has delayed retries. On other
// brokers, set Config.Outbox. Run Letters.Serve of package dlq, so that the CLI can redrive.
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
// # Messages that crash the process
//
// A router counts the crashes of each message in the table sekali_crashes. Before it runs a message that may have crashed a
// process, it stores a mark there, and it deletes the mark afterwards. So each crash leaves a mark behind. A message with such
// a mark runs alone, and it becomes a dead letter once three processes have died while it ran alone. With the unmarked first
// run and one marked run beside other messages, that makes five crashes, or four if the first run was marked.
//
// A message that must run alone waits at most 30 s for the other handlers to finish, and new messages wait as long for it. That
// limit doubles with each further crash beside other messages, up to 8 minutes. A message that an ordered consumer has held
// back for its predecessor can take two more crashes. If PostgreSQL crashes or fails over together with the service, it can
// lose the mark of the second crash, and the message then takes one more.
//
// Which messages are marked depends on whether the broker flags redeliveries:
//
//   - Sekali's transports for RabbitMQ and ActiveMQ Classic, and sekaliamqp, have that flag. They mark first deliveries only
//     for a minute after they have found the mark of another process, or a redelivery has had to wait without running.
//     At the start, any mark of the last 15 minutes counts. On sekaliamqp, the marking lasts up to 15 minutes if the marked
//     message ran alone.
//   - On other brokers and in Watermill applications, the instances watch each other in the database every 3 s. They mark
//     every message that has no such flag for 15 minutes after a crash, and for up to 35 s after they start beside a running
//     instance. On Kafka, this ends with the records that are produced about 5 s after their partition has moved.
//
// Concurrent messages share the cost of a mark. On PostgreSQL, a mark takes one round trip, which does not wait for the disk.
// It takes one commit on MariaDB (in one round trip) and on MySQL (in two), and one more commit deletes 32 marks there. A mark
// takes a transaction of several statements in these cases:
//
//   - the message runs alone;
//   - on SQLite, with a wrapped driver, with NoShortcuts, or behind Pgpool-II;
//   - on MySQL and MariaDB with Galera, a proxy that shares connections, a pool of one connection, or autocommit=0.
//
// # Slow networks and frozen instances
//
// On RabbitMQ and ActiveMQ, a start on a slow network can take longer than StartTimeout, because the broker's last replies
// queue behind the prefetched messages. For large messages, lower Prefetch.
//
// Other instances take over the stored retries of a killed instance after 10 s. A frozen instance, such as a paused VM, also
// keeps its database locks until the database ends its transactions, by default after 62 s. Messages that must follow its
// open ones stall for about 60 to 90 s, and so can the other messages of the instance that takes over.
//
// See the guides for [Watermill] and [RabbitMQ].
//
// [Watermill]: https://github.com/sekali-mq/sekali/blob/main/docs/reference/watermill.md
// [RabbitMQ]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/rabbitmq.md
package router
