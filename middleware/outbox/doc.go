// Package outbox sends messages if, and only if, a transaction commits. So a crash cannot lose the event of an
// order that was committed, or send the event of one that was rolled back.
//
// # Guarantee
//
// A message is a row in the transaction that publishes it. If the transaction commits, a relay sends the message,
// waits until the broker has stored it, and deletes the row. If it does not commit, nothing is sent. A message can be
// sent more than once, after a crash for example. All copies have the same event_id, so an idempotent consumer skips
// them.
//
// # Smallest use
//
//	out, err := outbox.Open(ctx, db, outbox.Config{}) // after outbox.Migrate
//	...
//	svc, err := router.New(url, box, router.Config{Outbox: out})
//	...
//	err = svc.HandleAndPublish("orders.paid", "shipments", handler) // the handler returns messages
//
// An [Outbox] is also a message.Publisher for everything that publishes inside of a handler:
//
//   - Pass it to middleware.Config, and as the publisher to Watermill's AddHandler.
//   - Pass it to an event bus or a command bus, and publish with the context of the handler.
//   - For a message that you create yourself, call SetContext with the context of the handler first.
//
// Producers that have a transaction of their own use [Outbox.In] or [Outbox.InPgx]. Without package router, run
// [Outbox.Relay]: it sends the messages.
//
// # What happens if something fails
//
//	the broker is away                 messages wait in the table, and handlers keep working
//	no queue takes a message yet       its topic is retried for Config.UnroutableWait, and the others are sent
//	the broker refuses a message       it is set aside with the reason, and the others are sent
//	the relay dies                     another one takes over; it can send the last messages again
//	the outbox is in another database  the first publish returns an error that says so
//
// Messages of a transaction are sent after those of transactions that had committed before it began. Transactions that
// overlap have no order.
//
// See the [guide]. Operators use the command "sekali outbox".
//
// [guide]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/outbox.md
package outbox
