// Package servicetest tests that all handlers of a service are idempotent, and safe to run at the same time. It is for
// every user of package [github.com/sekali-mq/sekali/router/service], and needs a database but no broker.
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
// A Watermill application calls [service.App.NewRouter] and [service.App.Publisher] in setUp. The test takes the place of
// its Pub/Subs, and gives each message to every consumer of its topic.
//
// # What it checks
//
// [Service.Deliver] follows the messages through every handler, batch and call that they reach, also by way of what
// handlers publish. For each delivery, it does the following:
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
// service did, for assertions of your own.
//
// See the [guide].
//
// [guide]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/testing.md
package servicetest
