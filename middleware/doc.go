// Package middleware makes the handlers of a Watermill router idempotent. [Attach] gives the router a transactional inbox
// and outbox, stored retries, and dead letters that are safe to redrive; its Example is the place to start. [Idempotent] is the
// claim alone, for programs that have Redis and no SQL database.
//
// # Guarantee
//
// A message is acknowledged as processed only after its claim, its handler's writes and its events have committed. Package
// [inbox] says what a claim guarantees.
//
// # Middleware before the mark
//
// [service.App.Middleware] is the mark at which a handler's transaction begins. If a handler has several marks, the last one
// counts. If it has none, all its middleware is inside the transaction.
//
// Middleware before the mark runs outside the transaction, and may call the handler again after an error. So Retry,
// PoisonQueue, Recoverer, Timeout and Throttle work as they do without Sekali. The key and the fingerprint come from the
// message that reaches the mark.
//
// This middleware sees only the errors of the handler, and panics as errors. It gets nil for a duplicate, an outage, a pause,
// a conflict, a missing key, [service.RetryAfter] and [service.NotYet], which Sekali deals with afterwards. After
// [service.Permanent], further tries return the same error without a run. All tries of one pass have the same [inbox.Attempt].
// Then the result of the whole chain decides, unless [service.App.FailureMiddleware] has ended the message:
//
//   - An error becomes a stored retry, which passes through the middleware again. Later messages overtake it unless it has a
//     lane. So with PoisonQueueWithFilter, as without a PoisonQueue, the start asks for a lane or for [service.NoLane].
//   - If the handler has failed and the chain returns nil, as PoisonQueue does, the message becomes a dead letter. The copy in
//     the poison queue has the header sekali-poisoned-run, by which "sekali dlq collect" recognises it.
//   - If the chain returns nil without calling the handler, the message is acknowledged, but a retry or redrive becomes a
//     dead letter.
//
// Returned messages have committed when this middleware gets control again, so it does not get them. The start therefore refuses
// your own middleware before the mark of a handler that has a publisher.
//
// # Middleware after the mark
//
// It ends before the commit, and sees neither duplicates nor Sekali's own errors, so it is the place for metrics and traces.
// Throttle holds a database connection there while it waits. The start refuses Retry, PoisonQueue and Duplicator.
//
// Your own middleware must derive its context from msg.Context(), call the handler at most once, and wait for it. Otherwise the
// attempt fails. If it hides the handler's error or calls Nack, the attempt is rolled back and counts as failed. If it returns nil
// without calling the handler, the message counts as processed, but a retry or redrive becomes a dead letter. So middleware that
// calls the handler later can lose a message, which the log then names.
//
// # Middleware on either side
//
// InstantAck is harmless, because the ack follows the commit. Each rejection by CircuitBreaker, RandomFail or RandomPanic counts
// as a failure, and DelayOnError has no effect. The start refuses Deduplicator and its PublisherDecorator, IgnoreErrors, and
// watermill-sql's DelayedRequeuer.
//
// FanIn, Forwarder and Requeuer keep a message's key, but must publish to a broker, not to a GoChannel. If Java producers
// send to RabbitMQ over AMQP 1.0, read the payload with rabbit.Body.
//
// # CQRS processors
//
// Give each command and event handler its own queue. Give both buses a [service.App.Publisher], and pass them the handler's
// context. Leave AckCommandHandlingErrors off: it turns an error into success, so the claim commits, and no later copy runs.
// [service.App.NewRouter] describes bodies that cannot be decoded, and types that share a key.
//
// See the [guide].
//
// [guide]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/watermill.md
package middleware
