package sqldb

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"
)

// DB is a pool of connections to a database that has our tables.
type DB struct {
	*Dialect

	// Schema of our tables, quoted, with a dot behind it. Empty on SQLite.
	Schema string
	// Loss says why a crash of the server could lose commits. Empty if it could not.
	Loss string
	// Catalog shows which tables existed at Tables.Open.
	Catalog Catalog

	pool     *sql.DB   // the caller's
	checked  *sync.Map // the components that Tables.Beside has accepted
	settings string    // the first statement of each transaction
	lock     string    // takes the write lock of a database that has only one

	timeout     time.Duration // of each transaction
	waitTimeout int           // of MySQL's sessions, in seconds
}

// ErrNoTable means that the database does not have our tables.
var ErrNoTable = errors.New("the table does not exist")

// Open finds out which database it is, and where the table is. The table must have a column id.
func Open(ctx context.Context, pool *sql.DB, table string) (*DB, error) {
	d, err := detect(ctx, pool)
	if err != nil {
		return nil, err
	}
	db := &DB{Dialect: d, pool: pool, checked: new(sync.Map), timeout: DefaultTimeout}
	var exists bool
	if err := d.ask(ctx, pool, strings.ReplaceAll(d.settings, "our_table", table), &db.settings, &db.Schema, &db.Loss, &exists); err != nil {
		return nil, fmt.Errorf("read the settings of the database: %w", err)
	}
	if !exists {
		return nil, fmt.Errorf("%s: %w", table, ErrNoTable)
	}
	if d.MySQL() {
		if err := d.ask(ctx, pool, "SELECT @@wait_timeout", &db.waitTimeout); err != nil {
			return nil, fmt.Errorf("read the settings of the database: %w", err)
		}
	}
	if d == SQLite {
		db.lock = "UPDATE " + table + " SET id = id WHERE 1 = 0"
	}
	return db, nil
}

// WithTimeout returns a copy of db whose transactions end so long after they got a connection.
func (db *DB) WithTimeout(timeout time.Duration) *DB {
	limited := *db
	limited.timeout = timeout
	return &limited
}

// Beside opens another table on the same pool.
func (db *DB) Beside(ctx context.Context, table string) (*DB, error) {
	return Open(ctx, db.pool, table)
}

// Hidden is CheckHidden for another component on the same pool.
func (db *DB) Hidden(ctx context.Context, component, table string) error {
	if !db.MySQL() {
		return nil
	}

	return CheckHidden(ctx, db.pool, component, table)
}
