package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// These tests repeat what hid the facts from an operator during a night on call.

func TestStatusShowsWhatIsStoppedAndWhatIsDying(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	atEvery(t, func(t *testing.T, p place) {
		d := newDesk(t, p)
		d.call("status").wants(exitDone, "orders.stock", "running")
		d.publishOrders(20) // all of them fail, so the circuit breaker opens
		d.awaitLetters(20)
		status := func() map[string]any { return d.call("status", "--json").lines()[0] }
		d.until("the status says that it stopped", func() bool { return status()["state"] == "stopped" })
		d.call("status").wants(exitLeft, "Stopped by its circuit breaker since", "in 1 of 1 process: its last messages all became dead letters", "the last error:", "no such item")
		s := status()
		if s["letters"] != 20.0 || s["top"].(map[string]any)["count"] != 20.0 || s["broker"].(map[string]any)["dead"] != 0.0 {
			t.Errorf("the status is %v", s)
		}
		d.call("status").wants(exitLeft, "Dead letters: the first failed at", "no such item")
		d.fix()
		d.publish(d.queue, "good", "x")
		d.until("it has resumed", func() bool { return status()["state"] == "running" })
		d.call("pause", d.queue, "--why", "wrong prices").wants(exitDone)
		d.call("status").wants(exitLeft, "Paused since", "by ada: wrong prices", "sekali resume orders.stock --why")
		d.call("resume", d.queue, "--why", "fixed").wants(exitDone)
		d.stop()
		d.until("no process is left", func() bool { return status()["state"] == "absent" })
	})
}

func TestStatusSaysWhenTheLastProcessEnded(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newDesk(t, places[0])
	d.exec(`INSERT INTO sekali_processes (consumer, process, stopped, since, seen)
		VALUES ('orders.stock', 'killed', '', 0, strftime('%s', 'now') * 1000 - 3600000)`)
	before := time.Now().Add(-time.Second) // the database may round
	d.stop()
	for _, broker := range []string{d.url, ""} {
		d.env = append(d.env, "SEKALI_AMQP_URL="+broker)
		s := d.call("status", "--json").wants(exitLeft).lines()[0]
		if at, err := time.Parse(time.RFC3339Nano, fmt.Sprint(s["since"])); err != nil || at.Before(before) || s["state"] != "absent" {
			t.Errorf("it ended at %s, and the status is %v", before, s)
		}
	}
}

// A message that fails with a plain error is tried again for hours. An operator must see it, find out
// why, and be able to send it as soon as the cause is gone.
func TestRetriedMessagesAreShownWithTheirErrorAndCanBeSentSooner(t *testing.T) {
	t.Parallel()
	d := newHandWiredDesk(t, places[0])
	retry, _ := d.retried()
	d.call("status").wants(exitDone, "Waiting for a retry: 1 message", "sekali dlq collect orders.stock.retry.1h --until-empty")
	d.call("dlq", "collect", retry, "--until-empty").wants(exitUsage, "This ends the automatic retries of 1 message", "give --yes")
	d.fix()
	d.collect(retry, 1)
	d.call("dlq", "list").wants(exitDone, "new", "the carrier is away")
	d.call("dlq", "redrive", "--queue", d.queue, "--why", "the carrier is back").wants(exitDone, "sent")
	d.processed("retry-1")
}

func TestParkedLettersAreShownWithTheWayBack(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newDesk(t, places[0])
	d.letters(2)
	d.call("dlq", "park", "1", "--why", "asked the shop").wants(exitDone)
	d.call("status").wants(exitLeft, "Parked: 1 dead letter,", "sekali dlq reopen --queue orders.stock --state parked")
}

func TestARunSaysThatItsLettersAreInTheDeadLetterQueueAgain(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newHandWiredDesk(t, places[0])
	d.collectedByHand(2)
	d.call("dlq", "redrive", "--queue", d.queue, "--why", "fixed").wants(exitDone, "sent")
	d.until("they died again", func() bool { return d.depth(d.queue+".dlq") == 2 })
	d.call("dlq", "runs", lastRun(d)).wants(exitDone, "no result yet", "Still on the broker: 2 dead letters in orders.stock.dlq")
}

func TestARedriveNeedsAReasonAndADryRunNone(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newDesk(t, places[0])
	d.letters(1)
	d.call("dlq", "redrive", "1").wants(exitUsage, "say why")
	d.call("dlq", "redrive", "1", "--verdict", "new", "--as-new", "--dry-run").wants(exitDone, "would be sent")
}

