// Package driver is for implementers of stores, as database/sql/driver is for
// implementers of database drivers. Services use package inbox, and the Open
// function of the store for their database.
//
// A store keeps claims in one kind of database. It knows SQL and error numbers,
// and nothing about handlers, retries or brokers. Implement [Store], pass it to
// inbox.New, and run package inboxtest against it:
//
//	func Open(ctx context.Context, db *sql.DB, c inbox.Config) (*inbox.Inbox, error) {
//		return inbox.New(&store{db}, c) // store implements driver.Store
//	}
//
// A message needs [Store.Begin] and the [Session] that it returns. [Admin] serves operators. Each error has a [Class],
// which decides what happens to the message. A message with two keys needs a [MultiSession].
//
// # What a store must do
//
// It keeps keys of [MaxKeyBytes] and names of [MaxConsumerBytes], and compares them byte by byte. The
// context of a handler has the [Session.Handle] under [HandleKey].
//
// [Session.Commit] returns [ErrEnded] if the handler has ended the transaction, and [ErrNotKnown] if that
// is possible. It returns [ErrUnknownCommit] if the answer to COMMIT was lost. [Store.Split] marks a claim
// that was committed without its writes: [SplitMark] is this mark, and [IsSplitMark] recognises it.
// [ConfigErrorf] makes the error for a mistake that a person must correct.
//
// Operators change the registry with an [EditConsumer], which returns an [Action] for their list.
// [ParseMode] reads a mode. Old claims are deleted in steps: a [PurgeWindow] reads each [PurgeCandidate],
// and a [PurgeStep] deletes some and returns a [PurgeResult]. A [PageStore] can also read a [PageRange]: it
// answers a [PageWindow] with [PageClaims]. Other packages move their rows together with
// the claims through [RenameKey].
//
// This package may change before version 1.0.
package driver
