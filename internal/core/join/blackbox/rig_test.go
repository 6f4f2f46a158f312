package blackbox

import (
	"context"
	"database/sql"
	"log/slog"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/jackc/pgx/v5/stdlib"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
)

// sender is a joining pool, or a transaction of it.
type sender struct {
	exec func(ctx context.Context, query string) error
	read func(ctx context.Context, query string) (int, error)
}

type transaction struct {
	sender

	commit, rollback func() error
}

func sqlSender(db driver.DBTX) sender {
	return sender{
		func(ctx context.Context, query string) error { _, err := db.ExecContext(ctx, query); return err },
		func(ctx context.Context, query string) (n int, err error) {
			err = db.QueryRowContext(ctx, query).Scan(&n)
			return n, err
		},
	}
}

type pgxQuerier interface {
	Query(ctx context.Context, sql string, args ...any) (pgx.Rows, error)
	QueryRow(ctx context.Context, sql string, args ...any) pgx.Row
}

func pgxSender(db pgxQuerier) sender {
	return sender{
		func(ctx context.Context, query string) error {
			rows, _ := db.Query(ctx, query)
			rows.Close()
			return rows.Err()
		},
		func(ctx context.Context, query string) (n int, err error) {
			err = db.QueryRow(ctx, query).Scan(&n)
			return n, err
		},
	}
}

// rig is an inbox with its joining pool.
type rig struct {
	*testing.T
	sender

	store  string
	plain  *sql.DB
	joined *sql.DB // nil for pgx
	box    *inbox.Inbox
	begin  func(ctx context.Context) (transaction, error)

	mu  sync.Mutex
	log strings.Builder
}

var (
	onPostgres = []string{"lib/pq", "pgx"}
	onServers  = []string{"lib/pq", "pgx", "mariadb"}
	everywhere = []string{"lib/pq", "pgx", "mariadb", "sqlite"}
)

type options struct {
	level    string // the default isolation level of PostgreSQL
	lockWait time.Duration

	migration []string // runs on the pool before Open
}

// on runs a test on each store, with the tables accounts (1 and 2, with 50 each) and facts.
func on(t *testing.T, stores []string, o options, test func(r *rig)) {
	t.Parallel()
	for _, store := range stores {
		t.Run(store, func(t *testing.T) {
			t.Parallel()
			r := &rig{T: t, store: store}
			r.open(o)
			r.ok(r.box.Register(t.Context(), inbox.Consumer{Name: "c"}))
			r.setUp("CREATE TABLE accounts (id INT PRIMARY KEY, n INT)", "INSERT INTO accounts VALUES (1, 50), (2, 50)",
				"CREATE TABLE facts (n INT)", "CREATE INDEX facts_n ON facts (n)")
			test(r)
		})
	}
}

func (r *rig) open(o options) {
	ctx := r.Context()
	c := inbox.Config{Service: "shop", LockWait: o.lockWait, Deadline: time.Hour, Logger: slog.New(slog.NewTextHandler(r, nil))}
	if c.LockWait == 0 {
		c.LockWait = 20 * time.Minute // no wait of a goroutine ends by itself
	}

	var db inbox.Database
	switch r.store {
	case "mariadb":
		dsn := must(mysqlinbox.DSN(testkit.NewMariaDBDatabase(r), mysqlinbox.Config{}))
		db = mysqlinbox.Database(testinbox.Open(r, "mysql", dsn), mysqlinbox.Config{})
	case "sqlite":
		dsn := sqliteinbox.DSN(filepath.Join(r.TempDir(), "test.db"))
		db = sqliteinbox.Database(testinbox.Open(r, "sqlite", dsn), sqliteinbox.Config{})
	default:
		db = r.openPostgres(o.level)
	}
	r.ok(db.Migrate(ctx))
	r.plain = db.Pool
	r.setUp(o.migration...)
	r.box = must(db.Open(ctx, c))
	if r.store == "pgx" {
		return
	}

	r.joined = must(r.box.DB(inbox.DBConfig{Lenient: true}))
	r.Cleanup(func() { r.joined.Close() })
	r.sender = sqlSender(r.joined)
	r.begin = func(ctx context.Context) (transaction, error) {
		tx, err := r.joined.BeginTx(ctx, nil)
		return transaction{sqlSender(tx), tx.Commit, tx.Rollback}, err
	}
}