func TestCollectingSaysHowManyCopiesWereMerged(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newHandWiredDesk(t, places[0])
	d.collectedByHand(1)
	d.publish(d.queue, "order-1", `{"order":1}`)
	d.publish(d.queue, "order-2", `{"order":2}`)
	d.until("they are in the DLQ", func() bool { return d.depth("orders.stock.dlq") == 2 })
	d.call("status").wants(exitLeft, "the last collected one at")
	d.call("dlq", "collect", "orders.stock.dlq", "--until-empty").wants(exitDone, "Collected 2 letters", "Copies of letters that were here already, and count once: 1.")
	d.call("status").wants(exitLeft, "the last one at")
	if n := d.count(); n != 2 {
		t.Errorf("%d letters, want 2", n)
	}
}

func TestAConsumerThatIsNotNeededAnyMoreIsRetired(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newDesk(t, places[0])
	d.stop()
	d.call("status").wants(exitLeft, "If it is not needed any more: sekali inbox retire orders.stock --why")
	for _, queue := range []string{d.queue, d.queue + ".dlq"} {
		if _, err := d.channel.QueueDelete(queue, false, false, false); err != nil {
			t.Fatal(err)
		}
	}
	d.call("status").wants(exitLeft, "its queue does not exist")
	d.call("pause", d.queue, "--why", "replaced by v2").wants(exitDone)
	d.call("status").wants(exitDone, "Paused since", "replaced by v2", "Its queue does not exist, so nothing waits.")
}

func TestStatusNeedsNoTableOfDeadLetters(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newHandWiredDesk(t, places[0])
	d.exec("DROP TABLE sekali_dead_letters")
	d.call("status").wants(exitDone, "no dead letters were collected: there is no table for them in", "orders.stock", "running")
	d.uncollected(1)
	d.call("status").wants(exitLeft, "Still on the broker: 1 dead letter")
	d.call("pause", d.queue, "--why", "lunch").wants(exitDone)
	d.call("actions").wants(exitDone, "lunch")
	d.call("dlq", "collect", "orders.stock.dlq", "--until-empty").wants(exitFailed, "sekali migrate --apply")
	if d.depth("orders.stock.dlq") != 1 {
		t.Error("a letter was taken without a table for it")
	}
}

func TestAProcessThatIsSilentIsNotCalledRunning(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newDesk(t, places[0])
	d.stop()
	d.register("mail")
	private.Of(d.box).Stopped("mail", nil) // which reports at once
	state := func() (state any) {
		for _, s := range d.call("status", "--json", "--amqp", "").lines() {
			if s["consumer"] == "mail" {
				state = s["state"]
			}
		}
		return state
	}
	d.env = append(d.env, "SEKALI_AMQP_URL=")
	d.until("it has reported", func() bool { return state() == "running" })
	d.exec("UPDATE sekali_processes SET seen = seen - 60000 WHERE consumer = 'mail'")
	if got := state(); got != "silent" {
		t.Errorf("it is %v", got)
	}
	d.call("status").wants(exitLeft, "No heartbeat since", "cannot reach the database", "The broker was not asked")
}

func TestDeadLettersThatAreNotCollectedAreCounted(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newHandWiredDesk(t, places[0])
	d.uncollected(3)
	for _, command := range []string{"kinds", "list"} {
		d.call("dlq", command).wants(exitDone, "No dead letters in the table", "Still on the broker: 3 dead letters in orders.stock.dlq")
	}
	d.call("dlq", "count", "--fail-over", "0").wants(exitLeft, "3 dead letters, more than 0")
	d.call("dlq", "count", "--fail-over", "0", "--collected").wants(exitDone)
	d.call("inbox", "check").wants(exitDone, "3 dead letters not collected")
	d.call("dlq", "kinds", "--amqp", "amqp://u:pass-word@127.0.0.1:1/").wants(exitFailed, "nothing listens there")
}

