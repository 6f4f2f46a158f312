// Package histories tests that an operator who follows our advice on dead letters neither doubles nor loses an effect.
//
// A seed draws a history of a producer, a queue, a consumer and an operator. Even seeds have a handler that writes to
// its database, and odd seeds have a call to a provider that ignores keys. The inbox, the stack, the ledger and the
// letters are real. The test owns the queue, so any message can arrive late or twice. The consumer can be renamed and get
// another queue, and the operator then moves its letters. In half of the histories, its key rule is a function.
//
// Only the books decide: the handler's rows, or the provider's charges.
//
//   - No event ever takes effect twice.
//   - Once the causes are fixed, following the advice closes every letter.
//   - Each event has then taken effect, unless the operator gave it up after its producer last sent it.
//
// The operator never asks for a repeat on purpose, and claims never expire. Redrives have no ramp, which needs a
// concurrent consumer.
//
// A failure prints its history, and the flags that repeat it:
//
//	go test ./internal/testing/histories -histories 200
//	go test ./internal/testing/histories -seed 17 -driver pgx -v
package histories
