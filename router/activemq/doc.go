// Package activemq is the transport for ActiveMQ Classic, over STOMP. It exchanges messages with JMS clients.
//
// service.Open takes its URLs. Call [New] and service.OpenOn for the settings of [Config], such as a private
// certificate authority.
//
//	stomp://user:password@host:61613
//	stomp+ssl://user:password@a:61614,b:61614/orders?dlq=DLQ.*
//
// The first node that answers is used. The path names the broker in the database, where it must never change; it is
// needed only if two brokers share one. The parameter dlq says where the broker itself puts dead letters: in one queue
// (ActiveMQ.DLQ, the default), in one for each queue (* is that queue's name), or nowhere (none).
//
// A message is sent persistent, and confirmed by a receipt. An event for a virtual topic without a queue is refused,
// so the outbox keeps it. Text, bytes and map messages are delivered, the last as a JSON object. A message that STOMP
// cannot carry whole is logged, and stays in the broker.
//
// See the [guide].
//
// [guide]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/jms.md
package activemq
