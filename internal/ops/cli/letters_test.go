package cli

import (
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// follow runs a command that another one has printed. fill replaces what the operator has to choose.
func (c caller) follow(r result, command string, fill ...string) result {
	c.t.Helper()
	found := regexp.MustCompile(`sekali (?:--in \S+ )?` + regexp.QuoteMeta(command) + `(?: (?:\d+|ID|NEWEST|RUN|FILE|\.\.\.|--[a-z-]+|'[^']*'))*`).FindString(strings.Join(strings.Fields(r.out+r.errText), " "))
	if found == "" {
		c.t.Fatalf("sekali %s does not suggest %q:\n%s%s", strings.Join(r.args, " "), command, r.out, r.errText)
	}
	args := words(strings.NewReplacer(append(fill, "...", "x", "'", "")...).Replace(strings.TrimPrefix(found, "sekali ")))
	return c.call(args...)
}

func TestPrintedCommandsWorkWithSeveralInboxes(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newDesk(t, places[0])
	d.courier()
	d.letters(1)
	d.uncertain("a", "b")
	d.exec("INSERT INTO sekali_outbox_aside (event_id, topic, uuid, metadata, payload, created_at, refused_at, reason) VALUES ('e', 'nowhere', 'u', '', 'x', 0, 0, 'no queue')")
	other := newShop(t, places[0])
	d.env = []string{"SEKALI_INBOX_SHIPPING=" + d.dsn, "SEKALI_INBOX_STOCK=" + other.dsn, "SEKALI_AMQP_URL=" + d.url, "SEKALI_WHO=ada"}
	d.call("calls", "list").wants(exitDone, "uncertain")

	show := d.follow(d.call("calls", "list", "--in", "shipping").wants(exitDone), "calls show", "ID", "1").wants(exitDone)
	d.follow(show, "calls resolve 1 --not-made").wants(exitDone, "Resolved call 1: not made")
	answer := filepath.Join(t.TempDir(), "answer")
	if err := os.WriteFile(answer, []byte("label"), 0o600); err != nil {
		t.Fatal(err)
	}
	show = d.call("calls", "show", "2", "--in", "shipping").wants(exitDone)
	resolved := d.follow(show, "calls resolve 2 --made", "FILE", answer).wants(exitDone, "Resolved call 2: made")
	if _, run, ok := strings.Cut(resolved.out, "sekali --in shipping dlq runs "); !ok {
		t.Errorf("it does not name the inbox again:\n%s", resolved.out)
	} else {
		d.call("dlq", "runs", strings.Fields(run)[0], "--in", "shipping").wants(exitDone, "sent")
	}

	letter := d.follow(d.call("dlq", "kinds", "--in", "shipping").wants(exitDone), "dlq show", "NEWEST", "1").wants(exitDone)
	d.fix()
	d.follow(letter, "dlq redrive 1").wants(exitDone, "sent")

	aside := d.follow(d.call("outbox", "list", "--in", "shipping").wants(exitDone), "outbox show", "ID", "1").wants(exitDone)
	d.follow(aside, "outbox discard 1").wants(exitDone, "1 message discarded.")
}

func TestAChangeOfMoreThanTenLettersAsks(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newDesk(t, places[0])
	d.letters(11)
	d.fix()
	ids := strings.Fields("1 2 3 4 5 6 7 8 9 10 11")
	for _, change := range []string{"park", "discard", "redrive", "edit --set-header a=b", "redrive --as-new --verdict new"} {
		args := append(append([]string{"dlq"}, strings.Fields(change)...), "--why", "x")
		d.call(append(args, ids...)...).wants(exitUsage, "11 letters", "give --yes")
		d.call(append(args, "--queue", d.queue)...).wants(exitUsage, "11 letters", "give --yes")
	}
	if n := d.count("--state", "waiting"); n != 11 {
		t.Errorf("%d letters wait, want all", n)
	}
	d.call(append([]string{"dlq", "park", "--why", "x"}, ids[:10]...)...).wants(exitDone, "10 letters parked")
	d.call("dlq", "reopen", "--state", "parked", "--why", "x").wants(exitDone, "10 letters reopened")
	d.call("dlq", "redrive", "--queue", d.queue, "--why", "x", "--yes").wants(exitDone, "sent")
}

func TestListPrintsBodies(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newDesk(t, places[0])
	d.letters(2)
	for _, line := range d.call("dlq", "list", "--json", "--body").wants(exitDone).lines() {
		key, _ := line["key"].(string)
		if want := `{"order":` + strings.TrimPrefix(key, "order-") + `}`; line["text"] != want {
			t.Errorf("letter %s has the text %v, want %s", key, line["text"], want)
		}
	}
	d.call("dlq", "list", "--body").wants(exitDone, `{"order":1}`, `{"order":2}`)
	if _, there := d.call("dlq", "list", "--limit", "1", "--json").wants(exitDone).line()["text"]; there {
		t.Error("the body is there without --body")
	}
}

func TestBrokenJSONIsNoAccident(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	d := newDesk(t, places[0])
	d.letters(1)
	file := filepath.Join(t.TempDir(), "body")
	if err := os.WriteFile(file, []byte(`{"order":1`), 0o600); err != nil {
		t.Fatal(err)
	}
	d.call("dlq", "edit", "1", "--body", file, "--why", "x").wants(exitUsage, "The body of letter 1 is JSON, and the new one is not (unexpected end of JSON input)", "give --yes")
	d.call("dlq", "show", "1", "--body").wants(exitDone, `{"order":1}`)
	d.call("dlq", "edit", "1", "--body", file, "--why", "x", "--yes").wants(exitDone, "1 letter edited")
}

// thinking is an operator who answers yes after something else has happened.
type thinking func()

func (t thinking) Read(b []byte) (int, error) {
	t()
	return copy(b, "y\n"), io.EOF
}

func TestLettersThatDieDuringTheQuestionAreNotPartOfIt(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	for _, change := range []string{"discard", "edit --set-header a=b", "redrive"} {
		t.Run(change, func(t *testing.T) {
			t.Parallel()
			d := newDesk(t, places[0])
			d.letters(11)
			anotherDies := func() {
				d.publish(d.queue, "order-99", "x")
				d.awaitLetters(12)
				d.fix()
			}
			a := newApp(thinking(anotherDies), io.Discard, io.Discard, d.env)
			a.CanAsk = func() bool { return true }
			if exit := a.run(t.Context(), append(append([]string{"dlq"}, strings.Fields(change)...), "--queue", d.queue, "--why", "x")); exit != exitDone {
				t.Fatalf("it ended with %d", exit)
			}
			last := d.call("dlq", "show", "12", "--json").wants(exitDone).line()
			if history, _ := last["history"].([]any); len(history) != 1 || last["state"] != "waiting" {
				t.Errorf("the letter that came during the question is %v: %v", last["state"], history)
			}
		})
	}
}

func TestALetterAtTheDeliveryLimitWarnsOfACrash(t *testing.T) {
	t.Parallel()
	d := newDesk(t, places[0])
	d.letters(1)
	d.exec("UPDATE sekali_dead_letters SET reason = 'delivery_limit', error_text = '', attempts = 0")
	for _, line := range []string{"dlq kinds", "dlq list", "dlq show 1", "explain order-1"} {
		d.call(strings.Fields(line)...).wants(exitDone, "it may crash the process)")
	}
	d.call("dlq", "show", "1").wants(exitDone, "fix that first")
}
