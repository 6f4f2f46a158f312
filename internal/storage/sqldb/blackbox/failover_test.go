package blackbox

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
	"github.com/sekali-mq/sekali/middleware/outbox"
)

type scenario func(t *testing.T, driver, dsn string)

// Lanes run at once, because they mostly wait for timeouts.
var lanes = []map[string]scenario{
	{"the relay leaves a frozen server": relayLeavesFrozen},
	{"claims leave a frozen server": claimsLeaveFrozen, "Open ends with its context": openEnds},
	{"both sides end a frozen claim": frozenClaimEnds, "a refused COMMIT is named": refusedCommit},
	{
		"both sides end a frozen write": frozenWriteEnds, "a read-only server is left": leavesReadOnly,
		"a missing connect_timeout is found": missingTimeout,
	},
}

func TestEveryDriverSurvivesAFailover(t *testing.T) {
	pg, maria := testkit.NewPostgresDatabase(t), testkit.NewMariaDBDatabase(t)
	for driver, dsn := range map[string]string{"postgres": pg, "mysql": maria} {
		d := database(t, driver, dsn)
		testkit.Must(t, d.Migrate(t.Context()))
		testkit.Must(t, outbox.Migrate(t.Context(), d.Pool))
	}

	drivers := map[string]string{"postgres": pg, "pgx": pg, "OpenDB2": pg, "pgxpool": pg, "New2": pg, "mysql": maria}
	var all sync.WaitGroup
	for _, lane := range lanes {
		for driver, dsn := range drivers {
			all.Go(func() {
				for name, run := range lane {
					t.Run(driver+"/"+name, func(t *testing.T) { run(t, driver, dsn) })
				}
			})
		}
	}
	all.Wait()
}

func exec(ctx context.Context, statement string) error {
	if tx, err := pgxinbox.Tx(ctx); err == nil {
		_, err = tx.Exec(ctx, statement)
		return err
	}

	tx, err := inbox.Tx(ctx)
	if err == nil {
		_, err = tx.ExecContext(ctx, statement)
	}
	return err
}

func relayLeavesFrozen(t *testing.T, driver, dsn string) {
	s := newService(t, driver, dsn, time.Hour)
	s.relayAround(t, s.freeze)
}

func claimsLeaveFrozen(t *testing.T, driver, dsn string) {
	s := newService(t, driver, dsn, time.Hour)
	s.freeze()
	s.redeliver(t)
}

func openEnds(t *testing.T, driver, dsn string) {
	s := newService(t, driver, dsn, time.Hour)
	s.deaf.Store(true)

	ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
	defer cancel()
	if _, err := database(t, driver, s.dsn).Open(ctx, inbox.Config{}); err == nil {
		t.Error("opened a frozen database")
	}
}

// The client sees a frozen server, and the server a frozen instance that holds the claim.
func frozenClaimEnds(t *testing.T, driver, dsn string) {
	s := newService(t, driver, dsn, 3*time.Second)
	if s.do(t, func(context.Context) error { s.freeze(); return nil }) == nil {
		t.Fatal("a COMMIT without an answer succeeded")
	}
	s.redeliver(t)
}

func frozenWriteEnds(t *testing.T, driver, dsn string) {
	s := newService(t, driver, dsn, time.Hour)
	db, err := sqldb.Open(t.Context(), s.db, "sekali_outbox")
	testkit.Must(t, err)
	write := func(limit time.Duration, then func()) error {
		return db.WithTimeout(limit).Write(t.Context(), func(q *sqldb.Tx) error {
			q.Exec("UPDATE sekali_consumers SET queue = 'q' WHERE name = '" + s.name + "'")
			then()
			return nil
		})
	}

	if err := write(time.Second, s.freeze); !errors.Is(err, sqldb.ErrUnresponsive) {
		t.Fatalf("got %v, want ErrUnresponsive", err)
	}
	testkit.Must(t, write(time.Minute, func() {}))
}

func leavesReadOnly(t *testing.T, driver, dsn string) {
	s := newService(t, driver, dsn, time.Hour)
	s.relayAround(t, func() { s.fence(t) })

	s.fence(t)
	testkit.Must(t, s.do(t, func(ctx context.Context) error {
		if driver == "mysql" {
			return nil
		}
		return exec(ctx, "SELECT 1 / (current_setting('default_transaction_read_only') = 'off')::int")
	}))
}

func refusedCommit(t *testing.T, driver, dsn string) {
	if driver == "mysql" {
		t.Skip("it has no deferred constraints")
	}

	err := newService(t, driver, dsn, time.Hour).do(t, func(ctx context.Context) error {
		testkit.Must(t, exec(ctx, "CREATE TEMPORARY TABLE seats (n int UNIQUE DEFERRABLE INITIALLY DEFERRED)"))
		return exec(ctx, "INSERT INTO seats VALUES (1), (1)")
	})
	if sqldb.SQLState(err) != "23505" || strings.Contains(err.Error(), "not returned") {
		t.Errorf("got %v, want only the violated constraint", err)
	}
}

func missingTimeout(t *testing.T, driver, dsn string) {
	if driver == "mysql" || driver == "postgres" {
		t.Skip("only pgx shows its hosts")
	}

	s := newService(t, driver, dsn, time.Hour)
	c, err := pgconn.ParseConfig(s.dsn)
	testkit.Must(t, err)
	_, second, _ := strings.Cut(newProxy(t, s.address).address, ":")
	both := fmt.Sprintf("host=127.0.0.1,127.0.0.1 port=%d,%s user=%s password='%s' dbname=%s sslmode=disable",
		c.Port, second, c.User, c.Password, c.Database)

	first := fmt.Sprintf(":%d", c.Port)
	url := strings.Replace(s.dsn, first, first+",127.0.0.1:"+second, 1)
	cases := map[string]bool{
		s.dsn: false, both: true, both + " connect_timeout=30": false,
		url: true, url + "&connect_timeout=30": false, s.dsn + "&application_name=a,b": false,
	}

	for dsn, want := range cases {
		conn, err := sqldb.Postgres.Connect(t.Context(), database(t, driver, dsn).Pool)
		testkit.Must(t, err)
		if got := conn.StaysOnFirstHost(); got != want {
			t.Errorf("%s: got %t", dsn, got)
		}
		conn.Release(nil)
	}
}
