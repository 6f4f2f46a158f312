package faults

import (
	"context"
	"crypto/rand"
	"database/sql"
	"database/sql/driver"
	"encoding/hex"
	"errors"
	"fmt"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/base/advice"
)

// dialect is what the kit must know about a database.
type dialect struct {
	drivers []string // names for sql.Open, the first one that is linked counts
	// name returns the data source name for another database on the same server.
	name func(dsn, database string) (string, error)
	drop string // behind DROP DATABASE
	// prepare is run after the seed. It makes restore possible.
	prepare string
	// tables lists the tables and their columns that can be written.
	tables string
	// triggers lists those that restore leaves on: the table, and the statements that turn one off and on.
	triggers string
	// restore begins a transaction in which constraints and triggers do nothing, if the database can.
	restore string
	// goesOn: a transaction can go on after an error.
	goesOn bool
	insert string // between the columns and SELECT
	// lockAdvice follows the advice to use FOR UPDATE.
	lockAdvice string
	// waiting reports whether a transaction waits for a lock. It is nil if transactions never overlap.
	waiting func(ctx context.Context, d *database) (bool, error)
}

// prefix of everything that the kit creates.
const prefix = "sekalitest_"

var dialects = map[string]dialect{
	"postgres": {
		drivers: []string{"pgx", "postgres"}, name: postgresName, drop: " WITH (FORCE)", waiting: waitsInPostgres,
		tables: `SELECT quote_ident(n.nspname) || '.' || quote_ident(c.relname), replace(n.nspname || '.', 'public.', '') || c.relname, quote_ident(a.attname),
			CASE c.relkind WHEN 'r' THEN 'ONLY ' ELSE '' END
			FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace JOIN pg_attribute a ON a.attrelid = c.oid
			WHERE c.relkind IN ('r', 'p') AND NOT c.relispartition
			AND n.nspname !~ '^pg_' AND n.nspname <> 'information_schema' AND a.attnum > 0 AND NOT a.attisdropped AND a.attgenerated = ''
			ORDER BY 1, a.attnum`,
		triggers: `SELECT format('%I.%I', n.nspname, root.relname),
			format('ALTER TABLE %s DISABLE %s %I', c.oid::regclass, g.kind, g.name),
			format('ALTER TABLE %s ENABLE %s %s %I', c.oid::regclass,
				CASE g.enabled WHEN 'A' THEN 'ALWAYS' WHEN 'R' THEN 'REPLICA' END, g.kind, g.name)
			FROM (SELECT tgrelid, 'TRIGGER', tgname, tgenabled FROM pg_trigger WHERE NOT tgisinternal
				UNION ALL SELECT ev_class, 'RULE', rulename, ev_enabled FROM pg_rewrite) g (rel, kind, name, enabled)
			JOIN pg_class c ON c.oid = g.rel AND c.relkind IN ('r', 'p')
			JOIN pg_class root ON root.oid = coalesce(pg_partition_root(c.oid), c.oid)
			JOIN pg_namespace n ON n.oid = root.relnamespace
			WHERE g.enabled IN ('A', 'R') OR g.enabled = 'O' AND current_setting('is_superuser') = 'off'`,
		// Only a superuser can turn triggers off. For others, foreign keys wait until the commit.
		prepare: `DO $$ DECLARE c record; BEGIN
			FOR c IN SELECT conrelid::regclass AS t, conname FROM pg_constraint WHERE contype = 'f' AND NOT condeferrable AND conparentid = 0 LOOP
				EXECUTE format('ALTER TABLE %s ALTER CONSTRAINT %I DEFERRABLE', c.t, c.conname);
			END LOOP; END $$`,
		restore: `DO $$ BEGIN SET LOCAL session_replication_role = replica;
			EXCEPTION WHEN insufficient_privilege THEN SET CONSTRAINTS ALL DEFERRED; END $$`,
		insert: " OVERRIDING SYSTEM VALUE",
	},
	"mysql": {
		drivers: []string{"mysql"}, goesOn: true, name: mysqlName, waiting: waitsInInnoDB,
		lockAdvice: " With FOR UPDATE, also " + advice.DeclareForRowLocks + ".",
		tables: "SELECT concat('`', t.table_name, '`'), t.table_name, concat('`', c.column_name, '`'), '' FROM information_schema.tables t " +
			"JOIN information_schema.columns c ON c.table_schema = DATABASE() AND c.table_name = t.table_name " +
			"WHERE t.table_schema = DATABASE() AND t.table_type IN ('BASE TABLE', 'SYSTEM VERSIONED') " +
			"AND coalesce(c.generation_expression, '') = '' ORDER BY 1, c.ordinal_position",
		triggers: "SELECT concat('`', event_object_table, '`'), concat('DROP TRIGGER `', trigger_name, '`'), " +
			"concat('SHOW CREATE TRIGGER `', trigger_name, '`') FROM information_schema.triggers " +
			"WHERE event_object_schema = DATABASE() ORDER BY action_order",
		restore: "SET foreign_key_checks = 0",
	},
	"sqlite": {
		drivers: []string{"sqlite"}, goesOn: true,
		tables: `SELECT '"' || m.name || '"', m.name, '"' || c.name || '"', '' FROM sqlite_master m, pragma_table_xinfo(m.name) c
			WHERE m.type = 'table' AND m.name NOT LIKE 'sqlite\_%' ESCAPE '\' AND c.hidden = 0
			AND m.rootpage > 0 ORDER BY 1, c.cid`, // a virtual table keeps its rows in ordinary ones
		triggers: `SELECT '"' || t.name || '"', 'DROP TRIGGER "' || g.name || '"', g.sql FROM sqlite_master g
			JOIN sqlite_master t ON t.type = 'table' AND t.name = g.tbl_name COLLATE NOCASE
			WHERE g.type = 'trigger' ORDER BY g.rowid`,
		restore: "PRAGMA defer_foreign_keys = 1",
	},
}

