package service

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"slices"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/tables/recovery"
	"github.com/sekali-mq/sekali/internal/storage/releases"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/broker/sqlqueue"
	"github.com/sekali-mq/sekali/middleware/calls"
	"github.com/sekali-mq/sekali/middleware/endpoint"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

func (a *App) migrate(ctx context.Context, db inbox.Database) error {
	_, lags := sqldb.Survey(ctx, db.Pool, db.Table, "outbox")
	if len(lags) > 0 && lags[0].Emptied { // the migration removes the evidence
		a.config.Logger.WarnContext(ctx, sqldb.EmptiedWarning)
	}

	if err := db.Migrate(ctx); err != nil {
		return err
	}

	return errors.Join(outbox.Migrate(ctx, db.Pool), calls.Migrate(ctx, db.Pool), dlq.Migrate(ctx, db.Pool),
		order.Migrate(ctx, db.Pool), endpoint.Migrate(ctx, db.Pool), recovery.Tables.Migrate(ctx, db.Pool),
		sqlqueue.Migrate(ctx, db.Pool))
}

func (a *App) openTables(ctx context.Context, db inbox.Database) (err error) {
	c := db.Config
	c.Service, c.Hooks, c.Logger = a.config.Name, c.Hooks.And(a.config.Hooks), cmp.Or(c.Logger, a.config.Logger)
	c.Alongside = slices.Concat(c.Alongside, a.config.Alongside)
	if a.inbox, err = db.Open(ctx, c); err != nil {
		return err
	}

	a.releases = releases.New(inboxlink.Of(a.inbox).History, a.isDatabaseDown)

	if a.db, err = a.inbox.DB(a.config.DB); err != nil {
		a.db = sql.OpenDB(unusable{err}) // a service on native pgx does not need it
	}
	a.closers = append(a.closers, a.db)

	a.config.Outbox.AllowLossOnCrash = a.config.Outbox.AllowLossOnCrash || db.AllowLossOnCrash
	if a.outbox, err = outbox.Open(ctx, db.Pool, a.config.Outbox); err != nil {
		return err
	}
	a.link = outboxlink.Of(a.outbox).Recovery
	if _, err := a.link.Store(ctx); err != nil { // the start needs it, and now the pool shares its reads
		return err
	}
	a.link.ShowJobsIn(inboxlink.Of(a.inbox).History)
	outboxlink.Of(a.outbox).Refusals.ShowIn(inboxlink.Of(a.inbox).History) // with pgx, the inbox has another pool
	a.standby = inboxlink.Of(a.inbox).History.StandBy()
	a.closers = append(a.closers, a.standby)

	if a.ledger, err = calls.Open(ctx, db.Pool); err != nil {
		return err
	}
	if a.order, err = order.Open(ctx, db.Pool); err != nil {
		return err
	}

	a.letters, err = dlq.Open(ctx, db.Pool, dlq.Config{
		Inboxes:          map[string]*inbox.Inbox{a.config.Name: a.inbox},
		AllowLossOnCrash: a.config.Outbox.AllowLossOnCrash,
		Logger:           a.config.Logger,
	})

	return err
}
