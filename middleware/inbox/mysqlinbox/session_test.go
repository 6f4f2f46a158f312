package mysqlinbox_test

import (
	"context"
	"database/sql"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
)

// TestDSN checks that the connections of such a pool have what a claim needs.
func TestDSN(t *testing.T) {
	t.Parallel()
	direct := testkit.NewMariaDBDatabase(t)
	for level, want := range map[sql.IsolationLevel]string{
		sql.LevelDefault:       "REPEATABLE-READ", // that of the server
		sql.LevelReadCommitted: "READ-COMMITTED", sql.LevelRepeatableRead: "REPEATABLE-READ", sql.LevelSerializable: "SERIALIZABLE",
	} {
		dsn, err := mysqlinbox.DSN(direct, mysqlinbox.Config{Isolation: level, Config: inbox.Config{LockWait: 1500 * time.Millisecond}})
		if err != nil {
			t.Fatal(err)
		}
		var session string
		if err := openDB(t, dsn).QueryRowContext(t.Context(), "SELECT CONCAT_WS(' ', IF(@@autocommit, 'ON', 'OFF'), /*!80000 @@transaction_isolation, */ /*M!100000 @@tx_isolation, */ @@innodb_lock_wait_timeout, @@lock_wait_timeout)").Scan(&session); err != nil || session != "ON "+want+" 2 2" {
			t.Errorf("%s: session %s, %v", level, session, err)
		}
	}
	if _, err := mysqlinbox.DSN(direct, mysqlinbox.Config{Isolation: sql.LevelLinearizable}); inbox.ClassOf(err) != driver.Config {
		t.Errorf("error %v", err)
	}
	if _, err := mysqlinbox.DSN("mysql://user:secret@host/db", mysqlinbox.Config{}); inbox.ClassOf(err) != driver.Config || strings.Contains(err.Error(), "secret") {
		t.Errorf("error %v", err)
	}
}

// TestSessionIsRestored checks that a connection of a pool that others use, too, is after each run as
// it was before.
func TestSessionIsRestored(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for _, v := range []variant{{}, {plain: true}} {
		_, _, dsn := stock(t, v, mysqlinbox.Config{})
		box, db := v.open(t, dsn, mysqlinbox.Config{})
		db.SetMaxOpenConns(1)
		register(t, box)
		session := func() (s string) {
			if err := db.QueryRowContext(t.Context(), "SELECT CONCAT_WS(' ', IF(@@autocommit, 'ON', 'OFF'), /*M! @@in_transaction, */ /*!80000 @@transaction_isolation, */ /*M!100000 @@tx_isolation, */ @@innodb_lock_wait_timeout, @@lock_wait_timeout)").Scan(&s); err != nil {
				t.Error(err)
			}
			return s
		}
		before := session()
		for key, fn := range map[string]func(context.Context) error{
			"commits":      func(ctx context.Context) error { return add(ctx, 1) },
			"fails":        func(ctx context.Context) error { return errors.Join(add(ctx, 1), errors.New("no")) },
			"ends it":      func(ctx context.Context) error { return errors.Join(add(ctx, 1), raw(ctx, "COMMIT")) },
			"locks tables": func(ctx context.Context) error { return raw(ctx, "LOCK TABLES stock WRITE") },
			"ignores":      func(ctx context.Context) error { _ = raw(ctx, "SELEKT"); return nil },
		} {
			_, _ = box.Do(t.Context(), claim(key), fn)
			if after := session(); after != before {
				t.Errorf("after a handler that %s: %q, before %q", key, after, before)
			}
		}
	}
}

// TestReadOnlySession checks that a connection on which a handler left a read-only mode costs no
// message its run.
func TestReadOnlySession(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for _, v := range claimVariants {
		_, _, dsn := stock(t, v, v.config)
		box, pool := v.open(t, dsn, v.config)
		pool.SetMaxOpenConns(1)
		register(t, box)
		for _, key := range []string{"a", "b"} {
			out, err := box.Do(t.Context(), claim(key), func(ctx context.Context) error {
				return errors.Join(add(ctx, 1), raw(ctx, "SET SESSION TRANSACTION READ ONLY"))
			})
			if out != inbox.Processed {
				t.Errorf("%s, %s: %s, %v", v.name, key, out, err)
			}
		}
	}
}