func TestAMistypedNameIsAnErrorWithTheNamesThatExist(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newDesk(t, places[0])
	d.letters(1)
	for _, command := range []string{"list", "kinds", "count", "redrive --why x", "park --why x", "discard --why x"} {
		args := append([]string{"dlq"}, strings.Fields(command)...)
		d.call(append(args, "--queue", "order.stock")...).wants(exitFailed, `--queue "order.stock": there is no such name; there are: orders.stock`)
		d.call(append(args, "--kind", "abc")...).wants(exitFailed, `--kind "abc": there is no such name`)
		d.call(append(args, "--consumer", "stock")...).wants(exitFailed, `--consumer "stock": there is no such name; there are: orders.stock`)
		d.call(append(args, "--run", "20261217-1")...).wants(exitFailed, "there is no run with this id")
	}
	d.call("dlq", "discard", "99", "--why", "x").wants(exitFailed, "there is no letter 99")
	d.call("dlq", "count", "--queue", "orders.stock", "--state", "parked").wants(exitDone, "0")
	d.call("dlq", "collect", "orders.stock").wants(exitFailed, `"orders.stock" is the work queue of consumer "orders.stock"`, "did you mean orders.stock.dlq?")
	d.declare("mails") // of a consumer that is not registered
	d.declare("mails.dlq")
	d.call("dlq", "collect", "mails").wants(exitFailed, "did you mean mails.dlq?")
}

func TestTheListOfActionsHasEachOperatorWithTheirReason(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newDesk(t, places[1])
	d.letters(30)
	d.fix()
	d.call("dlq", "discard", "1", "2", "--why", "test orders").wants(exitDone)
	p := d.spawn("dlq", "redrive", "--yes", "--queue", "orders.stock", "--rate", "1", "--why", "fixed in 1.4")
	d.until("some were sent", func() bool { return d.count("--state", "sent,resolved") > 0 })
	d.call("dlq", "redrive", "--yes", "--queue", "orders.stock", "--who", "ben", "--why", "fixed").wants(exitFailed, "of ada sends to queue", "is free in", "--cancel")
	p.interrupt().wants(exitLeft)
	run := lastRun(d)
	d.call("dlq", "redrive", "--resume", run, "--who", "ben", "--why", "ada sleeps", "--rate", "0").wants(exitDone)
	d.call("pause", d.queue, "--why", "lunch", "--who", "eve").wants(exitDone)
	var got []string
	for _, a := range d.call("actions", "--json").wants(exitDone).lines() {
		got = append(got, fmt.Sprint(a["who"], " ", a["action"], ": ", a["why"]))
	}
	if want := "eve pause: lunch, ben resume redrive: ada sleeps, ada redrive: fixed in 1.4, ada discarded: test orders"; strings.Join(got, ", ") != want {
		t.Errorf("actions are %q, want %q", got, want)
	}
	d.call("actions").wants(exitDone, "2 letters: id=1 2")
	d.call("dlq", "show", "30").wants(exitDone, "ben", "ada sleeps")
}

func TestAMessageCannotSteerTheTerminal(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newDesk(t, places[0])
	const attack = "\x1b]0;pwned\a\u009b2J\u202e"
	d.publish("orders.stock.dlq", "x"+attack, strings.Repeat("long ", 20_000)+attack)
	d.awaitLetters(1)
	d.terminal = true
	for _, args := range []string{"dlq show 1", "dlq show 1 --body", "dlq show 1 --json", "dlq list", "dlq list --json", "dlq kinds", "status"} {
		r := d.call(strings.Fields(args)...)
		if strings.ContainsAny(r.out+r.errText, "\x1b\a\u009b\u202e") {
			t.Errorf("sekali %s lets it through", args)
		}
	}
	if r := d.call("dlq", "show", "1"); len(r.out) > 10_000 || !strings.Contains(r.out, "all of it: sekali dlq show 1 --body") {
		t.Errorf("%d bytes were printed", len(r.out))
	}
	d.terminal = false
	if r := d.call("dlq", "show", "1", "--body"); !strings.HasSuffix(r.out, attack) {
		t.Error("a file does not get the bytes")
	}
}

