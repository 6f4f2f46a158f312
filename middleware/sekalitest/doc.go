// Package sekalitest tests that a handler takes effect once, whatever happens to its connection and
// however often its message is delivered. For a service.App, use package servicetest. The test needs no assertion:
//
//	func TestStockTakesEffectOnce(t *testing.T) {
//		shop := sekalitest.New(t, os.Getenv("TEST_DATABASE_URL"), pginbox.Migrate, pginbox.Open, `
//			CREATE TABLE stock (item TEXT PRIMARY KEY, n INT NOT NULL);
//			INSERT INTO stock VALUES ('apple', 10)`)
//		msg := message.NewMessage("order-1", []byte("apple"))
//		sekalitest.Once(t, shop, msg, func(*sql.DB) message.NoPublishHandlerFunc { return reserve })
//	}
//
// # What it does
//
// [Once] runs the handler undisturbed, and remembers all tables. Then it does the same again for each
// request to the database, and cuts the connection there: once before the database gets the request, and
// once when only the answer is missing. Each time it delivers the message until it succeeds, and once more.
// At last it delivers two copies at once. The tables must always be the same, and a message that failed
// must leave nothing. Of columns that differ from run to run, such as random IDs and times, only the stable parts
// are compared. The test logs these columns.
//
// If the tables differ, the report begins with the line of your code that is the likely cause.
//
// Effects outside of the database are compared if your test counts them with a [Counter]. For a handler that
// calls another service, use [OnceCall].
//
// # Limits
//
// The kit sees one database, and one message or batch. It does not find a mistake that shows only when different
// messages are handled at the same time. Package servicetest does.
//
// See the [guide].
//
// [guide]: https://github.com/sekali-mq/sekali/blob/main/docs/guides/testing.md
package sekalitest
