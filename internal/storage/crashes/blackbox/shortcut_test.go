package blackbox

import (
	"context"
	"database/sql"
	"log/slog"
	"net/url"
	"strconv"
	"testing"
	"testing/synctest"

	"github.com/go-sql-driver/mysql"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/storage/crashes"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/inboxtest"
	"github.com/sekali-mq/sekali/middleware/inbox/pgxinbox"
)

// client is a way to reach a database server.
type client struct {
	driver    string // of database/sql
	nativePgx bool
	pgBouncer bool
}

var clients = map[string]client{
	"pq":                   {driver: "postgres"},
	"pgx adapter":          {driver: "pgx"},
	"pgx":                  {driver: "pgx", nativePgx: true},
	"pq behind PgBouncer":  {driver: "postgres", pgBouncer: true},
	"pgx behind PgBouncer": {driver: "pgx", nativePgx: true, pgBouncer: true},
	"mysql":                {driver: "mysql"},
}

// marking is a Ledger that reaches its database through a proxy.
type marking struct {
	*crashes.Ledger

	proxy  *inboxtest.Proxy
	pool   *sql.DB // of the Ledger; nil with native pgx
	direct *sql.DB // sees only what is committed
}

// open returns a Ledger whose first write, the sweep, is done. Call it in synctest.Test, so that no timer adds a write.
func (c client) open(t *testing.T) marking {
	source := testinbox.NewSource(t, c.driver)
	m := marking{direct: testinbox.Open(t, c.driver, source)}
	testkit.Must(t, testinbox.Migrate(t, c.driver, m.direct))

	switch {
	case c.pgBouncer && c.nativePgx:
		source = testkit.BehindPgBouncer(t, source, "default_query_exec_mode=cache_describe")
	case c.pgBouncer:
		source = testkit.BehindPgBouncer(t, source)
	}
	m.proxy, source = c.throughProxy(t, source)

	var box *inbox.Inbox
	var err error
	if c.nativePgx {
		box, err = pgxinbox.Open(t.Context(), nativePool(t, source), pgxinbox.Config{})
	} else {
		m.pool = testinbox.Open(t, c.driver, source)
		box, err = testinbox.Inbox(t, c.driver, m.pool, inbox.Config{})
	}
	testkit.Must(t, err)

	m.Ledger = crashes.Open(inboxlink.Of(box).Crashes, slog.Default())
	t.Cleanup(func() { m.Close(context.Background()) })
	m.Unmark("none")
	m.Flush(t.Context())

	return m
}

func nativePool(t *testing.T, source string) *pgxpool.Pool {
	pool, err := pgxpool.New(t.Context(), source)
	testkit.Must(t, err)
	t.Cleanup(pool.Close)

	return pool
}

func (c client) throughProxy(t *testing.T, source string) (proxy *inboxtest.Proxy, proxied string) {
	if c.driver == "mysql" {
		config, err := mysql.ParseDSN(source)
		testkit.Must(t, err)
		proxy = inboxtest.NewProxy(t, config.Addr)
		config.Addr = proxy.Addr()
		return proxy, config.FormatDSN()
	}

	u, err := url.Parse(source)
	testkit.Must(t, err)
	proxy = inboxtest.NewProxy(t, u.Host)
	u.Host = proxy.Addr()

	return proxy, u.String()
}

func (m marking) count(t *testing.T, condition string) int {
	t.Helper()
	return testkit.Count(t, m.direct, "SELECT count(*) FROM sekali_crashes WHERE "+condition)
}

// eachClient runs a test for each client that has one of the drivers.
func eachClient(t *testing.T, postgres, mySQL bool, test func(t *testing.T, c client, m marking)) {
	for name, c := range clients {
		if isMySQL := c.driver == "mysql"; isMySQL && !mySQL || !isMySQL && !postgres {
			continue
		}
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if c.pgBouncer {
				testkit.PgBouncer(t)
			}
			synctest.Test(t, func(t *testing.T) { test(t, c, c.open(t)) })
		})
	}
}

