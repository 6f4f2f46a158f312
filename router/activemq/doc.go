// Package activemq connects a service to ActiveMQ Classic, over STOMP, so that it can exchange messages with JMS clients.
// Most programs only pass a stomp:// URL to Open of package [github.com/sekali-mq/sekali/router/service]. Import this
// package if you need the settings of [Config]. The [guide] has the usual case.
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
// The scheme stomp+ssl uses TLS. The first node that answers is used, as with failover: in Java. If a node is silent for 3
// s, the next one is tried, too. The path names the broker in the database, where it must never change; it is needed only
// if two brokers share a database.
//
// The parameter dlq says where the broker itself puts dead letters: in one queue (ActiveMQ.DLQ, the default), in one for
// each queue (* is that queue's name), or nowhere (none). The parameter groups=true sets [Config.Groups]:
// the service takes one message of a group at a time, and the broker counts several consumers for each instance.
//
// For the other settings of [Config], such as the heartbeat timeout or the size limit, create the broker yourself:
//
//	b, err := activemq.New(url, activemq.Config{Service: "shop", TLS: tlsConfig})
//	...
//	defer b.Close()
//	app, err := service.OpenOn(ctx, database, b, service.Config{Name: "shop"})
//
// # Limits of the broker
//
//   - The statistics plug-in and map messages need XStream, which Apache's distribution includes. On Debian, add
//     xstream.jar (libxstream-java) and jettison.jar (libjettison-java) to the broker's class path.
//   - An event over the connector's maxFrameSize, which is 10 MiB in the activemq.xml of version 6.3, is set aside in the
//     outbox.
//   - Wildcards, composite destinations and durable subscriptions are refused. To read a plain topic, forward it to a
//     queue with a compositeTopic.
//   - In a shared dead letter queue, a service cannot see its letters if 200 letters of other applications are ahead of
//     them.
//   - ActiveMQ 5.17 garbles NUL and characters above U+FFFF in properties and map entries, but not in bodies.
//
// # JMS messages
//
// A handler gets the body of a TextMessage in UTF-8, and the body of a BytesMessage as it is. A MapMessage arrives as a
// JSON object, with byte[] in base64. Sekali sends a TextMessage if the content type is JSON (the default), XML or text/*.
// It sends a BytesMessage for other content types, and for a body that is empty, has NUL or is not UTF-8. It never sends a
// MapMessage, so the retries and dead letters of one are text.
//
//   - The broker sets JMSMessageID. It is the idempotency key, unless the message has an event_id, a CloudEvent's ID or
//     Watermill's UUID.
//   - JMSType is Topic.Type, in both directions.
//   - JMSCorrelationID, JMSReplyTo and JMSPriority are the headers amqp-correlation-id, amqp-reply-to and amqp-priority,
//     in both directions.
//   - JMSExpiration arrives as the header expires, and is sent from the header amqp-expiration. Retries never expire.
//   - Properties arrive as text headers, and headers are sent as string properties. A property that is null, or has the
//     text "null", is absent.
//   - A handler cannot see JMSXGroupID. An event is sent with the group in its header JMSXGroupID, or else with
//     Topic.RecordKey. With [Config.Groups], Topic.Group serves if there is neither.
//   - Headers whose names STOMP reserves, and values with NUL or over 10 kB, travel URL-encoded in the property
//     sekali_packed_0. A handler sees the original headers.
//
// A reply's JMSCorrelationID is the request's JMSCorrelationID, or else the request's JMSMessageID. A reply to a temporary
// queue whose owner has left is dropped. A producer that speaks STOMP itself sends the headers event_id, persistent:true
// and, for JMSType, type.
//
// STOMP cannot carry an ObjectMessage, StreamMessage or BlobMessage, a missing body or empty text, a map with NaN or
// control characters, a text with a wrong content-length property, or an oversize message. If such a message is persistent and
// was sent to a queue, it moves to the broker's dead letter queue, where "sekali status" counts it as uncollected. Others
// stay in their queue, and with dlq=none they all do. More than 100 of them block the queue, and fail Ready.
//
// # Selectors
//
// A selector on a virtual topic is refused. Retries and redrives that do not wait in the database reach a handler with a
// selector through a private queue, such as orders.sekali-for.stock, so that no other reader takes them. From the
// broker's dead letter queue, the service collects only the letters that match, and "sekali status" does not count that
// queue. service.InProcess and package servicetest ignore the selector.
//
// The commands "sekali reconcile", "sekali replay" and "sekali recover" apply the selector to sent events. They understand
// =, <>, IN, LIKE and IS NULL on JMSType, JMSCorrelationID and text properties, joined by AND, OR and NOT (...). With any
// other selector, they report the consumer as not compared.
//
// # Deleted queues
//
// With the statistics plug-in, a running service notices a deleted queue within 5 s, creates it again, and logs an error.
// "sekali status" then reports a problem for 15 minutes, or until that instance restarts. Find the lost events with
// "sekali reconcile".
//
// If a virtual topic's queue was deleted while the service was stopped, the service reports that at its next start. With
// KeepSent, "sekali status" then reports a problem only while sent events are missing. If the broker crashes within 5 s of
// a service's first start, it forgets the virtual topic's empty queue until the service reconnects.
//
// The service misses a deletion if the broker lacks the statistics plug-in, or if a producer recreates the queue first. If a
// queue is deleted while a running service is disconnected, only the log says so, and only for a virtual topic.
//
// # Switching from RabbitMQ
//
// Keep the service's Name and PubSub. If Router.Topics gave each service its own queue, set PubSub, or the services will
// share one queue. Then [move] the service. Queues that PubSub or Topics named get new names, so Run fails, and prints the
// commands that rename their consumers. With your own Topics.Queue, it may only list the old and new names for you to
// pair.
//
// [guide]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/jms.md
// [move]: https://github.com/sekali-mq/sekali/blob/main/docs/operations/changing-consumers.md#move-a-service-to-another-broker
package activemq

// ActiveMQ confirms messages for a virtual topic that has no queue, so the transport asks the statistics plug-in around
// each batch.
