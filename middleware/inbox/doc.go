// Package inbox is a transactional inbox: it deduplicates messages by inserting a row, the claim, in the transaction of
// their handler. A program on package [github.com/sekali-mq/sekali/router/service] imports it for what a handler can return
// ([Permanent], [RetryAfter], [Skip], [Failures]), and for [Savepoint], [AllowPool] and [Hooks]. You need the rest only if
// you run a consumer loop yourself.
//
// # Guarantee
//
// The claim, which is a consumer's name and an idempotency key, commits together with the writes of the handler, or
// neither does. A later copy of the message finds the claim and is skipped. So the writes in that transaction happen
// exactly once. Effects outside of it, such as emails, HTTP requests and writes to other databases, happen at least
// once, because a handler that failed runs again.
//
// # Use without package service
//
// A Watermill router takes Attach of package [github.com/sekali-mq/sekali/middleware]. For a consumer loop, the Open function
// of a store returns an [Inbox], and the loop calls [Inbox.Do]. Retries and dead letters are then your own:
//
//	box, err := pginbox.Open(ctx, db, pginbox.Config{Config: inbox.Config{Service: "shop"}}) // after pginbox.Migrate
//	...
//	joined, err := box.DB(inbox.DBConfig{Strict: true}) // for your repositories
//	...
//	err = box.Register(ctx, inbox.Consumer{Name: "stock"})
//	...
//	outcome, err := box.Do(ctx, inbox.Claim{Consumer: "stock", Key: eventID}, func(ctx context.Context) error {
//		_, err := joined.ExecContext(ctx, "UPDATE stock SET n = n - 1 WHERE item = $1", item)
//		return err
//	})
//
// Acknowledge the message only if Do returns no error. The pool of [Inbox.DB] joins the transaction in the context, and
// [Tx] returns that transaction itself. [Inbox.InTx] gives HTTP handlers and jobs a transaction without a claim.
//
// # Failure modes
//
//	an error or a crash before the commit   rolled back; call Do again
//	the reply to COMMIT is lost             call Do again: it finds the claim if the commit succeeded
//	another copy is running                 Later; call Do again
//	same key, other content                 Conflict; an operator decides
//	the handler ended the transaction       ErrSplit; later copies are conflicts
//	the database is unavailable             nothing runs; call Do again
//
// # A complete consumer loop
//
// A loop that serves a broker needs a few more functions. The example OtherBroker shows how they fit together.
//
//   - [ParseKey] and [CheckKey] at start, and [ReadKey] for each message. Pass the [Reading.Context] to Do, and convert
//     headers with [HeaderText]. Then a key rule gives the same keys as in Sekali's own consumers.
//   - [Fingerprints], for the fields Fingerprint and Content of the claim. Without them, Do cannot see a conflict, and
//     skips another message with the same key as a duplicate.
//   - [ClassOf] and [RetryDelay], to decide what follows an error, and [WithAttempt] before each retry. [ErrNoKey],
//     [ErrConflict] and [ErrSplit] need an operator.
//   - [Inbox.DoUnclaimed], for messages that have no key and must run all the same.
//   - [Inbox.Owner], to find two handlers with one consumer name, and [Inbox.MaxConnections], to limit the concurrency.
//   - [Inbox.Ready] for a readiness probe.
//
// # Concurrent writers
//
// Unless the store's Config has an Isolation, a transaction on PostgreSQL, MySQL or MariaDB does not overwrite a change that
// it has not seen. Before it writes a table that it has read without a lock, it reads again under a lock, and is rolled back
// if the result differs. [Inbox.Do] then runs the handler again, and [Inbox.InTx] returns an error of class Transient. A view
// stands for its tables, and CALL may write any table. An UPDATE or DELETE that finds no row counts as a read. Only these
// forms are exempt, each on one table and without OR:
//
//   - a read with FOR UPDATE or FOR SHARE, or by the unique key of a row that the transaction has locked or updated;
//   - an UPDATE that checks a version, as in "SET n = ?, v = v + 1 WHERE id = ? AND v = ?";
//   - an UPDATE that only adds or subtracts, and tests such a column, as in "SET n = n - ? WHERE id = ? AND n >= ?";
//   - a read by a unique key before a plain INSERT of that key. If the INSERT meets a duplicate, the handler runs again.
//
// Transactions take turns at a table if they search it and insert into it, or if their read has no rows of its own to lock, as
// with an aggregate, EXISTS or a view. A lock of the handler's own spares it the turn. The turn holds off only the
// transactions that take it, too. On MySQL and MariaDB, it is a named lock (GET_LOCK).
//
// Such a read is protected by the rows that its save locks, or else by the rows under the read. If the text shows neither,
// the transaction locks the table on PostgreSQL. On MySQL and MariaDB, a handler runs again at SERIALIZABLE, and InTx fails.
//
// Some reads cannot be compared with a second execution, such as a read of the clock, or a count that the transaction's own
// INSERT has changed. The first such transaction of a process is rolled back even without a conflict. The next ones lock the
// rows earlier. If a rollback to a savepoint releases those locks, a handler runs again at SERIALIZABLE, and InTx fails.
//
// A handler's read after one of its writes stays true until the commit, as far as other handlers that write and then read
// could change it. On a plain pool, their writes would have been visible. InTx has no such check.
//
// The [limits] have the conflicts that the text of a statement does not show.
//
// # Isolation levels
//
// A run is one execution of a handler, in one transaction. Idempotent endpoints and Once count as handlers here, and the
// handler of a call has no transaction. The first of these rules that matches gives the isolation level of a transaction:
//
//   - SQLite is always SERIALIZABLE.
//   - [Inbox.InTxAt], called outside a transaction, has the level that you pass.
//   - A batch handler has READ COMMITTED if all of its statements are content with that level. A statement is content if it
//     bypasses the joining pool (through [Tx], [SQLTx] or pgxinbox.Tx), or is in a BeginTx that names READ COMMITTED.
//   - If the store's Config has an Isolation, that is the level.
//   - If the pool's default is READ COMMITTED or weaker, the level is READ COMMITTED.
//   - [Inbox.InTx], called outside a transaction, has the pool's default on PostgreSQL. On MySQL and MariaDB it has READ
//     COMMITTED, and logs a warning where a handler would get more.
//   - A handler has READ COMMITTED if all of its statements are content with that level.
//   - If the pool's default is SERIALIZABLE, that is the level.
//   - If the pool's default is REPEATABLE READ, the level depends on the statements: see packages pginbox and mysqlinbox.
//
// Under the last two rules, and for batches with an Isolation, a consumer begins at READ COMMITTED. At the first statement
// that needs more, Sekali rolls back, logs "this consumer now runs at ...", and repeats the run. All handlers of that
// consumer then have the raised level until the process ends. A pool's REPEATABLE READ can become SERIALIZABLE, because the
// snapshot of a run can be older than the locks that its repositories take.
//
// Open reads the pool's default, so restart the service after you change it. The log line "the service runs" has the level
// of a plain statement on the joining pool.
//
// While SERIALIZABLE transactions conflict, Sekali opens fewer of them at once, so one consumer keeps most of its rate even
// on a hot row. Each further instance or endpoint that writes that row adds repeats.
//
// # Timeouts
//
// Sekali waits this long for the database:
//
//	a handler's BEGIN                 5 s; with pgxinbox, LockWait + 2 s if that is longer, and Deadline for a batch
//	a handler's transaction           Deadline
//	the outbox relay's transaction    8 s, doubling up to 2 min
//	a call's transaction              10 s
//	a collector's transaction         30 s
//	a redrive's transaction           1 min, or its Lease if that is longer
//	a transaction on sekali_queued    1 min
//	other transactions                at most 1 h, except for migrations and renames
//
// If an instance is frozen or cut off, the server ends its transactions, and so frees their locks. It ends a handler's
// transaction after a silence of Deadline + 2 s, a migration after 15 s, and the others after at most 1 min, with the
// exceptions below. If the session has a shorter idle_in_transaction_session_timeout or wait_timeout, that
// stays. On MySQL and MariaDB, setting this limit and restoring it takes two round trips. A wait_timeout in the DSN that is
// as short saves them.
//
// Some transactions can stay open for longer:
//
//   - Most read-only transactions, and the heartbeat on MySQL, have no timeout, which would cost round trips.
//   - If the connection is cut in the middle of a request or a large result, the transaction keeps its locks until the
//     server's own network timeout, such as TCP keepalive, ends it.
//   - If an argument's Value method panics inside database/sql, the log says "a transaction has not ended for 10 s".
//     Restart the process to release its locks. This affects [UncheckedTx], slices of such arguments, and
//     pgx's JSON encoding. A panic in pgx's CopyFrom crashes the process.
//
// A pooler such as PgBouncer that has no free connection for 30 s looks like a lost database. If you stop an instance while
// its database does not answer, your own pgxpool.Pool.Close can take 15 s.
//
// # Migrations and changes to the tables
//
// Open refuses tables that lack a migration, and names the command that applies it.
//
// If nothing is due, Migrate sends no DDL and takes no lock. Otherwise, migrations run one at a time. After 2 s, a migration
// that waits for another logs "waiting for the migration lock", with the number of the database session that has the lock.
// If the process of that session has fallen silent, the server ends the session after 15 s, and handlers that waited for its
// table go on. If "sekali migrate --apply" fails for a lock or a privilege, end the transaction that has the lock or grant
// the privilege, and repeat the command. A service refuses tables that, according to sekali_schema, need a later release.
//
// A program without package service may create only the parts that it uses, with outbox.Migrate and the like. "sekali
// migrate" lists the other parts as due. With --schema, it marks that schema with a comment on the table sekali_schema, by
// which later migrations find the tables.
//
// A script from "sekali migrate --print" can run again on the tables that it has made, as after "goose reset". The
// exceptions are an upgrade on SQLite and the upgrade from version 1: for these, drop the development database instead.
//
// Open refuses a table with an extra column that needs a value, and any trigger on the table of claims. If a table becomes
// unwritable, consumers pause until it is repaired. If a constraint or a trigger refuses only some messages, those messages
// become dead letters.
//
// The tables sekali_history and sekali_instances are the history, which gives "sekali status" and the web console the rates,
// errors and stalls of services. Instances delete their old rows, so these tables need no purge. The text of a stall can
// contain a message's key. It is deleted when the stall ends, or between 15 minutes and about a day after its instance was
// killed.
//
// # Missing privileges
//
// Open refuses a user who lacks SELECT, INSERT, UPDATE or DELETE on a table of the inbox. Its error has a GRANT statement
// for each such table. The audit log sekali_actions needs only SELECT and INSERT, except to erase from it. With
// [Config.AllowReadOnly], SELECT is enough. The page on [permissions] has the grants for all tables.
//
// # Retention and administration
//
// Without package service, nothing deletes old claims: call [Inbox.Purge] daily for each consumer. A copy whose claim was
// purged takes effect again. If you collect dead letters, run "sekali inbox purge" instead, which keeps the claims that open
// letters need.
//
// [Inbox.Lookup] and [Inbox.Stats] read claims, whose keys have the form of [StoredKey]. All times are by the database's
// clock, see [Inbox.Clock]. [Inbox.Change] pauses a consumer, or accepts its new queue or key rule, and [Inbox.Rename]
// renames it. Each change needs a [Note] for the audit log. [Config.Hooks] reports every outcome to your metrics.
//
// The package links only the standard library. [Claim], [Consumer] and a few other types are aliases, whose fields
// package [driver] documents.
//
// See the guides for [idempotency keys], [databases] and [retention].
//
// [idempotency keys]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/keys.md
// [databases]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/databases.md
// [retention]: https://github.com/sekali-mq/sekali/blob/main/docs/operations/production.md#retention
// [limits]: https://github.com/sekali-mq/sekali/blob/main/docs/design/limits.md
// [permissions]: https://github.com/sekali-mq/sekali/blob/main/docs/reference/permissions.md
package inbox
