//go:build long

package rolling

import (
	"bytes"
	"fmt"
	"slices"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/inttest/rig/release"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// depotBuilds are the program in the folder depot, and the CLI of the checkout.
type depotBuilds struct {
	old, head build
	cli       string
}

func buildDepots(t *testing.T) depotBuilds {
	return depotBuilds{
		old:  build{"old", release.BuildInModule(t, release.Previous, "./depot", "")},
		head: build{"new", release.BuildInModule(t, release.Checkout, "./depot", "")},
		cli:  release.CLI(t, release.Checkout),
	}
}

var withLane = []string{"-lane", "json:/account"}

// A wayBack follows "Rolling back" in docs/upgrading.md. It replaces the running instances of the checkout, which have stored
// these retries, and returns when the retries have taken effect.
type wayBack func(d *depot, b depotBuilds, running []*instance, retries []entry) (old []*instance)

// The release runs without the option StoredRetries, so its retries wait in RabbitMQ or in its outbox.
func TestRetriesMoveToTheDatabaseAndBack(t *testing.T) {
	t.Parallel()
	testkit.RabbitMQ(t)
	b := buildDepots(t)
	postgres, mariaDB := databases[1], databases[2]
	storedLanes := redeploy(slices.Concat([]string{"-stored"}, withLane)...)

	for name, c := range map[string]struct {
		broker   func(*testing.T) depotBroker
		database database
		addsLane bool
		back     wayBack
	}{
		"rabbitmq":               {depotOnRabbitMQ, postgres, false, returnToRabbitMQ},
		"rabbitmq-lane":          {depotOnRabbitMQ, postgres, true, storedLanes},
		"rabbitmq-lane-mariadb":  {depotOnRabbitMQ, mariaDB, true, storedLanes},
		"rabbitmq-large-mariadb": {depotOnRabbitMQ, mariaDB, false, drainLargeBodies},
		"activemq-drain":         {depotOnActiveMQ, postgres, false, drainTable},
		"activemq-table":         {depotOnActiveMQ, postgres, false, redeploy("-table")},
		"nats-drain":             {depotOnNATS, postgres, false, drainTable},
		"nats-table":             {depotOnNATS, postgres, false, redeploy("-table")},
	} {
		t.Run(name, func(t *testing.T) {
			d := newDepot(t, c.broker, c.database, b.cli)
			running := upgrade(d, b, c.addsLane)
			d.end(rollBack(d, b, running, c.back))
		})
	}
}

// upgrade returns the instances of the checkout, after they have finished the retries and letters of the release.
func upgrade(d *depot, b depotBuilds, addsLane bool) []*instance {
	d.stage("the release leaves retries and dead letters")
	running := d.begin(b.old)
	retries := d.fail(d.broker.retryFault, 0, 1)
	letters := d.reject(2, 3)
	d.until("the retries", func() bool { return d.broker.retries()+d.count(timers) == len(retries) })

	d.stage("the upgrade")
	d.sekali("migrate", "--apply")
	var flags []string
	if addsLane {
		flags = withLane
	}
	running = d.deploy(running, b.head, flags...)
	if d.broker.retryFault == "frozen" {
		d.thaw(retries, b.head)
	} else {
		d.hurry(retries, b.head)
	}
	d.redrive(letters, b.head)
	if addsLane {
		d.wantOrderThroughARetry(b.head)
	}

	return running
}

// rollBack returns the instances of the release, after they have finished the letters of the checkout.
func rollBack(d *depot, b depotBuilds, running []*instance, back wayBack) []*instance {
	d.stage("the checkout leaves retries and dead letters")
	letters := d.reject(4, 5)
	retries := d.fail("postponed", 6, 7)
	d.awaitStored(retries)
	if n := d.broker.retries() + d.count(timers); n > 0 {
		d.t.Errorf("%d retries wait outside the table", n)
	}

	d.stage("the rollback")
	running = back(d, b, running, retries)
	d.redrive(letters, b.old)

	return running
}

// redeploy is the way back for a program of the release that reads the table, with these flags.
func redeploy(flags ...string) wayBack {
	return func(d *depot, b depotBuilds, running []*instance, retries []entry) []*instance {
		running = d.deploy(running, b.old, flags...)
		d.hurry(retries, b.old)

		return running
	}
}

// returnToRabbitMQ is the way back for the unchanged program on RabbitMQ, which publishes the stored rows to their queue.
func returnToRabbitMQ(d *depot, b depotBuilds, running []*instance, retries []entry) []*instance {
	d.exec("UPDATE faults SET kind = 'frozen' WHERE kind = 'postponed'") // no one could end an hour in a retry queue
	running = d.deploy(running, b.old)
	d.until("an empty table", func() bool { return d.count(storedRows) == 0 })
	d.thaw(retries, b.old)

	return running
}

// drainLargeBodies is returnToRabbitMQ after a retry and a letter whose bodies exceed max_allowed_packet.
func drainLargeBodies(d *depot, b depotBuilds, running []*instance, retries []entry) []*instance {
	const (
		largestOnRabbitMQ = 16 << 20
		largeRows         = "SELECT DISTINCT owner_id FROM sekali_queued_parts"
		largeLetters      = "SELECT DISTINCT owner_id FROM sekali_letter_parts"
	)
	if d.count("SELECT @@max_allowed_packet") > largestOnRabbitMQ {
		d.t.Skip("needs a max_allowed_packet that a message of RabbitMQ can exceed, as scripts/services sets it")
	}
	isDrained := func() bool { return len(d.column(largeRows))+len(d.column(largeLetters)) == 0 }

	retry := d.nextWithFault("frozen", 0)
	letter := d.nextWithFault("rejected", 1)
	for _, e := range []entry{retry, letter} {
		padding := bytes.Repeat([]byte(" "), largestOnRabbitMQ-len(e.body()))
		d.broker.publishBody(e, slices.Concat(e.body(), padding))
	}
	d.until("a large letter", func() bool { return len(d.column(largeLetters)) > 0 })
	d.awaitStored([]entry{retry})

	d.thaw([]entry{retry}, b.head)
	d.exec(fmt.Sprintf("DELETE FROM faults WHERE account = %d", letter.account))
	d.sekali("dlq", "redrive", d.column(largeLetters)[0], "--yes", "--why", "rollback")
	d.awaitBooked([]entry{letter}, b.head)
	d.sekali("erase", letter.String(), "--yes", "--why", "rollback")
	d.until("no body in parts", isDrained)

	running = returnToRabbitMQ(d, b, running, retries)
	if !isDrained() {
		d.t.Error("the last instance of the checkout has left a body in parts")
	}

	return running
}

// drainTable is the way back for a program of the release that does not read the table.
func drainTable(d *depot, b depotBuilds, running []*instance, retries []entry) []*instance {
	last := running[0]
	old := d.deploy(running[1:], b.old)
	old = append(old, d.start(b.old))

	d.hurry(retries, b.head)
	for {
		d.until("an empty table", func() bool { return d.count(storedRows) == 0 })
		d.stop(last)
		if d.count(storedRows) == 0 {
			return old
		}
		last = d.start(b.head)
	}
}

func TestOldAndNewShareStoredRetriesAndLanes(t *testing.T) {
	t.Parallel()
	testkit.RabbitMQ(t)
	b := buildDepots(t)

	for _, on := range databases[1:3] {
		t.Run(on.name, func(t *testing.T) { handOverRetries(newDepot(t, depotOnRabbitMQ, on, b.cli), b) })
	}
}

// handOverRetries lets each build finish the blocked lanes of the other.
func handOverRetries(d *depot, b depotBuilds) {
	flags := map[build][]string{b.head: withLane, b.old: slices.Concat([]string{"-stored"}, withLane)}
	running := d.begin(b.old, flags[b.old]...)

	for _, next := range []build{b.head, b.old} {
		d.stage("the deploy of " + next.name + ", while lanes wait behind retries")
		retries := d.fail("frozen", 0, 1)
		d.awaitStored(retries)
		running = d.deploy(running, next, flags[next]...)
		d.thaw(retries, next)
	}

	d.end(running)
	if n := d.count("SELECT count(*) FROM entries WHERE previous <> number - 1"); n > 0 {
		d.t.Errorf("%d entries ran out of order", n)
	}
}
