package recovery

import (
	"context"
	"database/sql"
	"embed"
	"errors"
	"fmt"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Component is the name of the tables for migrations.
const Component = "replay"

// ErrNoTable means that the database does not have the tables.
var ErrNoTable = errors.New("there is no table sekali_sent")

//go:embed schema
var schema embed.FS

// Tables are the migrations.
var Tables = sqldb.NewTables(Component, schema, nil)

// SentTable has the kept messages.
var SentTable = sqldb.TableSpec{
	Name: "sekali_sent", Inserted: "event_id, topic, uuid, metadata, payload, broker, sent_at, keep_until", Defaulted: "id",
}

// WrittenTables are all tables, as a service with KeepSent uses them. It records a restore when it notices lost commits.
var WrittenTables = []sqldb.TableSpec{
	SentTable,
	{
		Name: "sekali_subscriptions", Inserted: "consumer, topic, broker, outbox_owner",
		Nullable: "first_horizon, derives_since",
	},
	{
		Name: "sekali_receipts", Inserted: "consumer, event_id, message_key, skipped, noted_at",
		Nullable: "retry_at",
	},
	{Name: "sekali_restores", Inserted: "restored_at, phase, changed_at", Defaulted: "id", AppendOnly: true},
}

// Store reads and writes the tables of one database. It is safe for concurrent use.
type Store struct {
	DB *sqldb.DB

	view   string // a subquery in place of sekali_sent, or empty
	viewed string // the table behind view
}

// Open creates nothing.
func Open(ctx context.Context, pool *sql.DB) (*Store, error) {
	const op = "open the tables for replay"

	db, err := Tables.Open(ctx, pool, "sekali_sent")
	switch {
	case errors.Is(err, sqldb.ErrNoTable):
		return nil, driver.ConfigErrorf(op, "%w: call replay.Migrate, or run: sekali migrate --apply", ErrNoTable)
	case err != nil:
		return nil, fmt.Errorf("%s: %w", op, err)
	}

	return &Store{DB: db}, nil
}
