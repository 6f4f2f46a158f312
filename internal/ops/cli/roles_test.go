package cli

import (
	"errors"
	"net/url"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/go-sql-driver/mysql"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// rolesPage returns the code in a section of docs/reference/permissions.md.
func rolesPage(t *testing.T, heading string) string {
	t.Helper()
	text, err := os.ReadFile("../../../docs/reference/permissions.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, found := strings.Cut(string(text), "\n## "+heading+"\n")
	parts := strings.Split(section, "```")
	if !found || len(parts) < 3 {
		t.Fatalf("docs/reference/permissions.md has no code for %s", heading)
	}
	_, code, _ := strings.Cut(parts[1], "\n")
	return code
}

// grantee migrates with a flag that grants, and returns the DSN of its new role. Roles belong to the whole server, so
// each test gives them a name of its own, which is also the password.
func (s *shop) grantee(flag string) (dsn string) {
	s.t.Helper()
	name := testkit.RoleName(s.t)
	if s.place.name == "MariaDB" {
		c, err := mysql.ParseDSN(s.dsn)
		testkit.Must(s.t, err)
		c.User = name
		c.Passwd = name
		dsn = c.FormatDSN()

		s.exec("CREATE USER " + name + " IDENTIFIED BY '" + name + "'")
		s.t.Cleanup(func() { s.exec("DROP USER " + name) })
	} else {
		dsn = changed(s.t, s.dsn, func(u *url.URL) { u.User = url.UserPassword(name, name) })

		s.exec("CREATE ROLE " + name + " LOGIN PASSWORD '" + name + "'")
		s.t.Cleanup(func() { s.exec("DROP OWNED BY " + name + "; DROP ROLE " + name) })
	}

	s.call("migrate", "--apply", flag, name).wants(exitDone)
	return dsn
}

// as returns a caller with the rights of a role of docs/reference/permissions.md.
func (d *desk) as(role string) caller {
	d.t.Helper()
	flag := regexp.MustCompile(`(--grant\S*) ` + role).FindStringSubmatch(rolesPage(d.t, "Databases"))
	if flag == nil {
		d.t.Fatalf("docs/reference/permissions.md grants %s nothing", role)
	}

	dsn := d.grantee(flag[1])
	return caller{t: d.t, env: []string{"SEKALI_INBOX=stock=" + dsn, "SEKALI_AMQP_URL=" + d.brokerAs(role), "SEKALI_WHO=ada"}}
}

var permissions = regexp.MustCompile(`set_permissions -p / (\w+) '(.*)' '(.*)' '(.*)'`)

// brokerAs creates a user as the page says.
func (d *desk) brokerAs(role string) string {
	d.t.Helper()
	for _, found := range permissions.FindAllStringSubmatch(rolesPage(d.t, "RabbitMQ"), -1) {
		if found[1] == role {
			return testkit.NewUser(d.t, d.url, found[2], found[3], found[4])
		}
	}
	d.t.Fatalf("docs/reference/permissions.md has no permissions for %s", role)
	return ""
}

// wantWritable checks that the caller's role can insert, update and delete rows of a table, with its sequence.
func (d *desk) wantWritable(c caller, table string) {
	d.t.Helper()
	driver := map[bool]string{true: "mysql", false: "pgx"}[d.place.name == "MariaDB"]
	db, err := sqldb.Open(d.t.Context(), testkit.Pool(d.t, driver, strings.TrimPrefix(c.env[0], "SEKALI_INBOX=stock=")), table)
	testkit.Must(d.t, err)

	report, err := db.Writable(d.t.Context(), sqldb.TableSpec{Name: table})
	testkit.Must(d.t, errors.Join(err, report.Denied))
}

func atServers(t *testing.T, test func(d *desk)) {
	t.Helper()
	for _, p := range testkit.Sample(t, places[1:]...) {
		t.Run(p.name, func(t *testing.T) {
			d := newHandWiredDesk(t, p)
			d.create("outbox")
			d.create("calls")
			d.create("order", "endpoint", "replay", "queues")
			d.collectedByHand(4)
			d.fix()
			test(d)
		})
	}
}

func TestARoleThatReadsCanLookAtEverything(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	atServers(t, func(d *desk) {
		d.call("dlq", "edit", "1", "--set-header", "a=b", "--why", "x").wants(exitDone)
		d.storeWaiting("4711")
		c := d.as("sekali_reader")
		for _, command := range []string{
			"status", "explain order-1", "actions", "inbox stats", "inbox show orders.stock", "dlq kinds", "dlq list", "dlq count", "dlq show 1", "dlq show 1 --original",
			"dlq runs", "dlq redrive --queue orders.stock --dry-run", "outbox list", "calls list", "order list", "environment",
			"retries list", "retries show 1", "timers list", "timers show 1",
		} {
			exit := exitDone
			if command == "status" {
				exit = exitLeft
			}
			r := c.call(strings.Fields(command)...).wants(exit)
			if strings.Contains(r.errText, "GRANT") {
				d.t.Errorf("sekali %s warns: %s", command, r.errText)
			}
		}
		for _, command := range []string{"pause orders.stock", "dlq park 1", "dlq redrive 1", "retries run 1", "timers cancel 1"} {
			c.call(append(strings.Fields(command), "--why", "x")...).wants(exitFailed, "denied", "GRANT ")
		}
		c.call("dlq", "collect", "orders.stock.dlq", "--until-empty").wants(exitFailed)
	})
}

func TestTheRoleOfOperatorsCanDoTheirWork(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	atServers(t, func(d *desk) {
		d.storeWaiting("4711")
		c := d.as("sekali_operator")
		for _, command := range []string{
			"retries run 1", "timers run 1", "timers cancel 1",
			"pause orders.stock", "resume orders.stock", "dlq park 1", "dlq reopen 1", "dlq discard 1", "dlq reopen 1", "dlq edit 1 --set-header a=b",
			"dlq redrive 2", "dlq redrive --queue orders.stock --ramp --accept-unknown", "dlq purge --keep 30d --yes", "inbox purge orders.stock --keep 30d --yes",
		} {
			c.call(append(strings.Fields(command), "--why", "x")...).wants(exitDone)
		}
		d.processed("order-1", "order-2", "order-3", "order-4")
		c.call("inbox", "forget", "orders.stock", "order-1", "--why", "x").wants(exitDone)
		d.publish("orders.stock.dlq", "other", "x")
		d.until("it is in the DLQ", func() bool { return d.depth("orders.stock.dlq") == 1 })
		c.call("dlq", "collect", "orders.stock.dlq", "--until-empty").wants(exitDone, "Collected 1 letter")

		d.write("nowhere", "a", "b")
		d.refused(2)
		c.call("outbox", "retry", d.aside()["a"], "--why", "x").wants(exitDone)
		c.call("outbox", "discard", d.aside()["b"], "--why", "x").wants(exitDone)
		d.keep("order-1", "")
		c.call("erase", "order-1", "--why", "x").wants(exitDone, "1 sent message")

		// A service has these privileges, too.
		for _, table := range []string{"calls", "sent", "subscriptions", "receipts", "restores"} {
			d.wantWritable(c, "sekali_"+table)
		}

		// MariaDB then hides the table, which must not pass for "nothing is kept".
		role := regexp.MustCompile(`(\w+):\w+@`).FindStringSubmatch(c.env[0])[1]
		for _, table := range []string{"sekali_responses", "sekali_sent"} {
			d.exec("REVOKE ALL ON " + table + " FROM " + role)
			c.call("erase", "order-2", "--why", "x", "--yes").wants(exitFailed, table, "GRANT")
			d.exec("GRANT SELECT, INSERT, UPDATE, DELETE ON " + table + " TO " + role)
		}
	})
}
