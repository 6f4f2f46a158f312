// Package artemis is the transport for Apache Artemis, over AMQP 1.0. It is for every user of that broker.
// Most programs only import it, and pass an artemis:// URL to service.Open:
//
//	import _ "github.com/sekali-mq/sekali/router/artemis"
//
// # Guarantee
//
// Each event is durable, and counts as sent only after the broker has accepted it. An event for a topic without a
// queue is refused, so the outbox keeps it. The messages of one JMSXGroupID run in order; through a crash of one of
// several instances, only on an exclusive queue. Retries and dead letters wait in the service's database, see
// [github.com/sekali-mq/sekali/middleware/broker/sqlqueue].
//
// # URLs
//
//	artemis://user:password@host:61616
//	artemis+ssl://user:password@a:61617,b:61617/orders?dlq=none&groups=false
//
// The first node that answers is used. The path names the broker in the database, where it must never change; it is
// needed only if two brokers share a database. The parameter dlq says where the broker itself puts dead letters: in one
// queue (DLQ, the default), in one for each address (as in DLQ::DLQ.*), or nowhere (none). With groups=false, the
// messages of a group run side by side, and events get no JMSXGroupID.
//
// See the [guide].
//
// [guide]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/artemis.md
package artemis