// lockWait limits how long a statement outside of the message's transaction waits for a lock.
const lockWait = 2 * time.Second

func postgresName(dsn, database string) (string, error) {
	if !strings.Contains(dsn, "://") {
		return fmt.Sprintf("%s dbname=%s lock_timeout=%d synchronous_commit=off", dsn, database, lockWait.Milliseconds()), nil
	}
	u, err := url.Parse(dsn)
	if err != nil {
		return "", errors.New("the URL of the database is not valid: escape special characters of the password (url.QueryEscape)")
	}
	u.Path = "/" + database
	q := u.Query()
	q.Set("lock_timeout", fmt.Sprint(lockWait.Milliseconds()))
	q.Set("synchronous_commit", "off") // faster, and no one needs the data after a crash
	u.RawQuery = q.Encode()
	return u.String(), nil
}

func mysqlName(dsn, database string) (string, error) {
	at := strings.LastIndex(strings.SplitN(dsn, "?", 2)[0], "/")
	if at < 0 {
		return "", errors.New("the data source name is not of the form user:password@tcp(host:port)/database")
	}
	_, params, _ := strings.Cut(dsn[at:], "?")
	return dsn[:at+1] + database + "?" + strings.TrimPrefix(params+"&", "&") + fmt.Sprintf("innodb_lock_wait_timeout=%d", int(lockWait.Seconds())), nil
}

// database is a database of one test alone.
type database struct {
	dialect

	schema string // its name on the server
	dsn    string
	driver driver.Driver
	direct *sql.DB // without the wire
	tables []*table
	seed   state
	used   bool // by a test
}

// kind finds out what a URL is for.
func kind(dsn string) (string, error) {
	switch {
	case dsn == "sqlite":
		return "sqlite", nil
	case strings.HasPrefix(dsn, "postgres"), strings.Contains(dsn, "host="), strings.Contains(dsn, "dbname="):
		return "postgres", nil
	case strings.Contains(dsn, "/"):
		return "mysql", nil
	case dsn == "":
		return "", errors.New(`the URL of the database is empty: set the variable that it comes from, or use "sqlite" for a SQLite database in a temporary folder`)
	}
	return "", errors.New(`the kit does not know this URL: use postgres://..., the data source name of go-sql-driver/mysql, or "sqlite"`)
}

// create makes an empty database, which is dropped at the end of the test.
func create(t testing.TB, dsn string) (*database, error) {
	name, err := kind(dsn)
	if err != nil {
		return nil, err
	}
	d := &database{dialect: dialects[name]}
	linked := slices.IndexFunc(d.drivers, func(name string) bool { return slices.Contains(sql.Drivers(), name) })
	if linked < 0 {
		return nil, fmt.Errorf("no driver for %s is linked: import the one that your service uses, for example _ \"github.com/jackc/pgx/v5/stdlib\"", name)
	}
	if name == "sqlite" {
		d.dsn = "file:" + filepath.ToSlash(filepath.Join(t.TempDir(), "test.db")) + "?_pragma=journal_mode(WAL)"
	} else if err := d.onServer(t, dsn, d.drivers[linked]); err != nil {
		return nil, err
	}
	direct := d.dsn
	switch name {
	case "mysql":
		direct += "&multiStatements=true"
	case "sqlite":
		direct += "&_pragma=busy_timeout(10000)&_pragma=synchronous(OFF)"
		d.dsn += "&_pragma=busy_timeout(200)&_pragma=foreign_keys(1)&_pragma=synchronous(FULL)" // an outbox needs that
	}
	if d.direct, err = sql.Open(d.drivers[linked], direct); err != nil {
		return nil, err
	}
	d.driver = d.direct.Driver()
	t.Cleanup(func() { _ = d.direct.Close() })
	return d, nil
}

// onServer creates the database on a server.
func (d *database) onServer(t testing.TB, dsn, driver string) error {
	var random [5]byte
	_, _ = rand.Read(random[:]) // never fails
	name := prefix + hex.EncodeToString(random[:])
	server, err := sql.Open(driver, dsn)
	if err != nil {
		return err
	}
	if _, err := server.ExecContext(t.Context(), "CREATE DATABASE "+name); err != nil {
		_ = server.Close()
		return fmt.Errorf("create a database for the test (the user of the URL needs the right to do that): %w", err)
	}
	t.Cleanup(func() {
		if _, err := server.ExecContext(context.Background(), "DROP DATABASE "+name+d.drop); err != nil {
			t.Logf("sekalitest: the database %s is left over: %v", name, err)
		}
		_ = server.Close()
	})
	d.schema = name
	d.dsn, err = d.name(dsn, name)
	return err
}

// pool opens a pool whose requests go over the wire.
func (d *database) pool(w *wire) (*sql.DB, error) {
	var c driver.Connector = byName{d.driver, d.dsn}
	if opener, ok := d.driver.(driver.DriverContext); ok {
		var err error
		if c, err = opener.OpenConnector(d.dsn); err != nil {
			return nil, err
		}
	}
	db := sql.OpenDB(connector{c, w})
	db.SetMaxIdleConns(8)
	return db, nil
}