func TestAQuestionSaysWhatFollowsInNumbers(t *testing.T) {
	t.Parallel()
	d := newDesk(t, places[0])
	d.letters(2)
	d.fix()
	d.publish(d.queue, "old", "x")
	d.processed("old")
	d.exec(d.place.aged)
	d.asks, d.answers = true, "n\n"
	d.call("inbox", "purge", d.queue, "--keep", "1d", "--why", "x").wants(exitFailed, "This deletes 1 claim of orders.stock, older than 1d00h (before ", "). If another copy of one of these messages comes, it runs again. Continue?")
	d.call("inbox", "horizon", d.queue, "now", "--why", "x").wants(exitFailed, "2 dead letters were not processed")
	d.call("inbox", "rename", d.queue, "x", "--why", "x").wants(exitFailed, "with 1 claim.")
	d.call("dlq", "discard", "--all", "--why", "x").wants(exitFailed, "This discards 2 letters: all that there are. Continue?")
	if !d.claimed(d.queue, "old") || d.count("--state", "waiting") != 2 {
		t.Error("something was changed after a no")
	}
}

func TestADryRunSaysThatTheConsumerIsPaused(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newDesk(t, places[0])
	d.letters(1)
	d.call("pause", d.queue, "--why", "wrong prices").wants(exitDone)
	d.call("dlq", "redrive", "--queue", d.queue, "--dry-run").wants(exitDone, "would be sent", `because consumer "orders.stock" is`, "paused: by ada: wrong prices")
}

func TestAWrongManagementURLIsNamed(t *testing.T) {
	t.Parallel()
	d := newDesk(t, places[0])
	d.call("inbox", "check", "--management", "http://u:pass-word@127.0.0.1:1").wants(exitLeft, "fault", "management API --management", "connection refused")
}

func TestTablesFitIntoASmallTerminal(t *testing.T) {
	t.Parallel()
	d := newDesk(t, places[0])
	d.letters(3)
	d.call("dlq", "discard", "1", "--why", "test").wants(exitDone)
	d.fix()
	d.call("dlq", "redrive", "--queue", d.queue, "--why", "fixed").wants(exitDone)
	d.terminal = true
	for _, args := range []string{"status", "dlq kinds --state all", "dlq list --state all", "dlq runs", "dlq show 1", "actions", "inbox stats"} {
		for line := range strings.Lines(d.call(strings.Fields(args)...).out) {
			if n := utf8.RuneCountInString(strings.TrimSuffix(line, "\n")); n > 80 {
				t.Errorf("sekali %s: %d columns: %s", args, n, line)
			}
		}
	}
}

// hint is a command in a text for operators that is refused without a reason.
var hint = regexp.MustCompile(`advice\.(?:Pause|Resume|Inbox(?:Forget|Purge|Rename|Horizon)|DLQ(?:Park|Reopen|Discard|Edit))\.[^;\n]*`)

func TestEveryCommandThatIsSuggestedHasAReason(t *testing.T) {
	t.Parallel()
	own, _ := filepath.Glob("*.go")
	below, err := filepath.Glob("*/*.go")
	if err != nil || len(own) == 0 || len(below) == 0 {
		t.Fatal(err)
	}
	for _, file := range append(own, below...) {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, found := range hint.FindAllString(string(text), -1) {
			if !strings.HasSuffix(file, "_test.go") && !strings.Contains(found, ".Why()") {
				t.Errorf("%s suggests a command that is refused: %s", file, found)
			}
		}
	}
}

func TestAConsumerWithMessagesInARetryQueueIsNotRetired(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newHandWiredDesk(t, places[0])
	_, stop := d.retried()
	stop()
	if _, err := d.channel.QueueDelete(d.queue, false, false, false); err != nil {
		t.Fatal(err)
	}
	d.call("pause", d.queue, "--why", "replaced by v2").wants(exitDone)
	r := d.call("status").wants(exitLeft, "the messages in its retry queues cannot come back to it", "sekali dlq collect orders.stock.retry.1h")
	if strings.Contains(r.out, "nothing waits") {
		t.Errorf("a message waits:\n%s", r.out)
	}
}

func TestACountHasOnlyWhatWasAskedFor(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newHandWiredDesk(t, places[0])
	d.register("other")
	d.uncollected(3)
	for _, choice := range [][]string{{"--state", "parked"}, {"--state", "discarded"}, {"--consumer", "other"}, {"--error", "timeout"}, {"--key", "order-9"}} {
		r := d.call(append([]string{"dlq", "count", "--fail-over", "0"}, choice...)...).wants(exitDone)
		if strings.TrimSpace(r.out) != "0" {
			t.Errorf("%v: %q, want 0", choice, r.out)
		}
	}
	d.call("dlq", "count", "--fail-over", "0", "--consumer", d.queue).wants(exitLeft, "3 dead letters, more than 0")
}
