// Package servicetest tests that all handlers of a service are idempotent, and safe to run at the same time. It needs
// a database and no broker:
//
//	func TestShop(t *testing.T) {
//		shop := servicetest.New(t, os.Getenv("TEST_DATABASE_URL"), pginbox.Database, schema, config, setUp)
//		shop.Deliver(t,
//			servicetest.Send(placed, Order{ID: "o-1", Item: "lamp"}),
//			servicetest.Send(placed, Order{ID: "o-2", Item: "lamp"}),
//		)
//	}
//
// [Service.Deliver] follows the messages through every handler, batch and call that they reach, also by way of what
// handlers publish. For each delivery it
//
//   - cuts the connection before and after each statement, delivers the message again, delivers two copies at once,
//     and loses the response of a call. The tables and the Counters must be as after an undisturbed run.
//   - holds it before each statement, and runs each other waiting message there, on a second instance. The result must
//     be that of one of the two serial orders. SQLite has no such races, so they are skipped on it.
//   - checks that Topic.EventID gives one value one ID.
//
// The test stops at the first mistake, and names the likely line. [Published], [Timers] and [Service.DB] show what the
// service did, for assertions of your own.
//
// See the [guide].
//
// [guide]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/testing.md
package servicetest
