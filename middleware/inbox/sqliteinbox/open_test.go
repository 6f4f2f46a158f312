package sqliteinbox_test

import (
	"bytes"
	"context"
	"database/sql"
	driversql "database/sql/driver"
	"errors"
	"log/slog"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"modernc.org/sqlite"

	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/internal/sqltest"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
)

const plainTable = `CREATE TABLE processed_messages (consumer_name VARCHAR(100) NOT NULL, message_key VARCHAR(200) NOT NULL,
	processed_at TIMESTAMP NOT NULL DEFAULT CURRENT_TIMESTAMP, PRIMARY KEY (consumer_name, message_key))`

// TestOpenRefusesTables checks that Open refuses every table in which claims would not hold.
func TestOpenRefusesTables(t *testing.T) {
	t.Parallel()
	with := func(old, replacement string) string { return strings.Replace(plainTable, old, replacement, 1) }
	withoutKey := with(", PRIMARY KEY (consumer_name, message_key)", "")
	for name, c := range map[string]struct{ table, want string }{
		"no table":             {"SELECT 1", "sqliteinbox.Migrate"},
		"no key":               {withoutKey, "no unique key on exactly"},
		"key of one column":    {with("(consumer_name, message_key))", "(message_key))"), "another unique key"},
		"one more key":         {plainTable + "; CREATE UNIQUE INDEX i ON processed_messages (processed_at)", "another unique key, i on (processed_at)"},
		"partial key":          {withoutKey + "; CREATE UNIQUE INDEX i ON processed_messages (consumer_name, message_key) WHERE processed_at > 0", "another unique key"},
		"key of expressions":   {withoutKey + "; CREATE UNIQUE INDEX i ON processed_messages (consumer_name, lower(message_key))", "another unique key"},
		"folding collation":    {with("VARCHAR(200)", "TEXT COLLATE NOCASE"), "takes different keys for the same"},
		"trimming collation":   {with("VARCHAR(200)", "TEXT COLLATE RTRIM"), "takes different keys for the same"},
		"number as key":        {with("VARCHAR(200)", "NUMERIC"), "turns keys like 007 into numbers"},
		"no time":              {with("processed_at TIMESTAMP NOT NULL DEFAULT CURRENT_TIMESTAMP, ", ""), "Config.Already"},
		"time without default": {with(" DEFAULT CURRENT_TIMESTAMP", ""), "has no default"},
		"one more column":      {with("processed_at", "tenant INTEGER NOT NULL, processed_at"), "NOT NULL without a default"},
		"view":                 {"CREATE VIEW processed_messages AS SELECT 1 AS consumer_name", "is a view"},
		"trigger":              {plainTable + "; CREATE TRIGGER eat BEFORE INSERT ON processed_messages BEGIN SELECT RAISE(IGNORE); END", "trigger eat"},
		"another registry":     {plainTable + "; ALTER TABLE sekali_consumers RENAME COLUMN service TO other", "sekali_consumers has no column service: add it"},
	} {
		t.Run(name, func(t *testing.T) {
			db := newFile(t)
			if err := sqliteinbox.Migrate(t.Context(), db, sqliteinbox.Config{}); err != nil {
				t.Fatal(err)
			}
			run(t, db, "DROP TABLE processed_messages", c.table)
			_, err := sqliteinbox.Open(t.Context(), db, sqliteinbox.Config{})
			if inbox.ClassOf(err) != driver.Config || !strings.Contains(err.Error(), c.want) {
				t.Errorf("error %v, want one with %q", err, c.want)
			}
			if n := strings.Count(err.Error(), "open sqliteinbox:"); n != 1 {
				t.Errorf("%v names its operation %d times", err, n)
			}
		})
	}
}

