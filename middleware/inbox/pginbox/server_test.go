package pginbox_test

import (
	"context"
	"database/sql"
	driversql "database/sql/driver"
	"errors"
	"net/url"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/lib/pq"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/inboxtest"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqltest"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
)

// TestOnAServerOfItsOwn has the tests that stop the server or change its settings.
func TestOnAServerOfItsOwn(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	testkit.Postgres(t) // the same condition
	server := testkit.Start(t, "postgres")
	for _, name := range suiteDrivers {
		t.Run("faults/"+name, func(t *testing.T) { underFaults(t, server, name) })
	}
	t.Run("synchronous replication", func(t *testing.T) { synchronousReplication(t, server) })
	t.Run("fsync off", func(t *testing.T) { fsyncOff(t, server) })
	t.Run("standby", func(t *testing.T) { standby(t, server) })
}

func underFaults(t *testing.T, server *testkit.Server, name string) {
	t.Helper()
	direct := server.NewDatabase()
	proxy, proxied := proxyTo(t, direct)
	db := open(t, name, direct)
	db.SetMaxOpenConns(1)
	if err := pginbox.Migrate(t.Context(), db, pginbox.Config{}); err != nil {
		t.Fatal(err)
	}
	inboxtest.RunFaults(t, inboxtest.Faults{
		Config: inboxtest.Config{
			Database:             func(*testing.T) inboxtest.Database { return database(db, name, proxied, pginbox.Config{}) },
			FailedStatementDooms: true,
		},
		Network: proxy,
		Server:  postgres{server: server, db: db},
	})
}

// proxyTo puts a proxy before the server of a URL.
func proxyTo(t *testing.T, direct string) (proxy *inboxtest.Proxy, proxied string) {
	t.Helper()
	u, err := url.Parse(direct)
	if err != nil {
		t.Fatal("parse the server's URL")
	}
	proxy = inboxtest.NewProxy(t, u.Host)
	u.Host = proxy.Addr()
	return proxy, u.String()
}

type postgres struct {
	server *testkit.Server
	db     *sql.DB
}

func (p postgres) KillBackends(ctx context.Context) error {
	_, err := p.db.ExecContext(ctx, "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = current_database() AND pid <> pg_backend_pid()")
	return err
}

func (p postgres) Restart(t *testing.T) {
	t.Helper()
	p.server.Kill()
	p.server.Start()
	for p.db.PingContext(t.Context()) != nil && t.Context().Err() == nil {
		continue // its own pool also has to notice
	}
}

// configure changes a setting of the server until the end of the test.
func configure(t *testing.T, db *sql.DB, name, value string) (reset func()) {
	t.Helper()
	// Each query gets a new session. The server accepts it only after it has told all others to reload.
	db.SetMaxIdleConns(0)
	set := func(statement, want string) {
		exec(t, db, statement, "SELECT pg_reload_conf()")
		for got := want + "?"; got != want && t.Context().Err() == nil; {
			if err := db.QueryRow("SELECT current_setting($1)", name).Scan(&got); err != nil {
				t.Fatal(err)
			}
		}
	}
	var before string
	if err := db.QueryRow("SELECT current_setting($1)", name).Scan(&before); err != nil {
		t.Fatal(err)
	}
	set("ALTER SYSTEM SET "+name+" = '"+value+"'", value)
	reset = sync.OnceFunc(func() { set("ALTER SYSTEM RESET "+name, before) })
	t.Cleanup(reset)
	return reset
}

// loseStandby makes commits wait for a standby that does not exist. The server's checkpointer turns that on and off
// some time after the sessions see the setting, so only a commit can tell.
func loseStandby(t *testing.T, admin *sql.DB) (back func()) {
	t.Helper()
	const (
		probe   = "INSERT INTO probes DEFAULT VALUES"
		release = "SELECT count(pg_cancel_backend(pid)) FROM pg_stat_activity WHERE wait_event = 'SyncRep'"
	)
	exec(t, admin, "CREATE TABLE probes ()")
	reset := configure(t, admin, "synchronous_standby_names", "away")

	ended := make(chan error, 1)
	ended <- nil
	for blocked, tick := 0, time.Tick(5*time.Millisecond); blocked == 0; {
		select {
		case err := <-ended:
			if err != nil {
				t.Fatal(err)
			}
			go func() { _, err := admin.Exec(probe); ended <- err }()
		case <-tick:
			if err := admin.QueryRow(release).Scan(&blocked); err != nil {
				t.Fatal(err)
			}
		}
	}

	return func() {
		reset()
		exec(t, admin, probe) // returns when commits wait no longer
	}
}

