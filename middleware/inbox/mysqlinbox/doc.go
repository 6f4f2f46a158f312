// Package mysqlinbox keeps the inbox's claims in MySQL or MariaDB, through
// github.com/go-sql-driver/mysql. Its tests run on both.
//
// # Guarantee
//
// The effect of one (consumer, key) is committed at most once, together with the writes of the
// handler. It survives a crash of the server: Open refuses settings with which the server can lose
// commits. Only tables of InnoDB take part. What a handler writes to a MyISAM, Aria or MEMORY table
// stays, also if the handler fails.
//
// # Smallest use
//
//	dsn, err := mysqlinbox.DSN("shop:secret@tcp(db:3306)/shop", mysqlinbox.Config{})
//	...
//	db, err := sql.Open("mysql", dsn) // any other pool works, too
//	...
//	err = mysqlinbox.Migrate(ctx, db, mysqlinbox.Config{})
//	...
//	box, err := mysqlinbox.Open(ctx, db, mysqlinbox.Config{Config: inbox.Config{Service: "shop"}})
//
// Then pass box to router.New or middleware.NewStack. Handlers get the transaction with
// inbox.Tx(ctx).
//
// # How
//
// The claim is the first statement of the transaction. Only the error "duplicate entry" means that
// the key exists. The claim also sets a savepoint, and the inbox releases it before COMMIT. If it does
// not exist any more, a deadlock, DDL or the handler has ended the transaction, and nothing is
// committed. Autocommit is off while a handler runs, so what it sends after that is rolled back, too.
//
// Round trips of a message, besides those of the handler:
//
//	          any pool   DSN with autocommit=0 and Isolation
//	MariaDB   2          2
//	MySQL     7          5
//
// On MariaDB, connections also keep the handler's statements prepared. docs/guides/databases.md says when a message costs more.
//
// LockWait counts in whole seconds. On MySQL it also limits the lock waits of the handler's
// statements, and on MariaDB only in a pool that was opened with DSN.
//
// # What happens if something fails
//
//	another copy runs for LockWait           Later: the message waits
//	the claims table is locked by DDL        Later, too
//	deadlock, lock wait, snapshot conflict   the whole transaction runs again
//	the handler ignores such an error        nothing is committed, see docs/design/limits.md
//	server away or read-only                 the consumer pauses
//	no answer to COMMIT                      the next claim decides
//	statement over max_allowed_packet        the message becomes a dead letter
//	DDL, LOCK TABLES, SET autocommit         the handle refuses them; temporary tables are allowed
//	table or privilege missing               Open returns an error; later the consumer pauses
//
// At the deadline, the driver closes the connection. The server may notice that only when the running
// statement ends, and keeps the locks until then. Limit statements with max_statement_time (MariaDB) or
// max_execution_time (MySQL). A COMMIT without an answer ends a second after the deadline.
//
// If copies wait in several processes and the first one fails, the server makes most of the others
// victims of a deadlock. They run again at once.
package mysqlinbox
