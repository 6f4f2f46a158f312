package mysqlinbox_test

import (
	"bytes"
	"context"
	"database/sql"
	"errors"
	"log/slog"
	"strings"
	"testing"

	"github.com/go-sql-driver/mysql"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
)

const plainTable = `CREATE TABLE processed_messages (consumer_name VARBINARY(100) NOT NULL, message_key VARBINARY(200) NOT NULL,
	processed_at TIMESTAMP(6) NOT NULL DEFAULT CURRENT_TIMESTAMP(6), PRIMARY KEY (consumer_name, message_key)) ENGINE = InnoDB`

// TestOpenRefuses checks that Open refuses every table in which claims would not hold, and that the
// statement in the error fixes it.
func TestOpenRefuses(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	const (
		full = "CREATE TABLE processed_messages (consumer_name VARBINARY(100) NOT NULL, message_key VARBINARY(200) NOT NULL, processed_at DATETIME(6) NOT NULL, fingerprint VARBINARY(255), content_print VARBINARY(255), " +
			"sekali_lane VARBINARY(200), sekali_type VARBINARY(200)"
		key  = ", PRIMARY KEY (consumer_name, message_key))"
		text = "message_key VARCHAR(200) CHARACTER SET utf8mb4 COLLATE "
	)
	with := func(old, replacement string) string { return strings.Replace(full, old, replacement, 1) + key }
	for name, c := range map[string]struct {
		table string
		want  string // part of the sentence
		fixed bool   // the sentence ends with the statement that fixes it
	}{
		"no table":            {"SELECT 1", "mysqlinbox.Migrate", false},
		"no key":              {full + ")", "no unique key on exactly", true},
		"key of one column":   {full + ", PRIMARY KEY (message_key))", "another unique key", false},
		"key with the time":   {full + ", PRIMARY KEY (consumer_name, message_key, processed_at))", "another unique key", false},
		"key of a prefix":     {full + ", UNIQUE KEY k (consumer_name, message_key(20)))", "beginning of a column", true},
		"one more key":        {full + ", PRIMARY KEY (consumer_name, message_key), UNIQUE KEY f (fingerprint))", "another unique key, f on (fingerprint)", false},
		"MyISAM":              {full + key + " ENGINE = MyISAM", "has the engine MyISAM", true},
		"folds case":          {with("message_key VARBINARY(200)", text+"utf8mb4_general_ci"), "varchar utf8mb4_general_ci, which does not compare byte by byte", true},
		"ignores blanks":      {with("message_key VARBINARY(200)", text+"utf8mb4_bin"), "does not compare byte by byte", true},
		"latin1":              {with("message_key VARBINARY(200)", "message_key VARCHAR(200) CHARACTER SET latin1 COLLATE latin1_nopad_bin"), "does not compare byte by byte", true},
		"padded":              {with("message_key VARBINARY(200)", "message_key BINARY(200)"), "does not compare byte by byte", true},
		"short key":           {with("VARBINARY(200)", "VARBINARY(64)"), "too short: it holds 64 of 200 bytes", true},
		"short name":          {with("VARBINARY(100)", "VARBINARY(64)"), "too short: it holds 64 of 100 bytes", true},
		"no time":             {"CREATE TABLE processed_messages (consumer_name VARBINARY(100) NOT NULL, message_key VARBINARY(200) NOT NULL" + key, "Config.Already", false},
		"time as number":      {with("processed_at DATETIME(6)", "processed_at BIGINT"), "bigint, which is no time", true},
		"one more column":     {with("fingerprint", "tenant INT NOT NULL, fingerprint"), "tenant, which is NOT NULL without a default", false},
		"fingerprint as text": {with("fingerprint VARBINARY(255)", "fingerprint VARCHAR(255)"), "cannot hold all fingerprints", true},
		"short fingerprint":   {with("fingerprint VARBINARY(255)", "fingerprint VARBINARY(8)"), "cannot hold all fingerprints in 8 bytes", true},
		"view":                {"CREATE VIEW processed_messages AS SELECT 1 AS consumer_name", "is a view", false},
		"history":             {full + key + " WITH SYSTEM VERSIONING", "is a system versioned", false},
		"by time":             {full + ", PRIMARY KEY (consumer_name, message_key, processed_at)) PARTITION BY RANGE COLUMNS (processed_at) (PARTITION p VALUES LESS THAN MAXVALUE)", "no unique key on exactly", false},
		"foreign key":         {full + ", id INT, CONSTRAINT toother FOREIGN KEY (id) REFERENCES other (id)" + key, "foreign key toother", true},
		"trigger":             {full + key, "has the trigger eat", true},
	} {
		t.Run(name, func(t *testing.T) {
			if strings.Contains(c.table, "latin1_nopad_bin") || strings.Contains(c.table, "SYSTEM VERSIONING") {
				needMariaDB(t)
			}
			db := openDB(t, testkit.NewMariaDBDatabase(t))
			if err := mysqlinbox.Migrate(t.Context(), db, mysqlinbox.Config{}); err != nil {
				t.Fatal(err)
			}
			exec(t, db, "DROP TABLE processed_messages", "CREATE TABLE other (id INT NOT NULL PRIMARY KEY) ENGINE = InnoDB", c.table)
			if name == "trigger" {
				exec(t, db, "CREATE TRIGGER eat BEFORE INSERT ON processed_messages FOR EACH ROW SET NEW.message_key = 'x'")
			}
			_, err := mysqlinbox.Open(t.Context(), db, mysqlinbox.Config{})
			if inbox.ClassOf(err) != driver.Config || !strings.Contains(err.Error(), c.want) {
				t.Fatalf("error %v, want one with %q", err, c.want)
			}
			if n := strings.Count(err.Error(), "open mysqlinbox:"); n != 1 {
				t.Errorf("%v names its operation %d times", err, n)
			}
			if !c.fixed {
				return
			}
			fix := err.Error()[strings.LastIndex(err.Error(), ": ")+2:]
			exec(t, db, fix)
			if _, err := mysqlinbox.Open(t.Context(), db, mysqlinbox.Config{}); err != nil {
				t.Errorf("after %s: %v", fix, err)
			}
		})
	}
}

