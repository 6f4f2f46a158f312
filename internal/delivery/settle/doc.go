// Package settle decides what happens to a delivery, and does it: ack, retry in place, delayed retry, dead letter, or
// requeue. The messages of every transport pass through Delivery.Settle, so all brokers treat them alike.
//
//   - settle.go has the five steps of one delivery, run.go one run of its handler, and decide.go the retry policy.
//   - pause.go says how a delivery waits while its consumer is paused.
//   - pending.go decides about a message that is early, and failure.go runs a failure handler in place of a dead letter.
//   - publish.go sends delayed retries and dead letters.
//   - breaker.go has the circuit breaker that pauses a consumer, and call.go its rules for calls to other services.
//   - batch.go forms batches, and batch_split.go finds the messages that made one fail.
//
// A failed batch is divided until its messages run alone, so retries and dead letters are implemented only for single
// messages. The pure function Policy.decide chooses the action after a run. The circuit breaker, ordering and recovery add
// their own rules.
//
// # The path of a message
//
// An inbound.Delivery says how a message arrived. This package takes it as an argument, and never from a context. A txn.Tx
// is the transaction that handles the message. The path imports nothing of internal/ops, and a
// delivery sees a recovery only through recovery.Gate. Read its code in this order:
//
//   - router/internal/engine takes a message from its subscriber, and internal/delivery/stack passes it on to this
//     package.
//   - This package has the loop for one delivery, and what follows each run.
//   - middleware/inbox/do.go has the five steps of the transaction, and failure.go beside it classifies their errors. Key
//     aliases (alias.go) are looked up before step 2, and batches (batch.go) replace steps 1 and 2. Config.Already
//     (already.go) and hidden claims (hide.go) wrap step 3.
//   - pgxinbox/session.go, or session.go and shortcut.go in inbox/internal/sqlstore, begin, claim and commit. If the reply
//     to a COMMIT is lost, the claim of the retry waits for the old transaction.
//   - statements.go and class.go in inbox/internal/postgres have the SQL, and the classes of errors.
//   - queue.go, middleware.go and codec_topic.go in router/service run inside the claim: they dispatch by type, call the
//     middleware, and decode.
//   - workers.go and answers.go in router/rabbit send the ack.
//
// # Delivery limits
//
// RabbitMQ's quorum queues drop a message that has been returned too often. pause.go and dlq/internal/collect keep waiting
// messages below that limit, with watcher.go, suspension.go and renewal.go in router/rabbit. A suspension closes the
// consumer's channel, and a renewal replaces a message with a confirmed copy. Each cause of a return has its protection:
//
//   - A service moves returned messages to its table, so they need no renewal, see returned.go in router/rabbit.
//   - After a failed write, the dead letter collector repeats the write, and then suspends or renews.
//   - At a stop, the collector stores its prefetched letters. It renews a letter with any delivery count instead of
//     returning it, because RabbitMQ 4.3 keeps the count that the message had when it died.
//   - The broker returns a delivery that crosses a cancel. So the collector withholds its acks, and cancels only when its
//     prefetch is full or the queue is empty.
//   - An operator's command that peeks at a queue renews the messages that are near their limit.
//   - A prefetch that narrows for a suspected crash renews the prefetched messages. One that narrows for slow handlers keeps
//     the redelivered messages.
//   - While a recovery holds the consumer, a message near its limit is deferred, so that restarts do not drop it.
//   - On Artemis and ActiveMQ, a nack stays in the process, a stop counts no attempt, and the service collects what the
//     broker gives up.
//
// A suspended consumer probes the database to learn when it can work again. The probe writes a heartbeat and no claim,
// because a Begin hook may need a message's tenant. Closing the channel returns the messages in their order, also on
// RabbitMQ 3, where only a nack sends a message to the back. In an outage, the channel is closed without waiting for a
// statement that hangs, as a lost connection would do. ADR 35 has the reasons.
package settle

// These ways to avoid returns were rejected:
//
//   - A timer at each place where a delivery can wait would miss an SQL statement that hangs. Instead, one watcher for
//     each channel measures the age of the oldest unacknowledged delivery.
//   - Consumers on Kafka and Artemis are not suspended, because leaving the queue would have the same effect there as a
//     crash.

// A codec's outage opens the circuit breaker, see ADR 34. Two details follow from that:
//
//   - Hashing the raw body while it cannot be decoded would store a different hash than usual, so each resend would count
//     as a conflict.
//   - The circuit breaker does not open for a codec's error after a call has sent its request to another service. With
//     MayRepeat, each probe of the breaker would repeat that request.
