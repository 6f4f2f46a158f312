package service_test

import (
	"context"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

// takeOver continues a hand-written consumer under the name that its rows have.
func takeOver() service.Config {
	config := service.Config{Name: "shop", Migrate: true, Concurrency: 1}
	config.Router.Stack.Consumer = "stock-service" // the consumer_name of your rows
	return config
}

// handleStock is the old handler without its transaction and its INSERT into processed_messages.
func handleStock(app *service.App, book func(ctx context.Context, o Order) error) {
	stock := service.Topic[Order]{Name: "stock"}
	service.Handle(app, stock, book, service.Options{Key: "header:event_id"}) // the message_key of your rows
}

// A service takes over the table processed_messages of its hand-written predecessor, which may still be running.
func ExampleConfig_takingOverATable() { _, _ = takeOver, handleStock }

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
func ExampleConfig_besideATable() { _ = []any{claimsApart, keepingInsert, askOldTable} }
