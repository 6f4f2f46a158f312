// Package procedure has the steps of "sekali recover". Its only operation is [Recover]. recover.go lists the steps in
// their order, and each step has a file with its name. lostbroker.go and kafkaonly.go have the two shorter procedures.
//
// # Words
//
//   - The lost period is the time between a database's backup and its restore. The database has forgotten its work of
//     that period, but other services have not.
//   - An intact database is one that was not restored.
//   - A restored service is on hold until the step resume. It obeys the phase in its database: in the phase hold no
//     handler runs, and in the phase replay only replayed messages do. Live messages are deferred, and timers wait.
//   - Repeated work is a handler that runs again. The events that it publishes are repeated events.
//   - A lost event was published in the lost period and has reached a consumer, but no given database has it now.
//   - A withheld event is set aside in an outbox, because it may be a second version of another event.
//
// # Steps
//
// A step is a function. It takes the facts that it needs as arguments, and returns what later steps need. It reads and
// writes the servers itself, and leaves its decision to a pure function beside it. A step can end in these ways:
//
//   - It prints a warning. The recovery goes on, and can still succeed.
//   - It prints a problem. The recovery goes on, and returns [ErrUnfinished] after the last step.
//   - One of its waits times out. The recovery stops at once with ErrUnfinished. With --skip and the step's name, the
//     step warns instead of waiting, and goes on.
//   - It returns any other error. The recovery stops at once.
//
// For ErrUnfinished, the CLI exits with status 3. A recovery that stops undoes nothing, so a service on hold stays on
// hold. The operator runs the command again, which starts with the first step. The recorded phases and the claims show
// each step what is still to do.
package procedure
