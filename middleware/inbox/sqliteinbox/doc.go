// Package sqliteinbox is the store for SQLite, through modernc.org/sqlite, which needs no cgo. If your handlers write to
// SQLite, pass the result of [Connect] to package [github.com/sekali-mq/sekali/router/service]:
//
//	app, err := service.Open(ctx, sqliteinbox.Connect("shop.db", sqliteinbox.Config{}), brokerURL, config)
//
// # Guarantee
//
// The writes of a handler commit together with its claim, at most once for each consumer and key. They survive a power
// failure, because [Open] refuses settings with which SQLite can lose commits, unless you set
// [Config.AllowLossOnPowerFailure]. A database in memory needs that setting and db.SetMaxOpenConns(1), and suits only
// tests.
//
// # Who can read the file
//
// A new database has the mode 0600, and so have its -wal and -shm files. To let another user run the CLI or a backup,
// change the mode or the group while the service is stopped. A database that has tables keeps its mode.
//
// # Use without package service
//
//	err = sqliteinbox.Migrate(ctx, db, sqliteinbox.Config{})
//	...
//	box, err := sqliteinbox.Open(ctx, db, sqliteinbox.Config{Config: inbox.Config{Service: "shop"}})
//
// Call its Do from your consumer loop, and give your repositories the pool of [inbox.Inbox.DB]. A Watermill router needs
// neither Migrate nor Open: pass [Database] to middleware.Attach.
//
// # One writer at a time
//
// A file has one writer at a time, so a handler must write only in its own transaction: a write on another connection
// would wait for the handler itself. The transactions of one process queue in memory, first come, first served. Between
// processes, the lock of the file decides.
//
// SQLite rolls back the whole transaction after some errors: a cancelled statement, ON CONFLICT ROLLBACK,
// RAISE(ROLLBACK), a full disk. It would then commit each further statement by itself. The store prevents that with the
// connection's commit hook and rollback hook, so a handler cannot use these two. A driver that wraps this one, as for
// tracing, must return the inner connection from a method Raw.
//
// # Failure modes
//
//	another process writes for longer than LockWait   the message waits (inbox.Later)
//	a handler ignores a key, CHECK or RAISE error     the rest commits, unless the error ended the transaction
//	it ignores any other error                        nothing is committed
//	disk full, I/O error                              the consumer pauses
//	a table is missing, or a setting is unsafe        Open returns an error that names the fix
//
// See the [guide].
//
// [guide]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/databases.md
package sqliteinbox
