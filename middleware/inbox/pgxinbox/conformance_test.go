package pgxinbox_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/inboxtest"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
)

// modes are all the ways in which pgx runs statements.
var modes = []pgx.QueryExecMode{
	pgx.QueryExecModeCacheStatement, pgx.QueryExecModeCacheDescribe, pgx.QueryExecModeDescribeExec,
	pgx.QueryExecModeExec, pgx.QueryExecModeSimpleProtocol,
}

func TestInbox(t *testing.T) { conforms(t, modes[0], pgxinbox.Config{}) }

func conforms(t *testing.T, mode pgx.QueryExecMode, c pgxinbox.Config) {
	t.Helper()
	t.Parallel()
	inboxtest.Run(t, inboxtest.Config{
		Database: func(t *testing.T) inboxtest.Database {
			url := testkit.NewPostgresDatabase(t)
			pool := connect(t, url, mode, 0)
			if _, err := pool.Exec(t.Context(), "CREATE SCHEMA elsewhere"); err != nil {
				t.Fatal(err)
			}
			migrate(t, pool, pgxinbox.Config{Table: "elsewhere.processed_messages"})
			migrate(t, pool, c)
			return database(pool, url, mode, c)
		},
		FailedStatementDooms: true,
		NoSQLTx:              true,
		Variant:              mode != modes[0] || c.Isolation != "",
		Refused:              []string{"SAVEPOINT sekali_claim", "ABORT", "/* x */ COMMIT", "PREPARE TRANSACTION 'x'", "RESET ALL"},
		Unseen:               []string{"; COMMIT"},
		Leftovers: []string{
			"SET search_path TO elsewhere", "SET ROLE pg_monitor", "SET client_encoding TO 'LATIN1'",
			"SET SESSION CHARACTERISTICS AS TRANSACTION READ ONLY",
		},
		Deadlock: "DO $$ BEGIN RAISE SQLSTATE '40P01'; END $$",
		Endless:  "SELECT pg_sleep(3600)",
		Earlier: func(column string, seconds int) string {
			return fmt.Sprintf("%s - interval '%d seconds'", column, seconds)
		},
	})
}

// database is what the suite reaches through pool, and its inboxes through url.
func database(pool *pgxpool.Pool, url string, mode pgx.QueryExecMode, c pgxinbox.Config) inboxtest.Database {
	return inboxtest.Database{
		Open: func(t *testing.T, ic inbox.Config, maxConns int) *inbox.Inbox {
			t.Helper()
			c := c
			c.Config = ic
			return openOn(t, connect(t, url, mode, maxConns), c)
		},
		Exec: func(ctx context.Context, statement string) error {
			tx, err := pgxinbox.Tx(ctx)
			if err != nil {
				return err
			}
			_, err = tx.Exec(ctx, statement)
			return err
		},
		Raw: func(ctx context.Context, statement string) error {
			tx, err := pgxinbox.Tx(ctx)
			if err != nil {
				return err
			}
			_, err = tx.Conn().Exec(ctx, statement)
			return err
		},
		Outside: func(ctx context.Context, statement string) error {
			_, err := pool.Exec(ctx, statement)
			return err
		},
		Count: func(ctx context.Context, query string) (n int, err error) {
			err = pool.QueryRow(ctx, query).Scan(&n)
			return n, err
		},
		Waiting: func(ctx context.Context) (waiting bool, err error) {
			err = pool.QueryRow(ctx, `SELECT EXISTS (SELECT 1 FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock')`).Scan(&waiting)
			return waiting, err
		},
		ErrLate: pgx.ErrTxClosed,
	}
}

// connect opens a pool. With maxConns 0, pgx decides how large it is.
func connect(t testing.TB, url string, mode pgx.QueryExecMode, maxConns int) *pgxpool.Pool {
	t.Helper()
	c, err := pgxpool.ParseConfig(url)
	if err != nil {
		t.Fatal("parse the server's URL")
	}
	c.ConnConfig.DefaultQueryExecMode = mode
	if maxConns > 0 {
		c.MaxConns = int32(maxConns)
	}
	pool, err := pgxpool.NewWithConfig(context.Background(), c)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(pool.Close)
	return pool
}

func migrate(t testing.TB, pool *pgxpool.Pool, c pgxinbox.Config) {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	if err := pgxinbox.Migrate(ctx, pool, c); err != nil {
		t.Fatal(err)
	}
}

func openOn(t testing.TB, pool *pgxpool.Pool, c pgxinbox.Config) *inbox.Inbox {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	box, err := pgxinbox.Open(ctx, pool, c)
	if err != nil {
		t.Fatal(err)
	}
	return box
}

// patience limits what the tests themselves ask.
const patience = testkit.Patience
