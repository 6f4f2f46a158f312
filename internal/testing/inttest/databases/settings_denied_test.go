package databases

import (
	"database/sql"
	"net/url"
	"strings"
	"testing"

	"github.com/go-sql-driver/mysql"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/order"
)

var exec = testkit.Exec

// readers return the owner's pool, and the inbox of a user who may read only the inbox's own tables.
var readers = map[string]func(t *testing.T) (*sql.DB, func() *inbox.Inbox){
	"postgres": func(t *testing.T) (*sql.DB, func() *inbox.Inbox) {
		t.Helper()
		dsn, name := testkit.NewPostgresDatabase(t), testkit.RoleName(t)
		db := testinbox.Open(t, "postgres", dsn)
		must(t, pginbox.Migrate(t.Context(), db, pginbox.Config{}))
		exec(t, db, "CREATE ROLE "+name+" LOGIN PASSWORD '"+name+"'", "GRANT SELECT ON ALL TABLES IN SCHEMA public TO "+name)
		t.Cleanup(func() { exec(t, db, "DROP OWNED BY "+name, "DROP ROLE "+name) })

		u, err := url.Parse(dsn)
		must(t, err)
		u.User = url.UserPassword(name, name)
		return db, func() *inbox.Inbox {
			config := pginbox.Config{Config: inbox.Config{AllowReadOnly: true}}
			box, err := pginbox.Open(t.Context(), testinbox.Open(t, "postgres", u.String()), config)
			must(t, err)
			return box
		}
	},
	"mariadb in German": func(t *testing.T) (*sql.DB, func() *inbox.Inbox) {
		t.Helper()
		dsn, name := testkit.NewMariaDBDatabase(t), testkit.RoleName(t)
		db := testinbox.Open(t, "mysql", dsn)
		must(t, mysqlinbox.Migrate(t.Context(), db, mysqlinbox.Config{}))
		exec(t, db, "CREATE USER "+name+" IDENTIFIED BY '"+name+"'")
		t.Cleanup(func() { exec(t, db, "DROP USER "+name) })
		for _, table := range []string{
			"processed_messages", "sekali_consumers", "sekali_actions", "sekali_processes", "sekali_history",
			"sekali_instances", "sekali_crashes", "sekali_schema",
		} {
			exec(t, db, "GRANT SELECT ON "+table+" TO "+name)
		}

		c, err := mysql.ParseDSN(dsn)
		must(t, err)
		c.User, c.Passwd, c.Params = name, name, map[string]string{"lc_messages": "'de_DE'"}
		return db, func() *inbox.Inbox {
			config := mysqlinbox.Config{Config: inbox.Config{AllowReadOnly: true}}
			box, err := mysqlinbox.Open(t.Context(), testinbox.Open(t, "mysql", c.FormatDSN()), config)
			must(t, err)
			return box
		}
	},
}

func TestATableThatMayNotBeReadIsNotMissing(t *testing.T) {
	for name, open := range readers {
		t.Run(name, func(t *testing.T) {
			db, reader := open(t)
			must(t, order.Migrate(t.Context(), db))

			if held, err := private.Of(reader()).Held(t.Context(), "stock", "a"); err == nil || !strings.Contains(err.Error(), "GRANT SELECT") {
				t.Errorf("Held returns %v, %v, want an error with the fix", held, err)
			}
		})
	}
}

func TestOnlyAMissingTableCountsAsEmpty(t *testing.T) {
	for name, open := range testkit.SampleMap(t, testinbox.Databases) {
		t.Run(name, func(t *testing.T) {
			ctx := t.Context()
			db, box, err := open(t)
			must(t, err)

			// The table is there, but the statement fails.
			exec(t, db, "CREATE TABLE sekali_order_held_rows (consumer INT)",
				"CREATE VIEW sekali_order_held AS SELECT consumer AS sekali_order_held FROM sekali_order_held_rows")
			if held, err := private.Of(box).Held(ctx, "stock", "a"); err == nil {
				t.Errorf("a table without its columns holds %v", held)
			}

			exec(t, db, "DROP VIEW sekali_order_held")
			if held, err := private.Of(box).Held(ctx, "stock", "a"); err != nil || len(held) > 0 {
				t.Errorf("a missing table holds %v, %v", held, err)
			}
		})
	}
}