// TestOpenRefusesSettings checks that Open refuses settings with which a power failure can undo a
// commit, unless the Config allows it, and a busy_timeout of 0. It looks at a new connection.
func TestOpenRefusesSettings(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		pragmas []string
		want    string // "" if Open accepts them
		allowed bool   // with AllowLossOnPowerFailure
	}{
		{[]string{"busy_timeout(1000)", "journal_mode(WAL)", "synchronous(FULL)"}, "", true},
		{[]string{"busy_timeout(1000)", "journal_mode(WAL)", "synchronous(NORMAL)"}, "with journal_mode WAL", true},
		{[]string{"busy_timeout(1000)", "journal_mode(TRUNCATE)", "synchronous(FULL)"}, "", true},
		{[]string{"busy_timeout(1000)", "journal_mode(DELETE)", "synchronous(FULL)"}, "with journal_mode DELETE", true},
		{[]string{"busy_timeout(1000)", "journal_mode(DELETE)", "synchronous(EXTRA)"}, "", true},
		{[]string{"busy_timeout(1000)", "journal_mode(MEMORY)", "synchronous(EXTRA)"}, "with journal_mode MEMORY", true},
		{[]string{"busy_timeout(1000)", "journal_mode(OFF)", "synchronous(FULL)"}, "with journal_mode OFF", true},
		{[]string{"journal_mode(WAL)", "synchronous(FULL)"}, "busy_timeout is 0", false},
		{[]string{"busy_timeout(1000)", "journal_mode(WAL)", "synchronous(FULL)", "query_only(1)"}, "query_only is on", false},
	} {
		file := filepath.Join(t.TempDir(), "a.db")
		first := open(t, sqliteinbox.DSN(file))
		if err := errors.Join(sqliteinbox.Migrate(t.Context(), first, sqliteinbox.Config{}), first.Close()); err != nil {
			t.Fatal(err)
		}
		db := open(t, "file:"+file+"?_pragma="+strings.Join(c.pragmas, "&_pragma="))
		run(t, db, "PRAGMA busy_timeout = 1000", "PRAGMA synchronous = EXTRA") // of one connection, which is then idle
		_, err := sqliteinbox.Open(t.Context(), db, sqliteinbox.Config{})
		if (err == nil) != (c.want == "") || err != nil && (inbox.ClassOf(err) != driver.Config || !strings.Contains(err.Error(), c.want)) {
			t.Errorf("%v: %v, want %q", c.pragmas, err, c.want)
		}
		if _, err := sqliteinbox.Open(t.Context(), db, sqliteinbox.Config{AllowLossOnPowerFailure: true}); (err == nil) != c.allowed {
			t.Errorf("%v, allowed: %v", c.pragmas, err)
		}
	}
}

// runEnded is what the SQL function await_end_of_run waits for.
var runEnded <-chan struct{}

func init() {
	awaitEnd := func(*sqlite.FunctionContext, []driversql.Value) (driversql.Value, error) {
		<-runEnded
		return true, nil
	}
	sqlite.MustRegisterScalarFunction("await_end_of_run", 0, awaitEnd)
}

// sendEndlessOnFakeClock sends a statement that only an interrupt ends. The clock of synctest stands still while a
// statement computes, so this one first waits for the run's Deadline. Only one test at a time can use it.
func sendEndlessOnFakeClock(ctx context.Context) error {
	runEnded = ctx.Done()
	return sqltest.Sends(endless + " WHERE await_end_of_run()")(ctx)
}

// TestMemory checks a database in memory. It belongs to one connection, so the inbox must not close
// that, whatever a handler does. On the fake clock, the short Deadline can only end while a handler waits.
func TestMemory(t *testing.T) {
	t.Parallel()
	synctest.Test(t, testMemory)
}

func testMemory(t *testing.T) {
	c := sqliteinbox.Config{AllowLossOnPowerFailure: true}
	pool := open(t, "file::memory:?_pragma=busy_timeout(1000)")
	if err := sqliteinbox.Migrate(t.Context(), pool, c); err != nil {
		t.Fatal(err)
	}
	if _, err := sqliteinbox.Open(t.Context(), pool, c); inbox.ClassOf(err) != driver.Config || !strings.Contains(err.Error(), "SetMaxOpenConns(1)") {
		t.Errorf("a pool on a database in memory: %v", err)
	}

	db := open(t, "file::memory:?_pragma=busy_timeout(1000)")
	db.SetMaxOpenConns(1)
	box := boxOn(t, db, c)
	c.Deadline, c.LockWait = 500*time.Millisecond, 100*time.Millisecond
	short := boxOn(t, db, c)
	run(t, db, "CREATE TABLE effects (n INTEGER PRIMARY KEY)")
	for name, fn := range map[string]func(ctx context.Context) error{
		"fails":          func(context.Context) error { return errors.New("no") },
		"takes too long": func(ctx context.Context) error { <-ctx.Done(); return ctx.Err() },
		"is interrupted": sendEndlessOnFakeClock,
		"undoes it":      sqltest.Sends("INSERT INTO effects VALUES (1)", "INSERT OR ROLLBACK INTO effects VALUES (1)"),
		"ends it":        func(ctx context.Context) error { tx, err := inbox.SQLTx(ctx); return errors.Join(err, tx.Rollback()) },
	} {
		if out, err := short.Do(t.Context(), claim(name), fn); out != inbox.Failed {
			t.Errorf("a handler that %s: %s, %v", name, out, err)
		}
		if out, err := box.Do(t.Context(), claim(name), none); out != inbox.Processed {
			t.Fatalf("after a handler that %s: %s, %v", name, out, err)
		}
	}
}

