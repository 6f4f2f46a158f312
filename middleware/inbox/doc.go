// Package inbox remembers which messages were handled, so that a message takes effect once, no matter how often it
// is delivered. For each message, it inserts a row in the transaction of the handler: the claim.
//
// # Guarantee
//
// The claim (consumer, key) and the writes of the handler are one transaction: both
// are committed, or neither. If a copy of the message comes later, it finds the claim
// and is skipped. This makes the effect happen exactly once inside that transaction.
// Effects outside it (mails, calls to other services, other databases) happen at least
// once: a handler that failed runs again, with the same key.
//
// # Smallest use
//
// Most services use package router or package middleware, which call this package. They need only [Tx] in their
// handlers, and perhaps [Permanent], [RetryAfter] and [ParseKey]. For a loop of your own, call [Inbox.Do]:
//
//	box, err := pginbox.Open(ctx, db, pginbox.Config{Config: inbox.Config{Service: "shop"}})
//	...
//	err = box.Register(ctx, inbox.Consumer{Name: "stock"})
//	...
//	out, err := box.Do(ctx, inbox.Claim{Consumer: "stock", Key: eventID}, func(ctx context.Context) error {
//		tx, err := inbox.Tx(ctx)
//		if err != nil {
//			return err
//		}
//		_, err = tx.ExecContext(ctx, "UPDATE stock SET n = n - 1 WHERE item = $1", item)
//		return err
//	})
//
// [Claim], [Consumer], [Record] and some other types are defined in package driver. Look there for their fields.
//
// # What happens if something fails
//
//	error or crash before the commit   nothing is left; the message runs again
//	no answer to COMMIT                the message runs again, and the claim decides
//	another copy is running            Later; call Do again
//	same key, other content            Conflict; an operator decides
//	the handler ended the transaction  ErrSplit; later copies are conflicts
//	the database is away               nothing runs; call Do again
//
// # Bring messages of another broker
//
// Watermill has a subscriber for most brokers, and package middleware works with all of them. Code of
// your own that calls Do also needs these. The example OtherBroker shows them.
//
//   - [ReadKey] for each message. It returns a [Reading], or an error such as [ErrUnreadable].
//   - [CheckKey] at start, and [HeaderText] for headers that are not text. Then a key rule gives the same keys
//     as everywhere else.
//   - [WithAttempt], before it calls Do again for a message that failed.
//   - [Inbox.DoUnclaimed], for messages that have no key and shall run all the same.
//   - [Inbox.Owner], to find two handlers with one consumer name, and [Inbox.MaxConnections], for the number of
//     messages at once.
//   - [ClassOf] and [RetryDelay], to decide what happens after an error. [ErrNoKey], [ErrConflict] and [ErrSplit]
//     need an operator.
//
// # Look at claims
//
// [Inbox.Claims], [Inbox.Lookup] and [Inbox.Stats] read claims. The table has keys in the form of [StoredKey]. All
// times are by the clock of the database, which [Inbox.Clock] returns.
//
// Delete old claims once a day with [Inbox.Purge].
//
// The package needs only the standard library and links no database driver. See the [documentation] for guides.
//
// [documentation]: https://github.com/sekali-mq/sekali/blob/main/docs/README.md
package inbox
