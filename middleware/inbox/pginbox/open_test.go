package pginbox_test

import (
	"bytes"
	"context"
	"database/sql"
	"errors"
	"log/slog"
	"net/url"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
)

const plainTable = `CREATE TABLE processed_messages (consumer_name VARCHAR(100) NOT NULL, message_key VARCHAR(200) NOT NULL,
	processed_at TIMESTAMPTZ NOT NULL DEFAULT now(), PRIMARY KEY (consumer_name, message_key))`

// TestOpenRefuses checks that Open refuses every table in which claims would not hold, and that the
// statement in the error fixes it.
func TestOpenRefuses(t *testing.T) {
	t.Parallel()
	const full = `CREATE TABLE processed_messages (consumer_name VARCHAR(100) NOT NULL, message_key VARCHAR(200) NOT NULL,
		processed_at TIMESTAMPTZ NOT NULL DEFAULT now(), fingerprint BYTEA, content_print BYTEA,
		sekali_lane BYTEA, sekali_type BYTEA`
	shared := testkit.NewPostgresDatabase(t)
	admin := open(t, "postgres", shared)
	var icu bool // some builds of the server are without it
	if err := admin.QueryRowContext(t.Context(), "SELECT count(*) > 1 FROM pg_collation WHERE collprovider = 'i'").Scan(&icu); err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		table string
		want  string // part of the sentence
		fix   string // "" if the table has to be created again
	}{
		"no table":          {"SELECT 1", "pginbox.Migrate", ""},
		"no key":            {full + ")", "no unique key on exactly", "ALTER TABLE processed_messages ADD PRIMARY KEY (consumer_name, message_key)"},
		"key of one column": {full + ", PRIMARY KEY (message_key))", "another unique key", ""},
		"key with the time": {full + ", PRIMARY KEY (consumer_name, message_key, processed_at))", "no unique key on exactly", ""},
		"partial key":       {full + "); CREATE UNIQUE INDEX ON processed_messages (consumer_name, message_key) WHERE fingerprint IS NULL", "another unique key", ""},
		"key of expressions": {
			full + "); CREATE UNIQUE INDEX ON processed_messages (consumer_name, lower(message_key))",
			"another unique key", "",
		},
		"deferrable key":       {full + ", PRIMARY KEY (consumer_name, message_key) DEFERRABLE)", "deferrable", ""},
		"one more key":         {full + ", PRIMARY KEY (consumer_name, message_key), UNIQUE (fingerprint))", "another unique key", "ALTER TABLE processed_messages DROP CONSTRAINT processed_messages_fingerprint_key"},
		"partitioned by time":  {full + ", PRIMARY KEY (consumer_name, message_key, processed_at)) PARTITION BY RANGE (processed_at)", "no unique key on exactly", ""},
		"folding collation":    {`CREATE COLLATION fold (provider = icu, locale = 'und-u-ks-level2', deterministic = false); ` + strings.Replace(full, "message_key VARCHAR(200)", "message_key VARCHAR(200) COLLATE fold", 1) + ", PRIMARY KEY (consumer_name, message_key))", "nondeterministic", `ALTER TABLE "processed_messages" ALTER COLUMN message_key TYPE varchar(200) COLLATE "C"`},
		"short key":            {strings.Replace(full, "VARCHAR(200)", "VARCHAR(64)", 1) + ", PRIMARY KEY (consumer_name, message_key))", "holds 64 characters", `ALTER TABLE "processed_messages" ALTER COLUMN message_key TYPE varchar(200)`},
		"padded key":           {strings.Replace(full, "VARCHAR(200)", "CHAR(200)", 1) + ", PRIMARY KEY (consumer_name, message_key))", "byte by byte", ""},
		"number as key":        {strings.Replace(full, "VARCHAR(200)", "BIGINT", 1) + ", PRIMARY KEY (consumer_name, message_key))", "byte by byte", ""},
		"time without zone":    {strings.Replace(full, "TIMESTAMPTZ", "TIMESTAMP", 1) + ", PRIMARY KEY (consumer_name, message_key))", "another moment in every time zone", `ALTER TABLE "processed_messages" ALTER COLUMN processed_at TYPE timestamptz USING processed_at AT TIME ZONE 'UTC'`},
		"time without default": {strings.Replace(full, "DEFAULT now()", "", 1) + ", PRIMARY KEY (consumer_name, message_key))", "no default", `ALTER TABLE "processed_messages" ALTER COLUMN processed_at SET DEFAULT CURRENT_TIMESTAMP`},
		"no time":              {`CREATE TABLE processed_messages (consumer_name TEXT, message_key TEXT, PRIMARY KEY (consumer_name, message_key))`, "Config.Already", ""},
		"one more column":      {full + ", tenant INT NOT NULL, PRIMARY KEY (consumer_name, message_key))", "NOT NULL without a default", `ALTER TABLE processed_messages ALTER tenant SET DEFAULT 0`},
		"fingerprint as text":  {strings.Replace(full, "BYTEA", "TEXT", 1) + ", PRIMARY KEY (consumer_name, message_key))", "fingerprint text, which does not hold bytes", `ALTER TABLE "processed_messages" ALTER COLUMN fingerprint TYPE bytea USING NULL`},
		"unlogged":             {strings.Replace(full, "CREATE", "CREATE UNLOGGED", 1) + ", PRIMARY KEY (consumer_name, message_key))", "unlogged", `ALTER TABLE "processed_messages" SET LOGGED`},
		"view":                 {"CREATE VIEW processed_messages AS SELECT 1 AS consumer_name", "is a view", ""},
		"trigger":              {full + `, PRIMARY KEY (consumer_name, message_key)); CREATE FUNCTION eat() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END'; CREATE TRIGGER eat BEFORE INSERT ON processed_messages FOR EACH ROW EXECUTE FUNCTION eat()`, "trigger eat", `DROP TRIGGER "eat" ON "processed_messages"`},
		"rule":                 {full + `, PRIMARY KEY (consumer_name, message_key)); CREATE RULE eat AS ON INSERT TO processed_messages DO INSTEAD NOTHING`, "rule eat", `DROP RULE "eat" ON "processed_messages"`},
		"row security":         {full + `, PRIMARY KEY (consumer_name, message_key)); ALTER TABLE processed_messages ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY`, "row security", `ALTER TABLE "processed_messages" DISABLE ROW LEVEL SECURITY`},
		"child table":          {full + `, PRIMARY KEY (consumer_name, message_key)); CREATE TABLE child () INHERITS (processed_messages)`, "child table child", `ALTER TABLE child NO INHERIT processed_messages`},
	} {
		t.Run(name, func(t *testing.T) {
			if strings.Contains(c.table, "provider = icu") && !icu {
				t.Skip("needs a server with ICU")
			}
			// A schema each: a database each takes its time.
			schema := testkit.Name(t)
			exec(t, admin, `CREATE SCHEMA `+schema)
			dsn := withOption(shared, "-csearch_path="+schema)
			db := open(t, "postgres", dsn)
			createOthers(t, db)
			exec(t, db, c.table)
			if name == "row security" {
				db = open(t, "postgres", plainUser(t, db, dsn))
			}
			_, err := pginbox.Open(t.Context(), db, pginbox.Config{})
			if inbox.ClassOf(err) != driver.Config || !strings.Contains(err.Error(), c.want) {
				t.Fatalf("error %v, want one with %q", err, c.want)
			}
			if n := strings.Count(err.Error(), "open pginbox:"); n != 1 {
				t.Errorf("%v names its operation %d times", err, n)
			}
			if c.fix == "" {
				return
			}
			exec(t, open(t, "postgres", dsn), c.fix)
			if _, err := pginbox.Open(t.Context(), db, pginbox.Config{}); err != nil {
				t.Errorf("after %s: %v", c.fix, err)
			}
		})
	}
}

