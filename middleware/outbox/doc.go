// Package outbox is a transactional outbox: it sends a message if, and only if, the transaction that published it commits.
// With package [github.com/sekali-mq/sekali/router/service], you publish through Topic.Publish, and import this package only
// for [Config]. Use it directly to publish in a transaction that you begin yourself, or from your own consumer loop.
//
// # Guarantee
//
// A message is a row in the transaction that publishes it. After the commit, a relay sends the message, waits until the
// broker has stored it, and deletes the row. So a crash can neither lose the event of a committed order, nor send the
// event of an order that was rolled back. A message can be sent more than once. All its copies have the same event_id, so an
// idempotent consumer skips them. There is no mode that tries the broker first, because a rollback could not take that
// message back.
//
// # Order
//
// The first copies of a topic's messages normally arrive in the order of publishing, also after a crash or a broken
// connection. Overlapping transactions have no order. Kafka has no order between topics, so there the relay sends each page
// of messages topic by topic. Newer messages can overtake a message in these cases:
//
//   - The broker has refused it, or its queue is deleted and created again while the relay sends one page.
//   - It is sent through package pubsub or middleware.Trust, and meets an error that is not recognisable as an outage.
//   - It waits for an instance that has its publisher, and the newer messages use another publisher.
//   - The service has SendLane, and the newer messages are in another lane.
//   - Its transaction stays open for 2 minutes after the publish, or while other transactions write 100,000 messages.
//   - The database is a Galera cluster with several writers, without wsrep_sync_wait.
//
// Package [github.com/sekali-mq/sekali/middleware/order] guarantees an order that includes the consumer.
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
//   - In the function that you pass to [inbox.Inbox.Do], call Publish. Or make the outbox the publisher of an event bus or a
//     command bus, and pass that bus the function's context.
//   - On a Watermill router, middleware.Attach opens the outbox and runs its relay. Return messages from the handler as usual,
//     and give buses the result of App.Publisher.
//
// A message without an event_id gets one. So does a message that has copied the event_id of the incoming one, which the
// next consumer might skip. If the equal ID is your choice, say so with [Declare].
//
// In a batch, or with In on another transaction, give each message the context of the message that caused it. It then
// inherits the correlation ID, and "sekali explain" and "sekali erase" can follow the chain.
//
// # Writes without a transaction
//
// These functions return an error if their context has no transaction, or if that transaction has ended:
//
//	service      Publish, PublishAt and PublishTombstone of a Topic; App.Cancel; statements on App.DB
//	outbox       Outbox.Publish, also for a reply; Publish, PublishAt and Cancel of a Tx
//	inbox        Savepoint; statements on a strict DB; an InTx that cannot join the transaction of its context
//	pgxinbox     Queue; statements on a strict DB
//	redisinbox   the commands of a Queue
//
// If such a write is refused on the handler's goroutine, the run fails even if the handler ignores the error. That includes
// batches, endpoints, Once and InTx. The handler of a call fails permanently, because a retry would repeat its request. The
// call's Find or FindBy can still supply the answer, without the refused write. A refusal inside Find or FindBy, or on
// another goroutine, fails no run, and the log has one warning for each function.
//
// The accessors inbox.Tx, inbox.SQLTx, inbox.UncheckedTx, inbox.Stmt, pgxinbox.Tx, redisinbox.Tx and [Outbox.Tx] only
// return their error, so you can use them to check for a transaction.
//
// # Event IDs in a cycle
//
// Suppose that the handler of the event "remind-7" publishes the next reminder, and also names it "remind-7". The consumer
// would skip it as a duplicate. So the outbox gives an event a new ID if it has the incoming message's ID, and that ID has
// already been on the target topic. Two such events then no longer count as duplicates of each other. An ID that is passed
// on is also replaced after 16 topics, or once the names of its topics fill 1,000 bytes.
//
// If a message with another ID comes in between ("remind-7", "check-7", "remind-7"), the ID stays, and the consumer skips
// the second reminder. Both cases log a warning. To avoid them, number the events: "remind-7-1", "remind-7-2".
//
// # Messages that return with the handled key
//
// In a service, a publish fails the run permanently if the handler's own consumer would get the message, and find the key
// of the running claim in it. Ignoring the error does not help. The check does not see bindings that the service has not
// declared. In a Watermill application, it compares topic names, and spares two likely bridges: a publisher of another kind
// of Pub/Sub, and an undelayed message to the publisher and topic that AddHandler was given. If such a message does return,
// it becomes a dead letter.
//
// # Scheduled messages
//
// [Tx.PublishAt] schedules a named message, and [Tx.Cancel] removes it. In a handler, get the Tx from [Outbox.Tx]. A
// message that is due may be on its way when you cancel it, so its handler must check that it still applies.
//
// Watermill's delay.Message also schedules a message, to the second and without a name. A delay or an expiration that
// equals the incoming message's applies only after Declare.
//
// At SERIALIZABLE on PostgreSQL, cancelling a timer locks a whole page of an index. Handlers that cancel and schedule
// timers with neighbouring names can then fail each other, and are retried.
//
// # Running the relay
//
// A service runs the relay. Otherwise, run "sekali outbox relay", or call [Outbox.Relay] in any
// process:
//
//	err = out.Relay(ctx, publisher) // until ctx ends
//
// Every instance can run a relay: one sends while the others stand by. A rabbit.Publisher needs the same Topics as your
// services. Close the database only after Relay has returned.
//
// For another broker, wrap its publisher in middleware.Trust. Its Publish must return nil only if the message is
// stored, or messages can be lost. The relay retries its errors, with two exceptions: [inbox.Permanent] sets the
// message aside, and an error that wraps [broker.ErrNoRoute] makes its topic wait for a queue.
//
// # Throughput
//
// The relay sends pages of up to 2,500 messages, and its rate depends on how often the publisher waits for the broker.
// Watermill's own publishers, package pubsub and middleware.Trust wait for each message. In a Watermill application,
// SendLane of service.Config sends several lanes at once; package pubsub and Trust have no lanes. Sekali's own publishers
// need neither lanes nor a pool of channels, because they send many messages before they wait. They wait more often in these
// cases:
//
//   - Behind App.Publisher of package service, a decorator around rabbit.Publisher gets one message at a time. The relay
//     also waits at each change of publisher, so give all handlers and buses the same one.
//   - A wrapper around a transport's publisher needs the method PublishTopics, except on Kafka. Without it, the relay waits
//     at each change of topic.
//   - On ActiveMQ, the relay waits at each change of topic if a consumer reads these queues with a wildcard, because shared
//     transactions would reorder its messages. Without the statistics plug-in, the relay assumes such a consumer.
//   - On Artemis, the messages of one group wait for each other, unless their address is known to have the policy PAGE.
//
// # Shutdown
//
// A relay that is told to stop first sends the messages and timers that are committed and due. What it cannot send stays in
// the outbox for the next start, and a warning counts it. The time that it has depends on what stops it:
//
//   - The context of [Outbox.Relay] ends, or "sekali outbox relay" is stopped: 10 s.
//   - The context of App.Run of package service ends: what the handlers have left of Router.CloseTimeout, and at least
//     1 s.
//   - App.Stop: the same time, but only until shortly before the deadline of Stop's context.
//   - App.Close, which sends the messages that were published after the stop: what is left of that time, or all of it again
//     if Close comes later. So close your own pool after the App.
//
// The relay gives up earlier if the remaining messages fail twice, or if none leaves for 7 s. If another instance is
// running, the relay hands its backlog over within about 2 s, without a warning. If that instance lacks one of its
// publishers, it waits until the messages have left.
//
// The relay sends nothing, and only warns, if the handlers never got their queues, and on service.InProcess after the
// handlers have stopped. A disaster recovery that is in progress still holds back timers and repeated events, and warnings
// count both.
//
// # Services that share a database
//
// By default, one relay sends for all services of a database. To give each service its own relay:
//
//  1. Give each service its own [Config.Owner], or --owner for "sekali outbox relay".
//  2. Call [Outbox.Adopt] in each service at start, and again after its last instance without an Owner has stopped. Until
//     then, the service can neither send nor cancel its earlier messages.
//
// Before you roll this change back, let the owned messages and timers drain.
//
// # Instances with different publishers
//
// The instances of a Watermill application can have different publishers, as a web process and a worker do. A relay that
// lacks the publisher of a message sends its other messages, and then gives up its lease, so that another instance can send.
//
//   - If one instance has all publishers, it takes the lease within seconds, and keeps it.
//   - If each instance has only some, they take turns, so messages are a few seconds late.
//   - If no instance has a publisher, its messages wait, and the log has an error after 10 s. Other messages are up to 1.5 s
//     late.
//
// # Topics without a reader
//
// An event that no queue takes waits in the table sekali_outbox_aside, with the later events of its topic. The relay tries the
// oldest one every few seconds. When a reader has started, it gets the events of all its topics in the order of publishing.
// For that, RabbitMQ's readers and relays take turns through the exclusive queue "sekali.bindings". The order has limits:
//
//   - If a script binds the queue, or a service may not declare "sekali.bindings", the first event of a topic can come early.
//     More events can if the bindings take over a second.
//   - The events of a topic that has another reader, or is optional, do not wait for the late reader.
//   - It holds for 1,000 topics, of which 100 may lack a queue.
//
// Only the events of [Config.OptionalTopics] are dropped, at their first attempt. Each row records whether its writer has
// named its topic, so "sekali outbox relay" and the relay of another service drop the same events. Retries and replayed
// messages are never dropped, and neither is an event whose transport may not look up the queues.
//
// # Databases copied from a template
//
// The migration gives each outbox a random name, which is part of its ordering counters and of derived call keys. Copies of
// a migrated database share that name, so consumers take their numbers for one sequence, and equal messages get equal call
// keys. To prevent that, run this statement in the template, and migrate each copy before its first start:
//
//	DELETE FROM sekali_outbox_relay WHERE id = 0
//
// A copy in which all of Sekali's tables are empty gets its name at the start, without that migration.
//
// Never change the name of a database that is in use or was restored: its ordered groups would stop, and repeated calls
// would get new keys. Give such copies to "sekali recover" and "sekali order advance" together. These commands tell the
// copies apart by the groups that each has numbered, and refuse if two copies have numbered the same group of a stream.
//
// # Messages that were not kept
//
// If the database has the table sekali_sent, but neither the writer of a message nor the relay has [Config.KeepSent], the
// relay records the topic and the period in the table sekali_receipts. "sekali recover" and "sekali reconcile" read these
// records. They cost at most one transaction for each topic every 10 s. A relay that started before the table existed needs
// a restart.
//
// # Failure modes
//
//	the broker is unavailable           messages wait in the table, and handlers keep working
//	a topic fails                       it is retried every few seconds, and the other topics are sent
//	no queue takes a message yet        its topic waits for a queue, and the other topics are sent
//	the broker refuses a message        it is set aside with the reason, and the others are sent
//	the relay dies                      another one takes over, and may send the last messages again
//	the outbox is in another database   the first publish returns an error that says so
//	the outbox's table is truncated     its messages are lost
//
// Alert on [Outbox.Waiting] and [Outbox.CountAside], and add [Outbox.Ready] to your readiness probe. A message that was
// refused stays until [Outbox.Retry] or [Outbox.Discard]. Operators use "sekali outbox".
//
// See the [guide].
//
// [guide]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/outbox.md
package outbox

// A row's service and route are in the message's metadata, which, unlike a context value, survives Message.Copy. The mark
// that [Declare] puts on a header includes a random value of the process, so it is void in a message from another process.

// The relay rereads recent rows. Tracking each gap in the row IDs is slower than that, and loses the order around large
// transactions.
