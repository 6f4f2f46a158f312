package mysqlinbox_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/go-sql-driver/mysql"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/inboxtest"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
)

func TestInboxUnderFaults(t *testing.T) {
	t.Parallel()
	testkit.MariaDB(t) // skips this test without servers
	server := testkit.Start(t, "mariadb")
	for _, v := range andEager(claimVariants) {
		t.Run(v.name, func(t *testing.T) {
			direct := server.NewDatabase()
			proxy, proxied := proxyTo(t, direct)
			inboxtest.RunFaults(t, inboxtest.Faults{
				Config:  inboxtest.Config{Database: func(t *testing.T) inboxtest.Database { return v.database(t, direct, proxied) }},
				Network: proxy,
				Server:  mariaDB{server: server, db: openDB(t, direct)},
			})
		})
	}
}

type mariaDB struct {
	server *testkit.Server
	db     *sql.DB
}

// KillBackends ends all connections of the database but its own. It begins with those that wait for
// a lock: otherwise one of them would get it. KILL does not wait until a connection is gone.
func (m mariaDB) KillBackends(ctx context.Context) error {
	var ids string
	if err := m.db.QueryRowContext(ctx, `SELECT COALESCE(GROUP_CONCAT(p.ID ORDER BY t.trx_state = 'LOCK WAIT' DESC), '') FROM information_schema.PROCESSLIST p
		LEFT JOIN information_schema.INNODB_TRX t ON t.trx_mysql_thread_id = p.ID WHERE p.DB = DATABASE() AND p.ID <> CONNECTION_ID()`).Scan(&ids); err != nil {
		return err
	}
	for id := range strings.FieldsFuncSeq(ids, func(r rune) bool { return r == ',' }) {
		const noSuchThread = 1094
		if _, err := m.db.ExecContext(ctx, "KILL "+id); err != nil && !isNumber(err, noSuchThread) {
			return err
		}
		for gone := false; !gone; {
			if err := m.db.QueryRowContext(ctx, "SELECT NOT EXISTS (SELECT 1 FROM information_schema.PROCESSLIST WHERE ID = "+id+")").Scan(&gone); err != nil {
				return err
			}
		}
	}
	return nil
}

// Restart implements inboxtest.Server.
func (m mariaDB) Restart(t *testing.T) {
	t.Helper()
	m.server.Kill()
	m.server.Start()
	for m.db.PingContext(t.Context()) != nil && t.Context().Err() == nil { // its pool has dead connections
		continue
	}
}

// TestServerSettings checks that Open refuses a server that can lose commits, unless the Config
// allows it, and that a consumer pauses while the server is read-only, as during a failover.
func TestServerSettings(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	testkit.MariaDB(t) // skips this test without servers
	server := testkit.Start(t, "mariadb")
	direct := server.NewDatabase()
	admin := openDB(t, direct)
	if err := mysqlinbox.Migrate(t.Context(), admin, mysqlinbox.Config{}); err != nil {
		t.Fatal(err)
	}
	for _, value := range []string{"0", "2", "3", "1"} {
		exec(t, admin, "SET GLOBAL innodb_flush_log_at_trx_commit = "+value)
		if err := admin.QueryRowContext(t.Context(), "SELECT @@GLOBAL.innodb_flush_log_at_trx_commit").Scan(&value); err != nil { // MySQL has no 3
			t.Fatal(err)
		}
		refused := value == "0" || value == "2"
		_, err := mysqlinbox.Open(t.Context(), admin, mysqlinbox.Config{})
		if (err != nil) != refused || refused && (inbox.ClassOf(err) != driver.Config || !strings.Contains(err.Error(), "SET GLOBAL innodb_flush_log_at_trx_commit = 1, or set AllowLossOnCrash")) {
			t.Errorf("innodb_flush_log_at_trx_commit %s: %v", value, err)
		}
		if _, err := mysqlinbox.Open(t.Context(), admin, mysqlinbox.Config{AllowLossOnCrash: true}); err != nil {
			t.Errorf("innodb_flush_log_at_trx_commit %s, allowed: %v", value, err)
		}
	}

	t.Run("sessions before SET GLOBAL", func(t *testing.T) { sessionsBeforeSetGlobal(t, admin, direct) })

	dsn, user := plainUser(t, admin, direct)
	exec(t, admin, "GRANT SELECT, INSERT, UPDATE, DELETE ON *.* TO "+user)
	for _, v := range claimVariants {
		t.Run("read-only/"+v.name, func(t *testing.T) {
			box, _ := v.open(t, dsn, v.config)
			register(t, box)
			exec(t, admin, "SET GLOBAL read_only = 1")
			if out, err := box.Do(t.Context(), claim(v.name), never(t)); out != inbox.Failed || inbox.ClassOf(err) != driver.Down {
				t.Errorf("%s, class %s, %v", out, inbox.ClassOf(err), err)
			}
			if _, err := mysqlinbox.Open(t.Context(), openDB(t, dsn), v.config); inbox.ClassOf(err) != driver.Down || !strings.Contains(err.Error(), "primary") {
				t.Errorf("open: %v", err)
			}
			exec(t, admin, "SET GLOBAL read_only = 0")
			out, err := box.Do(t.Context(), claim(v.name), func(context.Context) error {
				exec(t, admin, "SET GLOBAL read_only = 1") // between the claim and the commit
				return nil
			})
			if c := inbox.ClassOf(err); out != inbox.Failed || c != driver.Down && c != driver.Unknown {
				t.Errorf("at the commit: %s, class %s, %v", out, c, err)
			}
			exec(t, admin, "SET GLOBAL read_only = 0")
			if out, err := box.Do(t.Context(), claim(v.name), none); out != inbox.Processed {
				t.Errorf("afterwards: %s, %v", out, err)
			}
		})
	}
}