// createOthers creates all tables of the inbox but that of claims.
func createOthers(t *testing.T, db *sql.DB) {
	t.Helper()
	exec(t, db, pginbox.Schema(), "DROP TABLE processed_messages")
}

// plainUser gives the store's tables to a role that is not a superuser, and returns a URL that uses it.
func plainUser(t *testing.T, db *sql.DB, dsn string) string {
	t.Helper()
	role := testkit.Name(t)
	exec(t, db, `CREATE ROLE `+role+` LOGIN`, `GRANT `+role+` TO CURRENT_USER`, `GRANT USAGE ON SCHEMA `+currentSchema(t, db)+` TO `+role)
	for _, table := range []string{
		"processed_messages", "sekali_consumers", "sekali_actions", "sekali_processes",
		"sekali_history", "sekali_instances", "sekali_crashes",
	} {
		exec(t, db, `ALTER TABLE `+table+` OWNER TO `+role)
	}
	t.Cleanup(func() {
		db := open(t, "postgres", dsn)
		exec(t, db, `REASSIGN OWNED BY `+role+` TO CURRENT_USER`, `DROP OWNED BY `+role, `DROP ROLE `+role)
	})
	return withOption(dsn, "-crole="+role)
}

func currentSchema(t *testing.T, db *sql.DB) (schema string) {
	t.Helper()
	if err := db.QueryRowContext(t.Context(), `SELECT quote_ident(current_schema)`).Scan(&schema); err != nil {
		t.Fatal(err)
	}
	return schema
}

