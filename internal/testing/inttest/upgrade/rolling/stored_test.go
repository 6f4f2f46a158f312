//go:build long

package rolling

import (
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/release"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
)

const (
	depotQueue    = "entries"
	firstRetries  = depotQueue + ".retry.5s"
	storedEntries = "SELECT count(*) FROM sekali_queued WHERE topic = '" + depotQueue + "'"
)

// depotVersions are the builds of a switch to StoredRetries and back. stored and plain are the checkout.
type depotVersions struct {
	old, stored, plain build
	oldCLI, newCLI     string
}

func TestAServiceSwitchesToStoredRetriesAndBack(t *testing.T) {
	t.Parallel()
	testkit.RabbitMQ(t)
	head := release.Build(t, release.Checkout, "depot")
	v := depotVersions{
		old: build{"old", release.Build(t, release.Previous, "depot")}, stored: build{"stored", head}, plain: build{"plain", head},
		oldCLI: release.CLI(t, release.Previous), newCLI: release.CLI(t, release.Checkout),
	}

	t.Run("lane-postgres", func(t *testing.T) { switchAndGoBack(newDepot(t, databases[1], "json:/account"), v) })
	t.Run("lane-mariadb", func(t *testing.T) { switchAndGoBack(newDepot(t, databases[2], "json:/account"), v) })
	t.Run("no-lane-postgres", func(t *testing.T) { switchAndGoBack(newDepot(t, databases[1], ""), v) })
}

// switchAndGoBack follows docs/guides/rabbitmq.md. Each deploy replaces two instances, one after the other.
func switchAndGoBack(d *depot, v depotVersions) {
	d.stage("old leaves retries in its retry queue, and dead letters")
	running := []*instance{d.start(v.old)}
	d.must(d.channel.QueueBind(depotQueue, "entry.#", "amq.topic", false, nil))
	running = append(running, d.start(v.old))
	d.loaded = true
	d.awaitWork(v.old)
	oldRetries := d.fail("frozen", 0, 1)
	oldLetters := d.reject(2, 3)
	d.until("the retries", func() bool { return testkit.Depth(d.t, d.channel, firstRetries) == len(oldRetries) })

	d.stage("the deploy that sets the option")
	running = d.deploy(running, v.stored)
	d.awaitStored(oldRetries)
	d.thaw(oldRetries, v.stored)
	d.redrive(v.newCLI, oldLetters, v.stored)
	if d.lane != "" {
		d.wantOrderThroughARetry(v.stored)
	}

	d.stage("stored leaves retries in the table, and dead letters")
	storedLetters := d.reject(4, 5)
	storedRetries := d.fail("frozen", 6, 7)
	d.awaitStored(storedRetries)
	if d.lane != "" {
		d.until("rows behind the retries", func() bool { return d.count(storedEntries+" AND behind = 1") > accounts })
	}
	if n := testkit.Depth(d.t, d.channel, firstRetries); n > 0 {
		d.t.Errorf("the retry queue has %d messages", n)
	}

	d.stage("the first deploy back, which removes the option")
	running = d.deploy(running, v.plain)
	d.until("an empty table", func() bool { return d.count("SELECT count(*) FROM sekali_queued") == 0 })

	d.stage("the second deploy back, to the release on the new tables")
	running = d.deploy(running, v.old)
	d.thaw(storedRetries, v.old)
	d.redrive(v.oldCLI, storedLetters, v.old)

	d.stage("drain")
	d.loaded = false
	d.until("all entries", func() bool { return d.count("SELECT count(*) FROM entries") >= d.total() })
	d.until("empty queues", func() bool {
		return testkit.Depth(d.t, d.channel, firstRetries)+testkit.Depth(d.t, d.channel, depotQueue) == 0
	})
	d.sekali(v.oldCLI, "status")
	for _, in := range running {
		d.stop(in)
	}
	d.auditArrivals()
}

func TestOldAndNewShareStoredRetriesAndLanes(t *testing.T) {
	t.Parallel()
	testkit.RabbitMQ(t)
	old := build{"stored-old", release.Build(t, release.Previous, "depot")}
	head := build{"stored-new", release.Build(t, release.Checkout, "depot")}

	t.Run("postgres", func(t *testing.T) { handOverRetries(newDepot(t, databases[1], "json:/account"), old, head) })
	t.Run("mariadb", func(t *testing.T) { handOverRetries(newDepot(t, databases[2], "json:/account"), old, head) })
}

