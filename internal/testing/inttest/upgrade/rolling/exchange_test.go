//go:build long

package rolling

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func depotOnTwoKeys(t *testing.T) depotBroker {
	return depotOnExchange(t, func(e entry) string { return []string{"entry.even", "entry.odd"}[e.number%2] })
}

// The release reads one queue that the team has declared and bound, and lets the routing key be the type.
func TestAQueueWithItsOwnBindingsMovesToExchangeAndBack(t *testing.T) {
	testkit.RabbitMQ(t)
	b := buildDepots(t)
	d := newDepot(t, depotOnTwoKeys, databases[1], b.cli)
	testkit.Declare(t, testkit.Channel(t, d.broker.url), nil, d.broker.queue)
	byTypes := slices.Concat([]string{"-layout", "types"}, withLane)

	d.stage("the release leaves claims, retries and dead letters")
	running := d.begin(b.old, byTypes...)
	retries := d.fail("postponed", 0, 1)
	letters := d.reject(2, 3)
	d.awaitStored(retries)

	d.stage("the upgrade")
	d.sekali("migrate", "--apply")
	running = d.deploy(running, b.head, append([]string{"-layout", "exchange"}, withLane...)...)
	d.publish([]entry{{5, 1}, {6, 1}}) // copies of what the release has booked
	d.hurry(retries, b.head)
	d.redrive(letters, b.head)
	d.wantOrderThroughARetry(b.head)

	d.stage("the rollback")
	retries = d.fail("postponed", 6, 7)
	d.awaitStored(retries)
	running = d.deploy(running, b.old, byTypes...)
	d.hurry(retries, b.old)
	d.publish([]entry{{4, d.sent[4]}})
	d.end(running)
}

// The release has a queue and a consumer for each routing key. The test runs the commands that the refused starts print.
func TestQueuesOfATopicExchangeJoinOnlyWithTheirClaims(t *testing.T) {
	testkit.RabbitMQ(t)
	b := buildDepots(t)
	d := newDepot(t, depotOnTwoKeys, databases[1], b.cli)

	old := d.start(b.old, "-layout", "queues")
	d.send(0, 4)
	d.awaitBooked([]entry{{0, 1}, {0, 2}, {0, 3}, {0, 4}}, b.old)
	d.stop(old)
	d.sekali("migrate", "--apply")

	flags := []string{"-layout", "exchange"}
	for _, want := range []string{"copy-claims", "accept-queue"} {
		refused := d.launch(b.head, flags)
		d.awaitExit(refused, 1)
		refusal := refused.Log.String()
		testkit.Says(t, refusal, want)
		for _, command := range regexp.MustCompile(`sekali ([^&]*?) --why "[^"]*"`).FindAllStringSubmatch(refusal, -1) {
			d.sekali(append(strings.Fields(strings.ReplaceAll(command[1], "'", "")), "--why", "one queue", "--yes")...)
		}
	}

	for _, queue := range []string{"depot.entry.even@amq.topic", "depot.entry.odd@amq.topic"} {
		_, err := testkit.Channel(t, d.broker.url).QueueDelete(queue, false, false, false)
		testkit.Must(t, err)
	}

	running := d.start(b.head, flags...)
	d.publish([]entry{{0, 1}, {0, 2}})
	d.send(0, 2)
	d.awaitBooked([]entry{{0, 5}, {0, 6}}, b.head)
	d.end([]*instance{running})
}
