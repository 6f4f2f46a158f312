package middleware

import (
	"context"
	"errors"
	"fmt"

	"github.com/sekali-mq/sekali/internal/storage/responses"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Open creates or upgrades the tables that [Idempotent] needs, and opens the inbox. database comes from a store, as in
// pginbox.Database(db, pginbox.Config{Service: "shop"}). Several instances may call Open at once.
//
// If your program may not create tables, run "sekali migrate --apply", and call the store's own Open instead.
func Open(ctx context.Context, database inbox.Database) (*inbox.Inbox, error) {
	if database.Open == nil || database.Pool == nil {
		return nil, errors.New("open the inbox: pass the Database of a store, such as pginbox.Database(db, config)")
	}
	if database.OwnsPool {
		defer database.Pool.Close()
	}
	if database.Config.Service == "" {
		return nil, errors.New(`open the inbox: Service is empty: set it in the store's Config, for instance to "shop"`)
	}

	if err := database.Migrate(ctx); err != nil {
		return nil, err
	}
	if err := responses.Migrations.Migrate(ctx, database.Pool); err != nil {
		return nil, fmt.Errorf("create the table for events: %w", err)
	}

	return database.Open(ctx, database.Config)
}
