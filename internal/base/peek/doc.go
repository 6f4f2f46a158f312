// Package peek has all of Sekali's reads of other packages' private memory, and all of its unsafe pointers. These facts
// have no API, or only one that would link a driver or a Pub/Sub into every program. Callers decide what follows from them.
//
// The package writes no field. It checks the name and the kind of each field that it reads, and returns nothing if a
// library has changed them. This is what it reads, why, and what happens if it finds nothing.
//
// From database/sql (sql.go):
//   - Tx.txi, to recognise a handler's transaction in a repository's *sql.Tx. Without it, that counts as a producer's.
//   - Stmt.query, to check a prepared statement like any other. Without it, only the check before COMMIT applies.
//   - Conn.dc, to keep prepared statements as long as their connection. Without it, none are kept.
//
// From the database drivers (drivers.go):
//   - The layers of a connection down to its socket, to close it when a server freezes, and to reach pgx's public methods.
//     Without them, only the driver's timeouts apply, and the start warns.
//   - The pgx pool and the connector in DB.connector, to drop stale connections and to warn of hooks that may set a tenant.
//     Without them, stale connections stay, and there is no warning.
//   - The reset hook of pgx's connection, which must see each reuse. Without it, each message takes a connection anew.
//
// From Watermill and its Pub/Subs (watermill.go, closures.go):
//   - The router's middleware, to find where the claim begins and to refuse middleware that would lose or double an effect.
//     Without it, all middleware runs inside the claim, and the start warns.
//   - The router's handlers, to name a handler that is added after the start. Without them, RunHandlers returns an error.
//   - The router's CloseTimeout. Without it, a stop takes its time from Sekali's own configuration.
//   - The settings of stock Pub/Subs, to refuse those that lose messages, and handlers that compete for one queue. Without
//     a setting, its refusal is missing, and the start warns of the main ones.
//   - The connections to RabbitMQ and NATS. Without them, the status does not show a lost broker.
//   - The function in the closure of AddConsumerHandler, to recognise a CQRS processor. Without it, an ignored event takes
//     a claim, and the start warns.
//   - The filter of a PoisonQueue, to know which failures it takes. Without it, the start asks for a lane.
//
// From the application's own values, whatever their fields are called ([EveryField]): the targets of its decorators, the
// arguments of a queued statement, and the text in a decoded message.
//
// The tests in the folder blackbox and in internal/testing/inttest/brokers/stock fail if one of these details changes.
package peek
