package pginbox_test

import (
	"context"
	"database/sql"
	driversql "database/sql/driver"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/lib/pq"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqltest"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
)

// refusedClaim fails the test unless the claim is refused without a call of the handler, and without
// blame for the message.
func refusedClaim(t *testing.T, box *inbox.Inbox, key string, want inbox.Outcome, class driver.Class) {
	t.Helper()
	out, err := box.Do(t.Context(), claim(key), func(context.Context) error {
		t.Error("the handler was called")
		return nil
	})
	if e, ok := errors.AsType[*inbox.Error](err); out != want || !ok || e.Class != class || e.Claimed {
		t.Errorf("%s, class %s, want %s, %s: %v", out, inbox.ClassOf(err), want, class, err)
	}
}

// TestTableLockedByDDL checks that a claim waits for DDL no longer than for another claim, and that a
// statement_timeout which ends the wait is not the fault of the message.
func TestTableLockedByDDL(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for _, name := range drivers {
		url := testkit.NewPostgresDatabase(t)
		short := boxOn(t, name, url, pginbox.Config{Config: inbox.Config{LockWait: 50 * time.Millisecond}})
		limited := boxOn(t, name, withOption(url, "-cstatement_timeout=1s"), pginbox.Config{})
		tx, err := open(t, name, url).BeginTx(t.Context(), nil)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := tx.ExecContext(t.Context(), "LOCK TABLE processed_messages"); err != nil {
			t.Fatal(err)
		}
		refusedClaim(t, short, "k", inbox.Later, driver.Transient)
		refusedClaim(t, limited, "k", inbox.Failed, driver.Down)
		_ = tx.Rollback()
		if out, err := limited.Do(t.Context(), claim("k"), nothing); out != inbox.Processed {
			t.Errorf("%s afterwards: %s, %v", name, out, err)
		}
	}
}

// TestMissingPartition checks that a claim which the table refuses is a configuration error. The
// message waits until the partition exists.
func TestMissingPartition(t *testing.T) {
	t.Parallel()
	for _, name := range drivers {
		url := testkit.NewPostgresDatabase(t)
		db := open(t, name, url)
		exec(t, db, `CREATE TABLE processed_messages (consumer_name VARCHAR(100) COLLATE "C" NOT NULL, message_key VARCHAR(200) COLLATE "C" NOT NULL,
			processed_at TIMESTAMPTZ NOT NULL DEFAULT now(), fingerprint BYTEA, PRIMARY KEY (consumer_name, message_key)) PARTITION BY LIST (consumer_name)`)
		box := boxOn(t, name, url, pginbox.Config{})
		refusedClaim(t, box, "k", inbox.Failed, driver.Config)
		exec(t, db, `CREATE TABLE claims_of_c PARTITION OF processed_messages FOR VALUES IN ('c')`)
		for _, want := range []inbox.Outcome{inbox.Processed, inbox.Duplicate} {
			if out, err := box.Do(t.Context(), claim("k"), nothing); out != want {
				t.Errorf("%s with the partition: %s, %v", name, out, err)
			}
		}
	}
}

// TestDroppedTableIsCreatedAgain checks that Migrate looks at the tables, and not at a note of what it
// did before.
func TestDroppedTableIsCreatedAgain(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	url := testkit.NewPostgresDatabase(t)
	boxOn(t, "postgres", url, pginbox.Config{})
	exec(t, open(t, "postgres", url), "DROP TABLE processed_messages")
	boxOn(t, "postgres", url, pginbox.Config{})
}

