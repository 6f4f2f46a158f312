//go:build long

package rolling

import (
	"bytes"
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

func TestEachBuildFinishesTheRetriesAndLettersOfTheOther(t *testing.T) {
	t.Parallel()
	testkit.RabbitMQ(t)
	b := buildDepots(t)
	postgres, mariaDB := databases[1], databases[2]

	for name, c := range map[string]struct {
		broker   func(*testing.T) depotBroker
		database database
		addsLane bool
	}{
		"rabbitmq":              {depotOnRabbitMQ, postgres, false},
		"rabbitmq-lane":         {depotOnRabbitMQ, postgres, true},
		"rabbitmq-lane-mariadb": {depotOnRabbitMQ, mariaDB, true},
		"activemq":              {depotOnActiveMQ, postgres, false},
		"nats":                  {depotOnNATS, postgres, false},
	} {
		t.Run(name, func(t *testing.T) {
			d := newDepot(t, c.broker, c.database, b.cli)
			var flags []string
			if c.addsLane {
				flags = withLane
			}

			running := d.begin(b.old)
			running = handOverFailures(d, running, b.head, flags, 0)
			if c.addsLane {
				d.wantOrderThroughARetry(b.head)
			}
			d.end(handOverFailures(d, running, b.old, flags, 4))
		})
	}
}

// handOverFailures lets the running instances leave retries and dead letters in four accounts, from firstAccount on. It
// returns the instances of the next build, after they have finished that work.
func handOverFailures(d *depot, running []*instance, next build, flags []string, firstAccount int) []*instance {
	d.stage(running[0].build.name + " leaves retries and dead letters")
	letters := d.reject(firstAccount, firstAccount+1)
	retries := d.fail("postponed", firstAccount+2, firstAccount+3)
	d.awaitStored(retries)
	if n := d.count(timers); n > 0 {
		d.t.Errorf("%d retries wait in the outbox", n)
	}

	d.stage("the deploy of " + next.name)
	d.sekali("migrate", "--apply")
	running = d.deploy(running, next, flags...)
	d.hurry(retries, next)
	d.redrive(letters, next)

	return running
}

func TestEachBuildFinishesTheBodiesInPartsOfTheOther(t *testing.T) {
	const largestOnRabbitMQ = 16 << 20
	testkit.RabbitMQ(t)
	b := buildDepots(t)
	d := newDepot(t, depotOnRabbitMQ, databases[2], b.cli)
	if d.count("SELECT @@max_allowed_packet") > largestOnRabbitMQ {
		t.Skip("needs a max_allowed_packet that a message of RabbitMQ can exceed, as scripts/services sets it")
	}

	running := d.begin(b.old)
	for round, next := range []build{b.head, b.old} {
		d.stage("the deploy of " + next.name + ", while a retry and a letter are in parts")
		retry := d.nextWithFault("postponed", 0)
		letter := d.nextWithFault("rejected", 1)
		d.letters[letter] = true
		for _, e := range []entry{retry, letter} {
			padding := bytes.Repeat([]byte(" "), largestOnRabbitMQ-len(e.body()))
			d.broker.publishBody(e, slices.Concat(e.body(), padding))
		}
		d.until("a large letter", func() bool { return d.count("SELECT count(DISTINCT owner_id) FROM sekali_letter_parts") > round })
		d.awaitStored([]entry{retry})

		d.sekali("migrate", "--apply")
		running = d.deploy(running, next)
		d.hurry([]entry{retry}, next)
		d.redrive([]entry{letter}, next)
	}
	d.end(running)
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
	running := d.begin(b.old, withLane...)

	for _, next := range []build{b.head, b.old} {
		d.stage("the deploy of " + next.name + ", while lanes wait behind retries")
		retries := d.fail("frozen", 0, 1)
		d.awaitStored(retries)
		running = d.deploy(running, next, withLane...)
		d.thaw(retries, next)
	}

	d.end(running)
	if n := d.count("SELECT count(*) FROM entries WHERE previous <> number - 1"); n > 0 {
		d.t.Errorf("%d entries ran out of order", n)
	}
}
