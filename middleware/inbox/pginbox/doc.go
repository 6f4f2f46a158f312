// Package pginbox is the store for PostgreSQL through database/sql, with lib/pq or pgx's adapter. It is for every user
// of these drivers. Most programs only pass the result of [Database] to package
// [github.com/sekali-mq/sekali/router/service]:
//
//	db, err := sql.Open("postgres", url)
//	...
//	app, err := service.Open(ctx, pginbox.Database(db, pginbox.Config{}), brokerURL, config)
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
// Pass box to router.New, middleware.NewStack or rabbit.Handle. Give your repositories the pool of [inbox.Inbox.DB].
//
// # Round trips
//
// The claim is the first write of the transaction: INSERT ... ON CONFLICT DO NOTHING. On lib/pq, a message usually
// costs two round trips besides the handler's: BEGIN with the claim, and COMMIT. A statement with arguments takes two
// until its connection keeps it prepared, and then one. With pgx's adapter, a message costs three. Other drivers need
// an extra round trip, which checks the transaction before COMMIT.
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
// [databases]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/databases.md
// [failover]: https://github.com/sekali-mq/sekali/blob/main/docs/operations/production.md
package pginbox
