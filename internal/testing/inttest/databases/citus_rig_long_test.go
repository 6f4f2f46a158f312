//go:build long

package databases

import (
	"context"
	"database/sql"
	"fmt"
	"net/url"
	"os"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/router/service"
)

var citusDrivers = []string{"pgx", "pgx-sql", "pq"}

// citusSetup is what the manual asks for.
const citusSetup = "CREATE TABLE IF NOT EXISTS public.sekali_citus (); GRANT DELETE ON public.sekali_citus TO PUBLIC; " +
	"SELECT citus_add_local_table_to_metadata('public.sekali_citus')"

// citusCluster is a new database on each server. The tests share the servers and restart one, so they are not parallel.
type citusCluster struct {
	coordinator string
	workers     []string
	db          *sql.DB
}

// citusVariable skips the test without the variable, even if services are required: no script can install Citus.
func citusVariable(t *testing.T, name string) string {
	value := os.Getenv(name)
	if value == "" {
		t.Skipf("%s is not set, see doc.go", name)
	}
	return value
}

func newCitusCluster(t *testing.T) citusCluster {
	servers := strings.Fields(citusVariable(t, "SEKALI_CITUS_URLS"))
	if len(servers) != 3 {
		t.Fatal("SEKALI_CITUS_URLS must have the URLs of a coordinator and two workers")
	}

	var c citusCluster
	name := testkit.Name(t)
	for i, server := range servers {
		execOnce(t, server, "CREATE DATABASE "+name)
		t.Cleanup(func() { execOnce(t, server, "DROP DATABASE "+name+" WITH (FORCE)") })

		node, err := url.Parse(server)
		testkit.Must(t, err)
		node.Path = "/" + name
		execOnce(t, node.String(), "CREATE EXTENSION citus")

		register := "citus_add_node"
		if i == 0 {
			register = "citus_set_coordinator_host"
			c.coordinator = node.String()
		} else {
			c.workers = append(c.workers, node.String())
		}
		execOnce(t, c.coordinator, fmt.Sprintf("SELECT %s('%s', %s)", register, node.Hostname(), node.Port()))
	}

	c.db = testkit.Pool(t, "pgx", c.coordinator)
	return c
}

// execOnce uses a new connection, because the server may have restarted. It also works in a cleanup.
func execOnce(t *testing.T, source, statement string) {
	db, err := sql.Open("pgx", source)
	testkit.Must(t, err)
	defer db.Close()

	_, err = db.ExecContext(context.WithoutCancel(t.Context()), statement)
	testkit.Must(t, err)
}

// citusService is a service on one of citusDrivers.
type citusService struct {
	*service.App

	pool *pgxpool.Pool // nil with database/sql
}

// openOnCitus opens a service whose pool closes with ctx.
func openOnCitus(ctx context.Context, driver, source, broker string, c service.Config) (s citusService, err error) {
	var database inbox.Database
	if driver == "pgx" {
		config, err := pgxpool.ParseConfig(source)
		if err != nil {
			return s, err
		}
		config.MaxConns = 16
		s.pool, err = pgxpool.NewWithConfig(ctx, config)
		if err != nil {
			return s, err
		}
		context.AfterFunc(ctx, s.pool.Close)
		database = pgxinbox.Database(s.pool, pgxinbox.Config{})
	} else {
		db, err := sql.Open(drivers[driver], source)
		if err != nil {
			return s, err
		}
		db.SetMaxIdleConns(16)
		context.AfterFunc(ctx, func() { db.Close() })
		database = pginbox.Database(db, pginbox.Config{})
	}

	c.Name = "bank"
	c.Migrate = true
	c.Keep = 30 * service.Day
	c.Concurrency = 2
	s.App, err = service.Open(ctx, database, broker, c)
	return s, err
}

// exec runs a statement in the transaction of ctx.
func (s citusService) exec(ctx context.Context, statement string, args ...any) error {
	if s.pool == nil {
		_, err := s.DB().ExecContext(ctx, statement, args...)
		return err
	}

	tx, err := pgxinbox.Tx(ctx)
	if err == nil {
		_, err = tx.Exec(ctx, statement, args...)
	}
	return err
}
