// Package servicetest tests that all handlers of a service are idempotent, and safe to run at the same time. Use it in
// the tests of a program that is built on [github.com/sekali-mq/sekali/router/service]. It needs a database but no broker.
//
//	func TestShop(t *testing.T) {
//		shop := servicetest.New(t, os.Getenv("TEST_DATABASE_URL"), pginbox.Database, schema, config, setUp)
//		shop.Deliver(t,
//			servicetest.Send(placed, Order{ID: "o-1", Item: "lamp"}),
//			servicetest.Send(placed, Order{ID: "o-2", Item: "lamp"}),
//		)
//	}
//
// schema is the SQL for your tables and rows, config is the [service.Config] of production, and setUp adds your
// handlers. Besides [Send], an input can be an HTTP [Request], a [Job], or time that passes ([Elapse]).
//
// # Databases
//
// Test on the kind of database that production has:
//
//	servicetest.New(t, url, pginbox.Database, ...)                    // PostgreSQL with database/sql
//	servicetest.NewPool(t, pgxpool.New, url, pgxinbox.Database, ...)  // PostgreSQL with pgx
//	servicetest.New(t, dsn, mysqlinbox.Database, ...)                 // MySQL or MariaDB
//	servicetest.New(t, "sqlite", sqliteinbox.Database, ...)           // no server, and so no races
//
// The SQLite driver is pure Go, so it also builds on Windows and macOS, although Sekali is tested only on Linux.
//
// The test makes the store's Config itself. To set your Isolation, or to run your migrations, pass a function that does
// so and then returns pginbox.Database(db, c).
//
// # What it checks
//
// [Service.Deliver] follows the messages through every handler, batch, call and failure handler that they reach, also by way
// of what handlers publish. For each delivery, it does the following:
//
//   - It cuts the connection before and after each statement, redelivers the message, delivers two copies at once, and
//     loses the response of a call. The tables and each [sekalitest.Counter] must be as after an undisturbed run.
//     This is skipped if an earlier delivery took the same path through the handler.
//   - It holds the handler before each statement, and runs each other waiting message there, on a second instance. The
//     result must be that of one of the two serial orders. Calls are left out, and SQLite has no such races.
//     With [service.Options.Lane], a message runs only when the earlier ones of its lane are done.
//   - It checks that [service.Topic.EventID] returns the same ID for the same value.
//
// The test stops at the first mistake, and names the likely line. [Published], [Timers] and [Service.DB] show what the
// service did, for assertions of your own, and [Service.Unreached] lists the handlers that no message has reached.
//
// A passing test can log that some columns were "compared only in part", because their values differ between runs. That
// needs no action, unless the note names a value that you want checked.
//
// # Watermill applications
//
// A Watermill application calls [service.App.NewRouter] in setUp, in place of message.NewRouter and middleware.Attach.
// It adds its middleware, publishers and handlers as in production. The test takes the place of
// its Pub/Subs, and gives each message to every consumer of its topic. Describe the messages to Send and Published with
// these topics:
//
//	// a raw payload; the headers of Send become metadata
//	service.Topic[[]byte]{Name: "orders"}
//	// JSON
//	service.Topic[Order]{Name: "orders"}
//	// an event or command of cqrs.JSONMarshaler
//	service.Topic[Order]{Name: "events", Type: marshaler.Name(Order{}), TypeFrom: "header:name"}
//
// Middleware and publisher decorators run. Subscriber decorators do not, so pass the metadata that they add to Send. The
// test finds a publish that bypasses the outbox only if your fake publisher adds to a Counter.
//
// # References that survive a restore
//
// After a restore from a backup, a handler runs again, and a call's FindBy must then search by the same reference as
// before. So with KeepSent, the test compares the messages that two runs publish for such a call, and go test -v shows the
// fields and headers that differ. The test still passes, because it cannot tell by which field FindBy searches. If the
// note lists that field, make its value with [service.NewID].
//
// This check misses calls in other services, values that change slowly (such as a date), and random IDs that an earlier
// handler has stored or passed on.
//
// # Limits
//
//   - A race has two messages, and one switch between them. Calls take part in no race.
//   - Messages that share a value of Options.Lane do not race each other. Kafka keys, JMS groups and Config.Lane are
//     not simulated, so their messages race in the test.
//   - A message that waits in its lane takes part in no race until the earlier ones are done. To race it, send it in a
//     later Deliver.
//   - A pending message runs again after every commit. In production, only a commit in its own lane ends its delay.
//   - The test does not know what the status codes of another service mean.
//   - The test's database is never slow, so a handler that swallows a timeout passes.
//   - Package variables survive the simulated restarts, and can hide mistakes.
//
// To test a handler without package service, use [sekalitest.Once].
//
// # Resetting a shared database
//
// Tests on a real broker do not use this package, and often share one database. Before each of them, stop the service and
// empty all of Sekali's tables, as the Example does. The service then starts with a warning. Heartbeats, the history and
// the audit log may stay. If your store has a Table of its own, empty that in place of processed_messages. A reset also
// deletes the sequence numbers and positions of ordered groups, so reset producers and consumers together.
//
// Other resets have these results:
//
//   - If sekali_schema is emptied too, the service starts, and "sekali migrate" shows that table's records as due.
//   - If sekali_outbox_relay is emptied while other tables have data, the start is refused until a migration has run.
//   - If sekali_consumers is emptied under a running service, its consumers stop within 10 s.
//   - If the claims are emptied under a running service, it reports lost commits, except on SQLite. With KeepSent, the
//     service then waits for a recovery, also after a restart.
//   - If sekali_offsets is emptied and the Kafka group stays the same, the partitions that the group has read stop with
//     group-ahead.
//
// On Kafka, avoid that stop by adding "?start=newest&group=dev2.*" to the URL, with another group name after each reset.
// Do not use start=oldest, or the service also reads its own events from before the reset.
//
// See the [guide].
//
// [guide]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/testing.md
package servicetest
