// Package calls keeps a retry from repeating a request to another service, such as a payment, a courier booking or an
// email. It is for every user whose handlers make such requests. Most programs reach it through HandleCall of package
// [github.com/sekali-mq/sekali/router/service], and import it for [Config], [Transport], [Key] and [NotMade].
//
// # Guarantee
//
// A rollback cannot undo such a request. So a separate handler makes it while no transaction is open, and a row in the
// [Ledger] keeps other copies of the message from making it, too. The answer is then written to the outbox, in one
// transaction with the claim of the message. The request is repeated only if the first one has certainly not taken
// effect, if the other service deduplicates it, or if [Config.MayRepeat] allows a second effect.
//
// Send [Key] with the request, as its idempotency key or as your reference. [Transport] does that for HTTP. If the
// response is lost, the first row that applies decides:
//
//	the service deduplicates (Remembers)         the request is repeated with the same key, within that period
//	the service can be searched (Find, FindBy)   the request is repeated only if the search finds nothing
//	a repeat does no harm (MayRepeat)            the request is repeated with the same key
//	none of these                                the call is uncertain: a dead letter, and an operator decides
//
// After a restore of the database, only [Config.FindBy] can prove that an older message has had no effect.
//
// # Use without package service
//
// The ledger and the outbox must be in the database of the inbox. With package router:
//
//	ledger, err := calls.Open(ctx, db) // after calls.Migrate
//	...
//	svc, err := router.New(url, box, router.Config{Outbox: out, Calls: ledger})
//	...
//	err = svc.HandleCall("courier.book", "courier.answered", calls.Config{Remembers: 24 * time.Hour}, book)
//
// Another handler decides to make the call, and publishes to "courier.book" through the outbox. book sends the request,
// and returns the response as a message, also if it is a refusal. It may call the outbox's Publish, but not PublishAt
// or Cancel, which need a transaction. [Config.Timeout] must be shorter than the router's CloseTimeout.
//
// On your own Watermill router or with rabbit.Handle, pass the result of [Ledger.Inbox] as the inbox. A bare
// [inbox.Inbox.Do] has no message to give to FindBy, so FindBy does not work there.
//
// Delete finished calls with [Ledger.Purge], and rename a consumer that makes calls with [Ledger.Rename].
//
// # Uncertain calls
//
// Alert on [Ledger.CountUncertain]. Operators resolve such calls with "sekali calls" or in the web console. A program
// reads them with [Ledger.List], calls [Ledger.ResolveMade] or [Ledger.ResolveNotMade], and redrives their dead
// letters.
//
// See the [guide].
//
// [guide]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/calls.md
package calls