// TestSQLModes checks that no SQL mode changes the meaning of the store's statements.
func TestSQLModes(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	modes := []string{"", "ANSI", "TRADITIONAL", "PAD_CHAR_TO_FULL_LENGTH", "NO_BACKSLASH_ESCAPES,IGNORE_SPACE,HIGH_NOT_PRECEDENCE,NO_UNSIGNED_SUBTRACTION"}
	if testkit.IsMariaDB(t) {
		modes = append(modes, "ORACLE", "EMPTY_STRING_IS_NULL,TIME_ROUND_FRACTIONAL")
	}
	for _, mode := range modes {
		for _, v := range []variant{variants[0], variants[3]} {
			t.Run(mode+"/"+v.name, func(t *testing.T) {
				v.dsn = func(c *mysql.Config) { set(c, "sql_mode", "'"+mode+"'") }
				box, _, _ := stock(t, v, v.config)
				// "a" is x'61', which equals x'6120' for modes and columns that pad.
				for _, run := range []struct {
					key, fingerprint string
					want             inbox.Outcome
				}{
					{"a", "\x01\x00", inbox.Processed},
					{"a", "\x01\x00", inbox.Duplicate},
					{"a", "\x01\x01", inbox.Conflict},
					{"a ", "\x01\x00", inbox.Processed},
					{"A", "\x01\x00", inbox.Processed},
					{`\`, "\x01\x00", inbox.Processed},
				} {
					c := claim(run.key)
					c.Fingerprint = []byte(run.fingerprint)
					if out, err := box.Do(t.Context(), c, func(ctx context.Context) error { return add(ctx, 1) }); out != run.want {
						t.Errorf("%q: %s, want %s: %v", run.key, out, run.want, err)
					}
				}
				if _, err := box.Do(t.Context(), claim("split"), func(ctx context.Context) error { return raw(ctx, "COMMIT") }); !errors.Is(err, inbox.ErrSplit) {
					t.Errorf("split: %v", err)
				}
			})
		}
	}
}

// TestSessionSettings checks that Open refuses session settings with which an inbox cannot work.
func TestSessionSettings(t *testing.T) {
	t.Parallel()
	direct := testkit.NewMariaDBDatabase(t)
	if err := mysqlinbox.Migrate(t.Context(), openDB(t, direct), mysqlinbox.Config{}); err != nil {
		t.Fatal(err)
	}
	readOnly := "transaction_read_only"
	if testkit.IsMariaDB(t) {
		readOnly = "tx_read_only"
	}
	for want, setting := range map[string][2]string{
		"completion_type is CHAIN":    {"completion_type", "1"},
		"session are read-only":       {readOnly, "1"},
		"character_set_client is gbk": {"character_set_client", "gbk"},
	} {
		dsn := changed(t, direct, func(c *mysql.Config) { set(c, setting[:]...) })
		if _, err := mysqlinbox.Open(t.Context(), openDB(t, dsn), mysqlinbox.Config{}); inbox.ClassOf(err) != driver.Config || !strings.Contains(err.Error(), want) {
			t.Errorf("%v: %v", setting, err)
		}
	}
}

// TestTimeZones checks that times and ages are those of the server, in every time zone of session and
// driver.
func TestTimeZones(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	direct := testkit.NewMariaDBDatabase(t)
	if err := mysqlinbox.Migrate(t.Context(), openDB(t, direct), mysqlinbox.Config{}); err != nil {
		t.Fatal(err)
	}
	var horizon time.Time
	for _, zone := range []string{"'+00:00'", "'+13:00'", "'-12:00'"} {
		for _, place := range []string{"UTC", "Asia/Tokyo"} {
			for _, plain := range []bool{false, true} {
				location, err := time.LoadLocation(place)
				if err != nil {
					t.Fatal(err)
				}
				name := zone + " " + place + map[bool]string{true: " plain"}[plain]
				v := variant{plain: plain, dsn: func(c *mysql.Config) {
					c.Loc, c.ParseTime = location, plain
					set(c, "time_zone", zone)
				}}
				box, _ := v.open(t, direct, mysqlinbox.Config{})
				register(t, box)
				if out, err := box.Do(t.Context(), claim(name), none); out != inbox.Processed {
					t.Fatalf("%s: %s, %v", name, out, err)
				}
				records, err := box.Lookup(t.Context(), claim(name))
				if err != nil {
					t.Fatalf("%s: %v", name, err)
				}
				r := records[0]
				if horizon.IsZero() {
					horizon = r.Horizon
				}
				if time.Since(r.ProcessedAt).Abs() > time.Minute || r.Age > time.Minute || time.Since(r.Horizon).Abs() > time.Minute || !r.Horizon.Equal(horizon) {
					t.Errorf("%s: processed %s, age %s, horizon %s", name, r.ProcessedAt, r.Age, r.Horizon)
				}
			}
		}
	}
}
