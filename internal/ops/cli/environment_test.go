package cli

import (
	"context"
	"fmt"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/sekali-mq/sekali/internal/delivery/tables/environment"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
	"github.com/sekali-mq/sekali/router/service"
)

func TestTheEnvironmentChangesOnlyAfterACountAndAConfirmation(t *testing.T) {
	t.Parallel()
	s := newShop(t, places[0])
	open := func(name string) (*service.App, error) {
		app, err := service.Open(t.Context(), sqliteinbox.Database(s.db, sqliteinbox.Config{}), service.InProcess,
			service.Config{Name: "shop", Environment: name, Migrate: true, Logger: silent.Logger})
		if err == nil {
			t.Cleanup(func() { app.Close() })
		}
		return app, err
	}
	app, err := open("production")
	testkit.Must(t, err)
	testkit.Must(t, app.InTx(t.Context(), func(ctx context.Context) error {
		charges := service.Topic[int]{Name: "charges"}
		testkit.Must(t, charges.Publish(ctx, app, 1))
		testkit.Must(t, charges.Publish(ctx, app, 2))
		return charges.PublishAt(ctx, app, time.Now().Add(time.Hour), "renewal", 3)
	}))
	const waiting = "2 unsent events, 1 timer, 0 queued messages"

	s.call("environment", "staging").wants(exitUsage, "--why")
	s.call("environment", "staging", "--clear").wants(exitUsage, "choose one")
	s.call("environment", "--original", "--discard").wants(exitUsage, "choose one")
	s.call("environment", "", "--why", "x", "--yes").wants(exitUsage, "empty")
	s.call("environment", "$STAGE", "--why", "x", "--yes").wants(exitUsage, "ASCII")
	s.call("environment", "staging", "--why", "x").wants(exitUsage, waiting, "--yes")
	declines := caller{t: t, env: s.env, asks: true, answers: "n\n"}
	declines.call("environment", "--clear", "--why", "x").wants(exitFailed, waiting, "nothing was done")
	s.call("environment").wants(exitDone, "production", "shop", waiting)

	s.call("environment", "staging", "--why", "a load test", "--yes").wants(exitDone, "staging", waiting)
	_, err = open("")
	testkit.Says(t, fmt.Sprint(err), `belongs to the environment "staging"`)
	_, err = open("staging")
	testkit.Must(t, err)

	s.call("environment", "--clear", "--why", "x", "--yes", "--json").wants(exitDone, `"environment":""`, `"timers":1`)
	_, err = open("")
	testkit.Must(t, err)
	s.call("actions").wants(exitDone, "ada", "a load test", `"production" -> "staging"`, `"staging" -> ""`)
}

func TestAnEnvironmentThatTheOperatorHasNotSeenStays(t *testing.T) {
	t.Parallel()
	everywhere(t, func(t *testing.T, s *shop) {
		s.create("outbox", "calls", "order", "queues")
		s.call("environment", "production", "--why", "x", "--yes").wants(exitDone)
		db, err := sqldb.Open(t.Context(), s.db, "sekali_outbox")
		testkit.Must(t, err)

		_, err = environment.Change(t.Context(), db, "", "staging", inbox.Note{Who: "bob", Why: "x"})
		testkit.Says(t, fmt.Sprint(err), `has just become "production"`)
		s.call("environment", "--clear", "--why", "x", "--yes").wants(exitDone, "none")
	})
}

func TestTheRelayCommandRefusesAnotherEnvironment(t *testing.T) {
	t.Parallel()
	s := newShop(t, places[0])
	s.create("outbox")
	s.call("environment", "production", "--why", "x", "--yes").wants(exitDone)
	s.env = append(s.env, "SEKALI_AMQP_URL="+testkit.NewVirtualHost(t))
	s.interruptAt = "until it is interrupted"

	s.call("outbox", "relay").wants(exitDone)
	s.call("outbox", "relay", "--environment", "staging").wants(exitFailed, `"production", but --environment is "staging"`)
	s.call("outbox", "relay", "--environment", "production").wants(exitDone)
	s.call("outbox", "relay").wants(exitFailed, `--environment is ""`)
}

func TestAnEnvironmentThatTheUserMayNotReadIsAnError(t *testing.T) {
	t.Parallel()
	for _, p := range testkit.Sample(t, places[1:]...) {
		t.Run(p.name, func(t *testing.T) {
			s := newShop(t, p)
			s.create("outbox")
			s.call("environment", "production", "--why", "x", "--yes").wants(exitDone)

			user := testkit.RoleName(t)
			var dsn string
			if p.name == "MariaDB" {
				s.exec("CREATE USER " + user + " IDENTIFIED BY 'secret'")
				t.Cleanup(func() { s.exec("DROP USER " + user) })
				c, err := mysql.ParseDSN(s.dsn)
				testkit.Must(t, err)
				c.User = user
				c.Passwd = "secret"
				dsn = c.FormatDSN()
			} else {
				s.exec("CREATE ROLE " + user + " LOGIN PASSWORD 'secret'")
				t.Cleanup(func() { s.exec("DROP OWNED BY " + user + "; DROP ROLE " + user) })
				dsn = changed(t, s.dsn, func(u *url.URL) { u.User = url.UserPassword(user, "secret") })
			}
			for table := range strings.FieldsSeq("sekali_outbox sekali_outbox_later sekali_outbox_aside") {
				s.exec("GRANT SELECT ON " + table + " TO " + user)
			}
			s.exec("GRANT SELECT (id, holder, target, until) ON sekali_outbox_relay TO " + user)

			reader := caller{t: t, env: []string{"SEKALI_INBOX=" + dsn}}
			refused := reader.call("environment").wants(exitFailed, "GRANT", "sekali_outbox_relay")
			if p.name != "MariaDB" { // which hides the columns, so that they seem to be missing
				refused.wants(exitFailed, "denied", "GRANT SELECT")
			}
		})
	}
}
