package main

import (
	"context"
	"database/sql"
	"fmt"
	"strings"
	"time"

	_ "github.com/go-sql-driver/mysql"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	_ "github.com/jackc/pgx/v5/stdlib"
	_ "github.com/lib/pq"
	_ "modernc.org/sqlite"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
)

// store is an inbox store with a driver.
type store struct {
	name, driver string
	queues       bool // handlers write with pgxinbox.Queue
}

var stores = map[string]store{
	"pginbox":        {name: "pginbox", driver: "postgres"},
	"pginbox-pgx":    {name: "pginbox", driver: "pgx"},
	"pgxinbox":       {name: "pgxinbox", driver: "pgx"},
	"pgxinbox-queue": {name: "pgxinbox", driver: "pgx", queues: true},
	"mysqlinbox":     {name: "mysqlinbox", driver: "mysql"},
	"sqliteinbox":    {name: "sqliteinbox", driver: "sqlite"},
}

func (s store) open(url string) (*sql.DB, error) {
	if s.driver == "sqlite" {
		url = sqliteinbox.DSN(url)
	}
	return sql.Open(s.driver, url)
}

func (s store) migrate(ctx context.Context, db *sql.DB) error {
	switch s.driver {
	case "mysql":
		return mysqlinbox.Migrate(ctx, db, mysqlinbox.Config{})
	case "sqlite":
		return sqliteinbox.Migrate(ctx, db, sqliteinbox.Config{})
	}
	return pginbox.Migrate(ctx, db, pginbox.Config{})
}

// inbox opens an inbox on a pool of its own. db is nil for pgxinbox.
func (s store) inbox(ctx context.Context, url string, connections int, level sql.IsolationLevel, c inbox.Config) (box *inbox.Inbox, db *sql.DB, stop func(), err error) {
	if s.name == "pgxinbox" {
		config, err := pgxpool.ParseConfig(url)
		if err != nil {
			return nil, nil, nil, err
		}
		config.MaxConns = int32(connections)
		pool, err := pgxpool.NewWithConfig(ctx, config)
		if err != nil {
			return nil, nil, nil, err
		}
		if box, err = pgxinbox.Open(ctx, pool, pgxinbox.Config{Config: c, Isolation: pgx.TxIsoLevel(strings.ToLower(level.String()))}); err != nil {
			pool.Close()
		}
		return box, nil, pool.Close, err
	}
	db, err = s.open(url)
	if err != nil {
		return nil, nil, nil, err
	}
	db.SetMaxOpenConns(connections)
	db.SetMaxIdleConns(connections)
	switch s.name {
	case "mysqlinbox":
		box, err = mysqlinbox.Open(ctx, db, mysqlinbox.Config{Config: c, Isolation: level})
	case "sqliteinbox":
		box, err = sqliteinbox.Open(ctx, db, sqliteinbox.Config{Config: c})
	default:
		box, err = pginbox.Open(ctx, db, pginbox.Config{Config: c, Isolation: level})
	}
	if err != nil {
		db.Close()
	}
	return box, db, func() { db.Close() }, err
}

// exec runs a statement in the claim's transaction. Its parameters are $1, $2.
func (s store) exec(ctx context.Context, query string, args ...any) error {
	if s.queues {
		return pgxinbox.Queue(ctx, query, args...)
	}
	if s.name == "pgxinbox" {
		tx, err := pgxinbox.Tx(ctx)
		if err == nil {
			_, err = tx.Exec(ctx, query, args...)
		}
		return err
	}
	tx, err := inbox.Tx(ctx)
	if err == nil {
		_, err = tx.ExecContext(ctx, s.text(query), args...)
	}
	return err
}

// text has the parameters as the driver wants them.
func (s store) text(query string) string {
	if s.driver == "mysql" || s.driver == "sqlite" {
		return strings.NewReplacer("$1", "?", "$2", "?", "$3", "?").Replace(query)
	}
	return query
}

// kill ends a random connection of the database, or its statement.
func (s store) kill(db *sql.DB) {
	switch s.driver {
	case "sqlite": // there is no server
	case "mysql":
		var id int
		var what string
		if db.QueryRow("SELECT id, IF(rand() < 0.5, '', 'QUERY') FROM information_schema.processlist WHERE db = database() AND id <> connection_id() ORDER BY rand() LIMIT 1").Scan(&id, &what) == nil {
			_, _ = db.Exec(fmt.Sprintf("KILL %s %d", what, id))
		}
	default:
		_, _ = db.Exec(`SELECT CASE WHEN random() < 0.5 THEN pg_terminate_backend(pid) ELSE pg_cancel_backend(pid) END
			FROM (SELECT pid FROM pg_stat_activity WHERE datname = current_database() AND pid <> pg_backend_pid() ORDER BY random() LIMIT 1) p`)
	}
}

// alterUntil changes the tables that handlers write, again and again. It returns how often that succeeded: a migration can
// deadlock, or be killed. Only a table that no handler reads is rewritten, because PostgreSQL shows it empty to older snapshots.
func (s store) alterUntil(ctx context.Context, db *sql.DB, pause time.Duration, end time.Time) (done int) {
	retype := "ALTER TABLE effects ALTER n TYPE "
	if s.driver == "mysql" {
		retype = "ALTER TABLE effects MODIFY n "
	}
	steps := []string{
		retype + "BIGINT", "ALTER TABLE hot ADD COLUMN IF NOT EXISTS note TEXT",
		retype + "INTEGER", "ALTER TABLE hot DROP COLUMN IF EXISTS note",
	}

	for pause > 0 && s.driver != "sqlite" && time.Until(end) > pause && ctx.Err() == nil {
		time.Sleep(pause)
		if _, err := db.ExecContext(ctx, steps[done%len(steps)]); err == nil {
			done++
		}
	}
	return done
}
