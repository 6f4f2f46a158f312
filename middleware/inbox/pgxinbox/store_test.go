package pgxinbox_test

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/inboxtest"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
)

func TestInboxUnderFaults(t *testing.T) {
	t.Parallel()
	testkit.Postgres(t) // the same condition: a server of this test's own
	server := testkit.Start(t, "postgres")
	direct := server.NewDatabase()
	u, err := url.Parse(direct)
	if err != nil {
		t.Fatal("parse the server's URL")
	}
	proxy := inboxtest.NewProxy(t, u.Host)
	u.Host = proxy.Addr()
	pool := connect(t, direct, modes[0], 1)
	migrate(t, pool, pgxinbox.Config{})
	inboxtest.RunFaults(t, inboxtest.Faults{
		Config: inboxtest.Config{
			Database: func(*testing.T) inboxtest.Database {
				return database(pool, u.String(), modes[0], pgxinbox.Config{})
			},
			FailedStatementDooms: true,
			NoSQLTx:              true,
		},
		Network: proxy,
		Server:  postgres{server: server, pool: pool},
	})
}

type postgres struct {
	server *testkit.Server
	pool   *pgxpool.Pool
}

func (p postgres) KillBackends(ctx context.Context) error {
	_, err := p.pool.Exec(ctx, "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = current_database() AND pid <> pg_backend_pid()")
	return err
}

func (p postgres) Restart(t *testing.T) {
	t.Helper()
	p.server.Kill()
	p.server.Start()
	p.pool.Reset()
	for p.pool.Ping(t.Context()) != nil && t.Context().Err() == nil {
		continue // it takes connections, and yet may still recover
	}
}

// TestTableLockedByDDL checks that a claim waits for DDL no longer than for another claim, also on a
// connection that has prepared no claim yet.
func TestTableLockedByDDL(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	b := newBench(t, inbox.Config{LockWait: 50 * time.Millisecond})
	b.processed("before", func(context.Context, pgx.Tx) error { return nil })
	tx, err := connect(t, b.url, modes[0], 1).Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = tx.Rollback(context.Background()) }()
	if _, err := tx.Exec(t.Context(), "LOCK TABLE processed_messages"); err != nil {
		t.Fatal(err)
	}
	for range 3 {
		if out, err := b.do("k", func(context.Context, pgx.Tx) error { return nil }); out != inbox.Later {
			t.Errorf("%s, %v; want later", out, err)
		}
	}
}

// TestPlainTableIsAdopted checks a table without the column fingerprint, and a claim in it that cannot
// be marked as split.
func TestPlainTableIsAdopted(t *testing.T) {
	t.Parallel()
	b := newBench(t, inbox.Config{})
	b.exec("ALTER TABLE processed_messages DROP COLUMN fingerprint")
	var log bytes.Buffer
	b.open(inbox.Config{Logger: slog.New(slog.NewTextHandler(&log, nil))})
	if !strings.Contains(log.String(), "no column fingerprint") {
		t.Errorf("log %q", log.String())
	}
	c := inbox.Claim{Consumer: "c", Key: "k", Fingerprint: inbox.Fingerprint([]byte("a"))}
	for i, want := range []inbox.Outcome{inbox.Processed, inbox.Duplicate} {
		if out, err := b.box.Do(t.Context(), c, none); out != want {
			t.Errorf("do %d: %s, %v", i, out, err)
		}
	}
	if _, err := b.do("ends", func(ctx context.Context, tx pgx.Tx) error {
		_, err := tx.Conn().Exec(ctx, "COMMIT")
		return err
	}); err == nil || !strings.Contains(err.Error(), "no column fingerprint") {
		t.Errorf("split: %v", err)
	}
}

// TestOpenRefuses checks that a configuration error says what to do, and shows no password. pginbox has
// the same check of the tables, and more tests of it.
func TestOpenRefuses(t *testing.T) {
	t.Parallel()
	pool := connect(t, testkit.NewPostgresDatabase(t), modes[0], 1)
	for want, c := range map[string]pgxinbox.Config{
		"pgxinbox.Migrate": {},
		"at most one dot":  {Table: "a.b.c"},
		"Isolation":        {Isolation: pgx.ReadUncommitted},
	} {
		if _, err := pgxinbox.Open(t.Context(), pool, c); inbox.ClassOf(err) != driver.Config || !strings.Contains(err.Error(), want) {
			t.Errorf("error %v, want one with %q", err, want)
		}
	}
	addr := testkit.ClosedAddress(t)
	pool = connect(t, "postgres://user:secret@"+addr+"/db?sslmode=disable", modes[0], 1)
	_, err := pgxinbox.Open(t.Context(), pool, pgxinbox.Config{})
	for what, err := range map[string]error{"open": err, "migrate": pgxinbox.Migrate(t.Context(), pool, pgxinbox.Config{})} {
		if inbox.ClassOf(err) != driver.Down || strings.Contains(err.Error(), "secret") {
			t.Errorf("%s without a server: class %s, %v", what, inbox.ClassOf(err), err)
		}
	}
}

// TestDuplicateWhoseContextEnds checks that the connection of a duplicate is used by one message at a
// time, also if its context ends at any moment.
func TestDuplicateWhoseContextEnds(t *testing.T) {
	t.Parallel()
	b := newBench(t, inbox.Config{})
	b.processed("old", func(context.Context, pgx.Tx) error { return nil })
	var wg sync.WaitGroup
	for range 2 {
		wg.Go(func() {
			for range 200 {
				ctx, cancel := context.WithTimeout(t.Context(), time.Duration(200+rand.IntN(2000))*time.Microsecond)
				_, _ = b.box.Do(ctx, inbox.Claim{Consumer: "c", Key: "old"}, func(context.Context) error {
					t.Error("the handler was called")
					return nil
				})
				cancel()
			}
		})
	}
	wg.Wait()
	b.processed("new", func(ctx context.Context, tx pgx.Tx) error {
		_, err := tx.Exec(ctx, insert("new"))
		return err
	})
	b.effects("new", 1)
}

// TestResetSessions checks connections that lose their prepared statements between two messages, and
// two inboxes with other settings on one pool.
func TestResetSessions(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	b := newBench(t, inbox.Config{})
	lossy := openOn(t, b.pool, pgxinbox.Config{AllowLossOnCrash: true, Isolation: pgx.Serializable})
	if err := lossy.Register(t.Context(), inbox.Consumer{Name: "c", Service: "shop"}); err != nil {
		t.Fatal(err)
	}
	shows := func(want string) func(ctx context.Context) error {
		return func(ctx context.Context) error {
			tx, err := pgxinbox.Tx(ctx)
			if err != nil {
				return err
			}
			var got string
			if err := tx.QueryRow(ctx, "SHOW transaction_isolation", pgx.QueryExecModeSimpleProtocol).Scan(&got); got != want {
				t.Errorf("isolation %s, want %s", got, want)
				return err
			}
			_, err = tx.Exec(ctx, "DEALLOCATE ALL")
			return err
		}
	}
	for i := range 5 {
		for want, box := range map[string]*inbox.Inbox{"read committed": b.box, "serializable": lossy} {
			if out, err := box.Do(t.Context(), inbox.Claim{Consumer: "c", Key: fmt.Sprint(want, i)}, shows(want)); out != inbox.Processed {
				t.Errorf("%s, %v", out, err)
			}
		}
	}
}