// TestPlainTableIsAdopted checks that an existing table of three columns works as it is, and that the
// log says what it cannot do.
func TestPlainTableIsAdopted(t *testing.T) {
	t.Parallel()
	collation := "utf8mb4_nopad_bin"
	if !testkit.IsMariaDB(t) {
		collation = "utf8mb4_0900_bin"
	}
	for name, c := range map[string]struct{ table, log string }{
		"timestamp": {plainTable, "no column fingerprint"},
		"varchar": {`CREATE TABLE processed_messages (consumer_name VARCHAR(100) NOT NULL, message_key VARCHAR(255) NOT NULL, processed_at TIMESTAMP NOT NULL DEFAULT CURRENT_TIMESTAMP ON UPDATE CURRENT_TIMESTAMP,
			PRIMARY KEY (message_key, consumer_name)) ENGINE = InnoDB CHARACTER SET utf8mb4 COLLATE ` + collation, "no column fingerprint"},
		"datetime":    {strings.Replace(plainTable, "TIMESTAMP(6)", "DATETIME(6)", 1), "their ages can be wrong by hours"},
		"partitioned": {plainTable + " PARTITION BY KEY (message_key) PARTITIONS 2", "no column fingerprint"},
	} {
		for _, v := range []variant{variants[0], variants[3]} {
			t.Run(name+"/"+v.name, func(t *testing.T) {
				dsn := testkit.NewMariaDBDatabase(t)
				db := openDB(t, dsn)
				exec(t, db, c.table, "INSERT INTO processed_messages (consumer_name, message_key) VALUES ('stock', 'old')")
				if err := mysqlinbox.Migrate(t.Context(), db, mysqlinbox.Config{}); err != nil {
					t.Fatal(err)
				}
				var log bytes.Buffer
				config := v.config
				config.Logger = slog.New(slog.NewTextHandler(&log, nil))
				box, _ := v.open(t, dsn, config)
				if !strings.Contains(log.String(), c.log) {
					t.Errorf("log %q", log.String())
				}
				register(t, box)
				claim := inbox.Claim{Consumer: "stock", Key: "é😀", Fingerprint: inbox.Fingerprint([]byte("a"))}
				for i, want := range []inbox.Outcome{inbox.Processed, inbox.Duplicate} {
					if out, err := box.Do(t.Context(), claim, none); out != want {
						t.Errorf("do %d: %s, %v", i, out, err)
					}
				}
				if out, err := box.Do(t.Context(), inbox.Claim{Consumer: "stock", Key: "old"}, never(t)); out != inbox.Duplicate {
					t.Errorf("an old row: %s, %v", out, err)
				}
				records, err := box.Lookup(t.Context(), claim)
				if err != nil || !records[0].Found || records[0].Age > patience {
					t.Errorf("look up: %+v, %v", records, err)
				}
				out, err := box.Do(t.Context(), inbox.Claim{Consumer: "stock", Key: "ends"}, func(ctx context.Context) error { return raw(ctx, "COMMIT") })
				if out != inbox.Failed || !errors.Is(err, inbox.ErrSplit) || !strings.Contains(err.Error(), "has no column fingerprint") {
					t.Errorf("split: %s, %v", out, err)
				}
			})
		}
	}
}