// TestConnectionLeftInATransaction checks a connection of the pool that somebody left in a transaction.
// The claim's COMMIT must not commit that one.
func TestConnectionLeftInATransaction(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for _, name := range drivers {
		url := testkit.NewPostgresDatabase(t)
		db := open(t, name, url)
		db.SetMaxOpenConns(1)
		boxOn(t, name, url, pginbox.Config{})
		box, err := pginbox.Open(t.Context(), db, pginbox.Config{Config: inbox.Config{Service: "shop"}})
		if err != nil {
			t.Fatal(err)
		}
		if err := box.Register(t.Context(), inbox.Consumer{Name: "c"}); err != nil {
			t.Fatal(err)
		}
		exec(t, db, "CREATE TABLE effects (k TEXT)", "BEGIN; INSERT INTO effects VALUES ('x')")
		if out, err := box.Do(t.Context(), claim("k"), nothing); out != inbox.Processed || err != nil {
			t.Errorf("%s: %s, %v", name, out, err)
		}
		var n int
		if err := db.QueryRowContext(t.Context(), "SELECT count(*) FROM effects").Scan(&n); err != nil || n != 0 {
			t.Errorf("%s: %d rows of the other transaction are committed: %v", name, n, err)
		}
	}
}

// TestCommitIsSynchronous checks that the commit of a claim is synchronous, whatever the session's
// setting, unless the user accepts a loss.
func TestCommitIsSynchronous(t *testing.T) {
	t.Parallel()
	url := testkit.NewPostgresDatabase(t)
	for _, name := range drivers {
		for _, c := range []struct {
			session string
			lossy   bool
			want    string
		}{
			{"off", false, "on"}, {"off", true, "off"}, {"local", false, "on"}, {"local", true, "local"},
			{"remote_apply", false, "remote_apply"},
		} {
			box := boxOn(t, name, url+"&synchronous_commit="+c.session, pginbox.Config{AllowLossOnCrash: c.lossy})
			shows := func(ctx context.Context) error {
				tx, err := inbox.Tx(ctx)
				if err != nil {
					return err
				}
				var got string
				err = tx.QueryRowContext(ctx, "SELECT current_setting('synchronous_commit')").Scan(&got)
				if got != c.want {
					t.Errorf("%s, %+v: synchronous_commit is %s", name, c, got)
				}
				return err
			}
			if out, err := box.Do(t.Context(), claim(fmt.Sprint(name, c)), shows); out != inbox.Processed {
				t.Errorf("%s, %v", out, err)
			}
			if out, err := box.DoUnclaimed(t.Context(), "c", shows); out != inbox.Unclaimed {
				t.Errorf("unclaimed: %s, %v", out, err)
			}
		}
	}
}

// wrapped is lib/pq inside of a driver that adds something, and prepares every statement.
type wrapped struct{ driversql.Connector }

func (c wrapped) Connect(ctx context.Context) (driversql.Conn, error) {
	conn, err := c.Connector.Connect(ctx)
	return wrappedConn{conn}, err
}

type wrappedConn struct{ driversql.Conn }

func (c wrappedConn) Raw() driversql.Conn { return c.Conn }

func (c wrappedConn) BeginTx(ctx context.Context, o driversql.TxOptions) (driversql.Tx, error) {
	return c.Conn.(driversql.ConnBeginTx).BeginTx(ctx, o)
}

// TestWrappedDriver checks a driver around lib/pq that cannot do all that lib/pq can.
func TestWrappedDriver(t *testing.T) {
	t.Parallel()
	url := testkit.NewPostgresDatabase(t)
	boxOn(t, "postgres", url, pginbox.Config{})
	connector, err := pq.NewConnector(url)
	if err != nil {
		t.Fatal(err)
	}
	db := sql.OpenDB(wrapped{connector})
	defer db.Close()
	box, err := pginbox.Open(t.Context(), db, pginbox.Config{Config: inbox.Config{Service: "shop"}})
	if err != nil {
		t.Fatal(err)
	}
	if err := box.Register(t.Context(), inbox.Consumer{Name: "c"}); err != nil {
		t.Fatal(err)
	}
	for _, want := range []inbox.Outcome{inbox.Processed, inbox.Duplicate} {
		if out, err := box.Do(t.Context(), claim("k"), sqltest.Sends("SELECT 1")); out != want || err != nil {
			t.Errorf("%s, %v; want %s", out, err, want)
		}
	}
}
