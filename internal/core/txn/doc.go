// Package txn is the transaction of a handler or of InTx, as all our packages see it.
//
// [Tx] is that transaction. A context leads to it through one key, see [Scope]. The outbox, calls and ordering send
// their statements through it.
//
// The statements and transactions of a user's repositories are the job of package join, which a Tx sees as [Joined].
package txn
