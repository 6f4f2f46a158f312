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

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

const poolSize = 4

// database is the test's own view of a database, with default settings and no pooler.
type database struct {
	pool   *sql.DB
	source string
}

func newDatabase(t *testing.T, store string) *database {
	driver := cmp.Or(map[string]string{"mariadb": "mysql", "sqlite": "sqlite"}[store], "postgres")
	d, ctx := &database{source: testinbox.NewSource(t, driver)}, t.Context()
	d.pool = openPool(t, driver, d.source)
	check(t, testinbox.Migrate(t, driver, d.pool))
	check(t, outbox.Migrate(ctx, d.pool))
	check(t, order.Migrate(ctx, d.pool))
	check(t, dlq.Migrate(ctx, d.pool))
	_, err := d.pool.Exec("CREATE TABLE effects (effect TEXT NOT NULL)")
	check(t, err)
	return d
}

func openPool(t *testing.T, driver, source string) *sql.DB {
	return testkit.PoolOf(t, poolSize, driver, source)
}

// empty removes what the last combination left. Claims and letters stay, because each has consumers of its own.
func (d *database) empty(t *testing.T) {
	const leases = "sekali_outbox_relay WHERE id <> 0" // row 0 names the outbox
	for _, rows := range []string{"effects", "sekali_outbox", "sekali_outbox_later", leases} {
		_, err := d.pool.Exec("DELETE FROM " + rows)
		check(t, err)
	}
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

func (s *drawnService) openStore() (*inbox.Inbox, error) {
	config := inbox.Config{Service: s.name, Hooks: s.hooks(s.name), Logger: s.log}
	level, pgxLevel := sql.LevelDefault, pgx.TxIsoLevel("")
	if s.has("settings=serializable") {
		level, pgxLevel = sql.LevelSerializable, pgx.Serializable
	}

	switch {
	case s.has("store=pq"):
		s.pool = openPool(s.t, "postgres", s.dataSource())
		return pginbox.Open(s.ctx, s.pool, pginbox.Config{Config: config, Isolation: level})
	case s.has("store=mariadb"):
		s.pool = openPool(s.t, "mysql", s.dataSource())
		return mysqlinbox.Open(s.ctx, s.pool, mysqlinbox.Config{Config: config, Isolation: level})
	case s.has("store=sqlite"):
		s.pool = openPool(s.t, "sqlite", s.dataSource())
		return sqliteinbox.Open(s.ctx, s.pool, sqliteinbox.Config{Config: config})
	}

	pool, err := pgxpool.New(s.ctx, s.dataSource())
	check(s.t, err)
	s.pool = stdlib.OpenDBFromPool(pool)
	s.t.Cleanup(func() { s.pool.Close(); pool.Close() })
	return pgxinbox.Open(s.ctx, pool, pgxinbox.Config{Config: config, Isolation: pgxLevel})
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
