package service

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/core/outboxlink"
	"github.com/sekali-mq/sekali/internal/storage/recovery"
	"github.com/sekali-mq/sekali/internal/storage/releases"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/broker/sqlqueue"
	"github.com/sekali-mq/sekali/middleware/calls"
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
	if a.config.Outbox.KeepSent > 0 {
		if err := recovery.Tables.Migrate(ctx, db.Pool); err != nil {
			return fmt.Errorf("migrate the tables for KeepSent: %w", err)
		}
	}

	return errors.Join(outbox.Migrate(ctx, db.Pool), calls.Migrate(ctx, db.Pool), dlq.Migrate(ctx, db.Pool),
		order.Migrate(ctx, db.Pool), migrateResponses(ctx, db.Pool))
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
	a.link.ShowJobsIn(inboxlink.Of(a.inbox).History)
	outboxlink.Of(a.outbox).Refusals.ShowIn(inboxlink.Of(a.inbox).History) // with pgx, the inbox has another pool
	a.standby = inboxlink.Of(a.inbox).History.StandBy()
	a.closers = append(a.closers, a.standby)

	a.ledger, a.ledgerErr = calls.Open(ctx, db.Pool)
	if a.ledgerErr != nil && !errors.Is(a.ledgerErr, calls.ErrNoTable) {
		return a.ledgerErr
	}

	a.order, a.orderErr = order.Open(ctx, db.Pool)
	if a.orderErr != nil && !errors.Is(a.orderErr, order.ErrNoTable) {
		return a.orderErr
	}

	a.ledgerErr, a.orderErr = explainOptional("calls", a.ledgerErr), explainOptional("order", a.orderErr)

	a.letters, err = dlq.Open(ctx, db.Pool, dlq.Config{
		Inboxes:          map[string]*inbox.Inbox{a.config.Name: a.inbox},
		AllowLossOnCrash: a.config.Outbox.AllowLossOnCrash,
		Logger:           a.config.Logger,
	})

	return err
}

// openQueues gives a transport its private queues in the database.
func (a *App) openQueues(ctx context.Context, transport broker.Broker) (broker.Broker, error) {
	if a.config.Migrate {
		if err := sqlqueue.Migrate(ctx, a.pool); err != nil {
			return nil, err
		}
	}

	return sqlqueue.Open(ctx, a.pool, transport, sqlqueue.Config{
		AllowLossOnCrash: a.config.Outbox.AllowLossOnCrash, Logger: a.config.Logger,
	})
}
