package environment

import (
	"database/sql"
	"errors"
	"log/slog"
	"net/url"
	"slices"
	"sync"
	"testing"
	"time"

	_ "github.com/go-sql-driver/mysql"
	_ "github.com/lib/pq"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// newOutbox has the columns that this package uses, and one event.
func newOutbox(t *testing.T, driver, dsn string) *sql.DB {
	pool := testkit.Pool(t, driver, dsn)
	testkit.Exec(t, pool,
		"CREATE TABLE sekali_outbox (id BIGINT PRIMARY KEY, topic TEXT)",
		"CREATE TABLE sekali_outbox_later (id BIGINT PRIMARY KEY)",
		"CREATE TABLE sekali_outbox_aside (id BIGINT PRIMARY KEY, topic TEXT, reason TEXT, parked_for BIGINT)",
		"CREATE TABLE sekali_outbox_relay (id INTEGER PRIMARY KEY, holder TEXT, target TEXT, until TIMESTAMP, environment TEXT)",
		"INSERT INTO sekali_outbox VALUES (1, 'charges')")

	return pool
}

func newWatch(t *testing.T, pool *sql.DB) *Watch {
	db, err := sqldb.Open(t.Context(), pool, "sekali_outbox")
	testkit.Must(t, err)

	return NewWatch(db, slog.New(slog.DiscardHandler))
}

func arrive(t *testing.T, pool *sql.DB, broker string) *Watch {
	w := newWatch(t, pool)
	testkit.Must(t, w.Arrive(t.Context(), Service{Name: "billing", Environment: "any", Brokers: []string{broker}}))

	return w
}

// start returns the last event that a new instance withholds.
func start(t *testing.T, pool *sql.DB, broker string) int64 {
	state, err := arrive(t, pool, broker).State(t.Context())
	testkit.Must(t, err)

	return state.LastEvent
}

// changeServer makes the record say that the service has run on another server.
func changeServer(t *testing.T, pool *sql.DB) {
	testkit.Must(t, newWatch(t, pool).db.Write(t.Context(), func(q *sqldb.Tx) error {
		r, stored := selectRecord(q, "")
		r.Services[0].Servers = []string{"elsewhere:1"}
		r.Services[0].Started = ""
		replaceRecord(q, stored, r)
		return nil
	}))
}

func onServers(t *testing.T, test func(t *testing.T, pool *sql.DB)) {
	t.Parallel()
	for driver, newDatabase := range map[string]func(testing.TB) string{
		"postgres": testkit.NewPostgresDatabase, "mysql": testkit.NewMariaDBDatabase,
	} {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			test(t, newOutbox(t, driver, newDatabase(t)))
		})
	}
}

func TestInstancesThatStartTogetherAgree(t *testing.T) {
	onServers(t, func(t *testing.T, pool *sql.DB) {
		startAll := func(broker string, want int64) {
			var starts sync.WaitGroup
			for range 4 {
				starts.Go(func() {
					if got := start(t, pool, broker); got != want {
						t.Errorf("an instance in %s withholds the events up to %d, want %d", broker, got, want)
					}
				})
			}
			starts.Wait()
		}

		startAll("production", 0)
		changeServer(t, pool)
		startAll("staging", 1)
		testkit.Exec(t, pool, "INSERT INTO sekali_outbox VALUES (2, 'mails')")
		startAll("staging", 1)
	})
}

func TestACopyWithoutWaitingWorkNeedsNoDecision(t *testing.T) {
	onServers(t, func(t *testing.T, pool *sql.DB) {
		start(t, pool, "production")
		changeServer(t, pool)
		testkit.Exec(t, pool, "DELETE FROM sekali_outbox")
		start(t, pool, "staging")

		testkit.Exec(t, pool, "INSERT INTO sekali_outbox VALUES (2, 'mails')")
		if start(t, pool, "staging") != 0 {
			t.Error("the second start withholds the copy's own event")
		}
	})
}

func TestACopyWithOnlyFailedWorkNeedsADecision(t *testing.T) {
	onServers(t, func(t *testing.T, pool *sql.DB) {
		db := arrive(t, pool, "production").db
		testkit.Exec(t, pool, "DELETE FROM sekali_outbox", "INSERT INTO sekali_outbox_aside (id) VALUES (1)")
		testkit.Must(t, CheckDecided(t.Context(), db))

		changeServer(t, pool)
		start(t, pool, "staging")
		if err := CheckDecided(t.Context(), db); !errors.Is(err, ErrUndecided) {
			t.Errorf("the error is %v", err)
		}

		found, err := Inspect(t.Context(), db)
		testkit.Must(t, err)
		testkit.Must(t, Decide(t.Context(), db, found, Discard, inbox.Note{}))
		testkit.Must(t, CheckDecided(t.Context(), db))
	})
}

