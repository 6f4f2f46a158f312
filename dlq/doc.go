// Package dlq keeps dead letters in a table, finds out which of them were processed after all, and redrives the others
// to the queues they died in. It is for teams that keep their router or loop, and for tools that work on dead letters.
// Most programs reach it through package [github.com/sekali-mq/sekali/router/service], which collects the letters and
// returns the table from App.Letters. Operators use "sekali dlq", or the web console of package
// [github.com/sekali-mq/sekali/dlq/console].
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
// operator sets [RedriveConfig.AcceptUnknown] or [RedriveConfig.AsNew].
//
// # Use without package service
//
// Keep "sekali dlq collect" running, or add a collector to a Watermill router:
//
//	letters, err := dlq.Open(ctx, db, dlq.Config{Inboxes: map[string]*inbox.Inbox{"orders": box}}) // after dlq.Migrate
//	...
//	router.AddConsumerHandler("letters", "orders.dlq", sub, letters.Collector(dlq.CollectorConfig{}))
//
// The dead letter queue then stays empty, so an alert on its depth stops firing: watch [Letters.Count] instead. To
// redrive the letters of a queue:
//
//	c := dlq.RedriveConfig{Filter: dlq.Filter{Queue: "orders"}, Ramp: true}
//	plan, err := letters.Plan(ctx, c) // the dry run
//	...
//	run, err := letters.Redrive(ctx, pub.ToQueues(), c)
//
// [Letters.Resume] continues a run that has paused or crashed. The CLI cannot send to a broker such as Kafka, so it
// only records its redrives there: call [Letters.Serve] in each instance to send them.
//
// Call [Letters.Retain] daily. It deletes old claims and closed letters, and keeps the claims that open letters need.
// Without [RetainConfig.Only], it also purges the consumers of other services. Set [RetainConfig.Uncollected] if dead
// letters can still be in their queues. If you call [inbox.Inbox.Purge] instead, set its option Stay to
// [Letters.Needs].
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
