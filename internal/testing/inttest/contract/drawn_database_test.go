package contract

import (
	"cmp"
	"context"
	"database/sql"
	"strings"
	"testing"

	_ "github.com/go-sql-driver/mysql"
	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/jackc/pgx/v5/stdlib"
	_ "github.com/lib/pq"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
)

const poolSize = 4

// database is the test's own view of a database, with default settings and no pooler.
type database struct {
	pool   *sql.DB
	source string
}

func newDatabase(t *testing.T, store string) *database {
	driver := cmp.Or(map[string]string{"mariadb": "mysql", "sqlite": "sqlite"}[store], "postgres")
	d := &database{source: testinbox.NewServiceSource(t, driver)}
	d.pool = openPool(t, driver, d.source)
	testkit.Exec(t, d.pool, "CREATE TABLE effects (effect TEXT NOT NULL)")
	return d
}

func openPool(t *testing.T, driver, source string) *sql.DB {
	return testkit.PoolOf(t, poolSize, driver, source)
}

func (d *database) effects(t *testing.T) map[string]int {
	rows, err := d.pool.Query("SELECT effect FROM effects")
	check(t, err)
	defer rows.Close()

	effects := map[string]int{}
	for rows.Next() {
		var effect string
		check(t, rows.Scan(&effect))
		effects[effect]++
	}
	check(t, rows.Err())
	return effects
}

// dataSource returns the URL or DSN with the service's settings.
func (s *drawnService) dataSource() string {
	var parameter string
	source := s.db.source
	if s.has("pooler=pgbouncer") {
		source = testkit.BehindPgBouncer(s.t, source)
	}

	switch {
	case s.has("settings=unprepared"):
		parameter = map[string]string{
			"pgx":     "default_query_exec_mode=simple_protocol",
			"pq":      "binary_parameters=yes",
			"mariadb": "interpolateParams=true",
		}[s.combination["store"]]
	case s.has("settings=no-autocommit"):
		parameter = "autocommit=0"
	case s.has("pooler=pgbouncer") && s.has("store=pgx"):
		parameter = "default_query_exec_mode=cache_describe"
	default:
		return source
	}

	if strings.Contains(source, "?") {
		return source + "&" + parameter
	}
	return source + "?" + parameter
}

func (s *drawnService) openStore() inbox.Database {
	level, pgxLevel := sql.LevelDefault, pgx.TxIsoLevel("")
	if s.has("settings=serializable") {
		level, pgxLevel = sql.LevelSerializable, pgx.Serializable
	}

	switch {
	case s.has("store=pq"):
		s.pool = openPool(s.t, "postgres", s.dataSource())
		return pginbox.Database(s.pool, pginbox.Config{Isolation: level})
	case s.has("store=mariadb"):
		s.pool = openPool(s.t, "mysql", s.dataSource())
		return mysqlinbox.Database(s.pool, mysqlinbox.Config{Isolation: level})
	case s.has("store=sqlite"):
		s.pool = openPool(s.t, "sqlite", s.dataSource())
		return sqliteinbox.Database(s.pool, sqliteinbox.Config{})
	}

	pool, err := pgxpool.New(s.ctx, s.dataSource())
	check(s.t, err)
	s.pool = stdlib.OpenDBFromPool(pool)
	s.t.Cleanup(func() { s.pool.Close(); pool.Close() })
	return pgxinbox.Database(pool, pgxinbox.Config{Isolation: pgxLevel})
}

// write adds a row in the handler's transaction.
func (s *drawnService) write(ctx context.Context, effect string) error {
	insert := "INSERT INTO effects VALUES ($1)"
	if s.has("store=mariadb") {
		insert = "INSERT INTO effects VALUES (?)"
	}

	if s.has("store=pgx") {
		tx, err := pgxinbox.Tx(ctx)
		if err == nil {
			_, err = tx.Exec(ctx, insert, effect)
		}
		return err
	}

	tx, err := inbox.Tx(ctx)
	if err == nil {
		_, err = tx.ExecContext(ctx, insert, effect)
	}
	return err
}
