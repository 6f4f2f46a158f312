// Package driver has the interfaces that a store implements, as database/sql/driver does for database drivers. You need
// it only to write a store for another database. Other programs pass one of Sekali's stores to package
// [github.com/sekali-mq/sekali/router/service]. This package also defines types that package
// [github.com/sekali-mq/sekali/middleware/inbox] has aliases of, such as [Claim], [Consumer] and [DBConfig].
//
// # Writing a store
//
// A store keeps claims in one kind of database. It knows SQL and error codes, and nothing about handlers, retries or
// brokers. Implement [Store], pass it to inbox.New, and run package
// [github.com/sekali-mq/sekali/middleware/inbox/inboxtest] against it:
//
//	func Open(ctx context.Context, db *sql.DB, c inbox.Config) (*inbox.Inbox, error) {
//		return inbox.New(&store{db}, c) // store implements driver.Store
//	}
//
// A message needs [Store.Begin] and the [Session] that it returns. [Admin] serves operators. Each error has a [Class],
// which decides what happens to the message.
//
// # What a store must guarantee
//
// It commits a claim together with the handler's writes, or neither. It keeps keys of [MaxKeyBytes] and names of
// [MaxConsumerBytes], and compares them byte by byte. The context of a handler has the [Session.Handle] under
// [HandleKey].
//
// [Session.Commit] returns [ErrEnded] if the handler has ended the transaction, [ErrNotKnown] if it may have, and
// [ErrUnknownCommit] if the reply to COMMIT was lost. [Store.Split] marks a claim that was committed without its
// writes, with the fingerprint [SplitMark]. [ConfigErrorf] makes the error for a mistake that a person must correct.
//
// Operators change the registry of consumers with an [EditConsumer], which returns each [Action] for the audit log. A
// purge works in steps: it reads the claims of a [PurgeWindow], and deletes those of a [PurgeStep]. A rename must call
// the func of [RenameOf] in its transaction, so that other packages can move their rows with the claims.
//
// # Optional interfaces
//
//   - [Joiner] provides the pool that joins a handler's transaction.
//   - [PageStore] purges in the order of the table's pages.
//   - [HeldStore] and [OrderStore] read the tables of ordered consumers.
//   - [HistoryStore] searches the audit log, and [TopologyStore] records the names of dead letter and retry queues.
//
// The package has the same [compatibility promises] as the others. The [architecture] shows where a store fits in.
//
// [compatibility promises]: https://github.com/sekali-mq/sekali/blob/main/docs/upgrading.md
// [architecture]: https://github.com/sekali-mq/sekali/blob/main/docs/design/architecture.md
package driver
