package recovery

import (
	"context"
	"database/sql"
	"embed"
	"errors"
	"fmt"
	"log/slog"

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

// Store reads and writes the tables of one database. It is safe for concurrent use.
type Store struct {
	DB *sqldb.DB

	view string // a subquery in place of sekali_sent, or empty
}

// Open creates nothing.
func Open(ctx context.Context, pool *sql.DB, log *slog.Logger) (*Store, error) {
	const op = "open the tables for replay"

	db, err := Tables.Open(ctx, pool, "sekali_sent", log)
	switch {
	case errors.Is(err, sqldb.ErrNoTable):
		return nil, driver.ConfigErrorf(op, "%w: call replay.Migrate, or run: sekali migrate replay --apply", ErrNoTable)
	case err != nil:
		return nil, fmt.Errorf("%s: %w", op, err)
	}

	return &Store{DB: db}, nil
}
