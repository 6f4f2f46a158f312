// Package pginbox is the store for PostgreSQL through database/sql, with lib/pq or pgx's adapter. If your repositories use a
// *sql.DB on PostgreSQL, pass the result of [Connect] to package [github.com/sekali-mq/sekali/router/service]:
//
//	app, err := service.Open(ctx, pginbox.Connect("postgres", url, pginbox.Config{}), brokerURL, config)
//
// The package links no driver: import the one that you choose. If you use pgx, package
// [github.com/sekali-mq/sekali/middleware/inbox/pgxinbox] is faster.
//
// # Guarantee
//
// The writes of a handler commit together with its claim, at most once for each consumer and key. The commit is
// synchronous whatever the session's setting, so it survives a crash of the server, unless you set
// [Config.AllowLossOnCrash]. With synchronous replication, a message is acknowledged only after a standby has its
// claim.
//
// # Use without package service
//
//	err = pginbox.Migrate(ctx, db, pginbox.Config{})
//	...
//	box, err := pginbox.Open(ctx, db, pginbox.Config{Config: inbox.Config{Service: "shop"}})
//
// Call its Do from your consumer loop, and give your repositories the pool of [inbox.Inbox.DB]. A Watermill router needs
// neither Migrate nor Open: pass [Database] to middleware.Attach.
//
// # Round trips
//
// The claim is the first write of the transaction: INSERT ... ON CONFLICT DO NOTHING. On lib/pq, a message usually
// costs two round trips besides the handler's: BEGIN with the claim, and COMMIT. A statement with arguments takes two
// until its connection keeps it prepared, and then one. With pgx's adapter, a message costs three. Other drivers need
// an extra round trip, which checks the transaction before COMMIT.
//
// On these two drivers, the store reads its registry and single claims without BEGIN and COMMIT, unless NoShortcuts is set.
//
// With the driver's own transactions, a message costs one round trip more: three on lib/pq, and four with pgx's adapter. The
// comment of [inbox.Config.NoShortcuts] says when Sekali uses them, and which statements it keeps prepared. pgx keeps
// statements prepared by itself. On lib/pq, these further rules apply:
//
//   - A statement is not cached if it uses a view, a temporary table, a table without the SELECT privilege, or a table with
//     a domain or a composite type. Neither is a statement with a WITH query or a cast that is named like a table.
//   - A statement with an enum and a string literal or a cast is not cached. Pass the enum's label as an argument instead.
//   - At COMMIT, the store checks that no migration has changed the tables of the cached statements. After a change, it
//     repeats the run, and caches nothing for a second. DISCARD ALL and DEALLOCATE also make it repeat the run. While such
//     causes recur, the time without cached statements doubles, up to an hour.
//   - If PostgreSQL's generic plan is slow on skewed data, add plan_cache_mode=force_custom_plan to the URL.
//
// # Isolation level
//
// Package [inbox] has the general rules. If the pool's default is REPEATABLE READ and [Config.Isolation] is not set, a
// consumer runs at REPEATABLE READ. It is raised to SERIALIZABLE once a repository takes a session lock (pg_advisory_lock),
// or mixes other statements with a BeginTx that names a weaker level.
//
// Above READ COMMITTED, the snapshot of a run dates from its claim, so it is older than the locks that the handler takes.
// Beside a writer at READ COMMITTED, "lock the account, then sum its entries" can therefore overdraw the account.
//
// Above READ COMMITTED, PostgreSQL also shows an older transaction no rows of a table that a migration has rewritten,
// truncated or replaced. The store checks for that before each run ends, at the cost of one round trip, and repeats the run.
// InTx returns a transient error instead. The check asks pg_class, because pg_locks alone cannot show which tables a handler
// has used: a rollback to a savepoint releases locks.
//
// # Drivers
//
//   - stdlib.OpenDB2 and GetConnector2 of pgx work like the older constructors.
//   - Drivers other than lib/pq and pgx cost the extra round trip because some report success for a COMMIT that was rolled
//     back.
//   - bun's pgdriver needs v1.2.5 or later: older versions fail with "ReadOnly transactions are not supported". Set its
//     read_timeout above LockWait and above your slowest statement.
//   - Failover also works through a wrapper such as otelsql. If a wrapper hides the socket, Open warns and names the fix.
//   - Package service links lib/pq through watermill-sql, so register a driver of your own under another name than
//     "postgres".
//
// # Poolers and proxies
//
// PgBouncer works with transaction pooling (tested with 1.18):
//
//   - With lib/pq, add binary_parameters=yes to the URL. With pgx, add default_query_exec_mode=cache_describe, unless
//     PgBouncer has max_prepared_statements.
//   - Keep default_pool_size above the concurrency of all instances together, or the outbox relay waits behind the handlers.
//   - With max_prepared_statements, send RECONNECT to PgBouncer after a migration has changed columns. Handlers recover by
//     themselves, but other statements keep failing.
//   - Do not use db.Prepare or inbox.Stmt.
//   - Give servicetest and sekalitest the URL of the server itself.
//
// Unless NoShortcuts is set, Open detects Pgpool-II with SHOW pool_version, and then acts as with that option. Every
// statement of a run then reads from the primary (tested with 4.3 and a standby). Keep the default of
// disable_load_balance_on_write: with off or dml_adaptive, a handler can read from a standby. Pgpool-II may send the reads
// of the outbox relay and of the CLI to a standby that lags. Prevent that with database_redirect_preference_list or
// app_name_redirect_preference_list.
//
// Amazon RDS Proxy was not tested. By its [documentation], Sekali's set_config, SET SESSION and prepared statements would
// pin each connection.
//
// # Schemas
//
// Migrations work in the first schema of search_path. They refuse to create tables there that would hide Sekali's tables in
// a later schema. To get separate tables, as for a tenant, migrate once with only the new schema in search_path.
//
// # Citus
//
// Connect to the coordinator. Distribute your own tables, and keep Sekali's as ordinary tables there. If a transaction
// writes to only one worker, Citus commits on that worker first, so a failure could leave an effect without its claim. To
// prevent that, run this once in the schema of the claims, and restart your services:
//
//	CREATE TABLE sekali_citus ();
//	GRANT DELETE ON sekali_citus TO PUBLIC;
//	SELECT citus_add_local_table_to_metadata('sekali_citus');
//
// The store then forces a two-phase commit with DELETE FROM sekali_citus, which costs a round trip, and pginbox runs with
// NoShortcuts. If you publish to the outbox in a transaction that you began yourself, send that statement, too.
//
// Only Open looks for Citus. It refuses a layout that does not work, and names the fix. Leave citus.use_citus_managed_tables
// off, and switch citus.propagate_set_commands on only with SET LOCAL.
//
// While a worker is unavailable, its messages are retried like deadlocks: for 5 s in place, which slows the other messages,
// and then with delays for about a day. That costs no attempts, except possibly one for a transaction that the failure
// interrupts.
//
// Citus guarantees less than one server does:
//
//   - It has no distributed snapshots, so a query across workers can see half of a transfer.
//   - REPEATABLE READ and SERIALIZABLE hold on each node separately, so lock the rows that you rely on. SELECT ... FOR
//     UPDATE needs a filter on the distribution column.
//   - In a two-phase commit, the coordinator commits first, so an event can arrive before its rows are visible. After a
//     crash, these rows stay locked and invisible until Citus recovers them, every citus.recover_2pc_interval (1 min).
//   - The coordinator's settings do not reach the workers. Set lock_timeout on the workers, in place of LockWait. Keep fsync
//     and synchronous_commit on there, because Sekali checks only the coordinator.
//   - No backup covers all nodes. Restore all nodes to one citus_create_restore_point, and replicate each node
//     synchronously. Sekali cannot notice that a worker has lost commits. Restore and failover are not tested on Citus.
//
// # Failure modes
//
//	another copy runs for longer than LockWait   the message waits (inbox.Later)
//	DDL locks the table of claims                the message waits, too
//	serialization failure, deadlock              the whole transaction is retried
//	the server is unavailable, or a standby      the consumer pauses
//	it lacks disk space, memory or connections   the consumer pauses
//	the reply to COMMIT is lost                  the retry finds the claim if the commit succeeded
//	a table or a privilege is missing            Open returns an error; later, the consumer pauses
//	the handler ignores a failed statement       nothing is committed
//
// At the Deadline, a running statement is cancelled. If the server is silent, the connection is closed a second later.
// The server itself ends the transaction of a frozen instance.
//
// See the guides for [databases] and [failover].
//
// [documentation]: https://docs.aws.amazon.com/AmazonRDS/latest/UserGuide/rds-proxy-pinning.html
// [databases]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/databases.md
// [failover]: https://github.com/sekali-mq/sekali/blob/main/docs/operations/production.md
package pginbox
