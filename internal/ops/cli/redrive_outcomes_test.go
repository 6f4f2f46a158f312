package cli

import (
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// rename gives the desk's consumer the queue orders.v2, and deletes some of its former queues.
func (d *desk) rename(deleted ...string) {
	d.t.Helper()
	d.stop()
	d.declare("orders.v2")
	d.call("inbox", "accept-queue", d.queue, d.registered("orders.v2"), "--why", "renamed").wants(exitDone)
	_, err := d.start("orders.v2")
	testkit.Must(d.t, err)
	for _, queue := range deleted {
		_, err = d.channel.QueueDelete(queue, false, false, false)
		testkit.Must(d.t, err)
	}
}

func TestARampWatchesTheQueueToWhichLettersWereMoved(t *testing.T) {
	t.Parallel()
	for name, deleted := range map[string][]string{"deleted": {"orders.stock", "orders.stock.dlq"}, "kept": nil} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			d := newDesk(t, places[0])
			d.letters(2)
			d.rename(deleted...)
			d.call(words("dlq edit --queue orders.stock --to orders.v2 --why x")...).wants(exitDone)
			wantsProse(t, d.call("dlq", "show", "1").wants(exitDone).out, "First died in orders.stock Moved to orders.v2")
			d.browser().get("letter?id=1", "<dt>First died in</dt><dd>orders.stock</dd>")

			d.call(words("dlq redrive --queue orders.v2 --ramp --why x")...).wants(exitLeft, "0 processed, 2 came back")
			d.fix()
			d.call("dlq", "redrive", "--resume", lastRun(d)).wants(exitDone, "2 processed, 0 came back")
		})
	}
}

func TestARampThatCannotStartSaysThatItsLettersStillWait(t *testing.T) {
	t.Parallel()
	d := newHandWiredDesk(t, places[0])
	d.collectedByHand(2)
	_, err := d.channel.QueueDelete("orders.stock.dlq", false, false, false)
	testkit.Must(t, err)

	failed := d.call(words("dlq redrive 1 2 --ramp --why x")...).wants(exitFailed)
	wantsProse(t, failed.both, "nothing was sent", "without a ramp", "--cancel", "!Topology")

	const waiting = "Still waiting: 2 letters of orders.stock"
	run := lastRun(d)
	wantsProse(t, d.call("dlq", "runs", run).wants(exitDone).out, "Nothing was sent", waiting, "--cancel", "!nothing to redrive")
	d.browser().get("redrive?id="+run, "nothing was sent", waiting, `formaction="cancel"`)
	wantsProse(t, d.call("dlq", "redrive", "--cancel", run, "--why", "x").wants(exitDone).out,
		"It has sent nothing", waiting, "!--state sending", "!stays sent")
}

func TestAConflictShowsBeforeItsLetterIsMoved(t *testing.T) {
	t.Parallel()
	d := newDesk(t, places[0])
	d.letters(1)
	d.fix()
	d.publish(d.queue, "order-1", `{"order":1,"amount":5}`)
	d.processed("order-1")

	const corrected, twice = "corrected version", "a second time"
	wantsProse(t, d.call(words("dlq redrive 1 --dry-run")...).wants(exitDone).out, corrected, twice, "!at ...")
	wantsProse(t, d.call("dlq", "show", "1").wants(exitDone).out, corrected, twice)
	d.browser().get("letter?id=1", corrected, twice)

	d.rename()
	wantsProse(t, d.call("dlq", "show", "1").wants(exitDone).out, "Verdict conflict", "dlq edit 1 --to orders.v2")
	wantsProse(t, d.browser().get("letter?id=1"), "!Redrive as a new message")
	for _, flag := range []string{"--accept-unknown", "--as-new"} {
		d.call("dlq", "redrive", "1", flag, "--why", "x", "--yes").wants(exitLeft, "stayed: conflict")
	}
}

func TestARedriveWithoutSekaliSaysWhereLettersGoAndWhatCanBeSeen(t *testing.T) {
	t.Parallel()
	team := newPlainTeam(t, places[0], "classic")
	team.fail(nil, "order.paid", "order.shipped")
	team.collect(2)
	console := team.console()

	const route = "the oldest first, and only to orders: no other queue gets a copy"
	wantsProse(t, team.call(words("dlq redrive --queue orders --accept-unknown --dry-run")...).wants(exitDone).out, route)
	console.get("queue?name=orders", route)

	run, _ := team.call(words("dlq redrive --queue orders --accept-unknown --why x --json")...).wants(exitDone).line()["run"].(string)
	const unseen = "success cannot be seen"
	wantsProse(t, team.call("dlq", "runs", run).wants(exitDone).out, unseen, "dlq collect orders.dead", "!no result yet")
	console.get("redrive?id="+run, unseen)
}

func TestAChangeNamesItsLettersAndTheCommandThatUndoesIt(t *testing.T) {
	t.Parallel()
	d := newDesk(t, places[0])
	d.letters(3)

	d.call(words("dlq discard 2 --why x")...).wants(exitDone, "dlq reopen 2 --why")
	d.call(words("dlq park --queue orders.stock --why x")...).wants(exitDone, "IDs: 1 3\n", "dlq reopen 1 3 --why")
	d.call(words("dlq discard --queue orders.stock --why x")...).wants(exitDone, "IDs: 1 3\n", "dlq reopen 1 3 --why")
}
