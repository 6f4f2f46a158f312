package main

import (
	"context"
	"database/sql"
	"log/slog"

	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

// payAfter books a payment. The service has decoded it, and db joins the transaction of the message's claim.
func payAfter(db *sql.DB, die func()) func(ctx context.Context, p payment) error {
	return func(ctx context.Context, p payment) error {
		_, err := db.ExecContext(ctx, "INSERT INTO bookings (payment, cents) VALUES ($1, $2)", p.ID, p.Cents)
		die()
		return err
	}
}

// serviceAfter replaces loopBefore, on the same queue. It acknowledges after the commit, skips duplicates, reconnects,
// and keeps dead letters in the database.
func (s *shop) serviceAfter(ctx context.Context, broker string, die func()) (*service.App, error) {
	app, err := service.Open(ctx, pginbox.Connect("postgres", s.dbURL, pginbox.Config{}), broker, service.Config{
		Name: "shop", Migrate: true, Keep: 30 * service.Day,
		Logger: slog.New(slog.DiscardHandler), // the failures are on purpose
	})
	if err != nil {
		return nil, err
	}

	service.Handle(app, service.Topic[payment]{Name: s.queue}, payAfter(app.DB(), die), service.Options{})
	return app, nil
}