func TestACopyNeverSendsTheParkedEventsOfItsOriginal(t *testing.T) {
	onServers(t, func(t *testing.T, pool *sql.DB) {
		db := arrive(t, pool, "production").db
		testkit.Exec(t, pool, "DELETE FROM sekali_outbox",
			"INSERT INTO sekali_outbox_aside VALUES (1, 'paid', 'no+queue+is+bound+for+it', NULL), (2, 'placed', '', 7)")

		changeServer(t, pool)
		state, err := arrive(t, pool, "staging").State(t.Context())
		testkit.Must(t, err)
		if state.LastParked != 2 || len(state.Topics) != 1 {
			t.Errorf("the copy withholds the parked rows up to %d, and the topics %q", state.LastParked, state.Topics)
		}

		found, err := Inspect(t.Context(), db)
		testkit.Must(t, err)
		if found.Work.Events != 1 || found.Failed.SetAside != 1 {
			t.Errorf("the operator sees %+v and %+v", found.Work, found.Failed)
		}

		testkit.Must(t, Decide(t.Context(), db, found, Discard, inbox.Note{}))
		all := testkit.Count(t, pool, "SELECT count(*) FROM sekali_outbox_aside")
		forOperators := testkit.Count(t, pool, "SELECT count(*) FROM sekali_outbox_aside WHERE id = 1 AND parked_for = 0")
		if all != 1 || forOperators != 1 {
			t.Errorf("%d rows are left, and %d need an operator: want 1 and 1", all, forOperators)
		}
	})
}

// takeEvents returns the events that a running process may send. It skips the pauses of a settling.
func takeEvents(t *testing.T, w *Watch) (ids []int64, settled bool) {
	for {
		err := w.Take(t.Context(), func(state State) error {
			ids = nil
			guard := state.Guard(Events)
			return w.db.Read(t.Context(), func(q *sqldb.Tx) {
				q.Each(func(scan func(...any)) {
					var id int64
					scan(&id, guard.Check())
					ids = append(ids, id)
				}, "SELECT id, "+guard.Column()+" FROM sekali_outbox WHERE id > ?", state.LastEvent)
			})
		})
		if !errors.Is(err, ErrSettling) {
			testkit.Must(t, err)
			return ids, settled
		}
		settled = true
		w.settling.nextAt = time.Time{}
	}
}

// changeDatabase makes the record say that it was written in another database.
const changeDatabase = `UPDATE sekali_outbox_relay SET holder = replace(holder, '"database":"', '"database":"1')`

func TestARunningProcessNoticesAnotherRecordBeforeItTakesWork(t *testing.T) {
	onServers(t, func(t *testing.T, pool *sql.DB) {
		running := arrive(t, pool, "staging")
		arrive(t, pool, "another spelling of staging")
		if ids, settled := takeEvents(t, running); len(ids) != 1 || settled {
			t.Fatalf("after another instance's start, it takes %v, and has waited: %t", ids, settled)
		}

		testkit.Exec(t, pool, changeDatabase)
		if ids, settled := takeEvents(t, running); len(ids) != 0 || !settled {
			t.Errorf("on the copy, it takes %v, and has waited: %t", ids, settled)
		}
		testkit.Exec(t, pool, "INSERT INTO sekali_outbox VALUES (2, 'mails')")
		if ids, _ := takeEvents(t, running); !slices.Equal(ids, []int64{2}) {
			t.Errorf("of the copy's own events, it takes %v", ids)
		}
	})
}

func TestARunningProcessRecordsTheServerToWhichItsRecordHasMoved(t *testing.T) {
	onServers(t, func(t *testing.T, pool *sql.DB) {
		running := arrive(t, pool, "old broker")

		// The record and the process remember another server and database.
		changeServer(t, pool)
		testkit.Exec(t, pool, changeDatabase)
		before, err := look(t.Context(), running.db, running.service)
		testkit.Must(t, err)
		before.server = "elsewhere"
		running.views = []view{before}

		isSame := "1 = 1" + newState(running.db, running.views).AndSameServer()
		if running.db.Confirms(t.Context(), isSame) {
			t.Error("a periodic statement would not notice the new server")
		}
		testkit.Must(t, running.Compare(t.Context()))
		if !running.db.Confirms(t.Context(), "1 = 1"+running.state.AndSameServer()) {
			t.Error("each periodic statement would compare again")
		}

		if start(t, pool, "new broker") != 0 {
			t.Error("an upgrade and a later move of the broker look like a copy")
		}
	})
}

func TestARoleGoesWithoutTheFactsThatItMayNotRead(t *testing.T) {
	t.Parallel()
	dsn := testkit.NewPostgresDatabase(t)
	owner := newOutbox(t, "postgres", dsn)
	start(t, owner, "production")

	role := testkit.RoleName(t)
	testkit.Exec(t, owner, "CREATE ROLE "+role+" LOGIN PASSWORD 'secret'", "GRANT ALL ON ALL TABLES IN SCHEMA public TO "+role)
	t.Cleanup(func() { testkit.Exec(t, owner, "DROP OWNED BY "+role, "DROP ROLE "+role) })
	u, err := url.Parse(dsn)
	testkit.Must(t, err)
	u.User = url.UserPassword(role, "secret")
	limited := testkit.Pool(t, "postgres", u.String())

	// These privileges belong to the test's own database.
	for _, function := range []string{"pg_control_system()", "pg_postmaster_start_time()", "inet_server_addr()"} {
		testkit.Exec(t, owner, "REVOKE ALL ON FUNCTION "+function+" FROM PUBLIC")
		if start(t, limited, "production") != 0 || start(t, owner, "production") != 0 {
			t.Errorf("without %s, the database looks like a copy", function)
		}
	}

	testkit.Exec(t, owner, changeDatabase)
	if start(t, limited, "production") != 1 {
		t.Error("the OID alone does not show a copy")
	}
}
