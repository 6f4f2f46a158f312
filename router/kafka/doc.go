// Package kafka connects a service to Apache Kafka, through franz-go. Import it if your service reads or publishes Kafka
// topics, and pass a kafka:// URL to service.Open. The [guide] has the usual case, and the parameters of the URL.
//
//	import _ "github.com/sekali-mq/sekali/router/kafka"
//
// # Guarantee
//
// An event counts as sent only after all in-sync replicas have it. The records of one partition run side by side, in order
// for each record key. Positions, retries and dead letters are in the service's database, so a consumer needs only the
// rights to read its topic and its group.
//
// # Rebalances
//
// A record that was skipped or became a dead letter has no claim that would stop it from running again. Even so, no
// finished record runs again after a graceful stop or a rebalance.
// After a crash, records without a claim from about the last second run again. A rebalance waits 15 seconds for running
// handlers, and a record whose handler takes longer also runs again.
//
// The partitions of a killed instance wait for the group's session timeout. If that instance is only slow, it and the new
// owner can both run a record. Only one commits it, and the later records of its key wait.
//
// # Buffering and hot keys
//
// An instance buffers up to 2,048 unfinished records of a topic, or Prefetch records if that is more, and about 32 MiB. Up
// to three hot or stuck keys can fall behind without delaying the other keys, unless Concurrency is 1 or OrderBy is set.
// More such keys fill the buffer, and all keys then wait for them. A batch has at most one record of each key.
//
// # Lag
//
// The lag counts the offsets from the oldest unfinished record to the first open transaction. It can include transaction
// markers and aborted records, but these alone do not count as a backlog. A record that waits in the database counts twice
// in the backlog until the partition's position has passed it.
//
// In the JSON of "sekali status", backlog includes the records that are stored in the database, and broker.waiting is the
// lag alone. The field stored_age_seconds says how long the oldest stored record has waited, and the web console's Delay
// is at least that long.
//
// # Headers and replies
//
// Key rules, service.Header and dead letters see these headers, also after a retry or redrive. They are in no
// fingerprint, and are never sent.
//
//	sekali_record_key                               the bytes of the record key; absent if the key is null
//	sekali_record_partition, sekali_record_offset   decimal numbers
//	sekali_record_time                              the record's timestamp, RFC 3339 in UTC
//	sekali_record_tombstone                         "true" for a tombstone, and otherwise absent
//
// An event that is published without a service.Topic takes its record key from the metadata sekali-send-key. That defaults
// to the event's ordering group, and without one to a null key. If sekali-send-tombstone is "true", an event with a record
// key and no payload is a tombstone.
//
// A handler replies to Spring Kafka as on other brokers: the header amqp-reply-to has the request's kafka_replyTopic. The
// reply echoes kafka_correlationId, and goes to kafka_replyPartition if the request names one. A reply never creates its
// topic.
//
// # Publishing
//
// An event's record key is Topic.RecordKey, or else Topic.Group, or else null. Its headers are sent unchanged, including
// binary values. If Kafka does not take an event, the outbox acts by the reason:
//
//   - If its partition has no leader or too few replicas, the event waits, and so do the later events of its topic.
//   - If its topic is missing, the event waits until the topic exists. A topic stays missing with
//     NoDeclare or ConsumerDeclares, or without the right to create it.
//   - If the event is too large, is forbidden, or lacks the key that a compacted topic needs, it is set aside, and later
//     events overtake it.
//
// # Tombstones and null values
//
// A record with a key and a null value is usually a tombstone. It becomes a dead letter, unless the handler has the option
// Tombstones or IgnoreTombstones. A batch handler gets a tombstone alone.
//
// A tombstone has its own idempotency key, so it may repeat the headers of the record that it deletes. That key combines
// the record key with the first of these that exists: the header event_id, the headers of a key rule without a func, a
// CloudEvent's source and ID, or the record's position.
//
// The CloudEvents SDK for Java also sends an event without data as a null value. To receive such events, handle a
// service.Topic of struct{} with their Type, and give it the codec CloudEvents or a TypeFrom. A record's type decides what it
// is:
//
//   - If the type's handler has the option Tombstones, the record is a tombstone.
//   - If the type's handler takes struct{}, the record is an event, which the key rule deduplicates. A batch handler gets
//     it alone.
//   - With any other type, the record is a tombstone, and its dead letter or one warning names that type.
//   - A record without a type, or from PublishTombstone, is a tombstone.
//   - A record from watermill-kafka is an event with an empty payload.
//
// For an event without data, the key rule must find the key in the headers, as the default rule does. A tombstone that
// repeats the headers of such an event counts as its duplicate. On a Watermill router, set Tombstones, and check the type
// in the handler.
//
// # Sharing a group with an old consumer
//
// The [procedures] replace a consumer without Sekali, and return to it. With start=group:NAME, the service waits while a
// member of the old group reads the topic. If that group's offsets move later, the partition stops with the reason
// old-group-moved. This check lasts as long as the URL names the group.
//
// In a hand-back, a consumer first finishes its fetched records. It also finishes the backlog that each partition had when
// it was assigned, because a killed instance may have started those records.
//
// If the old consumer returns without a hand-back, Kafka refuses it until the service's last instance has ended, unless it
// has the assignor cooperative-sticky. If Kafka admits it, the service stops reading each topic in which it notices that
// member, and "sekali status" says why. With group=NAME, an instance takes up to 5 seconds to finish its fetched records
// whenever it gives a partition up. So the old consumer repeats records only after a kill, or if there was a backlog or a
// slow handler.
//
// # Changing clusters
//
// The [procedures] move a service to a mirrored topic. These cases need more:
//
//   - If the old cluster is gone, give "sekali offsets set" the flag "--to group" or a time in place of --mirror-of. From
//     claims and timestamps, it counts the records that may repeat or be lost.
//   - If the mirror renames the topic, as from orders to old.orders, deploy that name. Before you set the positions, run
//     "sekali inbox rename orders.stock old.orders.stock --stopped", and "sekali inbox accept-queue old.orders.stock
//     /kafka/old.orders.stock --leave-behind".
//   - If your idempotency keys contain offsets, they must also contain sekali_record_time. Stop the producers, and let the
//     consumer catch up before you pause it. Records that the mirror sends twice run twice.
//
// Sekali uses leader epochs to notice a log that was truncated and has grown again. That fails on a server without epochs,
// and can fail after a restore of the whole cluster.
//
// # Coming from the watermill-kafka recipe
//
// A service on the recipe in examples/brokers/kafka keeps its consumer groups, consumer names, claims, retries and dead
// letters. Services can move one at a time, because the recipe and this transport read each other's records. The transport
// differs in four ways:
//
//   - With Concurrency above 1, records keep the order of their key, and no longer of their whole partition.
//   - It hashes keys as Java does, so most values of Topic.Group change their partition once. If consumers without
//     Options.Order rely on the order, let them catch up before the new instances start.
//   - An event without Group or RecordKey has a null record key, where the recipe sent its UUID.
//   - Tombstones become dead letters, unless the handler takes or ignores them.
//
// To move:
//
//  1. Upgrade all instances to this release, which writes nothing more to the recipe's private topics.
//  2. Wait until these topics are drained: the groups whose names end in "-own" have no lag. Retries that wait in the
//     outbox need no draining.
//  3. Replace the recipe and service.OpenOn with this import and service.Open. Config.Name must be the name that the
//     recipe got. Give the URL start=oldest, which applies only to a group without offsets, and no group. If you named
//     the broker "kafka:eu", add the path /eu.
//  4. Stop all old instances, and then start the new ones, with the same Kafka user. The two clients cannot share a
//     group, so Run returns an error while an old instance runs, and while a private topic has unread records.
//  5. When you no longer need a rollback, delete the private topics. If there is one for unstorable dead letters, save
//     its records first: nothing drains or checks it.
//
// To roll back, stop all new instances, and start the build of step 1. If you later move again, the partitions stop,
// because the recipe has advanced the group. Run "sekali offsets accept CONSUMER group-ahead" for each consumer.
//
// [guide]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/kafka.md
// [procedures]: https://github.com/sekali-mq/sekali/blob/main/docs/operations/kafka.md
package kafka

// This package does not use franz-go's admin package kadm, which commits without a member's generation, lists offsets by
// cached metadata, and asks for an epoch's end without fencing a former leader.
//
// Sekali lists the unfinished records above the position, because a list of the finished ones would grow without bound
// while one key is stuck.
