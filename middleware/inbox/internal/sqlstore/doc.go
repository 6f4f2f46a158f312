// Package sqlstore is what the inbox stores on database/sql share. store.go and session.go
// are what happens to one message: begin, claim, the handler's handle, proof and commit. A
// Dialect says what a database does in its own way. shortcuts.go, shortcut.go and kept.go save round trips, see ADR 8.
//
// A session commits only if the transaction that holds the claim is still the open one, and
// if no statement of the handler failed unnoticed.
//
// # What keeps a shortcut safe
//
// A shortcut is a transaction whose BEGIN and COMMIT this package sends itself, together with other statements. On lib/pq
// and MariaDB, its connection also caches prepared statements.
//
//   - A handler that needs inbox.UncheckedTx takes no shortcut, because no driver can adopt an open transaction.
//   - After a migration, PostgreSQL silently converts values to the old types of a cached statement. So on lib/pq, a guard
//     statement checks the statement's tables at COMMIT and ROLLBACK.
//   - Behind a pooler, lib/pq could run another client's numbered statement. So the claim is prepared under a random name,
//     which proves that the server session is still the same.
//   - MariaDB's cached statements remember the database and the SQL mode, so each claim reads both.
//   - On lib/pq and pgx, the transaction is verified only after statements that can end it. On other drivers, an error can
//     end it unnoticed, so every commit is verified.
//   - On MySQL, that verification costs a round trip. So a shortcut watches all replies below database/sql, and verifies
//     only after an error, an unread result, or a statement that could end the transaction or change the session. The server
//     reports each rollback as an error: neither IGNORE nor a trigger's handler hides a deadlock.
//
// # Handing a connection on
//
// Setting a shortcut up costs goroutines, and on MariaDB a change of the session. So a busy consumer passes the shortcut to
// its next message after a commit, see spares.go. On MySQL and MariaDB, COMMIT AND CHAIN begins the next transaction, which
// has no lock and no snapshot before its claim. A request to MySQL has only one statement, so handing on is the only way to
// save the settings and BEGIN there.
//
// The connections take turns at passing through the pool. A pool with the default of two idle connections would close the
// others if all came back together.
//
// The pool's limits do not decide how long a connection is kept. sql.DB has no getters for them, so that would need its
// private fields and its mutex.
//
// # The savepoint before MySQL's claim
//
// Omitting that SAVEPOINT would save a round trip, but a frozen server would then block handlers for their whole Deadline. A
// savepoint never waits for a lock, so a 5 s timeout on it detects the freeze. The claim's INSERT cannot do that job, because
// MySQL has no lock timeout for a single statement. Beside an early claim, the previous message's COMMIT detects the freeze, so
// a spare sends the savepoint in advance.
//
// PostgreSQL gets no COMMIT AND CHAIN: now() would be the time of the previous commit, and could go backwards between messages.
package sqlstore
