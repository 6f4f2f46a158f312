// Package artemis connects a service to Apache Artemis, over AMQP 1.0. Import it if your service uses that broker, and
// pass an artemis:// URL to service.Open. The [guide] has the usual case.
//
//	import _ "github.com/sekali-mq/sekali/router/artemis"
//
// # Guarantee
//
// Each event is durable, and counts as sent only after the broker has accepted it. An event for a topic without a queue is
// refused, so the outbox keeps it. The messages of one JMSXGroupID run in order. If one of several instances crashes, that
// order holds only on an exclusive queue. Retries and dead letters wait in the service's database, see
// [github.com/sekali-mq/sekali/router/service].
//
// # URLs
//
//	artemis://user:password@host:61616
//	artemis+ssl://user:password@a:61617,b:61617/orders?dlq=none&groups=false
//
// The port defaults to 61616, and to 61617 with artemis+ssl, which uses TLS. The path names the broker in the database,
// where it must never change; it is needed only if two brokers share a database. With groups=false, the messages of a
// group run side by side, and events get no JMSXGroupID. For the heartbeat timeout or the size limit, pass a [Config] to
// [New].
//
// The first node that answers is used, but queue depths and the broker's dead letters come from all nodes that answer.
// Sekali cannot see a node that the URL omits, and assumes that an unreachable node is a backup. If messages wait on a
// node without a consumer, the log, "sekali status" and the web console report that after about 10 s, but the service
// stays ready.
//
// # The broker's dead letters
//
// The parameter dlq says where the broker itself puts dead letters. It defaults to the queue DLQ, and takes NAME,
// ADDRESS::QUEUE or none. With auto-create-dead-letter-resources, write dlq=DLQ::DLQ.*, where * stands for the message's
// address. Messages on a separate expiry-address are not collected.
//
// A crash can count toward max-delivery-attempts for every prefetched message. So the service takes messages whose count
// has reached 2 one at a time.
//
// # Addresses and queues
//
// The topic queue://orders is anycast even with PubSub. The topic orders::billing names a queue that must exist already:
// events go only to that queue, and a handler reads it. A consumer is named after its queue, in at most 100 bytes, so
// create a queue with a short name if the address is long. A selector on the service's own queue of a multicast topic is
// refused. Scheduled messages add to a queue's depth and delay only once they are due.
//
// If a queue is deleted, its service creates it again, or waits for it with NoDeclare. The service logs an error, and
// "sekali status" shows the deletion for 15 minutes. Find the lost messages with "sekali reconcile", which needs KeepSent
// in the producer.
//
// When Artemis starts, it removes empty queues that have auto-delete. That is reported only for the queue of a multicast
// topic, because such a queue misses events until it exists again.
//
// # Publishing
//
// An event waits in the outbox while its address is full. It also waits while the address has the policy DROP, with which
// the broker would confirm events that it discards. If the address has no queue of the event's routing type, the event
// waits for one. An event with a body over 32 MiB, or headers over 96 KiB, is set aside. A reply waits for
// a missing queue or topic, unless that destination is temporary.
//
// # Messages
//
// Messages are mapped as in package [github.com/sekali-mq/sekali/router/activemq], with these differences:
//
//   - A StreamMessage arrives as a JSON array, and a message without a body has an empty body.
//   - An ObjectMessage arrives as its serialized bytes, with the content type application/x-java-serialized-object.
//   - If a value has no JSON form, such as NaN or an AMQP decimal, the whole encoded message arrives, as
//     message/x-amqp-1.0.
//   - JMSXGroupID is a header of that name, and a property with the text "null" keeps that text.
//   - Sekali sets the JMSMessageID of the messages that it sends.
//   - An ID that is a UUID, a number or bytes arrives as text, as in ID:AMQP_ULONG:7. A reply restores the type.
//   - _AMQ_DUPL_ID arrives as a header of that name. Sekali sends it inside sekali_packed_0, so that the broker drops
//     nothing.
//
// # Message groups and buckets
//
// An event's group is its header JMSXGroupID, or else Topic.RecordKey or Topic.Group. The broker gives a group to one
// consumer, so all messages of a group must match the same selector.
//
// A queue that a consuming service creates gets 1,021 group-buckets, which bound what Artemis remembers of its groups. To
// share the buckets out, an instance finishes its prefetched messages and reconnects when another consumer joins, and
// every 10 minutes while there are several consumers.
//
// Buckets do not work with selectors, or with producers that close groups by JMSXGroupSeq. Sekali sets no buckets if the
// handler has a selector, or if the address has default-group-buckets. It never changes an existing queue, such as one
// that the broker has created for a first event.
//
// # Permissions
//
// The page on [permissions] lists a service's rights. A test runs a service and the CLI with exactly those rights.
// With them, the answers of management arrive through the multicast address activemq.management.sekali. Create that address
// if auto-create-addresses is off.
//
// The right manage allows every management operation. Sekali calls listQueues, getBindingNames, getAddressSettingsAsJSON,
// countMessages and, unless NoDeclare is set, createQueue. It also calls getNodeID and getUptimeMillis. If
// management-message-rbac refuses these last two, Sekali counts only one node, and reports every queue that has gone as
// deleted.
//
// Without the rights on activemq.management.#, queues, groups, retries, dead letters and replies to queues still work. But:
//
//   - Reading a topic needs an existing queue and NoDeclare.
//   - An event for a topic waits, because no queue is known to take it.
//   - Depths, unread queues and unread nodes are unknown.
//   - An address with the policy DROP is not noticed, and loses events when it is full.
//   - The broker creates a missing queue if the user has createDurableQueue, even with NoDeclare or for a reply.
//
// # Exceptions
//
// Turn compressLargeMessage off in Core clients that send a BytesMessage, because Artemis truncates such a body for AMQP
// clients. The service leaves that message in its queue, and "sekali status" reports it.
//
// Sekali does not notice events that a queue discards by its own settings, such as a filter, ring-size or
// purge-on-no-consumers. Retries and graceful shutdowns do not count toward max-delivery-attempts.
//
// [guide]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/artemis.md
// [permissions]: https://github.com/sekali-mq/sekali/blob/main/docs/reference/permissions.md#artemis
package artemis

// Artemis confirms a message that reaches no queue, and attaching a link can create a queue that the broker later deletes.
// So the transport looks up and creates queues through the broker's management address.
