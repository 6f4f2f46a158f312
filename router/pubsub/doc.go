// Package pubsub runs Sekali on a Watermill Pub/Sub, such as NATS JetStream or watermill-sql. You need it if Sekali has no
// transport of its own for your broker. It makes a [broker.Broker] of the Pub/Sub, which you pass to OpenOn of
// package [github.com/sekali-mq/sekali/router/service].
//
//	b, err := pubsub.New(publisher, newSubscriber, pubsub.Config{Name: "nats", Service: "shop"})
//	...
//	defer b.Close()
//	app, err := service.OpenOn(ctx, database, b, service.Config{Name: "shop"})
//
// newSubscriber returns a new subscriber for each [Subscription]. The repository has [tested recipes] for both
// Pub/Subs above, and for watermill-kafka. A new service on Kafka uses [github.com/sekali-mq/sekali/router/kafka].
//
// # Guarantee
//
// No message is lost, provided that the Pub/Sub keeps these rules:
//
//   - Publish returns nil only when the message is stored durably.
//   - A topic keeps its messages for groups that do not exist yet, and a new group starts at the oldest one.
//   - A group keeps its position while no subscriber runs.
//   - A message that was not acknowledged is redelivered.
//
// Most Pub/Subs need settings for that. This package refuses the settings of Watermill's Pub/Subs that are known to lose
// messages, such as a publisher that does not wait for confirms, but it cannot see all of them. Package
// [github.com/sekali-mq/sekali/middleware/broker/brokertest] checks the rules on your server.
//
// Configure the servers, too: NATS needs "sync_interval: always", and without min.insync.replicas=2, Kafka can lose a
// message together with one broker.
//
// The adapter cannot count waiting messages, so the purge does not wait for uncollected dead letters. The Example of
// [PrivateName] adds a Count method, which gives both.
//
// # Topics
//
// A service reads each topic in a consumer group of its own. Its retries and dead letters wait in its database, so
// no limit of the Pub/Sub applies to their headers.
//
// An earlier release may have left retries and dead letters in private topics, see [PrivateName]. A service writes nothing to
// these topics, but reads them. For the service "stock" and the topic "orders":
//
//	queue              has                    topic in the Pub/Sub
//	orders.stock       events                 orders
//	orders.stock       retries and redrives   PrivateName("orders.stock")
//	orders.stock.dlq   dead letters           PrivateName("orders.stock.dlq")
//
// So the service reads "orders" in the group sekali-orders-stock-HASH, old retries have a topic of that name, and old dead
// letters have sekali-orders-stock-dlq-HASH. These names keep the last 21 characters of the queue. The recipes create the
// topics. If nothing is left in them, set [InDatabase], and the service needs no private topics.
//
// If a consumer moves to a recipe from a consumer group of its own, use the old group in place of Subscription.Group: a new
// group rereads the whole topic, including events whose claims were purged.
//
// # NATS JetStream
//
// A topic is a subject without wildcards. The recipe uses the stream that has the subject, or creates one, and refuses a
// stream in memory or with interest retention. It creates the durable consumer before it subscribes, because nats.go
// deletes a consumer of its own making at a clean shutdown, together with its position.
//
// A message that a stopped instance had taken is redelivered after 10 s. Without Watermill's UUID, a message's ID is its
// Nats-Msg-Id. TrackMsgId is safe with this package, but unnecessary.
//
// # watermill-sql
//
// The recipe keeps each topic in the PostgreSQL table watermill_TOPIC, and all positions in sekali_positions. The tables
// grow, so delete rows by created_at when all services have read them.
//
// A service handles one message of a topic at a time, on all instances together, but a retry can run beside it. After a
// crash, up to 100 messages are redelivered and skipped. Subscribers read nothing newer than the server's oldest writing
// transaction, in any database, so one long transaction delays all topics.
//
// # watermill-kafka
//
// The recipe handles one record of a partition at a time, lets a retry be overtaken, and does not notice records that were
// deleted unread. It creates missing topics with four partitions. An instance that cannot reach the database keeps its
// partitions blocked, so stop that instance.
//
// # Google Cloud Pub/Sub
//
// If you publish with ordering keys, set EnableMessageOrderingAutoResumePublishOnError beside EnableMessageOrdering in
// watermill-googlecloud's PublisherConfig. Otherwise, after one failed publish, Google's client refuses every message of
// that ordering key until the process restarts, and the topic's later events wait behind them.
//
// The headers that grow with a chain of events stay below Google's 1,024 bytes. Your own values, such as event_id,
// correlation_id and baggage, are sent unchanged.
//
// # Redis Streams
//
// Redis Streams has no recipe: run watermill-redisstream with middleware.Attach. Redis can lose messages in a
// failover, or in a restart without "appendonly yes". Streams grow, so trim them with XTRIM and MINID. Do not use Maxlens,
// which also deletes unread messages.
//
// The subscriber handles one message at a time, so add instances for concurrency. Another instance takes a message over
// after MaxIdleTime, by default a minute. If the first handler was only slow, the copy is skipped.
//
// The subscriber stops at the first message that Watermill did not write. If you have other producers, wrap its
// Unmarshaller, and return the values as a message without a UUID in place of an error. That message has no key, so it
// becomes a dead letter.
//
// See the [guide].
//
// [tested recipes]: https://github.com/sekali-mq/sekali/tree/main/examples/brokers
// [guide]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/brokers.md
package pubsub