// withOption adds a command-line option of the session to a URL.
func withOption(raw, option string) string {
	u, err := url.Parse(raw)
	if err != nil {
		panic("parse the server's URL")
	}
	q := u.Query()
	q.Set("options", strings.TrimSpace(q.Get("options")+" "+option))
	u.RawQuery = q.Encode()
	return strings.ReplaceAll(u.String(), "+", "%20")
}

// TestOpenNamesMissingPrivileges checks that the error names the statement that gives the privilege.
func TestOpenNamesMissingPrivileges(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	dsn := testkit.NewPostgresDatabase(t)
	admin := open(t, "postgres", dsn)
	exec(t, admin, pginbox.Schema())
	db := open(t, "postgres", plainUser(t, admin, dsn))
	for table, want := range map[string]string{
		"processed_messages": `GRANT SELECT, INSERT, UPDATE, DELETE ON public.processed_messages TO`,
		"sekali_consumers":   `GRANT SELECT, INSERT, UPDATE, DELETE ON public.sekali_consumers TO`,
	} {
		exec(t, admin, `ALTER TABLE `+table+` OWNER TO CURRENT_USER`)
		_, err := pginbox.Open(t.Context(), db, pginbox.Config{})
		if inbox.ClassOf(err) != driver.Config || !strings.Contains(err.Error(), want) {
			t.Errorf("error %v, want one with %q", err, want)
		}
		exec(t, admin, `GRANT SELECT, INSERT, UPDATE, DELETE ON `+table+` TO PUBLIC`)
		if _, err := pginbox.Open(t.Context(), db, pginbox.Config{}); err != nil {
			t.Errorf("with the privilege: %v", err)
		}
	}
}

// TestPlainTableIsAdopted checks that a table of three columns works as it is, and that the log says
// what it cannot do.
func TestPlainTableIsAdopted(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for _, name := range drivers {
		t.Run(name, func(t *testing.T) {
			db := open(t, name, testkit.NewPostgresDatabase(t))
			exec(t, db, plainTable, `INSERT INTO processed_messages VALUES ('stock', 'old')`)
			if err := pginbox.Migrate(t.Context(), db, pginbox.Config{}); err != nil {
				t.Fatal(err)
			}
			var log bytes.Buffer
			box, err := pginbox.Open(t.Context(), db, pginbox.Config{Config: inbox.Config{Service: "shop", Logger: slog.New(slog.NewTextHandler(&log, nil))}})
			if err != nil {
				t.Fatal(err)
			}
			testkit.Says(t, log.String(), "no column fingerprint", "no column content_print", "restart every instance")
			if err := box.Register(t.Context(), inbox.Consumer{Name: "stock"}); err != nil {
				t.Fatal(err)
			}
			none := func(context.Context) error { return nil }
			claim := inbox.Claim{Consumer: "stock", Key: "k", Fingerprint: inbox.Fingerprint([]byte("a"))}
			for i, want := range []inbox.Outcome{inbox.Processed, inbox.Duplicate} {
				if out, err := box.Do(t.Context(), claim, none); out != want {
					t.Errorf("do %d: %s, %v", i, out, err)
				}
			}
			if out, err := box.Do(t.Context(), inbox.Claim{Consumer: "stock", Key: "old"}, none); out != inbox.Duplicate {
				t.Errorf("an old row: %s, %v", out, err)
			}
			out, err := box.Do(t.Context(), inbox.Claim{Consumer: "stock", Key: "ends"}, func(ctx context.Context) error {
				tx, err := inbox.SQLTx(ctx)
				if err != nil {
					return err
				}
				return tx.Commit()
			})
			if out != inbox.Failed || !errors.Is(err, inbox.ErrSplit) || !strings.Contains(err.Error(), "has no column fingerprint") {
				t.Errorf("split: %s, %v", out, err)
			}
		})
	}
}

