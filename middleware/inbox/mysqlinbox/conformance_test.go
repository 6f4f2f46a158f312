package mysqlinbox_test

import (
	"context"
	"database/sql"
	"fmt"
	"testing"

	"github.com/go-sql-driver/mysql"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/inboxtest"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
)

func TestInbox(t *testing.T) {
	t.Parallel()
	unseen, mariaDB := []string{"CALL commits()", "CALL creates()"}, testkit.IsMariaDB(t)
	if mariaDB {
		unseen = append(unseen, "EXECUTE IMMEDIATE 'COMMIT'")
	}
	for _, v := range andEager(testkit.Size([]variant{variants[0], variants[1], variants[3]}, variants)) {
		t.Run(v.name, func(t *testing.T) {
			t.Parallel()
			inboxtest.Run(t, inboxtest.Config{
				Database: func(t *testing.T) inboxtest.Database {
					dsn := testkit.NewMariaDBDatabase(t)
					return v.database(t, dsn, dsn)
				},
				Variant: v.config.Isolation != sql.LevelDefault || v.own != v.plain, // the two ways to claim, each on a pool of either kind
				Refused: []string{
					"XA START 'x'", "BEGIN NOT ATOMIC COMMIT; END", "# x\nCOMMIT", "/* x */ COMMIT", "/*! COMMIT */", "/*M!100000 COMMIT */", "/*!50000 ALTER */ TABLE t ENGINE = InnoDB",
					"CREATE TABLE t (a INT)", "DROP TABLE IF EXISTS t", "ALTER TABLE t ADD b INT", "TRUNCATE t", "RENAME TABLE t TO u", "CREATE INDEX i ON t (a)",
					"LOCK TABLES t WRITE", "UNLOCK TABLES", "FLUSH TABLES", "ANALYZE TABLE t", "GRANT SELECT ON *.* TO x", "SET PASSWORD = ''",
					"SET autocommit = 1", "set @@autocommit=1", "SET @@session.`autocommit` = ON", "SET @x = 1, SESSION autocommit = 1",
				},
				Unseen: unseen,

				UndoesItself: true,
				Leftovers:    []string{"SET time_zone = '+09:00'", "SET NAMES latin1", "SET SESSION TRANSACTION READ ONLY", "SET sql_mode = 'ANSI'", "USE information_schema"},
				Deadlock:     "SIGNAL SQLSTATE '40001' SET MYSQL_ERRNO = 1213",
				NoReturning:  !mariaDB,
				Endless:      "SELECT SLEEP(3600)",
				Earlier: func(column string, seconds int) string {
					return fmt.Sprintf("%s - INTERVAL %d SECOND", column, seconds)
				},
			})
		})
	}
}

// database has the tables. Its inboxes reach it by dsn.
func (v variant) database(t *testing.T, direct, dsn string) inboxtest.Database {
	t.Helper()
	db := openDB(t, direct)
	if err := mysqlinbox.Migrate(t.Context(), db, v.config); err != nil {
		t.Fatal(err)
	}
	exec(t, db, "CREATE PROCEDURE commits() COMMIT", "CREATE PROCEDURE creates() CREATE TABLE IF NOT EXISTS more (a INT)")
	dsn = changed(t, dsn, func(c *mysql.Config) { set(c, "innodb_lock_wait_timeout", "1") })
	d := inboxtest.SQL(db, func(t *testing.T, ic inbox.Config, maxConns int) *inbox.Inbox {
		t.Helper()
		c := v.config
		c.Config = ic
		box, db := v.open(t, dsn, c)
		db.SetMaxOpenConns(maxConns)
		return box
	})
	d.Waiting = func(ctx context.Context) (bool, error) { return isWaiting(ctx, db) }
	return d
}

// proxyTo puts a proxy in front of the server.
func proxyTo(t *testing.T, direct string) (proxy *inboxtest.Proxy, proxied string) {
	t.Helper()
	proxied = changed(t, direct, func(c *mysql.Config) {
		proxy = inboxtest.NewProxy(t, c.Addr)
		c.Addr = proxy.Addr()
	})
	return proxy, proxied
}
