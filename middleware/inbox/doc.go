// Package inbox is a transactional inbox: it deduplicates messages by inserting a row, the claim, in the transaction of
// their handler. It is for teams that keep their router or loop. Most programs reach it through package
// [github.com/sekali-mq/sekali/router/service], and import it for what a handler can return ([Permanent], [RetryAfter],
// [Skip], [Failures]), and for [Savepoint], [AllowPool] and [Hooks].
//
// # Guarantee
//
// The claim, which is a consumer's name and an idempotency key, commits together with the writes of the handler, or
// neither does. A later copy of the message finds the claim and is skipped. So the writes in that transaction happen
// exactly once. Effects outside of it, such as emails, HTTP requests and writes to other databases, happen at least
// once, because a handler that failed runs again.
//
// # Use without package service
//
// The Open function of a store returns an [Inbox]. To keep a Watermill router, pass it to package
// [github.com/sekali-mq/sekali/middleware], and to keep a loop on amqp091-go, to
// [github.com/sekali-mq/sekali/router/rabbit.Handle]. Both add retries and dead letters. Any other loop calls
// [Inbox.Do]:
//
//	box, err := pginbox.Open(ctx, db, pginbox.Config{Config: inbox.Config{Service: "shop"}}) // after pginbox.Migrate
//	...
//	joined, err := box.DB(inbox.DBConfig{Strict: true}) // for your repositories
//	...
//	err = box.Register(ctx, inbox.Consumer{Name: "stock"})
//	...
//	outcome, err := box.Do(ctx, inbox.Claim{Consumer: "stock", Key: eventID}, func(ctx context.Context) error {
//		_, err := joined.ExecContext(ctx, "UPDATE stock SET n = n - 1 WHERE item = $1", item)
//		return err
//	})
//
// Acknowledge the message only if Do returns no error. The pool of [Inbox.DB] joins the transaction in the context, and
// [Tx] returns that transaction itself. [Inbox.InTx] gives HTTP handlers and jobs a transaction without a claim, and
// [Inbox.DoBatch] claims many messages in one.
//
// # Failure modes
//
//	an error or a crash before the commit   rolled back; call Do again
//	the reply to COMMIT is lost             call Do again: it finds the claim if the commit succeeded
//	another copy is running                 Later; call Do again
//	same key, other content                 Conflict; an operator decides
//	the handler ended the transaction       ErrSplit; later copies are conflicts
//	the database is unavailable             nothing runs; call Do again
//
// # A complete consumer loop
//
// A loop that serves a broker needs a few more functions. The example OtherBroker shows how they fit together.
//
//   - [ParseKey] and [CheckKey] at start, and [ReadKey] for each message. Pass the [Reading.Context] to Do, and convert
//     headers with [HeaderText]. Then a key rule gives the same keys as in Sekali's own consumers.
//   - [Fingerprints], for the fields Fingerprint and Content of the claim. Without them, Do cannot see a conflict, and
//     skips another message with the same key as a duplicate.
//   - [ClassOf] and [RetryDelay], to decide what follows an error, and [WithAttempt] before each retry. [ErrNoKey],
//     [ErrConflict] and [ErrSplit] need an operator.
//   - [Inbox.DoUnclaimed], for messages that have no key and must run all the same.
//   - [Inbox.Owner], to find two handlers with one consumer name, and [Inbox.MaxConnections], to limit the concurrency.
//   - [Inbox.Ready] for a readiness probe, and [Inbox.Ended] at shutdown.
//
// # Retention and administration
//
// Without package service, nothing deletes old claims: call [Inbox.Purge] daily for each consumer. A copy whose claim
// was purged takes effect again. If you collect dead letters, call [github.com/sekali-mq/sekali/dlq.Letters.Retain]
// instead, which keeps the claims that open letters need.
//
// [Inbox.Lookup], [Inbox.Claims] and [Inbox.Stats] read claims, whose keys have the form of [StoredKey]. All times are
// by the database's clock, see [Inbox.Clock]. [Inbox.Change] pauses a consumer, or accepts its new queue or key rule.
// [Inbox.Rename] renames a consumer, and [Inbox.Forget] deletes one claim. Each change needs a [Note] for the audit
// log, which [Inbox.Actions] reads. [Config.Hooks] reports every outcome to your metrics.
//
// The package links only the standard library. [Claim], [Consumer] and a few other types are aliases, whose fields
// package [driver] documents.
//
// See the guides for [idempotency keys], [databases] and [retention].
//
// [idempotency keys]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/keys.md
// [databases]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/databases.md
// [retention]: https://github.com/sekali-mq/sekali/blob/main/docs/operations/retention.md
package inbox
