// Package inboxtest is the conformance suite for stores: it checks that a [driver.Store] keeps its promises. You need it
// only if you write a store. To test the handlers of a program on package [github.com/sekali-mq/sekali/router/service], use
// [github.com/sekali-mq/sekali/router/service/servicetest].
//
// Every store runs the suite against a real database:
//
//	func TestInbox(t *testing.T) {
//		inboxtest.Run(t, inboxtest.Config{Database: newDatabase, FailedStatementDooms: true})
//	}
//
// A [Database] says how to open several inboxes on one database, as several processes would, and how to run a statement
// inside and outside of a handler's transaction. [SQL] builds one for a store on database/sql.
//
// # What it checks
//
// Each subtest of [Run] is one property of the store together with package [inbox]. For example, many copies of a
// message have one effect, keys are compared byte by byte, and a failed run leaves nothing. A handler that ends the
// transaction is detected, and no statement reaches the transaction after the handler has returned.
//
// [RunFaults] checks the store while the server or the network fails: killed connections, restarts, and a lost reply to
// COMMIT. [NewProxy] returns a [Network] for its [Faults], which also counts round trips.
//
// See [Contributing] for the steps to a new store.
//
// [Contributing]: https://github.com/sekali-mq/sekali/blob/main/CONTRIBUTING.md
package inboxtest
