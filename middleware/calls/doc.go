// Package calls makes requests to other services take effect once: a label at a courier, a payment, a mail.
//
// # Guarantee
//
// Such a request cannot be part of a transaction. So a handler of its own makes it, while no transaction is open. A
// row in the ledger keeps other copies of the message away. Afterwards, the answer is written to the outbox, in one
// transaction with the claim of the message. The request is made again only if the first one has certainly not taken
// effect, if the service recognises it, or if [Config.MayRepeat] allows it.
//
// # Smallest use
//
//	svc.HandleCall("courier.book", "courier.answered", calls.Config{Remembers: 24 * time.Hour}, book)
//
// The handler that decides publishes to "courier.book", through the outbox. book sends the request, and returns the
// answer as a message. Send [Key] to the service, as its idempotency key or as your reference. [Transport] does that
// over HTTP. HandleCall is a method of package router. With other routers and loops, use [Ledger.Inbox].
//
// # What happens if the answer is lost
//
//	the service remembers keys (Remembers)  the request is made again with the same key, as long as that lasts
//	the service can be searched (Find)      it is asked first, by the key or by your reference (FindBy)
//	a repeat does no harm (MayRepeat)       the request is made again with the same key
//	none of these                           the call is uncertain: it is not repeated, and an operator decides
//
// After a restore of the database, only FindBy can prove that an older message has had no effect.
//
// See the [guide]. Operators use the command "sekali calls".
//
// [guide]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/calls.md
package calls
