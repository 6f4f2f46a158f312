package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// browser opens the web console with the desk's settings.
func (d *desk) browser() plainConsole { return (&plainTeam{caller: d.caller}).console() }

// wantsProse compares an output without its line breaks. Words that begin with "!" must be missing.
func wantsProse(t *testing.T, output string, words ...string) {
	t.Helper()
	prose := strings.Join(strings.Fields(output), " ")
	for _, word := range words {
		word, unwanted := strings.CutPrefix(word, "!")
		if strings.Contains(prose, word) == unwanted {
			t.Errorf("%q is unwanted: %t, in:\n%s", word, unwanted, output)
		}
	}
}

func TestLettersOfAFormerQueueAreToBeMoved(t *testing.T) {
	t.Parallel()
	d := newDesk(t, places[0])
	d.letters(2)
	d.stop()
	d.fix()
	d.declare("orders.v2")
	d.call("inbox", "accept-queue", d.queue, d.registered("orders.v2"), "--why", "renamed").wants(exitDone)
	_, err := d.start("orders.v2")
	testkit.Must(t, err)
	_, err = d.channel.QueueDelete(d.queue, false, false, false)
	testkit.Must(t, err)

	const edit = "dlq edit --queue orders.stock --to orders.v2"
	redrive := func(exit int, flags string) string {
		return d.call(words("dlq redrive --queue orders.stock --why x " + flags)...).wants(exit).both
	}
	wantsProse(t, redrive(exitDone, "--dry-run"), edit, "!--accept-unknown")
	wantsProse(t, redrive(exitLeft, "--yes"), edit, "!--accept-unknown")
	wantsProse(t, redrive(exitFailed, "--accept-unknown"), edit, "!create it")

	console := d.browser()
	wantsProse(t, console.get("queue?name=orders.stock"), edit, "!accept-unknown", `!action="send"`)

	d.publish("orders.v2", "order-2", `{"order":2}`) // the newest letter needs no move now
	d.processed("order-2")
	wantsProse(t, d.call("status").wants(exitLeft).both, edit, "!absent", "!start its service", "!not running")
	wantsProse(t, console.get(""), edit, "!is absent", "!not running")

	d.call(words(edit+" --why x")...).wants(exitDone, "2 letters edited")
	d.call(words("dlq redrive --queue orders.v2 --why x")...).wants(exitDone, "1 sent", "1 resolved")
	d.processed("order-1")
}

func TestATextInsideALongerWordIsPointedOut(t *testing.T) {
	t.Parallel()
	d := newDesk(t, places[0])
	d.letters(4)
	d.exec(`UPDATE sekali_dead_letters SET message_key = 'key-' || id`) // the orders have died in any sequence
	d.exec(`UPDATE sekali_dead_letters SET body = 'u-4410 maria@example.com' WHERE id = 1`)
	d.exec(`UPDATE sekali_dead_letters SET body = 'u-44107 anna-maria@example.com' WHERE id IN (2, 4)`)
	late := "u-44107" + strings.Repeat(" ", 100_000) + "U-4410"
	d.exec("UPDATE sekali_dead_letters SET body = '" + late + "' WHERE id = 3")
	call := func(command string) result { return d.call(words(command)...) }

	const warning = `in 2 letters, "u-4410" is only part of a longer word`
	wantsProse(t, call("dlq list --text u-4410").wants(exitDone, "key-2").errText, warning, "letter 4 (body: u-44107", "--whole-word")
	wantsProse(t, call("dlq list --text maria@example.com").wants(exitDone).errText, "in 2 letters", "anna-maria@")
	wantsProse(t, call("dlq list --text u-44107").wants(exitDone).both, "!longer word")
	wantsProse(t, call("dlq list --text u-4410 --whole-word --limit 2").wants(exitDone).both,
		"key-1", "key-3", "!key-2", "!key-4", "!longer word")
	call("dlq list --whole-word").wants(exitUsage, "needs --text")
	call("dlq discard --all --whole-word --why x --yes").wants(exitUsage, "needs --text")

	console := d.browser()
	wantsProse(t, console.get("letters?text=u-4410"), warning, "Whole words only", "key-2")
	wantsProse(t, console.get("letters?text=u-4410&whole-word=yes"), "key-1", "key-3", "!key-2", "!key-4", "!longer word")

	declines := d.caller
	declines.asks = true
	declines.answers = "n\n"
	for _, change := range []string{"discard", "park", "redrive", "edit --set-header a=b"} {
		declines.call(words("dlq "+change+" --text u-4410 --why x")...).wants(exitFailed, warning, "nothing was done")
	}

	call("dlq discard --text u-4410 --whole-word --why x").wants(exitDone, "2 letters discarded")
	wantsProse(t, call("dlq list").wants(exitDone).out, "key-2", "key-4", "!key-1", "!key-3")
	call("dlq reopen --text u-4410 --whole-word --why x").wants(exitDone, "2 letters reopened", "--text u-4410 --whole-word")
	call("dlq park --text u-4410 --why x").wants(exitDone, warning, "4 letters parked") // a script goes on
}

func TestAPermanentFailureNeedsAFixOrAnEdit(t *testing.T) {
	t.Parallel()
	d := newDesk(t, places[0])
	d.letters(2)
	key, _ := d.call("dlq", "list", "--oldest", "--limit", "1", "--json").wants(exitDone).line()["key"].(string)
	d.exec(`UPDATE sekali_dead_letters SET error_text = 'gave up after 5 attempts: handle orders.stock/"order-2": timeout' WHERE id = 2`)
	console := d.browser()

	const again = "the same content will fail again unless the handler was fixed"
	for _, command := range []string{"dlq show 1", "explain " + key} {
		wantsProse(t, d.call(words(command)...).wants(exitDone).out, again, "dlq redrive 1", "dlq edit 1 --body FILE")
	}
	wantsProse(t, console.get("letter?id=1"), again)
	wantsProse(t, d.call("dlq", "show", "2").wants(exitDone).out, "Next: sekali dlq redrive 2", "!fail again")
	wantsProse(t, console.get("letter?id=2"), "!"+again)

	file := filepath.Join(t.TempDir(), "order.json")
	testkit.Must(t, os.WriteFile(file, []byte(`{"order":1,"item":5}`), 0o600))
	d.call("dlq", "edit", "1", "--body", file, "--why", "x").wants(exitDone)
	wantsProse(t, d.call("dlq", "show", "1").wants(exitDone).out, "Next: sekali dlq redrive 1", "!fail again")

	d.call("dlq", "redrive", "1", "--why", "x") // its exit status says whether the letter is back by then
	d.awaitLetters(2)
	wantsProse(t, d.call("dlq", "show", "1").wants(exitDone).out, "failed again after a redrive", "dlq edit 1")
}