// TestPrivileges checks that a missing privilege is named with the statement that gives it, and that a
// user needs no more than these.
func TestPrivileges(t *testing.T) {
	t.Parallel()
	direct := testkit.NewMariaDBDatabase(t)
	admin := openDB(t, direct)
	if err := mysqlinbox.Migrate(t.Context(), admin, mysqlinbox.Config{}); err != nil {
		t.Fatal(err)
	}
	dsn, user := plainUser(t, admin, direct)
	for _, table := range []string{"consumers", "processes", "history", "instances", "crashes"} {
		exec(t, admin, "GRANT SELECT, INSERT, UPDATE, DELETE ON sekali_"+table+" TO "+user)
	}
	exec(t, admin, "GRANT SELECT, INSERT ON sekali_actions TO "+user)
	for _, step := range [][2]string{
		{"SELECT", "GRANT INSERT, UPDATE, DELETE ON"},
		{"INSERT, UPDATE (consumer_name)", "GRANT UPDATE, DELETE ON"},
		{"UPDATE", "GRANT DELETE ON"},
	} {
		exec(t, admin, "GRANT "+step[0]+" ON processed_messages TO "+user)
		_, err := mysqlinbox.Open(t.Context(), openDB(t, dsn), mysqlinbox.Config{})
		if inbox.ClassOf(err) != driver.Config || !strings.Contains(err.Error(), step[1]) {
			t.Errorf("with %s: %v", step[0], err)
		}
	}
	exec(t, admin, "GRANT DELETE ON processed_messages TO "+user)
	box, err := mysqlinbox.Open(t.Context(), openDB(t, dsn), mysqlinbox.Config{})
	if err != nil {
		t.Fatal(err)
	}
	register(t, box)
	if out, err := box.Do(t.Context(), claim("k"), none); out != inbox.Processed {
		t.Errorf("%s, %v", out, err)
	}
	if out, err := box.Do(t.Context(), claim("ends"), func(ctx context.Context) error { return raw(ctx, "COMMIT") }); !errors.Is(err, inbox.ErrSplit) {
		t.Errorf("%s, %v", out, err)
	}
}

// plainUser creates a user without privileges, and returns its data source name.
func plainUser(t *testing.T, admin *sql.DB, direct string) (dsn, user string) {
	t.Helper()
	dsn = changed(t, direct, func(c *mysql.Config) {
		c.User, c.Passwd = testkit.Name(t), "secret"
		user = "'" + c.User + "'@'%'"
		exec(t, admin, "CREATE USER "+user+" IDENTIFIED BY 'secret'", "GRANT USAGE, CREATE TEMPORARY TABLES ON "+c.DBName+".* TO "+user)
	})
	t.Cleanup(func() { exec(t, openDB(t, direct), "DROP USER "+user) })
	return dsn, user
}

