package main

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
	text, err := os.ReadFile("../../docs/reference/permissions.md")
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

var operatorTables = regexp.MustCompile(`GRANT SELECT, INSERT, UPDATE, DELETE ON ([\w,\s]+) TO sekali_operator;`)

// mysqlGrants returns the page's code for MySQL. As the page says, it repeats the GRANT for each table that operators get
// on PostgreSQL.
func mysqlGrants(t *testing.T) string {
	t.Helper()
	found := operatorTables.FindStringSubmatch(rolesPage(t, "PostgreSQL"))
	if found == nil {
		t.Fatal("docs/reference/permissions.md grants sekali_operator no tables on PostgreSQL")
	}

	var code strings.Builder
	code.WriteString(rolesPage(t, "MySQL and MariaDB"))
	for table := range strings.SplitSeq(found[1], ",") {
		code.WriteString("GRANT SELECT ON shop." + strings.TrimSpace(table) + " TO sekali_reader;\n")
	}
	return code.String()
}

// as returns a caller with the rights of a role of docs/reference/permissions.md. Roles belong to the whole server, so
// each test gives them a name of its own, which is also the password.
func (d *desk) as(role string) caller {
	d.t.Helper()
	name := testkit.RoleName(d.t)
	var code, drop, dsn string
	if d.place.name == "MariaDB" {
		c, err := mysql.ParseDSN(d.dsn)
		if err != nil {
			d.t.Fatal(err)
		}
		code, drop = strings.ReplaceAll(mysqlGrants(d.t), "shop.", c.DBName+"."), "DROP USER "+name
		if role == "sekali_operator" { // as the page says
			code = strings.NewReplacer("sekali_reader", role, "GRANT SELECT", "GRANT SELECT, INSERT, UPDATE, DELETE").Replace(code)
		}
		c.User, c.Passwd = name, name
		dsn = c.FormatDSN()
	} else {
		code, drop = rolesPage(d.t, "PostgreSQL"), "DROP OWNED BY "+name+"; DROP ROLE "+name
		dsn = changed(d.t, d.dsn, func(u *url.URL) { u.User = url.UserPassword(name, name) })
	}
	for statement := range strings.SplitSeq(strings.TrimSpace(code), ";\n") {
		if strings.Contains(statement, role) {
			d.exec(strings.NewReplacer(role, name, "secret", name).Replace(statement))
		}
	}
	d.t.Cleanup(func() { d.exec(drop) })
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
			d := newDesk(t, p)
			d.call("outbox", "migrate").wants(exitDone)
			d.call("calls", "migrate").wants(exitDone)
			d.call("migrate", "order", "endpoint", "replay", "queues", "--apply").wants(exitDone)
			d.letters(4)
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
		d.exec("REVOKE ALL ON sekali_sent FROM " + regexp.MustCompile(`(\w+):\w+@`).FindStringSubmatch(c.env[0])[1])
		c.call("erase", "order-2", "--why", "x", "--yes").wants(exitFailed, "sekali_sent", "GRANT")
	})
}
