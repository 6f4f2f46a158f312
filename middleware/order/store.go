package order

import (
	"context"
	"database/sql"
	"embed"
	"errors"
	"fmt"

	"github.com/sekali-mq/sekali/internal/base/advice"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

//go:embed schema
var schema embed.FS

var (
	migrations = sqldb.NewTables("order", schema, nil)

	groupsTable = sqldb.TableSpec{Name: "sekali_order_groups", Inserted: "consumer, group_key, done, sweep_at"}
	heldTable   = sqldb.TableSpec{
		Name: "sekali_order_held", Inserted: "consumer, group_key, number, digest, message_key, message, held_at",
		Defaulted: "id",
	}
)

// Store has the positions of groups and the held messages. It is safe for concurrent use.
type Store struct {
	privateLink

	db           *sqldb.DB
	pool         *sql.DB
	groups, held string // the tables, with their schema
	census       *census
}

// privateStore has the methods that only Sekali's own packages call.
type privateStore struct{ *Store }

type privateLink = private.Link[privateStore]

// Open returns the store in db, which must be the database of the inbox. With pgxinbox, make db with
// stdlib.OpenDBFromPool. Open creates nothing, see Migrate. The caller keeps db and closes it.
func Open(ctx context.Context, db *sql.DB) (*Store, error) {
	const op = "open ordering"
	found, err := migrations.Open(ctx, db, heldTable.Name)
	switch {
	case errors.Is(err, sqldb.ErrNoTable):
		fix := advice.Variant("call order.Migrate, or run the statements of order.Schema",
			advice.CLI, advice.Textf("run %s", advice.Migrate.Flags("--apply")))
		return nil, driver.ConfigErrorf(op, "%w", advice.Errorf("%w: %s", sqldb.ErrNoOrderTable, fix))
	case err != nil:
		return nil, fmt.Errorf("%s: %w", op, err)
	}

	s := &Store{db: found, pool: db, groups: found.Schema + groupsTable.Name, held: found.Schema + heldTable.Name, census: new(census)}
	s.privateLink = private.To(privateStore{s})
	return s, nil
}

// Migrate creates or upgrades the tables that Open needs. It is safe to call from several processes at once.
func Migrate(ctx context.Context, db *sql.DB) error {
	return wrap("migrate ordering", migrations.Migrate(ctx, db))
}

// Schema returns the statements that create the tables. The dialect is "postgres", "mysql" or "sqlite".
func Schema(dialect string) (string, error) {
	text, err := migrations.Text(dialect)
	return text, wrap("schema of ordering", err)
}

func wrap(op string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s: %w", op, err)
}