// handOverRetries lets each build finish the blocked lanes of the other.
func handOverRetries(d *depot, old, head build) {
	running := []*instance{d.start(old)}
	d.must(d.channel.QueueBind(depotQueue, "entry.#", "amq.topic", false, nil))
	running = append(running, d.start(old))
	d.loaded = true
	d.awaitWork(old)

	for _, next := range []build{head, old} {
		d.stage("the deploy of " + next.name + ", while lanes wait behind retries")
		retries := d.fail("frozen", 0, 1)
		d.awaitStored(retries)
		running = d.deploy(running, next)
		d.thaw(retries, next)
	}

	d.stage("drain")
	d.loaded = false
	d.until("all entries, and an empty table", func() bool {
		return d.count("SELECT count(*) FROM entries") >= d.total() && d.count(storedEntries) == 0
	})
	for _, in := range running {
		d.stop(in)
	}

	d.auditArrivals()
	if n := d.count("SELECT count(*) FROM entries WHERE previous <> number - 1"); n > 0 {
		d.t.Errorf("%d entries ran out of order", n)
	}
}

// depot is one deployment of the program in the folder depot. It has the producer of a bank.
type depot struct {
	*bank

	lane, broker string
	channel      *amqp.Channel
}

// newDepot makes the test parallel.
func newDepot(t *testing.T, on database, lane string) *depot {
	testkit.Heavy(t)
	d := &depot{lane: lane, broker: testkit.NewVirtualHost(t)}
	d.channel = testkit.Channel(t, d.broker)

	dsn := on.create(t)
	d.bank = &bank{
		began: time.Now(), database: on, dsn: dsn, db: testinbox.Open(t, on.driver, dsn), publish: d.publishTyped,
		letters: map[entry]bool{},
	}
	d.fleet = &fleet{t: t, await: d.until, arguments: func(of build, _ []string) []string {
		flags := []string{"-build", of.name, "-driver", on.driver, "-dsn", dsn, "-broker", d.broker}
		if strings.HasPrefix(of.name, "stored") {
			flags = append(flags, "-stored", "-lane", lane)
		}
		return flags
	}}

	d.exec("CREATE TABLE faults (kind TEXT, account INTEGER, number INTEGER)")
	d.exec("CREATE TABLE entries (account INTEGER, number INTEGER, previous INTEGER, build TEXT, arrival TEXT)")
	d.exec("CREATE INDEX by_account ON entries (account, number)")
	return d
}

func (d *depot) publishTyped(entries []entry) {
	for _, e := range entries {
		d.must(d.channel.Publish("amq.topic", "entry."+e.String(), false, false, amqp.Publishing{
			MessageId: e.String(), CorrelationId: "c" + e.String(), Body: e.body(), DeliveryMode: amqp.Persistent,
			Headers: amqp.Table{"event_id": e.String(), "number": int64(e.number), "digest": []byte{0, 255}, "tags": []any{true, int16(7)}},
		}))
	}
}

// arrival is what the program records for a message that is as publishTyped has sent it.
func (e entry) arrival() string {
	return fmt.Sprintf("amq.topic entry.%s c%[1]s int64=%d []uint8=[0 255] []interface {}=[true 7]", e, e.number)
}

// deploy starts each new instance before it stops an old one, and lets traffic pass in between.
func (d *depot) deploy(running []*instance, to build) (next []*instance) {
	for _, in := range running {
		next = append(next, d.start(to))
		booked := d.count("SELECT count(*) FROM entries")
		d.until("traffic for both builds", func() bool { return d.count("SELECT count(*) FROM entries") > booked+2*accounts })
		d.stop(in)
	}
	d.awaitWork(to)

	return next
}

// awaitWork waits until a build has booked a further entry.
func (d *depot) awaitWork(by build) {
	const booked = "SELECT count(*) FROM entries WHERE build = '%s'"

	before := d.count(booked, by.name)
	d.until(by.name+" to book", func() bool { return d.count(booked, by.name) > before })
}

