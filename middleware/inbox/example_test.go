package inbox_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
)

// openShop opens an inbox in a database of its own. Package sqliteinbox shows each step.
func openShop() (db *sql.DB, box *inbox.Inbox, remove func()) {
	ctx := context.Background()
	dir, err := os.MkdirTemp("", "sekali-")
	must(err)
	db, err = sql.Open("sqlite", sqliteinbox.DSN(filepath.Join(dir, "shop.db")))
	must(err)
	must(sqliteinbox.Migrate(ctx, db, sqliteinbox.Config{}))
	_, err = db.ExecContext(ctx, `CREATE TABLE orders (id TEXT PRIMARY KEY, state TEXT, version INTEGER); INSERT INTO orders VALUES ('order-1', 'placed', 1)`)
	must(err)
	box, err = sqliteinbox.Open(ctx, db, sqliteinbox.Config{Config: inbox.Config{Service: "shop"}})
	must(err)
	return db, box, func() { _, _ = db.Close(), os.RemoveAll(dir) }
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

// The same event comes twice, and its handler runs once.
func ExampleInbox_Do() {
	ctx := context.Background()
	_, box, remove := openShop()
	defer remove()

	must(box.Register(ctx, inbox.Consumer{Name: "billing"}))
	for range 2 {
		claim := inbox.Claim{Consumer: "billing", Key: "order-1-paid"}
		outcome, err := box.Do(ctx, claim, func(ctx context.Context) error {
			tx, err := inbox.Tx(ctx) // has the claim, too
			if err != nil {
				return err
			}
			_, err = tx.ExecContext(ctx, "UPDATE orders SET state = 'paid' WHERE id = 'order-1'")
			return err
		})
		fmt.Println(outcome, err)
	}
	// Output:
	// processed <nil>
	// duplicate <nil>
}

// Three events are handled in one transaction. The third one is a copy, so it goes to Do.
func ExampleInbox_DoBatch() {
	ctx := context.Background()
	_, box, remove := openShop()
	defer remove()
	must(box.Register(ctx, inbox.Consumer{Name: "billing"}))

	batch := []inbox.Claim{{Key: "order-1-paid"}, {Key: "order-2-paid"}, {Key: "order-1-paid"}}
	done, err := box.DoBatch(ctx, "billing", batch, func(ctx context.Context, claimed []int) error {
		tx, err := inbox.Tx(ctx)
		if err != nil {
			return err
		}
		fmt.Println("new:", claimed)
		_, err = tx.ExecContext(ctx, "INSERT INTO orders (id, state) VALUES ('order-8', 'paid'), ('order-9', 'paid')")
		return err
	})
	fmt.Println("done:", done, err)
	// Output:
	// new: [0 1]
	// done: [true true false] <nil>
}

// orderChanged is an event. Its version counts the changes of the order.
type orderChanged struct {
	ID, State string
	Version   int
}

// setState ignores an event that comes after a newer one.
func setState(ctx context.Context, e orderChanged) error {
	tx, err := inbox.Tx(ctx)
	if err != nil {
		return err
	}
	_, err = tx.ExecContext(ctx, `INSERT INTO orders (id, state, version) VALUES ($1, $2, $3)
		ON CONFLICT (id) DO UPDATE SET state = excluded.state, version = excluded.version
		WHERE orders.version < excluded.version`, e.ID, e.State, e.Version)
	return err
}

// A message that comes after a newer one changes nothing.
func Example_lateMessage() {
	ctx := context.Background()
	db, box, remove := openShop()
	defer remove()
	must(box.Register(ctx, inbox.Consumer{Name: "page"}))
	_, err := db.ExecContext(ctx, "DELETE FROM orders") // the event that creates the order comes last
	must(err)
	paid, shipped := orderChanged{"order-1", "paid", 2}, orderChanged{"order-1", "shipped", 3}
	for _, e := range []orderChanged{shipped, paid, {"order-1", "placed", 1}} {
		claim := inbox.Claim{Consumer: "page", Key: "order-1-" + e.State}
		outcome, _ := box.Do(ctx, claim, func(ctx context.Context) error { return setState(ctx, e) })
		fmt.Printf("%s: %s, the order is %s\n", e.State, outcome, stateOf(db))
	}
	// Output:
	// shipped: processed, the order is shipped
	// paid: processed, the order is shipped
	// placed: processed, the order is shipped
}

func stateOf(db *sql.DB) (state string) {
	must(db.QueryRow("SELECT state FROM orders").Scan(&state))
	return state
}

var (
	errNoItem = errors.New("there is no such item")
	errClosed = errors.New("the warehouse is closed")
)

// explain adds what a handler knows about its error.
func explain(err error) error {
	switch {
	case errors.Is(err, errNoItem):
		return inbox.Permanent(err)
	case errors.Is(err, errClosed):
		return inbox.RetryAfter(err, time.Hour)
	}
	return err
}

// No retry can help if there is no such item. A closed warehouse opens later.
func ExamplePermanent() {
	fmt.Println(inbox.ClassOf(explain(errNoItem)))
	fmt.Println(inbox.RetryDelay(explain(errClosed)))
	// Output:
	// permanent
	// 1h0m0s true
}

// An operator pauses a consumer.
func ExampleInbox_Change() {
	ctx := context.Background()
	_, box, remove := openShop()
	defer remove()
	must(box.Register(ctx, inbox.Consumer{Name: "billing"}))

	paused := true
	row, err := box.Change(ctx, "billing", inbox.Change{Paused: &paused}, inbox.Note{Who: "ada", Why: "wrong prices"})
	must(err)
	fmt.Println(row.Name, row.Paused(), row.PausedBy, row.PausedWhy)
	// Output:
	// billing true ada wrong prices
}

// A purge deletes old claims. Call it once a day.
func ExampleInbox_Purge() {
	ctx := context.Background()
	_, box, remove := openShop()
	defer remove()
	must(box.Register(ctx, inbox.Consumer{Name: "billing"}))
	_, err := box.Do(ctx, inbox.Claim{Consumer: "billing", Key: "order-1-paid"}, func(context.Context) error { return nil })
	must(err)

	purged, err := box.Purge(ctx, "billing", inbox.PurgeOptions{Keep: 30 * 24 * time.Hour})
	must(err)
	fmt.Printf("%d of %d claims deleted\n", purged.Deleted, purged.Looked)
	// Output:
	// 0 of 1 claims deleted
}
