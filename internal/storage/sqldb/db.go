package sqldb

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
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

	sendsTexts bool // see Dialect.sendsTexts

	timeout     time.Duration // of each transaction
	waitTimeout int           // of MySQL's sessions, in seconds
	literals    bool          // see WithLiterals
}

// ErrNoTable means that the database does not have our tables.
var ErrNoTable = errors.New("the table does not exist")

// Open finds out which database it is, and where the table is. The table must have a column id.
func Open(ctx context.Context, pool *sql.DB, table string) (*DB, error) {
	d, err := detect(ctx, pool)
	if err != nil {
		return nil, err
	}

	return d.open(ctx, pool, table)
}

func (d *Dialect) open(ctx context.Context, pool *sql.DB, table string) (*DB, error) {
	s, err := d.findSession(ctx, pool, table)
	if err != nil {
		return nil, err
	}

	return d.newDB(pool, s, table)
}

func (d *Dialect) newDB(pool *sql.DB, s *session, table string) (*DB, error) {
	if !s.hasTable {
		return nil, fmt.Errorf("%s: %w", table, ErrNoTable)
	}

	db := &DB{
		Dialect: d, Schema: s.schema, Loss: s.loss.String,
		pool: pool, checked: new(sync.Map), settings: s.firstStatement, sendsTexts: s.sendsTexts,
		timeout: DefaultTimeout, waitTimeout: s.waitTimeout,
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
	return db.open(ctx, db.pool, table)
}

// Hidden is CheckHidden for another component on the same pool.
func (db *DB) Hidden(ctx context.Context, component, table string) error {
	if !db.MySQL() {
		return nil
	}

	return CheckHidden(ctx, db.pool, component, table)
}
