// Package outbox is a transactional outbox: it sends a message if, and only if, the transaction that published it
// commits. It is for teams that keep their router or loop. Most programs reach it through Topic.Publish of package
// [github.com/sekali-mq/sekali/router/service], which also runs the relay.
//
// # Guarantee
//
// A message is a row in the transaction that publishes it. After the commit, a relay sends the message, waits until the
// broker has stored it, and deletes the row. So a crash can neither lose the event of a committed order, nor send that
// of one that was rolled back. A message can be sent more than once. All its copies have the same event_id, so an
// idempotent consumer skips them.
//
// Messages are normally sent in the order of publishing, but overlapping transactions have no order, and newer messages
// can overtake one that the broker did not accept at first. Package [github.com/sekali-mq/sekali/middleware/order]
// guarantees an order.
//
// # Use without package service
//
// Open the outbox in the database of your business data, and publish in your own transaction:
//
//	out, err := outbox.Open(ctx, db, outbox.Config{}) // after outbox.Migrate
//	...
//	err = out.In(tx).Publish("orders.placed", message.NewMessage("placed-"+order, body))
//	...
//	err = tx.Commit()
//
// [Outbox.In] takes a *sql.Tx, and [Outbox.InPgx] a pgx.Tx. There, the UUID of a message becomes its event_id, unless
// it has that header. After the commit, [Outbox.Wake] saves a relay in the same process its polling delay.
//
// # Publishing from a handler
//
// [Outbox.Publish] writes in the transaction that the context of the message has. So give a new message the handler's
// context, with message.NewMessageWithContext or SetContext.
//
//   - With package router, set Config.Outbox, and return the messages from a handler of HandleAndPublish.
//   - On your own Watermill router, set [middleware.Config.Outbox], and pass the outbox to AddHandler as the publisher.
//   - With an event bus or a command bus, make the outbox its publisher, and pass it the handler's context.
//
// A message without an event_id gets one. So does a message that has copied the event_id of the incoming one, which the
// next consumer might skip. If the equal ID is your choice, say so with [Declare].
//
// In a batch, or with In on another transaction, give each message the context of the message that caused it. It then
// inherits the correlation ID, and "sekali explain" and "sekali erase" can follow the chain.
//
// # Scheduled messages
//
// [Tx.PublishAt] schedules a named message, and [Tx.Cancel] removes it. In a handler, get the Tx from [Outbox.Tx]. A
// message that is due may be on its way when you cancel it, so its handler must check that it still applies.
//
// Watermill's delay.Message also schedules a message, to the second and without a name. A delay or an expiration that
// equals the incoming message's applies only after Declare.
//
// # Running the relay
//
// Packages service and router run the relay. Otherwise, run "sekali outbox relay", or call [Outbox.Relay] in any
// process:
//
//	err = out.Relay(ctx, publisher) // until ctx ends
//
// Every instance can run a relay: one sends while the others stand by. A rabbit.Publisher needs the same Topics as your
// services. Close the database only after Relay has returned.
//
// For another broker, wrap its publisher in [middleware.Trust]. Its Publish must return nil only if the message is
// stored, or messages can be lost. The relay retries its errors, with two exceptions: [inbox.Permanent] sets the
// message aside, and an error that wraps [broker.ErrNoRoute] makes its topic wait for a queue.
//
// # Failure modes
//
//	the broker is unavailable           messages wait in the table, and handlers keep working
//	no queue takes a message yet        its topic is retried for Config.UnroutableWait, then the message is set aside
//	the broker refuses a message        it is set aside with the reason, and the others are sent
//	the relay dies                      another one takes over, and may send the last messages again
//	the outbox is in another database   the first publish returns an error that says so
//
// Alert on [Outbox.Waiting] and [Outbox.CountAside], and add [Outbox.Ready] to your readiness probe. A message that was
// set aside stays until [Outbox.Retry] or [Outbox.Discard]. Operators use "sekali outbox".
//
// See the [guide].
//
// [guide]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/outbox.md
package outbox