// synchronousReplication checks a claim whose COMMIT waits for a standby that is away. Copies of the
// message find the claim, but must not be duplicates before the standby has it: after a failover, it
// would be lost. They are no failed attempts either. This works for a user without privileges.
func synchronousReplication(t *testing.T, server *testkit.Server) {
	t.Helper()
	dsn := server.NewDatabase()
	admin := open(t, "postgres", dsn)
	if err := pginbox.Migrate(t.Context(), admin, pginbox.Config{}); err != nil {
		t.Fatal(err)
	}
	exec(t, admin, "CREATE TABLE effects (k TEXT)", "GRANT INSERT ON effects TO PUBLIC")
	user := plainUser(t, admin, dsn)
	boxes := func(c inbox.Config) map[string]*inbox.Inbox {
		all := map[string]*inbox.Inbox{"pgxpool": poolBoxOn(t, user, c)}
		for _, name := range drivers {
			all[name] = boxOn(t, name, user, pginbox.Config{Config: c})
		}
		return all
	}
	// The Deadline has to end in the COMMIT, so it leaves a slow machine time for the claim.
	hasty, patient := boxes(inbox.Config{Deadline: 3 * time.Second, LockWait: time.Second}), boxes(inbox.Config{})
	back := loseStandby(t, admin)
	var all sync.WaitGroup
	for name, box := range hasty {
		all.Go(func() {
			out, err := box.Do(t.Context(), claim(name), func(ctx context.Context) error {
				return write(ctx, "INSERT INTO effects VALUES ('"+name+"')")
			})
			if out != inbox.Failed || inbox.ClassOf(err) != driver.Unknown {
				t.Errorf("%s, the standby is away: %s, class %s, %v", name, out, inbox.ClassOf(err), err)
			}
			for out = inbox.Later; out == inbox.Later; { // until the server has cancelled the first COMMIT
				out, err = box.Do(t.Context(), claim(name), nothing)
			}
			if e, ok := errors.AsType[*inbox.Error](err); out != inbox.Failed || !ok || e.Class != driver.Down || e.Claimed {
				t.Errorf("%s, a copy: %s, class %s, %v", name, out, inbox.ClassOf(err), err)
			}
		})
	}
	all.Wait()
	back()
	for name, box := range patient {
		if out, err := box.Do(t.Context(), claim(name), nothing); out != inbox.Duplicate {
			t.Errorf("%s, the standby is back: %s, %v", name, out, err)
		}
		var n int
		if err := admin.QueryRow("SELECT count(*) FROM effects WHERE k = $1", name).Scan(&n); err != nil || n != 1 {
			t.Errorf("%s: %d effects, %v", name, n, err)
		}
	}
}

// write sends a statement through the transaction of any PostgreSQL store.
func write(ctx context.Context, statement string) error {
	if tx, err := pgxinbox.Tx(ctx); err == nil {
		_, err = tx.Exec(ctx, statement)
		return err
	}
	return sqltest.Sends(statement)(ctx)
}

func poolBoxOn(t *testing.T, url string, c inbox.Config) *inbox.Inbox {
	t.Helper()
	pool, err := pgxpool.New(t.Context(), url)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(pool.Close)
	box, err := pgxinbox.Open(t.Context(), pool, pgxinbox.Config{Config: c})
	if err != nil {
		t.Fatal(err)
	}
	if err := box.Register(t.Context(), inbox.Consumer{Name: "c", Service: "shop"}); err != nil {
		t.Fatal(err)
	}
	return box
}

// fsyncOff checks that a server which can lose commits is refused, unless the user accepts that.
func fsyncOff(t *testing.T, server *testkit.Server) {
	t.Helper()
	db := open(t, "postgres", server.NewDatabase())
	if err := pginbox.Migrate(t.Context(), db, pginbox.Config{}); err != nil {
		t.Fatal(err)
	}
	configure(t, db, "fsync", "off")
	if _, err := pginbox.Open(t.Context(), db, pginbox.Config{}); inbox.ClassOf(err) != driver.Config {
		t.Errorf("fsync off: %v", err)
	}
	if _, err := pginbox.Open(t.Context(), db, pginbox.Config{AllowLossOnCrash: true}); err != nil {
		t.Errorf("fsync off, accepted: %v", err)
	}
}

// moving connects to the address that is valid now, as clients do after a failover.
type moving struct{ to atomic.Pointer[pq.Connector] }

func (m *moving) Connect(ctx context.Context) (driversql.Conn, error) {
	return m.to.Load().Connect(ctx)
}

func (m *moving) Driver() driversql.Driver { return m.to.Load().Driver() }

// standby checks that connections which lead to a standby do not stay in the pool after a failover.
func standby(t *testing.T, server *testkit.Server) {
	t.Helper()
	primary, err := pq.NewConnector(testkit.NewPostgresDatabase(t))
	if err != nil {
		t.Fatal(err)
	}
	dsn := server.NewDatabase()
	var dir string
	if err := open(t, "postgres", dsn).QueryRow("SHOW data_directory").Scan(&dir); err != nil {
		t.Fatal(err)
	}
	server.Stop()
	if err := os.WriteFile(filepath.Join(dir, "standby.signal"), nil, 0o644); err != nil {
		t.Fatal(err)
	}
	server.Start()
	secondary, err := pq.NewConnector(dsn)
	if err != nil {
		t.Fatal(err)
	}

	var m moving
	m.to.Store(primary)
	db := sql.OpenDB(&m)
	defer db.Close()
	db.SetMaxOpenConns(1)
	if err := pginbox.Migrate(t.Context(), db, pginbox.Config{}); err != nil {
		t.Fatal(err)
	}
	box, err := pginbox.Open(t.Context(), db, pginbox.Config{Config: inbox.Config{Service: "shop"}})
	if err != nil {
		t.Fatal(err)
	}
	if err := box.Register(t.Context(), inbox.Consumer{Name: "c", Service: "shop"}); err != nil {
		t.Fatal(err)
	}
	db.SetMaxIdleConns(0)
	db.SetMaxIdleConns(1)
	m.to.Store(secondary)
	refusedClaim(t, box, "k", inbox.Failed, driver.Down)
	if _, err := pginbox.Open(t.Context(), db, pginbox.Config{}); inbox.ClassOf(err) != driver.Down {
		t.Errorf("open on a standby: %v", err)
	}
	m.to.Store(primary)
	if out, err := box.Do(t.Context(), claim("k"), nothing); out != inbox.Processed {
		t.Errorf("after the failover: %s, %v", out, err)
	}
}
