package main

import (
	"context"
	"database/sql"
	"errors"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
	"github.com/sekali-mq/sekali/middleware/sekalitest"
)

// Every handler of the shop takes effect once, whatever fails.
func TestEveryHandlerTakesEffectOnce(t *testing.T) {
	migrate := func(ctx context.Context, db *sql.DB, c sqliteinbox.Config) error {
		return errors.Join(sqliteinbox.Migrate(ctx, db, c), outbox.Migrate(ctx, db))
	}
	service := sekalitest.New(t, "sqlite", migrate, sqliteinbox.Open, tables)
	for _, c := range append(consumers, shipping) {
		t.Run(c.name, func(t *testing.T) {
			msg := message.NewMessage("order-1", []byte(`{"id": 1, "cents": 100, "currency": "EUR"}`))
			sekalitest.Once(t, service, msg, func(db *sql.DB) message.HandlerFunc {
				return (&shop{db: db}).handler(c)
			})
		})
	}
}
