package mysqlinbox_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/sekali-mq/sekali/internal/core/txn"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
)

// begin opens a session as the engine does.
func begin(t *testing.T, store driver.Store, c driver.Claim, wait time.Duration) (driver.Session, driver.Record, error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	t.Cleanup(cancel)
	return store.Begin(ctx, c, wait)
}

func openStore(t *testing.T, v variant, dsn string) driver.Store {
	t.Helper()
	store, err := mysqlinbox.OpenStore(t.Context(), openDB(t, v.source(t, dsn, v.config)), v.config, v.plain)
	if err != nil {
		t.Fatal(err)
	}
	return store
}

// TestWaitForAClaimIsLimited checks the wait for another transaction that has the claim, and for DDL that
// locks the table.
func TestWaitForAClaimIsLimited(t *testing.T) {
	t.Parallel()
	for _, v := range claimVariants {
		t.Run(v.name, func(t *testing.T) {
			v.config.LockWait = time.Second
			_, db, dsn := stock(t, v, v.config)
			store := openStore(t, v, dsn)
			holder, _, err := begin(t, store, claim("k"), time.Second)
			if err != nil {
				t.Fatal(err)
			}
			const serversOwnLimit = 50 * time.Second
			start := time.Now()
			if _, _, err := begin(t, store, claim("k"), time.Second); !errors.Is(err, driver.ErrBusy) || time.Since(start) >= serversOwnLimit {
				t.Errorf("after %s: %v", time.Since(start), err)
			}
			if err := holder.Commit(t.Context()); err != nil {
				t.Error(err)
			}

			// DDL that waits for an open transaction makes later claims wait.
			reader, err := db.BeginTx(t.Context(), nil)
			if err != nil {
				t.Fatal(err)
			}
			if _, err := reader.ExecContext(t.Context(), "SELECT message_key FROM processed_messages"); err != nil {
				t.Fatal(err)
			}
			done := make(chan error, 1)
			go func() {
				_, err := db.ExecContext(t.Context(), "ALTER TABLE processed_messages ADD x INT")
				done <- err
			}()
			for count(t, db, "SELECT count(*) FROM information_schema.PROCESSLIST WHERE DB = DATABASE() AND STATE LIKE 'Waiting for table metadata lock'") == 0 {
				exec(t, db, "DO SLEEP(0.01)")
			}
			start = time.Now()
			if _, _, err := begin(t, store, claim("other"), time.Second); !errors.Is(err, driver.ErrBusy) || time.Since(start) >= serversOwnLimit {
				t.Errorf("during DDL, after %s: %v", time.Since(start), err)
			}
			if err := errors.Join(reader.Rollback(), <-done); err != nil {
				t.Error(err)
			}
		})
	}
}

// TestLongFingerprint checks that a fingerprint is refused if the server would cut it: every later copy
// would be a conflict.
func TestLongFingerprint(t *testing.T) {
	t.Parallel()
	box, _, _ := stock(t, variant{}, mysqlinbox.Config{})
	c := claim("k")
	c.Fingerprint = make([]byte, 256)
	if out, err := box.Do(t.Context(), c, never(t)); out != inbox.Failed || inbox.ClassOf(err) != driver.Permanent {
		t.Errorf("%s, class %s, %v", out, inbox.ClassOf(err), err)
	}
}

// TestProcessedAtIdentifiesAClaim checks that key and ProcessedAt identify one insertion. Otherwise a
// failed run could mark the claim of a later one as split. An existing column can have coarser times.
func TestProcessedAtIdentifiesAClaim(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for name, table := range map[string]string{
		"ours":      "",
		"timestamp": "TIMESTAMP(6) NOT NULL DEFAULT CURRENT_TIMESTAMP(6)", "timestamp of seconds": "TIMESTAMP NOT NULL DEFAULT CURRENT_TIMESTAMP",
		"datetime": "DATETIME(3) NOT NULL", "datetime of seconds": "DATETIME NOT NULL", "local datetime of seconds": "DATETIME NOT NULL DEFAULT CURRENT_TIMESTAMP",
	} {
		for _, plain := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s/plain %t", name, plain), func(t *testing.T) {
				t.Parallel()
				v := variant{plain: plain, dsn: func(c *mysql.Config) { set(c, "time_zone", "'+09:00'") }}
				_, db, dsn := stock(t, v, v.config)
				if table != "" {
					exec(t, db, "ALTER TABLE processed_messages MODIFY processed_at "+table)
				}
				store := openStore(t, v, dsn)
				for key := range strings.SplitSeq("abcdef", "") { // at different fractions of a second
					session, record, err := begin(t, store, claim(key), time.Second)
					if err != nil {
						t.Fatal(err)
					}
					if err := session.Commit(t.Context()); err != nil {
						t.Fatal(err)
					}
					found, err := store.Lookup(t.Context(), []driver.Claim{claim(key)})
					if err != nil || !record.New || !found[0].ProcessedAt.Equal(record.ProcessedAt) || time.Since(record.ProcessedAt).Abs() > time.Minute {
						t.Fatalf("inserted at %s, found at %s: %v", record.ProcessedAt, found[0].ProcessedAt, err)
					}
					earlier := record
					earlier.ProcessedAt = record.ProcessedAt.Add(-time.Second)
					if marked, err := store.Split(t.Context(), earlier); marked || err != nil {
						t.Errorf("the claim of another run was marked: %v", err)
					}
					if marked, err := store.Split(t.Context(), record); !marked || err != nil {
						t.Errorf("the claim was not marked: %v", err)
					}
				}
			})
		}
	}
}

func TestARequestWaitsLessForItsClaimThanForOtherLocks(t *testing.T) {
	t.Parallel()
	for _, v := range claimVariants {
		t.Run(v.name, func(t *testing.T) {
			t.Parallel()
			const lockWait = 50 * time.Second
			v.config.LockWait = lockWait
			_, _, dsn := stock(t, v, v.config)
			store := openStore(t, v, dsn)
			ctx := context.WithValue(t.Context(), txn.Key{}, &txn.Scope{Tx: &txn.Tx{ClaimWait: time.Millisecond}})

			holder, _, err := store.Begin(ctx, claim("k"), lockWait)
			testkit.Must(t, err)
			defer holder.Rollback(ctx)
			var seconds int
			testkit.Must(t, holder.Handle().(driver.DBTX).QueryRowContext(ctx, "SELECT @@innodb_lock_wait_timeout").Scan(&seconds))

			start := time.Now()
			if _, _, err := store.Begin(ctx, claim("k"), lockWait); !errors.Is(err, driver.ErrBusy) || time.Since(start) >= lockWait || seconds != 50 {
				t.Errorf("after %s: %v; the handler waits for %d s", time.Since(start), err, seconds)
			}
		})
	}
}
