// Package dlq keeps dead letters in a table, finds out which of them were processed after all, and redrives the others
// to the queues they died in. You need it to work on dead letters from Go code.
// Package [github.com/sekali-mq/sekali/router/service] collects the letters by itself, and returns the table from
// App.Letters. Operators use "sekali dlq", or the web console of package [github.com/sekali-mq/sekali/dlq/console].
//
// Reading a RabbitMQ queue changes it: that uses up delivery limits and changes the order. So a collector moves each
// dead letter into the table, with its body, properties and typed headers. [Letters] is that table.
//
// # Guarantee
//
// A letter is always in the dead letter queue, in the table, or confirmed in the queue that it was redriven to. If a
// process dies or a confirm is lost, a redrive may send a letter again under the same key, and the consumer skips the
// copy.
//
// The consumer's claims give each letter a [Verdict]. A redrive sends no letter that may have been processed, unless an
// operator sets RedriveConfig.AcceptUnknown or RedriveConfig.AsNew.
//
// A letter's age, which is compared with its consumer's horizon, is the age of its last attempt. So a duplicate that
// arrives after its claim was purged is new to a redrive, as it is to the consumer.
//
// # Use without package service
//
// Keep "sekali dlq collect" running. The dead letter queue then stays empty, so an alert on its depth stops firing: watch
// [Letters.Count] instead. To open the table, and redrive the letters of a queue:
//
//	letters, err := dlq.Open(ctx, db, dlq.Config{Inboxes: map[string]*inbox.Inbox{"orders": box}}) // after dlq.Migrate
//	...
//	c := dlq.RedriveConfig{Filter: dlq.Filter{Queue: "orders"}, Ramp: true}
//	plan, err := letters.Plan(ctx, c) // the dry run
//	...
//	run, err := letters.Redrive(ctx, pub.ToQueues(), c)
//
// [Letters.Resume] continues a run that has paused or crashed.
//
// Run "sekali inbox purge" and "sekali dlq purge" daily. They delete old claims and closed letters, and keep the claims that
// open letters need. If you call [inbox.Inbox.Purge] instead, set its option Stay to [Letters.Needs].
//
// # Collecting
//
// Collect only from dead letter queues: a message that came through a TTL delay queue looks like one that has expired.
// Sekali does not see the messages that another tool takes from a dead letter queue.
//
// A service warns when it stores a letter of another service, and at each start while such a letter waits.
//
// Letters get their IDs in the order of their queue. Several collectors on one queue can swap neighbours, and a letter that
// could not be stored loses its place.
//
// Copies of a letter are merged if their keys and fingerprints are equal, so reformatted JSON is a second letter. An
// identical letter without a key is marked as a possible copy, and is redriven only by its ID. Copies that differ in a
// header go unnoticed, so inspect letters without a key before you send them. Only the service can compute the keys of a
// "func:" rule, so under such a rule the letters that the broker itself has dead-lettered have no key.
//
// If the database rejects a letter, the collector logs the error and moves the letter to the queue "<dlq>.unstorable". On
// Artemis and Kafka, that queue is in the table sekali_queued. An outage, a timeout or a conflict is not a rejection. A body
// above MySQL's max_allowed_packet is stored in parts.
//
// If the database fails, "sekali dlq collect" keeps trying, with --until-empty for about 5 s. When it gives up, it returns
// its prefetched letters to their place in the queue. The exception is a quorum queue's letter with a delivery count, which
// RabbitMQ 4.2 also gives to a letter that was rejected in a quorum queue. A return could drop that letter, so it moves to
// the end of the queue, with a warning.
//
// # What a redrive sends
//
// A redriven message keeps its message ID, key and headers, and its count of attempts is reset. It loses its expiration, and
// on RabbitMQ also x-death, CC, BCC and its user ID. The headers sekali-exchange and sekali-routing-key have its original
// route.
//
// Only one run at a time sends to a queue. After a crash, the run's queues stay reserved for up to a minute. If a crash or a
// lost confirm leaves it unknown whether a letter was sent, the letter is sent again only if it has a key and a consumer
// with Sekali, which can skip the copy. An operator decides about the other letters.
//
// A run takes only the letters that its plan has shown. It leaves out and names a letter that someone has edited, parked,
// discarded or redriven since. An override, such as RedriveConfig.AcceptUnknown, no longer applies to a letter whose
// verdict has changed. After a run is cancelled, its letters cannot be changed for 31 s, because a process that was only
// suspended could still publish its batch.
//
// A consumer without Sekali on RabbitMQ gets the letter with its original routing key, from the fanout exchange
// QUEUE.sekali-redrive. Only its queue is bound to that exchange, so it can also retry by publishing to the delivery's
// exchange and routing key. The redrive declares the exchange, and the broker deletes it together with the queue. If no header
// records the original key, the letter arrives with its queue's name as the key, and the plan says so.
//
// # Changed letters
//
// A letter that was edited or sent under a new key makes a claim that a resend of the original does not match. The resend
// becomes a letter that names the first letter. It is recognised by hashes of the original key and content, which outlast an
// erased or purged letter until the claim of the redriven message is purged. The hashes are only in the table that had the
// first letter, so keep one table for each consumer. If the original had no key, an equal message is [Unknown], and the CLI
// asks before it sends it. If an edit has changed a letter's key, so that the earlier key stays unclaimed, the CLI names the
// letter and asks before it sends it.
//
// RedriveConfig.AsNew leaves a letter its key while that key has no claim. Under a new key, the message would be processed
// now, and again when its producer resends it or a replay finds it missing. If letters with different contents wait under
// such a key, only the first is sent. Repeat the redrive when that letter is processed.
//
// After a letter has moved to another queue, the claims of every consumer and key that it has had still count for its
// verdict, even claims that are made later. No purge deletes them while the letter is open. If you moved a letter to the new
// queue of its consumer before "sekali inbox accept-queue", repeat the edit to restore its verdict. A letter that was edited
// twice is [Processed] if a claim fits only the version in between, but a redrive leaves it open, because that edit may have
// been a mistake.
//
// So a letter that its first consumer has processed stays processed after a move. If the new consumer replaces the first,
// close the letter with --trust-key. If it does different work, send the letter with "--verdict processed --as-new".
//
// # Failure modes
//
//	the collector dies before its commit        the message is redelivered
//	the collector dies after its commit         the copy is merged; without a key, it is marked as a possible copy
//	a redrive dies                              Resume or the next run sends its letters, some perhaps again;
//	                                            one without a key that may have been sent waits for an operator
//	the broker refuses a letter                 it stays Waiting, with the error in its history; the run continues
//	the publisher reports that it cannot send   the run waits for the broker
//	it is unknown whether a letter was sent     one with a key is repeated for a while; then it stays Sending,
//	                                            and the run pauses with an error
//	a letter dies again before it is Sent       it stays Waiting
//
// See the [guide].
//
// [guide]: https://github.com/sekali-mq/sekali/blob/main/docs/operations/dead-letters.md
package dlq
