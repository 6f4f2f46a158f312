package inbox_test

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	_ "modernc.org/sqlite"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
)

// TestRunningConsumerSeesChanges checks that a consumer which runs sees its row change within 10 s: the
// operator pauses, resumes and renames it.
func TestRunningConsumerSeesChanges(t *testing.T) {
	dsn := sqliteDSN(t)
	synctest.Test(t, func(t *testing.T) {
		ctx := context.Background()
		box, operator := openWith(t, dsn, inbox.Config{}), openWith(t, dsn, inbox.Config{})
		do := func(want driver.Class, target error) {
			t.Helper()
			time.Sleep(10*time.Second + time.Millisecond)
			_, err := box.Do(ctx, inbox.Claim{Consumer: "stock", Key: "k"}, func(context.Context) error { return nil })
			if inbox.ClassOf(err) != want || !errors.Is(err, target) {
				t.Errorf("after 10 s: %v, want %v", err, target)
			}
		}
		do(driver.Plain, nil)
		note := inbox.Note{Who: "x", Why: "y", Stopped: true}
		for _, c := range []struct {
			paused bool
			class  driver.Class
			err    error
		}{{true, driver.Down, inbox.ErrPaused}, {false, driver.Plain, nil}} {
			if _, err := operator.Change(ctx, "stock", inbox.Change{Paused: &c.paused}, note); err != nil {
				t.Fatal(err)
			}
			do(c.class, c.err)
		}
		if _, err := operator.Rename(ctx, "stock", "warehouse", note); err != nil {
			t.Fatal(err)
		}
		do(driver.Config, inbox.ErrNotRegistered)
	})
}

// TestBusyPoolIsNoOutage checks a consumer whose row must be read again while handlers use all
// connections for longer than LockWait. Its next message waits for a connection, as any other does.
func TestBusyPoolIsNoOutage(t *testing.T) {
	dsn := sqliteDSN(t)
	synctest.Test(t, func(t *testing.T) {
		db, box := openPool(t, dsn, inbox.Config{})
		db.SetMaxOpenConns(1)
		run := func(key string, d time.Duration) {
			out, err := box.Do(context.Background(), inbox.Claim{Consumer: "stock", Key: key}, func(context.Context) error {
				time.Sleep(d)
				return nil
			})
			if out != inbox.Processed {
				t.Errorf("%s: %s, %v", key, out, err)
			}
		}
		var wg sync.WaitGroup
		defer wg.Wait()
		wg.Go(func() { run("long", 40*time.Second) })
		time.Sleep(11 * time.Second)
		run("next", 0)
	})
}

// TestServiceIsRequired checks that a service which has no name is told what to set.
func TestServiceIsRequired(t *testing.T) {
	db, _ := openPool(t, sqliteDSN(t), inbox.Config{})
	box, err := sqliteinbox.Open(t.Context(), db, sqliteinbox.Config{})
	if err != nil {
		t.Fatal(err)
	}
	if err := box.Register(t.Context(), inbox.Consumer{Name: "mail"}); inbox.ClassOf(err) != driver.Config || !strings.Contains(err.Error(), "Service is empty") {
		t.Error(err)
	}
}

func sqliteDSN(t *testing.T) string { return sqliteinbox.DSN(t.TempDir() + "/inbox.db") }

// openWith opens an inbox with the consumer "stock" in an SQLite file.
func openWith(t *testing.T, dsn string, c inbox.Config) *inbox.Inbox {
	t.Helper()
	_, box := openPool(t, dsn, c)
	return box
}

func openPool(t *testing.T, dsn string, c inbox.Config) (*sql.DB, *inbox.Inbox) {
	t.Helper()
	db := testkit.Pool(t, "sqlite", dsn)
	if err := sqliteinbox.Migrate(t.Context(), db, sqliteinbox.Config{}); err != nil {
		t.Fatal(err)
	}
	c.Service, c.Logger = "shop", cmp.Or(c.Logger, slog.New(slog.DiscardHandler))
	box, err := sqliteinbox.Open(t.Context(), db, sqliteinbox.Config{Config: c})
	if err != nil {
		t.Fatal(err)
	}
	if err := box.Register(t.Context(), inbox.Consumer{Name: "stock"}); err != nil {
		t.Fatal(err)
	}
	return db, box
}

// TestOldInboxIsSilent checks that operators see the consumer of a new inbox, although an old one of the same process
// has ended.
func TestOldInboxIsSilent(t *testing.T) {
	dsn := sqliteDSN(t)
	synctest.Test(t, func(t *testing.T) {
		ctx := context.Background()
		old := openWith(t, dsn, inbox.Config{})
		testkit.Must(t, old.Register(ctx, inbox.Consumer{Name: "mail"}))
		time.Sleep(inbox.ReportEvery / 2) // its next heartbeat is due after the first one of the new inbox
		old.Ended(ctx, "stock")

		now := openWith(t, dsn, inbox.Config{})
		time.Sleep(2 * time.Second)
		for second := range 10 * int(inbox.ReportEvery/time.Second) {
			if second == 45 {
				old.Ended(ctx, "mail")
			}
			time.Sleep(time.Second)
			all, err := now.Processes(ctx)
			if err != nil || len(all) != 2 || all[0].Ended != (second >= 45) || all[1].Ended {
				t.Fatalf("second %d: processes %+v, %v", second, all, err)
			}
		}
		now.Ended(ctx, "stock")
	})
}
