package service_test

import (
	"context"
	"fmt"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/service"
)

// claimsApart leaves the table processed_messages to the user.
func claimsApart() pginbox.Config {
	store := pginbox.Config{Table: "sekali_claims"} // only if your table is named processed_messages
	return store
}

// keepingInsert wraps a handler in the deduplication that the old release has.
func keepingInsert(app *service.App, book func(context.Context, Order) error) func(context.Context, Order) error {
	return func(ctx context.Context, o Order) error {
		res, err := app.DB().ExecContext(ctx, `INSERT INTO processed_messages (consumer_name, message_key)
			VALUES ('stock-service', $1) ON CONFLICT DO NOTHING`, service.Header(ctx, "event_id"))
		if err != nil {
			return err
		}
		if n, err := res.RowsAffected(); err != nil || n == 0 {
			return err // nil for a duplicate
		}
		return book(ctx, o)
	}
}

// askOldTable replaces that INSERT when the old release is gone.
func askOldTable(store *pginbox.Config) {
	store.Already = func(ctx context.Context, c inbox.Claim) (already bool, err error) {
		tx, err := inbox.Tx(ctx)
		if err != nil {
			return false, err
		}
		err = tx.QueryRowContext(ctx, `SELECT EXISTS (SELECT 1 FROM processed_messages
			WHERE consumer_name = 'stock-service' AND message_key = $1)`, c.Key).Scan(&already)
		return already, err
	}
}

// A service keeps its claims apart from its predecessor's table, and stops writing to that table in a second release.
//
//  1. If your table is named processed_messages, set Table in pginbox.Config to sekali_claims. The CLI then needs --table
//     sekali_claims.
//  2. Keep your insert, through app.DB(). Your row protects both releases, so deploy beside the old instances, and then
//     stop them.
//  3. In the next release, replace the insert with pginbox.Config.Already, a function that looks each new key up in your
//     table. From then on, the old release must never run again.
//  4. Remove Already and your table when no old duplicate can arrive. Until then, batch handlers get one message at a
//     time.
func ExampleConfig_besideATable() {
	shop := newDemo() // a SQLite database
	defer shop.close()
	shop.exec(`CREATE TABLE processed_messages (consumer_name TEXT NOT NULL, message_key TEXT NOT NULL,
		processed_at TIMESTAMP NOT NULL DEFAULT CURRENT_TIMESTAMP, PRIMARY KEY (consumer_name, message_key))`)
	shop.exec("INSERT INTO processed_messages (consumer_name, message_key) VALUES ('stock-service', 'e-1')")

	store := claimsApart()
	book := printing[Order]("booked")

	// The first release still writes to the old table.
	app := shop.open(sqliteinbox.Config{Table: store.Table}, shopConfig)
	handleStock(app, keepingInsert(app, book))
	shop.deliver("stock", "e-1", `{"id":"o-1","item":"lamp"}`) // the predecessor has booked it
	shop.deliver("stock", "e-2", `{"id":"o-2","item":"desk"}`)
	shop.stop()
	shop.exec("INSERT INTO processed_messages (consumer_name, message_key) VALUES ('stock-service', 'e-3')")

	// The second release only reads it, and finds the predecessor's last message there.
	askOldTable(&store)
	app = shop.open(sqliteinbox.Config{Config: store.Config, Table: store.Table}, shopConfig)
	handleStock(app, book)
	fmt.Println(shop.deliver("stock", "e-3", `{"id":"o-3","item":"sofa"}`))
	// Output:
	// booked {ID:o-2 Item:desk}
	// duplicate
}