func (r *rig) openPostgres(level string) inbox.Database {
	url := testkit.NewPostgresDatabase(r)
	if level != "" {
		url += "&default_transaction_isolation=" + strings.ReplaceAll(level, " ", "%20")
	}
	switch r.store {
	case "lib/pq":
		return pginbox.Database(testinbox.Open(r, "postgres", url), pginbox.Config{})
	case "pgx/stdlib":
		db := stdlib.OpenDB(*must(pgx.ParseConfig(url)))
		db.SetMaxIdleConns(8)
		r.Cleanup(func() { db.Close() })
		return pginbox.Database(db, pginbox.Config{})
	}

	pool := must(pgxpool.New(r.Context(), url+"&pool_max_conns=8"))
	r.Cleanup(pool.Close)
	joined := pgxinbox.DB(pool, inbox.DBConfig{Lenient: true})
	r.sender = pgxSender(joined)
	r.begin = func(ctx context.Context) (transaction, error) {
		tx, err := joined.Begin(ctx)
		return transaction{pgxSender(tx), func() error { return tx.Commit(ctx) }, func() error { return tx.Rollback(ctx) }}, err
	}

	db := pgxinbox.Database(pool, pgxinbox.Config{})
	r.Cleanup(func() { db.Pool.Close() })
	return db
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func (r *rig) ok(err error) {
	r.Helper()
	if err != nil {
		r.Fatal(err)
	}
}

// Write takes the log.
func (r *rig) Write(p []byte) (int, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.log.Write(p)
}

func (r *rig) wantLogged(times int, text string) {
	r.Helper()
	r.mu.Lock()
	defer r.mu.Unlock()
	if got := strings.Count(r.log.String(), text); got != times {
		r.Errorf("%q was logged %d times, want %d:\n%s", text, got, times, r.log.String())
	}
}

func (r *rig) setUp(statements ...string) {
	r.Helper()
	for _, statement := range statements {
		_, err := r.plain.ExecContext(r.Context(), statement)
		r.ok(err)
	}
}

func (r *rig) want(n int, query string) {
	r.Helper()
	if got, err := sqlSender(r.plain).read(r.Context(), query); got != n || err != nil {
		r.Errorf("%s: %d, %v; want %d", query, got, err, n)
	}
}

func (r *rig) wantError(err error, text string) {
	r.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		r.Errorf("error %v, want one with %q", err, text)
	}
}

// do handles a message, and repeats it after a deadlock or a serialization failure, as the middleware does.
func (r *rig) do(key string, fn func(ctx context.Context) error) error {
	for {
		_, err := r.box.Do(r.Context(), inbox.Claim{Consumer: "c", Key: key}, fn)
		if err == nil || inbox.ClassOf(err) != driver.Transient {
			return err
		}
	}
}

// inTx is the usual shape of a repository's method.
func (r *rig) inTx(ctx context.Context, fn func(tx sender) error) error {
	tx, err := r.begin(ctx)
	if err != nil {
		return err
	}
	defer tx.rollback()

	if err := fn(tx.sender); err != nil {
		return err
	}
	return tx.commit()
}

func (s sender) all(ctx context.Context, statements ...string) error {
	for _, statement := range statements {
		if err := s.exec(ctx, statement); err != nil {
			return err
		}
	}
	return nil
}

// each calls fn for 0 to n-1, four at a time.
func (r *rig) each(n int, fn func(i int) error) {
	const workers = 4
	var all sync.WaitGroup
	for first := range workers {
		all.Go(func() {
			for i := first; i < n; i += workers {
				if err := fn(i); err != nil {
					r.Error(err)
				}
			}
		})
	}
	all.Wait()
}

// elsewhere runs fn in another goroutine.
func elsewhere(fn func() error) <-chan error {
	result := make(chan error, 1)
	go func() { result <- fn() }()
	return result
}
