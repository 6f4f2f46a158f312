// Package mysqlinbox is the store for MySQL and MariaDB, through github.com/go-sql-driver/mysql. If your handlers write to
// one of these databases, pass the result of [Connect] to package [github.com/sekali-mq/sekali/router/service]:
//
//	app, err := service.Open(ctx, mysqlinbox.Connect("mysql", dsn, mysqlinbox.Config{}), brokerURL, config)
//
// # Guarantee
//
// The writes of a handler commit together with its claim, at most once for each consumer and key. They survive a crash
// of the server, because [Open] refuses settings with which it can lose commits, unless you set
// [Config.AllowLossOnCrash]. Only InnoDB tables take part: what a handler writes to a MyISAM, Aria or MEMORY table
// stays, even if the handler fails.
//
// # Use without package service
//
//	err = mysqlinbox.Migrate(ctx, db, mysqlinbox.Config{})
//	...
//	box, err := mysqlinbox.Open(ctx, db, mysqlinbox.Config{Config: inbox.Config{Service: "shop"}})
//
// Call its Do from your consumer loop, and give your repositories the pool of [inbox.Inbox.DB]. A Watermill router needs
// neither Migrate nor Open: pass [Database] to middleware.Attach.
//
// # How a claim works
//
// The claim is the first write of the transaction, and only the error "duplicate entry" means that its key exists. The
// claim also sets a savepoint, which the store releases before COMMIT. If the savepoint is gone, a deadlock, DDL or the
// handler has ended the transaction, and nothing is committed. Autocommit is off while a handler runs, so what the
// handler sends after such an end is rolled back, too. On MySQL, the release costs a round trip, so the store leaves it
// out if it has seen every statement succeed, and none of them can end a transaction.
//
// # Round trips
//
// A message usually costs these round trips, besides the handler's:
//
//	               any pool   DSN with autocommit=0 and Isolation
//	MariaDB        2          2
//	MySQL, busy    3          3
//	MySQL, quiet   6          4
//
// A busy inbox has more than ten messages a second, and a pool that is not full. On MariaDB, connections also keep the
// handler's statements prepared. With an early claim, see [inbox.Config.NoShortcuts], a message waits only for its COMMIT.
//
// With the driver's own transactions, a message costs 6 round trips on MariaDB. On MySQL it costs 7, or 5 with autocommit=0
// and a wait_timeout, see [DSN]. The comment of [inbox.Config.NoShortcuts] says when Sekali uses them, and which statements
// it caches.
//
// MariaDB prepares a cached statement again after a migration. An inbox uses at most half of max_prepared_stmt_count,
// including up to eight statements of its own on each connection. If MariaDB reaches that limit, consumers pause. With
// interpolateParams=true, only the statements that the driver would prepare are cached.
//
// On MySQL, nothing is cached, because a reused statement can change its arguments there, see the [decision record]. A
// message with one statement that has arguments takes 5 round trips in a busy service, and 8 in a quiet one or on a full
// pool. The driver's option interpolateParams=true saves one for each such statement. Each busy connection also takes four
// round trips a second to pass through the pool. A run takes one more, to verify its transaction before COMMIT, if a
// statement has failed or could change the session.
//
// # Isolation level and locks
//
// Package [inbox] has the general rules. If the pool's default is REPEATABLE READ and [Config.Isolation] is not set, a
// consumer runs at READ COMMITTED until a repository relies on gap locks or on a snapshot. Then it is raised to
// SERIALIZABLE, with a warning. That keeps the gap locks that protect check-then-insert, but plain reads then lock, too.
// These statements raise the level:
//
//   - a locking read, also in a function or a visible trigger, a write with a subquery, and a CALL;
//   - within one BeginTx, a second read, and an insert into a table after an update or a delete in that table.
//
// Set Isolation to READ COMMITTED if your repositories are correct at that level. Also set it on Percona XtraDB Cluster,
// whose strict mode refuses SERIALIZABLE, and if handlers write to MyISAM tables, which cannot roll back the run that a
// raise repeats.
//
// LockWait counts in whole seconds. On MySQL it also limits the lock waits of the handler's statements, and on MariaDB
// it does so only in a pool that was opened with [DSN].
//
// # Failure modes
//
//	another copy runs for longer than LockWait       the message waits (inbox.Later)
//	DDL locks the table of claims                    the message waits, too
//	deadlock, lock wait timeout, snapshot conflict   the whole transaction is retried
//	a handler ignores a key, CHECK or SIGNAL error   the rest commits
//	it ignores any other error                       nothing is committed, within the limits below
//	the server is unavailable or read-only           the consumer pauses
//	it lacks disk space, memory or connections       the consumer pauses
//	the reply to COMMIT is lost                      the retry finds the claim if the commit succeeded
//	a statement exceeds max_allowed_packet           the message becomes a dead letter
//	DDL, LOCK TABLES, SET autocommit in a handler    refused; temporary tables are allowed
//	a table or a privilege is missing                Open returns an error; later, the consumer pauses
//
// At the Deadline, the driver closes the connection. The server may notice that only when the running statement ends,
// and keeps its locks until then. So limit statements with max_statement_time (MariaDB) or max_execution_time (MySQL).
// A COMMIT without a reply ends a second after the Deadline.
//
// If copies of a message wait in several processes and the first one fails, the server reports a deadlock to most of
// the others. They are retried at once.
//
// See the [guide], and the [limits] for errors that a handler can hide.
//
// [decision record]: https://github.com/sekali-mq/sekali/blob/main/docs/design/adr/0008-transactions-of-the-driver.md
// [guide]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/databases.md
// [limits]: https://github.com/sekali-mq/sekali/blob/main/docs/design/limits.md
package mysqlinbox
