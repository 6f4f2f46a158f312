// Package pubsub runs Sekali on a Watermill Pub/Sub, such as NATS JetStream or watermill-sql. It is for every
// user of such a broker. It makes a [broker.Broker] of the Pub/Sub, which most programs pass to OpenOn of package
// [github.com/sekali-mq/sekali/router/service].
//
//	b, err := pubsub.New(publisher, newSubscriber, pubsub.Config{Name: "nats", Service: "shop"})
//	...
//	defer b.Close()
//	app, err := service.OpenOn(ctx, database, b, service.Config{Name: "shop"}) // or router.NewOn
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
// Most Pub/Subs need settings for that, which this package cannot see. Package
// [github.com/sekali-mq/sekali/middleware/broker/brokertest] checks them.
//
// # Topics
//
// A service reads each topic in a consumer group of its own. Its retries and dead letters must not reach other
// services, so they have private topics, see [PrivateName]. For the service "stock" and the topic "orders":
//
//	queue              has                    topic in the Pub/Sub
//	orders.stock       events                 orders
//	orders.stock       retries and redrives   PrivateName("orders.stock")
//	orders.stock.dlq   dead letters           PrivateName("orders.stock.dlq")
//
// See the [guide].
//
// [tested recipes]: https://github.com/sekali-mq/sekali/tree/main/examples/brokers
// [guide]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/brokers.md
package pubsub