func TestRoundTripsOfFirstMarks(t *testing.T) {
	eachClient(t, true, true, func(t *testing.T, c client, m marking) {
		const messages, marksInOneDelete = 64, 32
		want, mostRows := messages, 1
		if c.driver == "mysql" {
			want = messages + messages/marksInOneDelete
			mostRows = marksInOneDelete
			if !testkit.IsMariaDB(t) {
				want += messages
			}
		}

		run := func(subject string) {
			found := m.MarkFirst(t.Context(), subject)
			own, all := m.count(t, "NOT alone AND subject = '"+subject+"'"), m.count(t, "TRUE")
			if found != nil || own != 1 || all > mostRows {
				t.Fatalf("%s: found %v, and has %d of %d marks", subject, found, own, all)
			}
			m.Unmark(subject)
		}
		run("first")

		before := m.proxy.Trips()
		for i := range messages {
			run(strconv.Itoa(i))
		}
		if got := m.proxy.Trips() - before; got != want {
			t.Errorf("the marks of %d messages took %d round trips, want %d", messages, got, want)
		}

		run("retried")
		run("retried")
		m.Flush(t.Context())
		if left := m.count(t, "TRUE"); left != 0 {
			t.Errorf("%d marks are left", left)
		}
	})
}

func TestAFirstMarkFindsTheMarksOfDeadProcesses(t *testing.T) {
	eachClient(t, true, true, func(t *testing.T, _ client, m marking) {
		testkit.Exec(t, m.direct, "INSERT INTO sekali_crashes VALUES ('poison', 'dead', TRUE, now())")

		found := m.MarkFirst(t.Context(), "innocent", "poison")
		if len(found) != 1 || len(found["poison"]) != 1 || !found["poison"][0].Alone {
			t.Errorf("found %v", found)
		}
		if innocent, poison := m.count(t, "subject = 'innocent'"), m.count(t, "subject = 'poison'"); innocent != 1 || poison != 1 {
			t.Errorf("the innocent message has %d marks, and the other one %d; want 1 each", innocent, poison)
		}
	})
}

// A mark of a run alone that came back after a crash of the database would count as a death.
func TestOnlyFirstMarksDoNotWaitForTheDisk(t *testing.T) {
	eachClient(t, true, false, func(t *testing.T, _ client, m marking) {
		testkit.Exec(t, m.direct, `CREATE TABLE writes (alone boolean, durable boolean);
			CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
				INSERT INTO writes VALUES (OLD.alone IS TRUE OR NEW.alone IS TRUE, current_setting('synchronous_commit') <> 'off');
				RETURN NULL;
			END $$;
			CREATE TRIGGER note AFTER INSERT OR UPDATE OR DELETE ON sekali_crashes FOR EACH ROW EXECUTE FUNCTION note()`)

		m.MarkFirst(t.Context(), "a")
		m.Mark(t.Context(), "suspect", true)
		m.Unmark("suspect")
		m.MarkFirst(t.Context(), "b") // takes the deletion along
		m.MarkFirst(t.Context(), "suspect")

		durableProof := testkit.Count(t, m.direct, "SELECT count(*) FROM writes WHERE alone AND durable")
		quick := testkit.Count(t, m.direct, "SELECT count(*) FROM writes WHERE NOT durable")
		if durableProof != 2 || quick != 2 {
			t.Errorf("%d durable writes of the run alone, and %d writes that are not durable; want 2 each", durableProof, quick)
		}
	})
}

func TestTheMarkOfARunAloneIsDeletedWithTheNextWrite(t *testing.T) {
	eachClient(t, false, true, func(t *testing.T, _ client, m marking) {
		m.MarkFirst(t.Context(), "a")
		m.Mark(t.Context(), "suspect", true)
		m.Unmark("suspect")
		m.MarkFirst(t.Context(), "b")

		if m.count(t, "alone") != 0 {
			t.Error("the mark is left, so the next death would count against its message")
		}
	})
}

func TestAFirstMarkIsCommittedInASessionWithoutAutocommit(t *testing.T) {
	eachClient(t, false, true, func(t *testing.T, _ client, m marking) {
		m.pool.SetMaxOpenConns(1)
		testkit.Exec(t, m.pool, "SET autocommit = 0")

		m.MarkFirst(t.Context(), "a")
		if m.count(t, "subject = 'a'") != 1 {
			t.Error("the mark is not committed")
		}
	})
}
