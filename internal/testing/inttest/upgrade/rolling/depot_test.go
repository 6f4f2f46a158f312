//go:build long

package rolling

import (
	"fmt"
	"os/exec"
	"slices"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
)

const (
	storedRows = "SELECT count(*) FROM sekali_queued"
	timers     = "SELECT count(*) FROM sekali_outbox_later"
)

// depot is one deployment of the program in the folder depot. It has the producer of a bank.
type depot struct {
	*bank

	broker depotBroker
	cli    string // the executable of the checkout
}

// newDepot makes the test parallel.
func newDepot(t *testing.T, create func(*testing.T) depotBroker, on database, cli string) *depot {
	testkit.Heavy(t)
	d := &depot{broker: create(t), cli: cli}

	dsn := on.create(t)
	d.bank = &bank{
		began: time.Now(), database: on, dsn: dsn, db: testinbox.Open(t, on.driver, dsn), publish: d.broker.publish,
		letters: map[entry]bool{},
	}
	d.fleet = &fleet{t: t, await: d.until, arguments: func(of build, flags []string) []string {
		return slices.Concat(flags, []string{
			"-build", of.name, "-driver", on.driver, "-dsn", dsn, "-broker", d.broker.url, "-topic", d.broker.topic,
		})
	}}

	d.exec("CREATE TABLE faults (kind TEXT, account INTEGER, number INTEGER)")
	d.exec("CREATE TABLE entries (account INTEGER, number INTEGER, previous INTEGER, build TEXT, arrival TEXT)")
	d.exec("CREATE INDEX by_account ON entries (account, number)")
	return d
}

// begin starts two instances, and then the traffic.
func (d *depot) begin(first build, flags ...string) []*instance {
	running := []*instance{d.start(first, flags...), d.start(first, flags...)}
	d.broker.bind()
	d.loaded = true
	d.awaitWork(first)

	return running
}

// end stops the traffic, waits for all messages, stops the instances, and checks the books.
func (d *depot) end(running []*instance) {
	d.stage("drain")
	d.loaded = false
	d.until("all entries", func() bool { return d.count("SELECT count(*) FROM entries") >= d.total() })
	d.until("no message to wait", func() bool { return d.count(storedRows)+d.count(timers) == 0 })
	d.sekali("status")
	for _, in := range running {
		d.stop(in)
	}

	d.auditArrivals()
}

// deploy starts each new instance before it stops an old one, and lets traffic pass in between.
func (d *depot) deploy(running []*instance, to build, flags ...string) (next []*instance) {
	for _, in := range running {
		next = append(next, d.start(to, flags...))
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
		failing = append(failing, d.nextWithFault(kind, account))
	}
	d.publish(failing)

	return failing
}

// nextWithFault returns the next entry of an account, which the caller must publish.
func (d *depot) nextWithFault(kind string, account int) entry {
	d.sent[account]++
	e := entry{account, d.sent[account]}
	d.exec(fmt.Sprintf("INSERT INTO faults VALUES ('%s', %d, %d)", kind, e.account, e.number))

	return e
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
		d.until("a stored retry", func() bool { return d.count(storedRows+" WHERE event_id = '%s'", e) > 0 })
	}
}

// thaw lets frozen entries succeed, and waits for a build to book them.
func (d *depot) thaw(retries []entry, by build) {
	d.exec("DELETE FROM faults WHERE kind = 'frozen'")
	d.awaitBooked(retries, by)
}

// hurry lets postponed entries succeed, ends their backoff, and waits for a build to book them.
func (d *depot) hurry(retries []entry, by build) {
	d.exec("DELETE FROM faults WHERE kind = 'postponed'")
	d.sekali("inbox", "retry-now", d.broker.queue, "--why", "the cause is fixed", "--yes")
	d.awaitBooked(retries, by)
}

func (d *depot) redrive(letters []entry, by build) {
	d.exec("DELETE FROM faults WHERE kind = 'rejected'")
	d.sekali("dlq", "redrive", "--queue", d.broker.queue, "--yes", "--why", "the cause is fixed")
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
func (d *depot) sekali(args ...string) {
	cmd := exec.Command(d.cli, args...)
	cmd.Env = []string{"SEKALI_INBOX=" + d.dsn, "SEKALI_WHO=ada"}
	if d.broker.reachable {
		cmd.Env = append(cmd.Env, "SEKALI_BROKER_URL="+d.broker.url)
	}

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
			if want := d.broker.arrival(entry{account, i + 1}); got != want {
				d.t.Fatalf("an entry is lost, doubled or changed: got %q; want %q", got, want)
			}
		}
	}

	if n := d.count("SELECT count(*) FROM sekali_dead_letters"); n != len(d.letters) {
		d.t.Errorf("%d dead letters; want %d", n, len(d.letters))
	}
	if n := d.count(storedRows); n > 0 {
		d.t.Errorf("%d rows are left in the table", n)
	}
}