// fail sends an entry with a fault to each of the accounts. These entries are not sent twice.
func (d *depot) fail(kind string, ofAccounts ...int) (failing []entry) {
	for _, account := range ofAccounts {
		d.sent[account]++
		e := entry{account, d.sent[account]}
		d.exec(fmt.Sprintf("INSERT INTO faults VALUES ('%s', %d, %d)", kind, e.account, e.number))
		failing = append(failing, e)
	}
	d.publish(failing)

	return failing
}

func (d *depot) reject(ofAccounts ...int) []entry {
	rejected := d.fail("rejected", ofAccounts...)
	for _, e := range rejected {
		d.letters[e] = true
	}
	d.until("the dead letters", func() bool { return d.count("SELECT count(*) FROM sekali_dead_letters") >= len(d.letters) })

	return rejected
}

func (d *depot) awaitStored(retries []entry) {
	for _, e := range retries {
		d.until("a stored retry", func() bool { return d.count(storedEntries+" AND event_id = '%s'", e) > 0 })
	}
}

// thaw lets retries succeed, and waits for a build to book them.
func (d *depot) thaw(retries []entry, by build) {
	d.exec("DELETE FROM faults WHERE kind = 'frozen'")
	d.awaitBooked(retries, by)
}

func (d *depot) redrive(cli string, letters []entry, by build) {
	d.exec("DELETE FROM faults WHERE kind = 'rejected'")
	d.sekali(cli, "dlq", "redrive", "--queue", depotQueue, "--yes", "--why", "the cause is fixed")
	d.awaitBooked(letters, by)
}

func (d *depot) awaitBooked(entries []entry, by build) {
	for _, e := range entries {
		var builds []string
		d.until("entry "+e.String(), func() bool {
			builds = d.column(fmt.Sprintf("SELECT build FROM entries WHERE account = %d AND number = %d", e.account, e.number))
			return len(builds) > 0
		})
		if !slices.Equal(builds, []string{by.name}) {
			d.t.Fatalf("%q booked entry %s; want %s", builds, e, by.name)
		}
	}
}

// wantOrderThroughARetry blocks the lane of an account that has had no fault.
func (d *depot) wantOrderThroughARetry(by build) {
	const account, followers = 4, 10

	front := d.fail("frozen", account)
	d.awaitStored(front)
	d.send(account, followers)
	last := entry{account, d.sent[account]}
	d.awaitStored([]entry{last})
	d.thaw(append(front, last), by)

	const overtaken = "SELECT count(*) FROM entries WHERE account = %d AND number BETWEEN %d AND %d AND previous <> number - 1"
	if n := d.count(overtaken, account, front[0].number, last.number); n > 0 {
		d.t.Errorf("%d entries behind a retry ran out of order", n)
	}
}

// sekali runs a command that must succeed, and keeps up the load.
func (d *depot) sekali(cli string, args ...string) {
	cmd := exec.Command(cli, args...)
	cmd.Env = []string{"SEKALI_INBOX=" + d.dsn, "SEKALI_BROKER_URL=" + d.broker, "SEKALI_WHO=ada"}

	var out []byte
	exited := make(chan error, 1)
	go func() {
		var err error
		out, err = cmd.CombinedOutput()
		exited <- err
	}()
	d.until("the CLI", func() bool { return len(exited) > 0 })

	if err := <-exited; err != nil {
		d.t.Fatalf("sekali %q: %v\n%s", args, err, out)
	}
	d.t.Logf("sekali %q\n%s", args, out)
}

// auditArrivals wants each entry once, with the route and the typed headers that its producer gave it.
func (d *depot) auditArrivals() {
	for account, sent := range d.sent {
		arrivals := d.column(fmt.Sprintf("SELECT arrival FROM entries WHERE account = %d ORDER BY number", account))
		if len(arrivals) != sent {
			d.t.Errorf("account %d has %d entries; want %d", account, len(arrivals), sent)
		}
		for i, got := range arrivals {
			if want := (entry{account, i + 1}).arrival(); got != want {
				d.t.Fatalf("an entry is lost, doubled or changed: got %q; want %q", got, want)
			}
		}
	}

	if n := d.count("SELECT count(*) FROM sekali_dead_letters"); n != len(d.letters) {
		d.t.Errorf("%d dead letters; want %d", n, len(d.letters))
	}
	if n := d.count("SELECT count(*) FROM sekali_queued"); n > 0 {
		d.t.Errorf("%d rows are left in the table", n)
	}
}
