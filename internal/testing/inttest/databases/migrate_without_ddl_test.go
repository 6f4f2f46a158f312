package databases

import (
	"net/url"
	"testing"

	"github.com/go-sql-driver/mysql"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

// A migration tool may have made the tables without recording their version.
func TestAServiceWithMigrateStartsOnCompleteTablesThatItMayNotChange(t *testing.T) {
	for _, driver := range []string{"postgres", "mysql"} {
		t.Run(driver, func(t *testing.T) {
			t.Parallel()
			source, user := testinbox.NewSource(t, driver), testkit.RoleName(t)
			open := func(source string) {
				pool := testinbox.Open(t, driver, source)
				db := map[string]inbox.Database{
					"postgres": pginbox.Database(pool, pginbox.Config{}), "mysql": mysqlinbox.Database(pool, mysqlinbox.Config{}),
				}[driver]
				app, err := service.Open(t.Context(), db, service.InProcess, service.Config{Name: "shop", Migrate: true})
				testkit.Must(t, err)
				testkit.Must(t, app.Close())
			}

			open(source)
			owner := testinbox.Open(t, driver, source)
			testkit.Exec(t, owner, "DELETE FROM sekali_schema WHERE component = 'endpoint'")

			const grant = "GRANT SELECT, INSERT, UPDATE, DELETE ON "
			if driver == "mysql" {
				c, err := mysql.ParseDSN(source)
				testkit.Must(t, err)
				testkit.Exec(t, owner, "CREATE USER "+user+" IDENTIFIED BY '"+user+"'", grant+c.DBName+".* TO "+user)
				t.Cleanup(func() { testkit.Exec(t, owner, "DROP USER "+user) })
				c.User, c.Passwd = user, user
				open(c.FormatDSN())
				return
			}

			u, err := url.Parse(source)
			testkit.Must(t, err)
			testkit.Exec(t, owner, "CREATE ROLE "+user+" LOGIN PASSWORD '"+user+"'", "REVOKE CREATE ON SCHEMA public FROM PUBLIC",
				grant+"ALL TABLES IN SCHEMA public TO "+user, "GRANT USAGE ON ALL SEQUENCES IN SCHEMA public TO "+user)
			t.Cleanup(func() { testkit.Exec(t, owner, "DROP OWNED BY "+user, "DROP ROLE "+user) })
			u.User = url.UserPassword(user, user)
			open(u.String())
		})
	}
}
