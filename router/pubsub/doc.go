// Package pubsub makes a Watermill Pub/Sub a [broker.Broker], for service.OpenOn and router.NewOn. The module
// examples/brokers has tested recipes for Kafka, NATS JetStream and watermill-sql.
//
// # Topics
//
// A service reads each topic under its own name, in a consumer group. Its retries and dead letters must not reach
// other services, so they have private topics. For the service "stock" and the topic "orders":
//
//	queue             has                    topic in the Pub/Sub
//	orders.stock      events                 orders
//	orders.stock      retries and redrives   PrivateName("orders.stock")
//	orders.stock.dlq  dead letters           PrivateName("orders.stock.dlq")
//
// # What the Pub/Sub must do
//
//   - Publish returns nil only when the message is stored durably.
//   - A topic keeps its messages for groups that do not exist yet, and a new group starts at the oldest one.
//   - A group keeps its position while no subscriber runs.
//   - A message that was not acked comes again.
//
// Most Pub/Subs need settings for that, which this package cannot see. Package brokertest checks them.
//
// See the [guide].
//
// [guide]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/brokers.md
package pubsub
