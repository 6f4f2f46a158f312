// Package activemq is the transport for ActiveMQ Classic, over STOMP. It is for teams that keep their router or loop.
// It exchanges messages with JMS clients. Most programs reach it through package
// [github.com/sekali-mq/sekali/router/service], by passing a stomp:// URL to service.Open.
//
// # Guarantee
//
// Each message is sent as persistent, and counts as sent only after the broker's receipt. An event for a virtual topic
// without a queue is refused, so the outbox keeps it. Text, bytes and map messages are delivered, the last as a JSON
// object. A message that STOMP cannot carry whole is logged, and stays in the broker.
//
// # URLs
//
//	stomp://user:password@host:61613
//	stomp+ssl://user:password@a:61614,b:61614/orders?dlq=DLQ.*
//
// The first node that answers is used. The path names the broker in the database, where it must never change; it is
// needed only if two brokers share a database. The parameter dlq says where the broker itself puts dead letters: in one
// queue (ActiveMQ.DLQ, the default), in one for each queue (* is that queue's name), or nowhere (none). The parameter
// groups=true sets [Config.Groups].
//
// # Other settings
//
// For the settings of [Config], such as a private certificate authority, create the broker yourself:
//
//	b, err := activemq.New(url, activemq.Config{Service: "shop", TLS: tlsConfig})
//	...
//	defer b.Close()
//	app, err := service.OpenOn(ctx, database, b, service.Config{Name: "shop"}) // or router.NewOn
//
// See the [guide].
//
// [guide]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/jms.md
package activemq
