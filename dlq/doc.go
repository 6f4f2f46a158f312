// Package dlq keeps dead letters in a table, finds out which of them were processed,
// and sends the others back to the queues they died in.
//
// Looking at a queue of RabbitMQ changes it: it uses up delivery limits and changes the
// order. So a collector moves dead letters from the queue into the table, with every
// property, every header and its type, and the body. [Letters] is this table:
//
//	letters, err := dlq.Open(ctx, db, dlq.Config{Inboxes: map[string]*inbox.Inbox{"orders": box}})
//	router.AddConsumerHandler("letters", "orders.dlq", sub, letters.Collector(dlq.CollectorConfig{}))
//	...
//	plan, err := letters.Plan(ctx, c)                // the dry run
//	run, err := letters.Redrive(ctx, pub.ToQueues(), c)
//
// # What it guarantees
//
// A letter is always in the dead letter queue, in the table, or confirmed in the queue
// that it was sent to. A redrive sends a letter once. If a process died or an answer of
// the broker was lost, it sends the letter again under the same key, and the consumer
// recognises the copy. It sends nothing that may have been processed before, unless an
// operator allows that by name.
//
//	what breaks                             what is left             what happens next
//	collector, before its commit            the message in the DLQ   it is delivered again
//	collector, after its commit             a row and the message    the copy is merged; without a key it is marked
//	redrive, before it marked the letters   waiting letters          the next run sends them
//	redrive, before or after publishing     letters in sending       Resume or the next run sends them again
//	the broker refuses a letter             a waiting letter         its history has the error; the run continues
//	the broker is away                      letters in sending       the run waits
//	a letter dies before it is marked sent  a waiting letter         it stays waiting
//
// See the [guide]. Operators use the command "sekali dlq", or the page of package console.
//
// [guide]: https://github.com/sekali-mq/sekali/blob/main/docs/operations/dead-letters.md
package dlq