// TestTableNames checks names that need quotes, another schema, and several tables in one database.
func TestTableNames(t *testing.T) {
	t.Parallel()
	db := open(t, "postgres", testkit.NewPostgresDatabase(t))
	exec(t, db, `CREATE SCHEMA "Odd Schema"`)
	for _, table := range []string{"", "Claims of Stock", `Odd Schema.say "hi"`, "public.user"} {
		c := pginbox.Config{Table: table}
		for range 2 {
			if err := pginbox.Migrate(t.Context(), db, c); err != nil {
				t.Fatalf("%q: %v", table, err)
			}
		}
		box, err := pginbox.Open(t.Context(), db, c)
		if err != nil {
			t.Fatalf("%q: %v", table, err)
		}
		if err := box.Register(t.Context(), inbox.Consumer{Name: "c", Service: "shop"}); err != nil {
			t.Fatalf("%q: %v", table, err)
		}
		out, err := box.Do(t.Context(), inbox.Claim{Consumer: "c", Key: "k"}, func(context.Context) error { return nil })
		if out != inbox.Processed {
			t.Errorf("%q: %s, %v", table, out, err)
		}
	}
	for _, table := range []string{"a.b.c", ".a", "a.", "a\x00"} {
		if _, err := pginbox.Open(t.Context(), db, pginbox.Config{Table: table}); inbox.ClassOf(err) != driver.Config {
			t.Errorf("%q: %v", table, err)
		}
	}
}

// TestSchemaIsComplete checks that Schema creates tables that Open accepts without a warning.
func TestSchemaIsComplete(t *testing.T) {
	t.Parallel()
	db := open(t, "postgres", testkit.NewPostgresDatabase(t))
	exec(t, db, pginbox.Schema())
	var log bytes.Buffer
	if _, err := pginbox.Open(t.Context(), db, pginbox.Config{AllowLossOnCrash: true, Config: inbox.Config{Logger: slog.New(slog.NewTextHandler(&log, nil))}}); err != nil {
		t.Fatal(err)
	}
	if log.Len() > 0 {
		t.Errorf("log %q", log.String())
	}
}

// TestOpenWithoutADatabase checks that the error says what is wrong, and does not show the password.
func TestOpenWithoutADatabase(t *testing.T) {
	t.Parallel()
	addr := testkit.ClosedAddress(t)
	for _, name := range drivers {
		for what, c := range map[string]struct {
			url   string
			class driver.Class
			want  string
		}{
			"no server":  {"postgres://user:secret@" + addr + "/db?sslmode=disable", driver.Down, "start it"},
			"broken URL": {"postgres://user:secret%zz@" + addr + "/db", driver.Config, ""},
		} {
			db, err := sql.Open(name, c.url)
			if err == nil {
				_, err = pginbox.Open(t.Context(), db, pginbox.Config{})
				if inbox.ClassOf(err) != c.class || !strings.Contains(err.Error(), c.want) {
					t.Errorf("%s, %s: class %s, %v", name, what, inbox.ClassOf(err), err)
				}
				if strings.Contains(err.Error(), "secret") {
					t.Errorf("%s, %s: the error shows the password: %v", name, what, err)
				}
				if err := pginbox.Migrate(t.Context(), db, pginbox.Config{}); inbox.ClassOf(err) != c.class {
					t.Errorf("%s, %s: migrate: class %s, %v", name, what, inbox.ClassOf(err), err)
				}
				_ = db.Close()
			}
		}
	}
}

// TestOpenWithWrongCredentials checks that a database which the server does not know is a
// configuration error.
func TestOpenWithWrongCredentials(t *testing.T) {
	t.Parallel()
	dsn := testkit.Postgres(t)
	for _, name := range drivers {
		db := open(t, name, strings.Replace(dsn, "/sekali?", "/no_such_database?", 1))
		_, err := pginbox.Open(t.Context(), db, pginbox.Config{})
		if inbox.ClassOf(err) != driver.Config {
			t.Errorf("%s: class %s, %v", name, inbox.ClassOf(err), err)
		}
	}
}

// TestServerWithoutTLS checks that the error says what to do: lib/pq wants TLS by default, pgx if it is required.
func TestServerWithoutTLS(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"postgres", "pgx"} {
		db := open(t, name, strings.Replace(testkit.NewPostgresDatabase(t), "sslmode=disable", "sslmode=require", 1))
		if err := pginbox.Migrate(t.Context(), db, pginbox.Config{}); inbox.ClassOf(err) != driver.Config || !strings.Contains(err.Error(), "add sslmode=disable to the URL") {
			t.Errorf("%s: %v", name, err)
		}
	}
}
