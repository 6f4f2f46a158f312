// Package join is the engine of the joining pools: it runs a user's repositories inside the transaction of a run.
//
// [Pool] finds the [Join] of a context. A Join turns each transaction of a repository into a savepoint, see [Nested],
// and lets the goroutines of a handler take turns. [Words] reads the text of a statement for it.
//
// A Join also keeps concurrent runs from losing updates, see updates.go.
//
// Both joining pools are adapters around a Join. Its rule is that a repository gets a result that a plain pool could
// give, or that the run fails and names the cause. docs/reference/joining-pools.md lists the intended exceptions.
package join
