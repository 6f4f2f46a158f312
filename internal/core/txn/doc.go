// Package txn is the transaction of a handler or of InTx, as all our packages see it.
//
// [Tx] is that transaction. A context leads to it through one key, see [Scope]. The outbox, calls and ordering send
// their statements through it.
//
// [Join] runs the transactions of a user's repositories inside of it, as savepoints. Both joining pools are adapters
// around a Join. Its rule is that a repository gets a result that a plain pool could give, or that the run fails and
// names the cause. docs/reference/databases.md lists the intended exceptions.
package txn
