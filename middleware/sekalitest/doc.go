// Package sekalitest tests that one handler is idempotent, by cutting its database connection and redelivering its
// message. Use it if your consumer loop calls Inbox.Do, or to test one handler without its router.
//
// If your program calls service.Open or middleware.Attach, test it with
// [github.com/sekali-mq/sekali/router/service/servicetest]. You then need only [Counter] from this package, to count the
// requests that a fake server receives.
//
// # Use without package service
//
// The test needs a database, but no broker and no assertion. Import the SQL driver that your service uses.
//
//	func TestStockTakesEffectOnce(t *testing.T) {
//		shop := sekalitest.New(t, os.Getenv("TEST_DATABASE_URL"), pginbox.Migrate, pginbox.Open, `
//			CREATE TABLE stock (item TEXT PRIMARY KEY, n INT NOT NULL);
//			INSERT INTO stock VALUES ('apple', 10)`)
//		msg := message.NewMessage("order-1", []byte("apple"))
//		sekalitest.Once(t, shop, msg, func(*sql.DB) message.NoPublishHandlerFunc { return reserve })
//	}
//
// The last argument builds your handler on the test's pool. [Handler] lists the signatures that it can have.
//
//   - For pgx, use [NewPool] in place of [New].
//   - Give repositories the pool of [Service.Join] in place of that of [inbox.Inbox.DB].
//   - If the consumer has a key rule, set [Service.Key].
//   - For a batch handler, pass a slice with two messages about the same row.
//   - Messages that the handler returns are compared, and need no outbox. They must not share a new event_id.
//   - For an outbox or calls, pass a migration func that also runs outbox.Migrate or [calls.Migrate]. Open the outbox
//     on the test's pool, with AllowLossOnCrash. Start no relay, because the rows of the outbox are compared.
//   - For a handler that calls another service, use [OnceCall]. Count effects outside of the database with a Counter.
//
// # What it checks
//
// [Once] runs the handler undisturbed, and records all tables. Then it repeats the run for each request to the
// database, and cuts the connection there: once before the database gets the request, and once when only the reply is
// missing. Each time, it delivers the message until it succeeds, and once more. Finally, it delivers two copies at
// once.
//
// The tables must always end up the same, and a failed run must leave nothing. Otherwise the report begins with the
// line of your code that is the likely cause. In columns that differ from run to run, such as random IDs and times,
// only the stable parts are compared. The test logs these columns.
//
// The test sees one database, and one message or batch. It finds no races between different messages, as package
// servicetest does.
//
// See the [guide].
//
// [guide]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/testing.md
package sekalitest
