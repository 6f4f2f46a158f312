// Package middleware makes the handlers of a Watermill router idempotent. [Idempotent] only deduplicates, and leaves
// retries and dead letters to your router; its Example is the place to start. App.NewRouter of package
// [github.com/sekali-mq/sekali/router/service] adds both, and also the outbox relay and the purge. [StackConfig] is
// the retry policy of such a service.
//
// # Guarantee
//
// A message is acknowledged as processed only after its claim and its handler's writes have committed. Package [inbox] says
// what a claim guarantees.
//
// The package links neither an SQL driver nor an AMQP client, and works with any Pub/Sub of Watermill.
//
// # Beside Watermill's middleware
//
// Put [Idempotent] inside your retries and your poison queue. Remove Deduplicator and InstantAck, which lose failed messages.
// Sekali cannot refuse the start of a plain router, so "sekali status" reports these two only after the first message. Your
// middleware must derive its context from msg.Context(). A handler's msg.Nack fails the run, as an error does.
//
// FanIn, Forwarder and Requeuer keep a message's key, but must publish to a broker, not to a GoChannel. If Java producers
// send to RabbitMQ over AMQP 1.0, read the payload with rabbit.Body.
//
// # CQRS processors
//
// Add the middleware before the processors, and give each command and event handler its own queue. Give both buses an
// [Idempotent.Publisher], and pass them the handler's context.
//
// Leave AckCommandHandlingErrors and AckOnUnknownEvent off. They turn errors into success, so the claim commits, and no
// later copy runs. With a Config.Fingerprint, two types that share a key can count as copies, so join the header "name"
// to the key.
//
// See the [guide].
//
// [guide]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/watermill.md
package middleware
