package cli

import (
	"context"
	"database/sql"
	"log/slog"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/go-sql-driver/mysql"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/mysqlinbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

// grantee is a database with all tables, and a user who does not own them.
type grantee struct {
	t           *testing.T
	caller      caller // as the user
	owner, pool *sql.DB
	user        string
	mariaDB     bool
}

func atGrantees(t *testing.T, test func(r *grantee)) {
	t.Helper()
	for _, p := range testkit.Sample(t, places[1:]...) {
		t.Run(p.name, func(t *testing.T) {
			t.Parallel()
			test(newGrantee(t, p))
		})
	}
}

func newGrantee(t *testing.T, p place) *grantee {
	t.Helper()
	r := &grantee{t: t, user: testkit.RoleName(t), mariaDB: p.name == "MariaDB"}
	dsn := p.dsn(t)
	driver := "postgres"
	if r.mariaDB {
		driver = "mysql"
	}
	r.owner = testinbox.Open(t, driver, dsn)

	if r.mariaDB {
		r.exec("CREATE USER " + r.user + " IDENTIFIED BY '" + r.user + "x'")
		t.Cleanup(func() { r.exec("DROP USER " + r.user) })
		c, err := mysql.ParseDSN(dsn)
		testkit.Must(t, err)
		c.User = r.user
		c.Passwd = r.user + "x"
		dsn = c.FormatDSN()
	} else {
		r.exec("CREATE ROLE " + r.user + " LOGIN PASSWORD 'not-shown'")
		t.Cleanup(func() { r.exec("DROP OWNED BY " + r.user + "; DROP ROLE " + r.user) })
		dsn = changed(t, dsn, func(u *url.URL) { u.User = url.UserPassword(r.user, "not-shown") })
	}

	app, err := r.open(r.owner, true)
	testkit.Must(t, err)
	testkit.Must(t, app.Close())

	r.exec("GRANT SELECT ON sekali_schema TO " + r.user)
	r.pool = testinbox.Open(t, driver, dsn)
	r.caller = caller{t: t, env: []string{"SEKALI_INBOX=stock=" + dsn}}
	return r
}

func (r *grantee) exec(statement string) {
	r.t.Helper()
	testkit.Exec(r.t, r.owner, statement)
}

func (r *grantee) database(pool *sql.DB) inbox.Database {
	if r.mariaDB {
		return mysqlinbox.Database(pool, mysqlinbox.Config{})
	}
	return pginbox.Database(pool, pginbox.Config{})
}

func (r *grantee) open(pool *sql.DB, migrate bool) (*service.App, error) {
	c := service.Config{Name: "stock", Migrate: migrate, Logger: slog.New(slog.DiscardHandler)}
	return service.Open(r.t.Context(), r.database(pool), service.InProcess, c)
}

// runService leaves the row of an instance.
func (r *grantee) runService() {
	r.t.Helper()
	app, err := r.open(r.owner, false)
	testkit.Must(r.t, err)
	handle := func(context.Context, int) error { return nil }
	service.Handle(app, service.Topic[int]{Name: "orders"}, handle, service.Options{})
	testkit.Must(r.t, app.Start(r.t.Context()))
	testkit.Must(r.t, app.Stop(r.t.Context()))
	testkit.Must(r.t, app.Close())
}

func (r *grantee) names(query string) []string {
	r.t.Helper()
	var list string
	testkit.Must(r.t, r.owner.QueryRowContext(r.t.Context(), query).Scan(&list))
	return strings.Split(list, ",")
}

// privileges returns all that a service could need, each as "SELECT ON table".
func (r *grantee) privileges() (all []string) {
	tables := "SELECT group_concat(table_name) FROM information_schema.tables WHERE table_schema = database()"
	if !r.mariaDB {
		tables = "SELECT string_agg(tablename, ',') FROM pg_tables WHERE schemaname = 'public'"
		for _, sequence := range r.names("SELECT string_agg(sequencename, ',') FROM pg_sequences") {
			all = append(all, "USAGE ON SEQUENCE "+sequence)
		}
	}

	for _, table := range r.names(tables) {
		if table == "sekali_schema" {
			continue
		}
		for _, privilege := range []string{"SELECT", "INSERT", "UPDATE", "DELETE"} {
			all = append(all, privilege+" ON "+table)
		}
	}
	return all
}

var grantLine = regexp.MustCompile(`(?m)^\s*(GRANT .*;)$`)

// agree compares the check with a service's start, and returns the statements that the check has printed.
func (r *grantee) agree(state string) (refused bool, grants []string) {
	r.t.Helper()
	checked := r.caller.call("inbox", "check")
	app, err := r.open(r.pool, false)
	if err == nil {
		testkit.Must(r.t, app.Close())
		if checked.exit != exitDone || strings.Contains(checked.out, "would not start") {
			r.t.Errorf("%s: the service starts, but the check says:\n%s", state, checked.both)
		}
		return false, nil
	}

	if checked.exit != exitLeft || strings.Contains("\n"+checked.out, "\nok ") {
		r.t.Errorf("%s: the start fails with %v, but the check says:\n%s", state, err, checked.both)
	}
	causes := regexp.MustCompile(`GRANT [A-Z, ]+ ON .*;|schema version \d+|\w+ \((missing|version \d+)\)`).FindAllString(err.Error(), -1)
	if len(causes) == 0 {
		r.t.Errorf("%s: the start names no grant or version: %v", state, err)
	}
	for _, cause := range causes {
		if !strings.Contains(checked.out, cause) {
			r.t.Errorf("%s: the check does not say %q:\n%s", state, cause, checked.both)
		}
	}

	for _, found := range grantLine.FindAllStringSubmatch(checked.out, -1) {
		grants = append(grants, found[1])
	}
	return true, grants
}

func TestCheckTellsAProgramWiredByHandFromAService(t *testing.T) {
	t.Parallel()
	atGrantees(t, func(r *grantee) {
		inboxTable := regexp.MustCompile(` (processed_messages|sekali_(consumers|actions|processes|history|instances|crashes))$`)
		for _, privilege := range r.privileges() {
			if inboxTable.MatchString(privilege) {
				r.exec("GRANT " + privilege + " TO " + r.user)
			}
		}
		r.agree("before the first start")

		byHand, err := r.database(r.pool).Open(r.t.Context(), inbox.Config{Service: "stock"})
		testkit.Must(r.t, err)
		testkit.Must(r.t, byHand.Register(r.t.Context(), inbox.Consumer{Name: "loop", Queue: "loop", KeyRule: "message-id"}))
		r.caller.call("inbox", "check").wants(exitDone, "ok inbox stock", "would not start", "sekali_calls")

		r.exec("GRANT SELECT, INSERT ON sekali_responses TO " + r.user)
		if out := r.caller.call("inbox", "check").wants(exitLeft, "GRANT UPDATE, DELETE ON").out; strings.Contains(out, "sekali_calls") {
			r.t.Errorf("the check asks for a part that the program does not write:\n%s", out)
		}

		r.runService()
		_, grants := r.agree("after a service has run")
		for _, grant := range grants {
			r.exec(grant)
		}
		if refused, _ := r.agree("with the printed grants"); refused {
			r.t.Error("the printed grants are not enough")
		}

		for _, damage := range []string{"DROP TABLE sekali_responses", "ALTER TABLE sekali_calls DROP COLUMN answer_metadata"} {
			r.exec(damage)
			if refused, _ := r.agree(damage); !refused {
				r.t.Errorf("the service starts after %s", damage)
			}
		}
	})
}
