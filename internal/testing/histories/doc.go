// Package histories tests that operators who follow our advice on dead letters neither double nor lose an effect.
//
// A seed draws a history of a producer, a queue, a consumer and two operators. Even seeds have a handler that writes to
// its database, and odd seeds have a call to a provider that ignores keys. The inbox, the stack, the ledger and the
// letters are real. The test owns the queue, so any message can arrive late or twice. The consumer can be renamed and get
// another queue, and the operator then moves its letters. In half of the histories, its key rule is a function.
//
// The operators work at once. Between a plan and its confirmation, the colleague acts and the service runs. They fill in
// the pages of the real web console, double-click, and submit old pages again. The CLI is a program that cannot be
// imported, so the test makes the calls of internal/ops that it makes before and after its question.
//
// The books decide about effects: the handler's rows, or the provider's charges.
//
//   - No event ever takes effect twice.
//   - A confirmation takes only letters that are still as they were shown, and the repeat of a form takes none.
//   - Once the causes are fixed, following the advice closes every letter.
//   - Each event has then taken effect, unless an operator gave it up after its producer last sent it.
//
// No operator asks for a repeat on purpose, and claims never expire. A ramp ends after its first step, because its proof
// needs a concurrent consumer.
//
// A failure prints its history, and the flags that repeat it:
//
//	go test ./internal/testing/histories -histories 200
//	go test ./internal/testing/histories -seed 17 -driver pgx -v
package histories
