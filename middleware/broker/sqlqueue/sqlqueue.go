// Package sqlqueue keeps a service's retries, redrives and uncollected dead letters in its database, in the table
// sekali_queued. A consumer then needs only the right to read its topic, and no limit of the broker applies to Sekali's
// headers. Import the package only if you use package router without package service.
//
// Package service does this by itself, on every broker. With package router, wrap the transport. One with
// [broker.Capabilities.DatabaseQueues] needs that:
//
//	b, err := sqlqueue.Open(ctx, db, transport, sqlqueue.Config{})
//	...
//	svc, err := router.NewOn(b, box, router.Config{PassDeadLetters: true})
//
// # Order
//
// While a message of a [broker.Delivery.Lane] waits for its retry, the lane's later messages are stored behind it, and
// acknowledged. They run in order when it has succeeded or become a dead letter. Other lanes do not wait.
//
// "sekali status" reports a stored message that is older than the handler's MaxDelay. It names the three largest lanes, each
// with the key that blocks it and the time at which that retry is due. Other instances take over the lanes of an instance
// that is killed or frozen.
//
// # Catching up
//
// After its retry, a lane runs its stored messages until it has caught up, and then leaves the table. On Kafka and with
// Options.Lane of package service, the lane's new messages meanwhile wait in memory, unacknowledged and without a worker.
// They are stored only after 5 s, or when the waiting messages exceed 16 MiB or three quarters of the prefetch. On other
// transports, with a Concurrency of 1, and with OrderBy, they are stored at once, so a backlog of many lanes needs more
// spare capacity there.
//
// If a lane's messages arrive faster than its stored ones run, the surplus waits in the broker, where it can delay other
// lanes. A stored message that is skipped, or that has no claim, costs one more transaction.
//
// # Outages
//
// The table has no size limit, because a consumer that stopped reading at a limit could be blocked forever by a run of bad
// messages. While every run fails, the table takes all that the topic receives: each body, its headers, and about 1 kB.
//
// To notice the end of an outage, a retry that has messages behind it may run early, 30 s after its last run. Such a probe
// costs no attempt. Each instance makes one probe every 5 s, and two more for each probe that succeeds. The lanes then drain
// in turns. A retry does not run early if it belongs to a call, or if its time comes from RetryAfter or from your own
// Delays.
//
// # Redrives
//
// The dead letters of one lane are redriven one at a time, in their original order. To keep that order, a redrive may send
// more letters in one step than its batch size or its ramp says. A letter that fails again holds up the lane's later
// letters, but not its live messages. "sekali replay" also runs the events of one lane in turn.
//
// A redriven message never runs beside a live message of its lane. On Sekali's Kafka transport, the instance that reads the
// partition runs it. Elsewhere, each message with a lane locks that lane in its transaction, which costs one statement.
// Calls have no such lock, and neither has a replay on Kafka. So with several instances, redrive or replay these while their
// lanes are idle.
package sqlqueue

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/secret"
	"github.com/sekali-mq/sekali/internal/storage/queued"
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
