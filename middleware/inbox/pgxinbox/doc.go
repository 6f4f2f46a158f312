// Package pgxinbox is the store for PostgreSQL through pgx itself (github.com/jackc/pgx/v5). If your repositories use a
// pgxpool.Pool, pass the result of [Database] to package [github.com/sekali-mq/sekali/router/service], and give the
// repositories the result of [DB]:
//
//	pool, err := pgxpool.New(ctx, url)
//	...
//	app, err := service.Open(ctx, pgxinbox.Database(pool, pgxinbox.Config{}), brokerURL, config)
//	...
//	orders := NewOrders(pgxinbox.DB(pool, inbox.DBConfig{Strict: true})) // in place of app.DB()
//
// [Tx] takes the place of inbox.Tx, and returns the handler's transaction itself, as a pgx.Tx. A pool from pgxpool.New2
// works like a pool from pgxpool.New. This store uses the same tables as package pginbox, so both can work on one
// database at the same time. What the comment of pginbox says about isolation levels, poolers, schemas and Citus also
// applies to this store.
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
//	err = pgxinbox.Migrate(ctx, pool, pgxinbox.Config{})
//	...
//	box, err := pgxinbox.Open(ctx, pool, pgxinbox.Config{Config: inbox.Config{Service: "shop"}})
//
// Call its Do from your consumer loop. Packages outbox, endpoint and dlq take a *sql.DB: give them
// stdlib.OpenDBFromPool(pool). A Watermill router needs neither Migrate nor Open: pass [Database] to middleware.Attach.
//
// # Round trips
//
// The claim is the first write of the transaction: INSERT ... ON CONFLICT DO NOTHING. A message costs two round trips
// besides the handler's: BEGIN with the claim, and COMMIT. A duplicate costs three. The writes of [Queue] and a
// handler's outbox messages are pipelined with COMMIT. Tracers of pgx do not see BEGIN and the claim.
//
// With NoShortcuts, and behind Pgpool-II, the store uses pgx's own transactions. A message then costs three round trips, or
// four if it has queued writes.
//
// All exec modes of pgx work, but only the default mode prepares the claim. Behind a pooler that does not keep prepared
// statements, add default_query_exec_mode=cache_describe to the URL.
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
// See the guides for [databases] and [failover].
//
// [databases]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/databases.md
// [failover]: https://github.com/sekali-mq/sekali/blob/main/docs/operations/production.md
package pgxinbox
