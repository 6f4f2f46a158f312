// Package order handles the messages of a group, such as the events of one order, in the order of their sequence numbers.
// You need it if events must be applied in order although they can reach the queue out of order, or several instances share
// the queue. Turn it on with Topic.Group and Options.Order of package [github.com/sekali-mq/sekali/router/service].
//
// # Guarantee
//
// A message takes effect once, and only after its predecessor in the group, on any number of instances. Producers
// number each group from 1 (see [Config.FromZero]), without gaps. The outbox does so for messages with [GroupHeader].
//
//	the next number                     its effect, its claim and the group's position commit together
//	a later number                      held in a table and acknowledged; it runs after its predecessor
//	a used number with a new key        dead letter; its group is stopped if the producer's counter was set back
//	a number of another counter         dead letter; its group is stopped
//	only one of group and number        dead letter, as is an invalid one
//	neither group nor number            handled at once, unordered
//
// A failed message holds up only its own group, until its retry or redrive succeeds, or an operator skips its number. A
// gap never times out.
//
// # Early messages
//
// Holding an early message costs no attempt. If the same instance is just handling its predecessor, the message first waits
// for up to 100 ms. On RabbitMQ, the first few such messages of a group free their workers meanwhile.
//
// If [Config.MaxHeld] messages are held already, an early message is retried later, which costs no attempt either. It
// becomes a dead letter after 30 such waits.
//
// # Reused and invalid numbers
//
// The outbox names its counter in the header sekali_counter, so that a consumer notices a counter that was replaced, or set
// back by a restore.
//
//   - A message that the handler skips with inbox.Skip uses up its number. So does a duplicate with a new number, which has
//     no effect.
//   - A message with a used number and a counter, which is no duplicate, shows that the counter was set back. It becomes a
//     dead letter, and its group is stopped.
//   - The group goes on if that message was replayed or redriven, or is known to be older than the horizon, before which
//     claims were purged. The message still becomes a dead letter. So does a message whose number was skipped, unless it is
//     a duplicate.
//   - A message with a used number and no counter becomes a dead letter, and its group goes on. A group that has had only
//     messages without a counter is stopped when a message with a counter repeats a number.
//   - Without [Config.FromZero], a message with number 0 becomes a dead letter. Its group waits, or is stopped if number 1
//     was applied.
//
// # Stopped groups
//
// Fix the cause, run "sekali order release --stopped", and redrive the group's letters. If the release cannot tell a
// group's next number, set it with "sekali order start".
//
//   - If a restored producer has used a number twice, stop it. The next number is the lowest among the group's letters.
//     After the redrive, run "sekali order advance", and start the producer.
//   - If the topic, its stream or the producer's database has changed, keep the new counter, and wait until the old
//     counter's messages are applied. The next number is 1.
//   - If two topics or producers number one group, give them one stream in one database. Remove group and number from the
//     dropped counter's letters, and redrive each at its place. The group goes on with the remaining counter's next number.
//   - If number 0 came after number 1, set FromZero, apply message 0 by hand, and discard its letter, which names the next
//     number.
//
// # Shared counters
//
// Services in one database share the counters of a stream, even if each has its own outbox Owner. If two of them use one
// topic name for different consumers, give each its own Stream. Otherwise set Stream to the topic's name, which keeps the
// counters and ends the warning about sharing.
//
// # Contexts and copied headers
//
// A held message runs in the delivery of its predecessor, with the values of that context. If a subscriber decorator puts
// values such as a tenant into the context, set [Config.ViaQueue].
//
// A message that copies the headers of the incoming one gets a new number from the outbox, unless you pass
// [NumberHeader] to outbox.Declare.
//
// # Gaps
//
// "sekali order" and the web console list the groups that wait, and show whether the awaited message has failed. There an
// operator passes one number, or sets the first number for a consumer that joins late. Neither passes an open dead letter.
//
// See the [guide].
//
// [guide]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/ordering.md
package order

// Further facts about a group are extra rows in the table of positions, which older releases ignore. An early message that is
// already known to be a duplicate is stored with a mark that says so. It can wait for its turn longer than the key of its
// original is retained, and would otherwise run again.

// A background job could run held messages itself when their turn has come. It republishes them instead, so that the
// broker's delivery limit can stop a message that crashes the process.
