package cli

import (
	"strconv"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// backlog declares a work queue whose consumer is not registered, and adds n messages to it.
func (d *desk) backlog(queue string, n int) {
	d.t.Helper()
	d.declare(queue)
	for i := range n {
		d.publish(queue, "bill-"+strconv.Itoa(i), "x")
	}
	d.until("the messages wait", func() bool { return d.depth(queue) == n })
}

func TestLiveMessagesStayUnlessConfirmed(t *testing.T) {
	t.Parallel()
	d := newDesk(t, places[0])
	d.declare("billing.dead")
	d.backlog("billing", 20)

	d.call("dlq", "collect", "billing", "--until-empty").wants(exitUsage, "without a sign of death", "give --yes")
	d.call("dlq", "collect", "billing", "billing.dead").wants(exitUsage, "without a sign of death")
	d.asks, d.answers = true, "n\n"
	d.call("dlq", "collect", "billing").wants(exitFailed, "nothing was done")
	d.until("all are back", func() bool { return d.depth("billing") == 20 })
	if n := d.count(); n != 0 {
		t.Fatalf("%d messages were collected", n)
	}

	d.answers = "y\n"
	d.call("dlq", "collect", "billing", "--until-empty").wants(exitDone, "Collected 20 letters")
}

func TestARampDoesNotDrainAWorkQueueThatWasCollectedOnce(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newDesk(t, places[0])
	d.backlog("billing", 1)
	d.call("dlq", "collect", "billing", "--until-empty", "--died-in", d.queue).wants(exitDone, "Collected 1 letter")
	d.backlog("billing", 5)

	d.call("dlq", "redrive", "1", "--ramp", "--accept-unknown", "--why", "x").wants(exitDone)
	if n := d.count("--state", "all"); n != 1 {
		t.Fatalf("%d letters, want 1", n)
	}
	d.until("all are back", func() bool { return d.depth("billing") == 5 })
}