// TestTableNames checks names that need quotes, another database, and several tables in one database.
func TestTableNames(t *testing.T) {
	t.Parallel()
	direct := testkit.NewMariaDBDatabase(t)
	db := openDB(t, direct)
	odd := testkit.Name(t) + " odd"
	exec(t, db, "CREATE DATABASE `"+odd+"`")
	t.Cleanup(func() { exec(t, openDB(t, direct), "DROP DATABASE `"+odd+"`") })
	for _, table := range []string{"", "Claims of Stock", odd + ".say `hi` it's", "user", "stöck"} {
		c := mysqlinbox.Config{Table: table}
		for range 2 {
			if err := mysqlinbox.Migrate(t.Context(), db, c); err != nil {
				t.Fatalf("%q: %v", table, err)
			}
		}
		box, err := mysqlinbox.Open(t.Context(), db, c)
		if err != nil {
			t.Fatalf("%q: %v", table, err)
		}
		register(t, box)
		if out, err := box.Do(t.Context(), claim("k"), none); out != inbox.Processed {
			t.Errorf("%q: %s, %v", table, out, err)
		}
	}
	for _, table := range []string{"a.b.c", ".a", "a.", "a\x00"} {
		if _, err := mysqlinbox.Open(t.Context(), db, mysqlinbox.Config{Table: table}); inbox.ClassOf(err) != driver.Config {
			t.Errorf("%q: %v", table, err)
		}
	}
}

// TestSchemaIsComplete checks that Schema creates tables that Open accepts without a warning.
func TestSchemaIsComplete(t *testing.T) {
	t.Parallel()
	db := openDB(t, changed(t, testkit.NewMariaDBDatabase(t), func(c *mysql.Config) { c.MultiStatements = true }))
	db.SetMaxIdleConns(10)
	exec(t, db, mysqlinbox.Schema())
	var log bytes.Buffer
	if _, err := mysqlinbox.Open(t.Context(), db, mysqlinbox.Config{Config: inbox.Config{Logger: slog.New(slog.NewTextHandler(&log, nil))}}); err != nil {
		t.Fatal(err)
	}
	if log.Len() > 0 {
		t.Errorf("log %q", log.String())
	}
}

// TestMigrateAtOnce checks processes that migrate at once, on pools with and without autocommit.
func TestMigrateAtOnce(t *testing.T) {
	t.Parallel()
	direct := testkit.NewMariaDBDatabase(t)
	own := variant{own: true}.source(t, direct, mysqlinbox.Config{})
	errs := make(chan error)
	const processes = 8
	for i := range processes {
		db := openDB(t, []string{direct, own}[i%2])
		go func() { errs <- mysqlinbox.Migrate(t.Context(), db, mysqlinbox.Config{}) }()
	}
	for range processes {
		if err := <-errs; err != nil {
			t.Error(err)
		}
	}
	if _, err := mysqlinbox.Open(t.Context(), openDB(t, direct), mysqlinbox.Config{}); err != nil {
		t.Error(err)
	}
}

// TestOpenWithoutADatabase checks that the error says what is wrong, and does not show the password.
func TestOpenWithoutADatabase(t *testing.T) {
	t.Parallel()
	addr := testkit.ClosedAddress(t)
	server := testkit.MariaDB(t)
	for what, c := range map[string]struct {
		dsn   string
		class driver.Class
		want  string
	}{
		"no server":        {"user:secret@tcp(" + addr + ")/db", driver.Down, "start it"},
		"no such database": {changed(t, server, func(c *mysql.Config) { c.DBName = "no_such_database" }), driver.Config, "correct user"},
		"no database":      {changed(t, server, func(c *mysql.Config) { c.DBName = "" }), driver.Config, "has no database"},
		"wrong password":   {changed(t, server, func(c *mysql.Config) { c.Passwd = "secret" }), driver.Config, "correct user"},
	} {
		_, err := mysqlinbox.Open(t.Context(), openDB(t, c.dsn), mysqlinbox.Config{})
		if inbox.ClassOf(err) != c.class || !strings.Contains(err.Error(), c.want) || strings.Contains(err.Error(), "secret") {
			t.Errorf("%s: class %s, %v", what, inbox.ClassOf(err), err)
		}
	}
}
