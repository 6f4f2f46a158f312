package cli

import (
	"fmt"
	"testing"
)

func TestListSearchesAndPages(t *testing.T) {
	t.Parallel()
	d := newDesk(t, places[0])
	d.letters(3)
	d.exec("UPDATE sekali_dead_letters SET body = 'to Ada@example.com' WHERE id <> 2")

	for flags, want := range map[string]string{
		"--text ada@example.com":       "[3 1]",
		"--text ada@ --limit 1":        "[3]",
		"--text ada@ --after 3":        "[1]",
		"--oldest --after 1":           "[2 3]",
		"--since 2020-01-01 --limit 0": "[3 2 1]",
	} {
		var ids []any
		for _, line := range d.call(words("dlq list --json " + flags)...).wants(exitDone).lines() {
			ids = append(ids, line["id"])
		}
		if fmt.Sprint(ids) != want {
			t.Errorf("%s: got %v, want %s", flags, ids, want)
		}
	}

	d.call("dlq", "list", "--limit", "2").wants(exitDone, "--after 2")
	d.call("dlq", "list", "--until", "2h ago").wants(exitDone, "No dead letter matches")
	d.call("dlq", "list", "--since", "teatime").wants(exitUsage, "not a time")
	d.call("dlq", "list", "--since", "now", "--until", "1h ago").wants(exitUsage, "before --until")
}

func TestChangesChooseLettersByText(t *testing.T) {
	t.Parallel()
	d := newDesk(t, places[0])
	d.letters(5)
	d.fix()
	d.exec("UPDATE sekali_dead_letters SET body = 'to Ada@example.com' WHERE id <> 2")
	d.exec("UPDATE sekali_dead_letters SET message_key = '', copy_of = 4 WHERE id = 5")

	d.call("dlq", "discard", "--text", "bob@", "--why", "x", "--yes").wants(exitFailed, "no chosen letter")
	d.call("dlq", "discard", "--text", "", "--why", "x", "--yes").wants(exitUsage)
	d.call("dlq", "park", "--text", "ada@", "--limit", "1", "--why", "x").wants(exitDone, "1 letter parked")
	d.call("dlq", "redrive", "--text", "ada@", "--accept-unknown", "--why", "x").wants(exitDone, "2 sent", "letter 5 stays")
}

func TestAnEmptyListNamesAMatchInAnotherState(t *testing.T) {
	t.Parallel()
	d := newDesk(t, places[0])
	d.letters(2)
	d.exec("UPDATE sekali_dead_letters SET body = 'to ada@example.com', message_key = 'paid-7' WHERE id = 2")
	d.call("dlq", "discard", "2", "--why", "x").wants(exitDone)

	for _, choice := range []string{"list --text ada@", "list --key paid-7", "kinds --key paid-7"} {
		d.call(words("dlq "+choice)...).wants(exitDone, "Letter 2 matches, but it is discarded: add --state all")
	}
	for _, choice := range []string{"--text bob@", "--text exampl --whole-word"} {
		d.call(words("dlq list "+choice)...).wants(exitDone, "No dead letter matches.").lacks("--state all")
	}
}
