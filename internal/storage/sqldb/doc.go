// Package sqldb is the SQL toolkit for PostgreSQL, MySQL, MariaDB and SQLite. It links no driver.
//
//   - [Dialect] has the SQL that differs between them. [Dialect.Find] looks for a table or column.
//   - [DB] and [Tx] run the same statements on each, for the outbox, calls, ordering and dead letters.
//   - [SQLState], [MySQLCode] and [HasCode] read the error codes of all drivers.
//   - [Migrations] create and upgrade the tables of one part, and a [Series] prints them for other tools.
//   - [Dialect.CheckWritable] says whether live tables accept our rows.
//   - [Conn] and [TimedTx] limit the waits on a server, and drop connections to one that is dead, frozen or read-only.
//     Finding the new primary is left to the driver, DNS or a pooler.
//
// A context is not enough to limit a wait. lib/pq answers its end with a cancel request and keeps waiting, and the
// MySQL driver ignores it during COMMIT. So a Conn closes the socket.
package sqldb