// TestStatementOverThePacketLimit checks a statement that is too large for the server: that is the
// fault of the message, not an outage. The driver must know the limit, because the server may close
// the connection before it says why.
func TestStatementOverThePacketLimit(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for name, v := range map[string]variant{
		"own":                        {own: true},
		"own, with a wrong limit":    {own: true, dsn: func(c *mysql.Config) { c.MaxAllowedPacket = 20 << 20 }},
		"shared, asks for the limit": {dsn: func(c *mysql.Config) { c.MaxAllowedPacket = 0 }},
		"shared":                     {},
	} {
		t.Run(name, func(t *testing.T) {
			box, db, _ := stock(t, v, v.config)
			exec(t, db, "CREATE TABLE bodies (b LONGBLOB NOT NULL)")
			limit := count(t, db, "SELECT @@max_allowed_packet")
			body := strings.Repeat("x", limit+limit/64) // the server reads that much, and answers with error 1153
			insert := func(query string, args ...any) func(ctx context.Context) error {
				return func(ctx context.Context) error {
					tx, err := inbox.Tx(ctx)
					if err != nil {
						return err
					}
					_, err = tx.ExecContext(ctx, "INSERT INTO bodies VALUES ("+query+")", args...)
					return err
				}
			}
			known := name == "own" || name == "shared, asks for the limit"
			for key, handler := range map[string]func(ctx context.Context) error{"argument": insert("?", body), "text": insert("'" + body + "'")} {
				out, err := box.Do(t.Context(), claim(key), handler)
				if c := inbox.ClassOf(err); out != inbox.Failed || known && (c == driver.Down || key == "text" && c != driver.Permanent) {
					t.Errorf("%s: %s, class %s: %v", key, out, c, err)
				}
				if out, err := box.Do(t.Context(), claim(key), insert("'x'")); out != inbox.Processed {
					t.Errorf("%s, a copy that fits: %s, %v", key, out, err)
				}
			}
		})
	}
}

// TestIdleConnectionsThatTheServerCloses checks that they cost no message its run if they were in
// the pool. In a handler, the transaction is lost with the connection.
func TestIdleConnectionsThatTheServerCloses(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for _, v := range variants[:2] {
		t.Run(v.name, func(t *testing.T) {
			v.dsn = func(c *mysql.Config) { set(c, "wait_timeout", "1") }
			box, db, _ := stock(t, v, v.config)
			db.SetMaxOpenConns(1)
			closed := func() {
				for count(t, db, "SELECT count(*) FROM information_schema.PROCESSLIST WHERE DB = DATABASE() AND ID <> CONNECTION_ID()") > 0 {
					exec(t, db, "DO SLEEP(0.1)")
				}
			}
			handler := func(ctx context.Context) error { return add(ctx, 1) }
			for _, key := range []string{"a", "b"} {
				if out, err := box.Do(t.Context(), claim(key), handler); out != inbox.Processed {
					t.Errorf("%s: %s, %v", key, out, err)
				}
				closed()
			}
			for _, returned := range []error{nil, errors.New("no")} {
				out, err := box.Do(t.Context(), claim("c"), func(ctx context.Context) error {
					err := add(ctx, 1)
					closed()
					return errors.Join(err, returned)
				})
				if out != inbox.Failed || errors.Is(err, inbox.ErrSplit) {
					t.Errorf("closed in the handler: %s, %v", out, err)
				}
			}
			if out, err := box.Do(t.Context(), claim("c"), handler); out != inbox.Processed {
				t.Errorf("next copy: %s, %v", out, err)
			}
			if n := count(t, db, "SELECT n FROM stock WHERE item = 1"); n != 3 {
				t.Errorf("%d effects, want 3", n)
			}
		})
	}
}

// sessionsBeforeSetGlobal checks Open on a pool whose sessions are older than the server's default level.
func sessionsBeforeSetGlobal(t *testing.T, admin *sql.DB, dsn string) {
	defer exec(t, admin, "SET GLOBAL TRANSACTION ISOLATION LEVEL REPEATABLE READ")
	exec(t, admin, "CREATE TABLE accounts (id INT PRIMARY KEY, n INT)", "INSERT INTO accounts VALUES (1, 0)")
	for _, size := range []int{1, 4} {
		db := testkit.PoolOf(t, size, "mysql", dsn)
		exec(t, admin, "SET GLOBAL TRANSACTION ISOLATION LEVEL READ COMMITTED")
		exec(t, db, "SET GLOBAL TRANSACTION ISOLATION LEVEL SERIALIZABLE")
		box, err := mysqlinbox.Open(t.Context(), db, mysqlinbox.Config{})
		testkit.Must(t, err)
		register(t, box)
		joined, err := box.DB(inbox.DBConfig{Lenient: true})
		testkit.Must(t, err)

		var locked error
		_, err = box.Do(t.Context(), claim(fmt.Sprint("older", size)), func(ctx context.Context) error {
			err := joined.QueryRowContext(ctx, "SELECT n FROM accounts WHERE id = 1").Scan(new(int))
			locked = admin.QueryRowContext(t.Context(), "SELECT n FROM accounts WHERE id = 1 FOR UPDATE NOWAIT").Scan(new(int))
			return err
		})
		testkit.Must(t, errors.Join(err, joined.Close()))
		if locked == nil {
			t.Errorf("%d connections: the repository's read took no lock, so it was not SERIALIZABLE", size)
		}
	}
}
