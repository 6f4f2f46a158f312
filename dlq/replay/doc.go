// Package replay finds the messages that a producer has sent and a consumer does not have, as after a restore from a
// backup or the loss of a queue, and sends them again. You need it only to run a recovery from your own program, with
// [Reconcile], [Replay] and [Recover]. Most programs only set Config.KeepSent of package
// [github.com/sekali-mq/sekali/router/service], and leave the rest to "sekali reconcile", "sekali replay" and "sekali
// recover". The [guide] has the procedures. The rules here and at [Recover] also hold for these commands.
//
// # Guarantee
//
// A replay sends only to the queue of the consumer that lacks a message, and the consumer skips what it has processed. If
// a replay could double an effect, as after a purge of the claims, it sends nothing and returns [ErrRefused].
//
// # Use without package service
//
// Create the tables with [Migrate], and set [outbox.Config.KeepSent] in every producer and consumer. Only messages that
// were kept since then can be replayed.
//
//	services := []replay.Service{{Name: "orders", DB: ordersDB}, {Name: "stock", DB: stockDB, Inbox: stockInbox}}
//	results, err := replay.Reconcile(ctx, replay.Config{Broker: b}, nil, services...)
//
// # Periods without KeepSent
//
// A message is kept if its writer or the relay that sends it has KeepSent. If neither had it for a while, a recovery
// replays the other messages, and reports a problem if a consumer may have lost messages that were not kept. Have those
// sent again with the same IDs, or accept their loss, and then add --force. If the consumer had a backlog at the time of
// its backup, give --backup-at.
//
// # Changes after the backup
//
// Repeat the changes of consumers that a restore has undone, and start the latest version of the service.
//
//   - After a new key rule, give --key-rule-changed, with the time when the old version stopped. Kafka's records also need
//     --force, and their events and calls take effect twice.
//   - After a move to another queue or broker, run the "sekali replay" that the recovery prints.
//   - After a purge, a moved horizon or a new key function, give --backup-at and --force. With a new key function, repeated
//     events get new IDs.
//
// If the backup is from before a consumer's retirement, retire it again before the recovery. If you need its lost effects,
// recover with its handler deployed instead.
//
// # Conflicts
//
// If a restore has lost both messages of a conflict, the recovery replays the earlier one first, although the other
// services may have acted on the later one. Compare "sekali explain KEY" with their tables, and repair one side.
//
// # Kafka
//
// A restored consumer reads to the end of each partition, because the lost database may have run records after the group's
// last commit. So the calls for records of producers without Sekali are in doubt, even if these records came after the
// restore.
//
// Records run in the order of their timestamps: a record waits for the earlier records of other topics. That relies on the
// producers' clocks. A record also waits behind a retry of its key, including a retry in the backup, and the recovery
// reports a problem until such records have run. If the restore also has consumers on another broker, their replay and the
// events in the backup's outbox run after all Kafka records.
//
// With KeepSent, the records count as repeated work, see [Recover]. If the service starts before the recovery, its
// partitions stop with the reason group-ahead, but its timers fire, so it has still started too early.
//
// Without KeepSent, the service is not put on hold, and the recovery refuses a service that makes calls or publishes. It
// can see that only in the backup. If the service's first event came after the backup, the recovery stops after the first
// records that publish again. A failover can lose the last second of a partition without stopping that partition.
//
// # RabbitMQ with lanes
//
// After a restore, one replayed message of each lane runs at a time, even with --window. If a message fails, only other
// lanes overtake it. The rest of its lane's replay waits behind it, and then the lane's live messages. The flags "--skip
// replay" and --abandon give up that order.
//
// After the loss of a broker, and in a plain replay, a replayed message goes to the end of its lane, behind a retry or a
// hold. Live messages that have already run were ahead of it, unless the consumer was paused.
//
//   - The retries in the backup run after the recovery, when they are due. If the replay has handled such a message, its
//     retry is a duplicate, but its lane still waits until the retry is due. "sekali inbox retry-now" ends that wait.
//   - If a producer without KeepSent writes to the same lanes, its messages in the backup run after the replayed ones.
//   - The flag --peek does not read a queue with lanes, because that would reorder it. Start the consumer, and compare
//     again.
//   - After a move from retry queues, give the recovery the URL of RabbitMQ until the old retry queues are empty. Without
//     the URL, it does not look for lost events there.
//
// # Watermill applications
//
// After a restore, a handler without Order gets one replayed message at a time. The flag --window is faster, but does not
// keep the order within a Lane. All events that handlers give their publishers during the replay count as repeated, so
// that they stay in order.
//
// After the loss of a broker, and in a plain replay, each Lane keeps its order. But if the Lane function reads the context
// or returns "", the replayed messages share one lane. They then all wait behind a retry, and can run beside live messages
// of their entity.
//
// Sekali does not know the broker behind a Watermill publisher, and one topic name can exist on two brokers. So it assumes
// that a consumer reads from a publisher only in two cases: the consumer has received one of that publisher's messages, or
// the consumer has no claims and the topic has no other publisher.
//
// "sekali status" and "sekali reconcile" leave out the other publishers. "sekali recover" and "sekali replay" refuse to go
// on, and recover prints the flags that include all or none of these publishers. To include some, give recover "--skip
// unread", and then run "sekali replay" with "--from DATABASE/PUBLISHER". Those messages run after newer ones.
//
// With KeepSent, two events that a handler publishes to one topic need different values in the metadata amqp-type, or each
// its own event_id. On a CQRS bus, set amqp-type to the event's name in OnPublish.
//
// [guide]: https://github.com/sekali-mq/sekali/blob/main/docs/operations/recovery.md
package replay
