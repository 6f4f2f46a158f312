// Package ops has no code. The packages below it have the rules for operators, by subject, and its tests cover
// several of them together. The rules work on a system.System and return data, which the CLI and the web console
// render. Except for package cli, they link no SQL driver and no AMQP client.
//
// # Where a change goes
//
//   - The rules of a command are in the package of its subject, below this one.
//   - A background job, with its interval and its stop, is declared in internal/storage/jobs/kinds.go. The text of its
//     failure is in health/recurring.go.
//   - A service takes over the claims of a consumer that ran without one in takeover.go of router/service.
//   - takeover.go and handback.go in router/kafka take a consumer group over and hand it back. Package health has the
//     confirmation.
//   - State inside a text column, such as a lease's holder or an audit detail, has its package in internal/storage/format. A
//     new fact gets a column instead.
//
// # Advice and problems
//
// Advice is a value of package advice, so the CLI adds its own --system when it renders a command, and no code edits output.
// Text that exists only as a string, such as a stored error, is parsed by advice.Read or package errortext.
//
// In the folder restore, package replay imports reconcile, and procedure imports both. Problems are counted as they are
// printed, so no step can print one and leave the exit status at 0.
//
// # What the tools leave out
//
//   - The history does not record which messages an error came from, so "sekali erase" clears the errors of all consumers.
//   - The tools do not read the messages in old retry queues, because each read counts as a delivery.
//   - The web console does not use server-sent events, because proxies buffer them.
//   - A URL's query values are not masked by name, because a name does not show whether its value is secret.
package ops
