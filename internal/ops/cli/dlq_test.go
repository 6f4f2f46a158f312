package cli

import (
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestLettersGoFromTheQueueToTheTableAndBack(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	atEvery(t, func(t *testing.T, p place) {
		d := newDesk(t, p)
		d.letters(3)

		kind := d.call("dlq", "kinds", "--json").wants(exitDone).line()
		if kind["count"] != 3.0 || kind["queue"] != "orders.stock" || !strings.Contains(kind["shape"].(string), "no such item") {
			t.Errorf("kind is %v", kind)
		}
		d.call("dlq", "kinds").wants(exitDone, "LETTERS", "orders.stock", "no such item")
		letters := d.call("dlq", "list", "--json").wants(exitDone).lines()
		if len(letters) != 3 || letters[0]["verdict"] != "new" || letters[0]["state"] != "waiting" || letters[0]["key"] != "order-3" && letters[0]["key"] != "order-1" && letters[0]["key"] != "order-2" {
			t.Errorf("letters are %v", letters)
		}
		d.call("dlq", "list", "--limit", "2").wants(exitDone, "VERDICT", "new", "--limit 0 lists all")
		d.call("dlq", "count", "--fail-over", "2").wants(exitLeft, "3 dead letters, more than 2")
		d.call("dlq", "count", "--fail-over", "3").wants(exitDone)

		plan := d.call("dlq", "redrive", "--queue", "orders.stock", "--dry-run", "--json").wants(exitDone).line()
		if plan["sent"] != 3.0 || plan["dry_run"] != true || plan["queues"].(map[string]any)["orders.stock"] != 3.0 {
			t.Errorf("the plan is %v", plan)
		}
		d.call("dlq", "redrive", "--queue", "orders.stock", "--dry-run").wants(exitDone, "Dry run: nothing is changed", "TO QUEUE")
		if n := d.count("--state", "waiting"); n != 3 || d.depth("orders.stock") != 0 {
			t.Errorf("the dry run changed something: %d letters wait", n)
		}

		d.fix()
		run := d.call("dlq", "redrive", "--queue", "orders.stock", "--why", "fixed in 1.4", "--json").wants(exitDone).line()
		if run["sent"] != 3.0 || run["who"] != "ada" || run["state"] != "done" {
			t.Errorf("the run is %v", run)
		}
		d.processed("order-1", "order-2", "order-3")
		id, _ := run["run"].(string)
		fates := d.call("dlq", "runs", id, "--json").wants(exitDone).line()["fates"].(map[string]any)
		if fates["processed"] != 3.0 {
			t.Errorf("fates are %v", fates)
		}
		if n := d.count("--state", "resolved"); n != 3 {
			t.Errorf("%d letters are resolved, want 3", n)
		}
		if n := d.handled("order-1"); n != 1 {
			t.Errorf("order-1 ran %d times", n)
		}
		d.call("dlq", "runs").wants(exitDone, id, "ada", "fixed in 1.4")
		d.call("dlq", "redrive", "--queue", "orders.stock", "--why", "fixed").wants(exitDone, "there is nothing to redrive")
	})
}

func TestShowAndExplainPrintEverythingAboutALetter(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newDesk(t, places[1])
	d.letters(1)
	line := d.call("dlq", "list", "--json").line()
	id := itoa(line["id"])
	r := d.call("dlq", "show", id).wants(exitDone,
		"Verdict", "new:", "Died in", "orders.stock", "Collected from", "orders.stock.dlq", "no such item 4711",
		"count (int64): 7", `(bytes): 0102`, "event_id (string): order-1", "message-id", "application/json", `{"order":1}`,
		"History", "collected", "Next: its error is permanent", "sekali dlq redrive "+id)
	if strings.ContainsRune(r.out, '\x1b') {
		t.Error("a header steers the terminal")
	}
	shown := d.call("dlq", "show", id, "--json").wants(exitDone).line()
	message := shown["message"].(map[string]any)
	if message["text"] != `{"order":1}` || message["headers"].(map[string]any)["count"].(map[string]any)["type"] != "int64" {
		t.Errorf("shown is %v", shown)
	}
	if body := d.call("dlq", "show", id, "--body").wants(exitDone).out; body != `{"order":1}` {
		t.Errorf("the body is %q", body)
	}
	d.call("dlq", "show", "999999").wants(exitFailed, "there is no letter with this id")

	d.call("explain", "order-1").wants(exitDone, "No claim under this key: orders.stock", "Dead letters", "waiting, died in orders.stock", "new:", "sekali dlq redrive 1")
	d.fix()
	d.call("dlq", "redrive", id, "--why", "fixed").wants(exitDone)
	d.processed("order-1")
	r = d.call("explain", "order-1").wants(exitDone, "processed at", "sending", "(ada: fixed)", "Next: nothing, it was redriven and processed")
	if strings.Contains(r.out, "Changes by operators") {
		t.Errorf("an empty list contradicts the history of the letter:\n%s", r.out)
	}
	d.call("inbox", "forget", "orders.stock", "order-1", "--why", "ticket 881").wants(exitDone)
	d.call("explain", "order-1").wants(exitDone, "forget", "ticket 881", "sent")
	kinds := map[string]bool{}
	for _, part := range d.call("explain", "order-1", "--json").wants(exitDone).lines() {
		kinds[part["kind"].(string)] = true
	}
	for _, kind := range []string{"claim", "action", "letter", "event"} {
		if !kinds[kind] {
			t.Errorf("explain --json has no %s", kind)
		}
	}
	d.call("explain", "nothing-like-it").wants(exitFailed, "nothing is known about this key", "event_id, not the UUID")
}

func TestVerdictsDecideWhatARedriveDoes(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newDesk(t, places[1])
	d.fix()
	for _, key := range []string{"done", "other"} {
		d.publish("orders.stock", key, "body of "+key)
	}
	d.processed("done", "other")
	// Another tool put these into the DLQ, so they have no headers of ours.
	d.publish("orders.stock.dlq", "done", "body of done")
	d.publish("orders.stock.dlq", "other", "quite another body")
	d.publish("orders.stock.dlq", "lost", "body of lost")
	d.publish("orders.stock.dlq", "", "body without a key")
	d.awaitLetters(4)

	verdicts := map[string]string{}
	ids := map[string]string{}
	for _, l := range d.call("dlq", "list", "--json").wants(exitDone).lines() {
		key, _ := l["key"].(string)
		verdicts[key], ids[key] = l["verdict"].(string), itoa(l["id"])
	}
	for key, want := range map[string]string{"done": "processed", "other": "conflict", "lost": "unknown", "": "unknown"} {
		if verdicts[key] != want {
			t.Errorf("the verdict on %q is %q, want %q", key, verdicts[key], want)
		}
	}
	d.call("dlq", "redrive", "--queue", "orders.stock", "--why", "fixed").wants(exitLeft,
		"resolved: processed already", "stayed: conflict", "stayed: unknown", "ask the producer", "--accept-unknown", "some letters stay")
	if d.handled("done") != 1 || d.handled("other") != 1 || d.handled("lost") != 0 {
		t.Error("something ran that must not")
	}
	d.call("dlq", "redrive", ids["lost"], ids[""], "--accept-unknown", "--why", "looked: not done").wants(exitDone)
	d.processed("lost")
	d.call("dlq", "redrive", ids["other"], "--as-new", "--why", "customer wants both").wants(exitDone)
	d.until("the letter without a key and the one under a new key ran", func() bool {
		d.mu.Lock()
		defer d.mu.Unlock()
		return len(d.runs) == 5
	})
	if r := d.call("dlq", "list", "--state", "resolved").wants(exitDone, "resolved  -"); strings.Contains(r.out, "processed") {
		t.Errorf("a letter that is done has a verdict:\n%s", r.out)
	}
	d.call("explain", "other").wants(exitDone, "customer wants both", "under key ", "Next: nothing, it was redriven and processed")
}

func TestARedriveAsNewSaysWhyALetterStays(t *testing.T) {
	t.Parallel()
	d := newDesk(t, places[0])
	d.fix()
	d.publish("orders.stock.dlq", "order-1", "lamp")
	d.publish("orders.stock.dlq", "order-1", "desk")
	d.awaitLetters(2)

	asNew := []string{"dlq", "redrive", "--key", "order-1", "--as-new", "--verdict", "new,unknown,conflict", "--why", "both are wanted"}
	d.call(asNew...).wants(exitLeft, "1 letter left out: an earlier letter has its key", "1 sent")
	d.processed("order-1")
	d.call(asNew...).wants(exitDone, "1 sent")
}

func TestARedriveAsNewTakesProcessedLettersOnlyIfTheyAreNamed(t *testing.T) {
	t.Parallel()
	d := newDesk(t, places[0])
	d.fix()
	d.publish("orders.stock", "order-1", "lamp")
	d.processed("order-1")
	d.publish("orders.stock.dlq", "order-1", "lamp")
	d.awaitLetters(1)

	const named = "1 letter can take effect a second time (1)"
	asNew := []string{"dlq", "redrive", "--queue", "orders.stock", "--as-new", "--why", "one conflict"}
	const onlyConflicts = "--as-new takes only conflicts, so it leaves out 1 letter"
	d.call(asNew...).wants(exitDone, onlyConflicts, "No chosen letter waits")
	d.call(append(asNew, "1")...).wants(exitLeft, onlyConflicts)
	d.call(append(asNew, "1", "--verdict", "conflict")...).wants(exitDone, "No chosen letter waits", "sekali dlq show 1")

	asNew = append(asNew, "--verdict", "processed")
	d.call(append(asNew, "--dry-run")...).wants(exitDone, named)
	d.asks = true
	d.answers = "n\n"
	d.call(asNew...).wants(exitFailed, named+". Continue?", "nothing was done")
	d.asks = false
	d.call(asNew...).wants(exitDone, named, "1 sent")
	d.call("actions").wants(exitDone, "overrides deduplication")
	d.call("dlq", "redrive", "1", "--why", "again").wants(exitDone, "letter 1 is", "already", "sekali dlq show 1")
}

func TestParkReopenAndDiscardLetters(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	atEvery(t, func(t *testing.T, p place) {
		d := newDesk(t, p)
		d.letters(2)
		first := itoa(d.call("dlq", "list", "--oldest", "--limit", "1", "--json").line()["id"])
		d.call("dlq", "park", first, "--why", "asked the shop").wants(exitDone, "1 letter parked", "Next:")
		d.fix()
		d.call("dlq", "redrive", "--all", "--yes", "--why", "fixed").wants(exitDone, "sent")
		if n := d.count("--state", "parked"); n != 1 {
			t.Errorf("%d letters are parked", n)
		}
		d.call("dlq", "reopen", first, "--why", "confirmed", "--json").wants(exitDone)
		d.call("dlq", "discard", first, "--why", "test order").wants(exitDone, "1 letter discarded")
		d.call("dlq", "discard", first, "--why", "again").wants(exitDone, "No letter was discarded")
		d.call("dlq", "show", first).wants(exitDone, "discarded", "ada", "test order", "sekali dlq reopen "+first)
		d.call("dlq", "reopen", first, "--why", "no test").wants(exitDone)
		d.call("dlq", "park", "--all", "--why", "all of it").wants(exitUsage, "This parks 1 letter: all that there are: give --yes")
	})
}

func TestTheLettersOfAMissingQueueStay(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newDesk(t, places[0])
	d.letters(1)
	d.declare("ghost.dlq")
	d.publish("ghost.dlq", "x", "y")
	d.until("it is in the DLQ", func() bool { return d.depth("ghost.dlq") == 1 })
	d.collect("ghost.dlq", 1)
	d.call("dlq", "redrive", "--all", "--why", "fixed").wants(exitUsage, "give --yes to do this in a script")
	const missing = `queue "ghost" does not exist: create it, or give its 1 letter another queue`
	d.fix()
	d.call("dlq", "redrive", "--all", "--yes", "--accept-unknown", "--why", "x").wants(exitLeft, "1 sent", missing)
	r := d.call("dlq", "redrive", "--all", "--yes", "--accept-unknown", "--why", "x").wants(exitFailed, "nothing was sent", missing)
	if n := d.count("--state", "waiting"); n != 1 {
		t.Errorf("%d letters wait, want the one of the missing queue\n%s", n, r.errText)
	}
	d.call("dlq", "redrive", "--dry-run", "--accept-unknown", "--why", "x").wants(exitLeft, "missing", "would be refused")
	// A queue without a consumer is not a fault, but worth a warning.
	d.declare("ghost")
	d.call("dlq", "redrive", "--queue", "ghost", "--accept-unknown", "--why", "x").wants(exitDone, `queue "ghost" has no consumer`)
	if d.depth("ghost") != 1 {
		t.Error("it was not sent")
	}
}

func TestAskingBeforeAllLettersAreSent(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newDesk(t, places[0])
	d.letters(2)
	d.fix()
	d.asks, d.answers = true, "\n"
	d.call("dlq", "redrive", "--all", "--why", "fixed").wants(exitFailed, "This sends 2 letters", "[y/N]", "nothing was done")
	d.answers = "yes\n"
	d.call("dlq", "redrive", "--all", "--why", "fixed").wants(exitDone, "sent")
	d.processed("order-1", "order-2")
}

func TestPurgeKeepsClaimsThatLettersNeed(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newDesk(t, places[1])
	d.fix()
	d.publish("orders.stock", "old", "body")
	d.processed("old")
	d.publish("orders.stock.dlq", "old", "body")
	d.awaitLetters(1)
	d.exec(d.place.aged)
	d.call("inbox", "purge", "orders.stock", "--keep", "24h", "--why", "monthly").wants(exitDone, "Deleted 0 claims", "Kept for open dead letters: 1")
	d.call("dlq", "redrive", "--all", "--yes", "--why", "fixed").wants(exitDone, "resolved: processed already")
	d.call("inbox", "purge", "orders.stock", "--keep", "24h", "--why", "monthly").wants(exitDone, "Deleted 1 claim")
}

func TestCheckLooksAtTheQueuesOfAllConsumers(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newHandWiredDesk(t, places[1])
	d.call("inbox", "check").wants(exitDone, "broker", "answers", "not checked  2 queues")
	d.stop() // or it would declare the queue again
	if _, err := d.channel.QueueDelete("orders.stock.dlq", false, false, false); err != nil {
		t.Fatal(err)
	}
	d.call("inbox", "check").wants(exitLeft, "fault", "queue orders.stock.dlq: does not exist", "1 fault to repair")
	for _, line := range d.call("inbox", "check", "--json").wants(exitLeft).lines() {
		if line["severity"] == "" || line["text"] == "" {
			t.Errorf("line is %v", line)
		}
	}
}

// The summary of a redrive suggests this command.
func TestAStateAloneChoosesLetters(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newDesk(t, places[0])
	d.letters(2)
	d.fix()
	d.call("dlq", "park", "--state", "waiting", "--why", "bug").wants(exitDone, "2 letters parked")
	d.call("dlq", "reopen", "--state", "parked", "--why", "fixed in 1.4").wants(exitDone, "2 letters reopened", "redrive --dry-run")
	d.call("dlq", "redrive", "--state", "waiting", "--why", "fixed").wants(exitDone, "sent")
	d.processed("order-1", "order-2")
}

func TestALetterThatWasPutAsideIsNotCountedAsCollected(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newHandWiredDesk(t, places[0])
	d.declare("orders.stock.dlq.unstorable")
	d.publish("orders.stock.dlq", "order-1", "body")
	if err := d.channel.PublishWithContext(t.Context(), "", "orders.stock.dlq", true, false,
		amqp.Publishing{DeliveryMode: amqp.Persistent, Headers: amqp.Table{"sekali-queue": "no\x00queue"}}); err != nil {
		t.Fatal(err)
	}
	d.until("both are in the DLQ", func() bool { return d.depth("orders.stock.dlq") == 2 })
	line := d.call("dlq", "collect", "orders.stock.dlq", "--until-empty", "--json").wants(exitLeft, "1 letter could not be stored").line()
	if line["collected"] != 1.0 || line["unstorable"] != 1.0 || d.count() != 1 || d.depth("orders.stock.dlq.unstorable") != 1 {
		t.Errorf("%v", line)
	}
}

// Two virtual hosts have a queue with the same name, and the broker URL names one of them.
func TestARedriveSaysThatItLeavesLettersOfOtherVirtualHosts(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newDesk(t, places[0])
	d.letters(2)
	d.exec("UPDATE sekali_dead_letters SET virtual_host = 'elsewhere' WHERE id = 2")
	d.fix()
	const warning = "1 letter of other virtual hosts"
	d.call("dlq", "redrive", "--queue", d.queue, "--why", "fixed", "--dry-run").wants(exitDone, "1 would be sent", warning)
	d.call("dlq", "redrive", "--queue", d.queue, "--why", "fixed").wants(exitLeft, "looked at 1 letter", warning)
	d.call("dlq", "redrive", "--queue", d.queue, "--why", "fixed").wants(exitLeft, "looked at 0 letters", warning)
}

func TestARedriveSaysThatALetterIsParked(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newDesk(t, places[0])
	d.letters(2)
	d.fix()
	d.call("dlq", "park", "1", "--why", "asked the shop").wants(exitDone)
	d.call("dlq", "redrive", "1", "2", "--why", "fixed").wants(exitLeft, "1 letter of these: parked or discarded, so not sent", "sekali dlq reopen ID")
	d.call("dlq", "reopen", "1", "--why", "fixed").wants(exitDone, "sekali dlq redrive 1 --why")
	d.call("dlq", "redrive", "1", "2", "--why", "fixed").wants(exitDone, "sent")
}
