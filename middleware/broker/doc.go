// Package broker is the port for transports: what packages router and service need from a message broker. You need it
// only to write a transport. RabbitMQ's is rabbit.Broker.
//
// # Writing a transport
//
// Implement [Broker], call [SetDelivery] for each message that you deliver, and classify failed publishes with
// [Result.Errorf]. Then run the suite of package brokertest, and pass the Broker to service.OpenOn or router.NewOn.
//
// A transport delivers at least once, and may duplicate and reorder. It needs no retries, dead letters or
// deduplication: Sekali has them. It must never lose a message that it has confirmed.
//
// # Optional abilities
//
//	[Declarer]  creates queues at start    without it, they must exist, or come into being on first use
//	[Delayer]   holds retries back         without it, retries wait in the outbox
//	[Counter]   counts waiting messages    without it, operators see only what the databases know
//	[Capable]   has expiration or replies  without it, events that expire are refused, and replies go to topics
//
// The interfaces of this package never gain methods. Its structs may gain fields whose zero value changes nothing.
//
// See the [guide].
//
// [guide]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/brokers.md#write-a-transport
package broker
