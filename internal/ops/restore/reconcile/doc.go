// Package reconcile compares the messages that producers have kept with what their consumers have. It writes to no
// database, and publishes nothing.
//
// [Run] is "sekali reconcile": it takes a [Selection], and returns a [Reconciliation].
//
// The packages that repair a loss use three more types:
//
//   - A [Scope], from [Open], has one Comparison for each selected consumer, and lists what could not be read.
//   - A [Comparison] has what one consumer has registered, and answers questions about it. [Comparison.Compare] finds
//     the messages that it lacks. The further questions are in queries.go, lost.go, copies.go and topics.go.
//   - A [Kept] is one kept message, with its [State] at that consumer.
//
// Cursors, clock differences, the lookup of claims, and the rules that tell a missing message from a queued one stay in
// this package. No type is safe for concurrent use.
package reconcile
