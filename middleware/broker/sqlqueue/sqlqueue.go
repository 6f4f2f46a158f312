// Package sqlqueue puts the table sekali_queued around a transport. Retries, redrives and uncollected dead letters then wait in
// the database, so a consumer needs only the right to read its topic, and no limit of the broker applies to Sekali's headers.
//
// Package service does this by itself, on every broker, and its comment has the rules. Import sqlqueue only to run
// brokertest on a transport with [broker.Capabilities.DatabaseQueues], or to give a service a [broker.Wrapper] that sees its
// retries.
package sqlqueue

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/transport/port"
	"github.com/sekali-mq/sekali/internal/transport/tablequeue"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Config of the queues. The zero value works.
type Config struct {
	// AllowLossOnCrash accepts a database whose settings can lose commits in a crash. Defaults to false.
	AllowLossOnCrash bool
	// Logger defaults to slog.Default().
	Logger *slog.Logger
}

// Open returns the transport with queues in db, which should be the database of the inbox. Closing the result closes the
// transport. Open creates nothing, see Migrate.
func Open(ctx context.Context, db *sql.DB, transport broker.Broker, c Config) (broker.Broker, error) {
	const op = "open the table for retries"

	logger := secret.Logger(c.Logger)
	table, err := queued.Open(ctx, db)
	switch {
	case errors.Is(err, sqldb.ErrNoTable):
		return nil, driver.ConfigErrorf(op, "%w", advice.Errorf("%w: set Migrate in service.Config, or run: %s",
			err, advice.Migrate.Flags("--apply")))
	case err != nil:
		return nil, fmt.Errorf("%s: %w", op, err)
	case table.Loss != "" && !c.AllowLossOnCrash:
		return nil, driver.ConfigErrorf(op, "a crash of the database could lose acknowledged messages, because %s: "+
			"change that, or set AllowLossOnCrash", table.Loss)
	}

	port.WarnOfWrapper(transport, logger)

	return tablequeue.New(transport, table, logger), nil
}

// Migrate creates or upgrades the table. It is safe to call from several processes at once.
func Migrate(ctx context.Context, db *sql.DB) error {
	if err := queued.Tables.Migrate(ctx, db); err != nil {
		return fmt.Errorf("migrate the table for retries: %w", err)
	}

	return nil
}