// TestPlainTableIsAdopted checks that an existing table of three columns, with times as text, works as
// it is, and that the log says what it cannot do.
func TestPlainTableIsAdopted(t *testing.T) {
	t.Parallel()
	db := newFile(t)
	run(t, db, plainTable, `INSERT INTO processed_messages (consumer_name, message_key) VALUES ('c', 'old')`)
	var log bytes.Buffer
	box := boxOn(t, db, sqliteinbox.Config{Config: inbox.Config{Logger: slog.New(slog.NewTextHandler(&log, nil))}})
	if !strings.Contains(log.String(), "no column fingerprint") {
		t.Errorf("log %q", log.String())
	}
	for _, c := range []struct {
		key  string
		want inbox.Outcome
	}{{"old", inbox.Duplicate}, {"k", inbox.Processed}, {"k", inbox.Duplicate}} {
		if out, err := box.Do(t.Context(), inbox.Claim{Consumer: "c", Key: c.key, Fingerprint: inbox.Fingerprint(nil)}, none); out != c.want {
			t.Errorf("%s: %s, %v", c.key, out, err)
		}
	}
	records, err := box.Lookup(t.Context(), claim("old"))
	if err != nil || time.Since(records[0].ProcessedAt).Abs() > time.Hour {
		t.Errorf("%+v, %v", records, err)
	}

	// Key and time identify a claim, also if the time is a text without fractions of a second.
	run(t, db, "ALTER TABLE processed_messages ADD COLUMN fingerprint BLOB")
	box = boxOn(t, db, sqliteinbox.Config{})
	for _, want := range []inbox.Outcome{inbox.Failed, inbox.Conflict} {
		out, err := box.Do(t.Context(), claim("ends"), func(ctx context.Context) error {
			tx, err := inbox.SQLTx(ctx)
			if err != nil {
				return err
			}
			return tx.Commit()
		})
		if out != want || !errors.Is(err, inbox.ErrSplit) {
			t.Errorf("%s, want %s: %v", out, want, err)
		}
	}
}

// TestSchemaIsComplete checks that Schema creates tables that Open accepts without a warning.
func TestSchemaIsComplete(t *testing.T) {
	t.Parallel()
	db := open(t, sqliteinbox.DSN(filepath.Join(t.TempDir(), "with space?#%.db")))
	run(t, db, sqliteinbox.Schema())
	var log bytes.Buffer
	if _, err := sqliteinbox.Open(t.Context(), db, sqliteinbox.Config{Config: inbox.Config{Logger: slog.New(slog.NewTextHandler(&log, nil))}}); err != nil {
		t.Fatal(err)
	}
	if log.Len() > 0 {
		t.Errorf("log %q", log.String())
	}
}

// TestMigrate checks migrations at once, and a table with another name beside the first.
func TestMigrate(t *testing.T) {
	t.Parallel()
	db := newFile(t)
	done := make(chan error)
	const processes = 4
	for range processes {
		go func() { done <- sqliteinbox.Migrate(t.Context(), db, sqliteinbox.Config{}) }()
	}
	for range processes {
		if err := <-done; err != nil {
			t.Error(err)
		}
	}
	other := sqliteinbox.Config{Table: `claims of "stock"`}
	if err := sqliteinbox.Migrate(t.Context(), db, other); err != nil {
		t.Fatal(err)
	}
	if _, err := sqliteinbox.Open(t.Context(), db, other); err != nil {
		t.Error(err)
	}
	if _, err := sqliteinbox.Open(t.Context(), db, sqliteinbox.Config{Table: "aux.claims"}); inbox.ClassOf(err) != driver.Config {
		t.Errorf("attached database: %v", err)
	}
}

// TestInstrumentedDriver checks a driver that adds tracing to modernc.org/sqlite. Open refuses it if
// it hides the connection below.
func TestInstrumentedDriver(t *testing.T) {
	t.Parallel()
	for _, shows := range []bool{false, true} {
		dsn := sqliteinbox.DSN(filepath.Join(t.TempDir(), "a.db"))
		db := closing(t, sql.OpenDB(instrumented{dsn, shows}))
		if err := sqliteinbox.Migrate(t.Context(), db, sqliteinbox.Config{}); err != nil {
			t.Fatal(err)
		}
		_, err := sqliteinbox.Open(t.Context(), db, sqliteinbox.Config{})
		if (err == nil) != shows || !shows && (inbox.ClassOf(err) != driver.Config || !strings.Contains(err.Error(), "have the method Raw")) {
			t.Errorf("shows the connection: %t, error %v", shows, err)
		}
	}
}

// instrumented is a driver around modernc.org/sqlite. shows: its connections have the method Raw.
type instrumented struct {
	dsn   string
	shows bool
}

func (i instrumented) Connect(context.Context) (driversql.Conn, error) {
	db, err := sql.Open("sqlite", i.dsn)
	if err != nil {
		return nil, err
	}
	c, err := db.Driver().Open(i.dsn) // the driver with the functions that tests registered
	if err := errors.Join(err, db.Close()); err != nil {
		return nil, err
	}
	opaque := opaqueConn{c.(fullConn)}
	if i.shows {
		return shownConn{opaque}, nil
	}
	return opaque, nil
}

func (instrumented) Driver() driversql.Driver { return nil }

type fullConn interface {
	driversql.Conn
	driversql.ConnBeginTx
	driversql.ExecerContext
	driversql.QueryerContext
	driversql.ConnPrepareContext
}

type opaqueConn struct{ fullConn }

type shownConn struct{ opaqueConn }

func (c shownConn) Raw() driversql.Conn { return c.fullConn }
