package cli

import (
	"strconv"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func TestARampSendsTenFirstAndNeedsNoCollector(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newHandWiredDesk(t, places[1])
	const n = 130
	d.collectedByHand(n)
	d.call("dlq", "redrive", "--yes", "--queue", d.queue, "--ramp", "--why", "fixed in 1.4").wants(exitLeft,
		"10 letters came back", "no such item", "--resume")
	d.fix()
	d.call("dlq", "redrive", "--yes", "--queue", d.queue, "--ramp", "--why", "fixed in 1.5", "--rate", "0").wants(exitDone, "10 sent: 10 processed, 0 failed again", "130 sent: 130 processed")
	for i := range n {
		if runs := d.handled("order-" + strconv.Itoa(i+1)); runs != 1 {
			t.Errorf("order-%d ran %d times", i+1, runs)
		}
	}
}

func TestARampAlsoSendsWhatWasNotCollected(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newHandWiredDesk(t, places[0])
	d.uncollected(15)
	d.call("dlq", "redrive", "--queue", d.queue, "--ramp", "--why", "fixed in 1.4").wants(exitFailed, "collected 15 letters from orders.stock.dlq",
		"no letter was sent, but some may have been collected: This sends 15 letters and resolves 0 letters: give --yes")
	d.publish(d.queue, "order-16", `{"order":16}`)
	d.until("another one died", func() bool { return d.depth(d.queue+".dlq") == 1 })
	d.call("dlq", "redrive", "--queue", d.queue, "--ramp", "--dry-run").wants(exitDone, "would be sent", "1 dead letter in orders.stock.dlq", "--ramp collects and sends them, too")
	d.fix()
	d.call("dlq", "redrive", "--yes", "--queue", d.queue, "--ramp", "--why", "fixed in 1.4").wants(exitDone, "collected 1 letter from orders.stock.dlq", "16 processed, 0 came back")
}

func TestARampThatWasKilledLosesAndDoublesNothing(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newDesk(t, places[1])
	n, rate := testkit.Size(60, 200), testkit.Size("10", "40")
	d.letters(n)
	d.fix()
	p := d.spawn("dlq", "redrive", "--yes", "--queue", d.queue, "--ramp", "--rate", rate, "--why", "fixed in 1.4")
	d.until("some were processed", func() bool { return d.count("--state", "resolved") > 10 })
	if err := p.command.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	p.wait()
	d.exec("UPDATE sekali_run_leases SET until = now()") // a minute later
	d.call("dlq", "redrive", "--resume", lastRun(d), "--rate", "0").wants(exitDone)
	if left := d.count("--state", "waiting,sending,sent"); left != 0 {
		t.Errorf("%d letters are left", left)
	}
	for i := range n {
		if runs := d.handled("order-" + strconv.Itoa(i+1)); runs != 1 {
			t.Errorf("order-%d ran %d times", i+1, runs)
		}
	}
}

func TestAResumedRampCountsFromThere(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newHandWiredDesk(t, places[1])
	d.collectedByHand(30)
	d.call("dlq", "redrive", "--yes", "--queue", d.queue, "--ramp", "--why", "fixed in 1.4").wants(exitLeft, "10 sent: 0 processed, 10 failed again")
	d.fix()
	d.call("dlq", "redrive", "--resume", lastRun(d), "--rate", "0").wants(exitDone, "10 sent: 10 processed, 0 failed again")
}

func TestARunWithoutLettersSaysSo(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newDesk(t, places[0])
	d.call("dlq", "redrive", "--queue", d.queue, "--why", "I hope it is fixed")
	d.call("dlq", "runs").wants(exitDone, "no letters: I hope it is fixed")
}

func TestARampCollectsOnlyWhatItCanSend(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newDesk(t, places[0])
	d.letters(1)
	kind, _ := d.call("dlq", "kinds", "--json").wants(exitDone).line()["kind"].(string)
	if err := d.box.Register(t.Context(), inbox.Consumer{Name: "mail", Service: "shop", Queue: wire.QueueName(d.url[strings.LastIndex(d.url, "/")+1:], "mail"), KeyRule: "header:event_id"}); err != nil {
		t.Fatal(err)
	}
	d.declare("mail")
	d.declare("mail.dlq")
	d.publish("mail.dlq", "a", "x")
	d.until("it is in the DLQ", func() bool { return d.depth("mail.dlq") == 1 })
	d.fix()
	for _, choice := range [][]string{{"--kind", kind}, {"--consumer", d.queue}} {
		d.call(append([]string{"dlq", "redrive", "--ramp", "--why", "fixed"}, choice...)...).wants(exitDone)
		if d.depth("mail.dlq") != 1 {
			t.Fatalf("%v collected a dead letter of another queue", choice)
		}
	}
	d.call("dlq", "redrive", "--ramp", "--consumer", "mail", "--why", "fixed").wants(exitLeft, "collected 1 letter from mail.dlq")
}

func TestARampToAPausedConsumerIsRefused(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newDesk(t, places[0])
	d.letters(2)
	d.call("pause", d.queue, "--why", "wrong prices").wants(exitDone)
	d.call("dlq", "redrive", "--ramp", "--queue", d.queue, "--why", "fixed").wants(exitFailed,
		"nothing was sent", `consumer "orders.stock" is paused, so a ramp gets no results: first sekali resume orders.stock`)
	if n := d.count("--state", "waiting"); n != 2 {
		t.Errorf("%d letters wait, want both", n)
	}
}

func TestTheNumbersOfAResumedRamp(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newDesk(t, places[0])
	d.letters(15)
	d.call("dlq", "redrive", "--yes", "--queue", d.queue, "--ramp", "--why", "fixed in 1.4").wants(exitLeft, "0 processed, 10 came back")
	run := lastRun(d)
	d.fix()
	d.call("dlq", "redrive", "--resume", run).wants(exitDone, "looked at 15 letters", "15 sent", "15 processed, 0 came back")
	d.call("dlq", "runs", run).wants(exitDone, "15 sent", "15 processed")
	d.call("dlq", "redrive", "--resume", run).wants(exitDone, "done", "15 processed")
}

// Letters were once collected from a retry queue. A ramp must not take other messages from there.
func TestARampLeavesMessagesInRetryQueues(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newHandWiredDesk(t, places[0])
	retry, _ := d.retried()
	d.collect(retry, 1)
	d.publish(d.queue, "retry-2", "x")
	d.until("another one waits for its retry", func() bool { return d.depth(retry) == 1 })
	d.fix()
	d.call("dlq", "redrive", "--queue", d.queue, "--ramp", "--why", "fixed").wants(exitDone, "1 processed")
	if n := d.depth(retry); n != 1 {
		t.Errorf("%d messages wait for their retry, want 1: %s", n, d.call("dlq", "list").out)
	}
}

func TestAResumedRampSaysThatItsConsumerIsGone(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newHandWiredDesk(t, places[0])
	d.collectedByHand(15)
	d.call("dlq", "redrive", "--yes", "--queue", d.queue, "--ramp", "--why", "fixed in 1.4").wants(exitLeft, "0 processed, 10 came back")
	d.stop()
	d.interruptAt = "has no consumer"
	d.call("dlq", "redrive", "--resume", lastRun(d)).wants(exitLeft, `warning: queue "orders.stock" has no consumer`)
}
