package cli

import (
	"net/http"
	"strings"
	"testing"
)

func TestAChangeOfLettersNeedsAChoice(t *testing.T) {
	t.Parallel()
	s := newShop(t, places[0])
	threeLetters("dlq park 3")(s)

	for _, command := range []string{"discard", "park", "reopen", "redrive", "redrive --as-new", "edit --to mail", "park --limit 1"} {
		s.typed("dlq "+command+" --yes --why x").wants(exitUsage, "no letters are chosen", "--all")
	}
	s.typed("dlq discard 1 --all --yes --why x").wants(exitUsage, "--all and IDs")
	if got := letterStates(s); got != "1 waiting, 2 waiting, 3 parked" {
		t.Errorf("the letters are %s", got)
	}
}

func TestALetterThatGetsTheChosenVerdictDuringTheQuestionIsNotTaken(t *testing.T) {
	t.Parallel()
	s := newShop(t, places[0])
	s.register("orders")
	var keys []string
	for letter := range strings.SplitSeq("abcdefghijklm", "") {
		s.collects("orders", letter)
		keys = append(keys, letter)
	}
	s.process("orders", keys[1:]...)

	c := s.caller
	c.asks = true
	c.typist = &typist{beforeFirst: func() {
		colleagueRuns("dlq park 2 3")(s) // so that the selection does not grow
		s.process("orders", keys[0])
	}}
	c.typed("dlq discard --verdict processed,conflict --why x").wants(exitFailed, "This discards 12 letters", "nothing was done")
	s.wantRows("sekali_dead_letters WHERE state = 'discarded'", 0)
}

func TestAResumedRedriveTellsOfTheLettersThatItLeavesOut(t *testing.T) {
	t.Parallel()
	s := newShop(t, places[0])
	fixedService(s)
	branchOf(s).stop()
	s.typed("dlq redrive --queue stock --timeout 1500ms --why x").wants(exitLeft)
	colleagueRuns("dlq edit 2 --set-header a=b")(s)

	branchOf(s).start()
	s.call("dlq", "redrive", "--resume", s.rows("SELECT id FROM sekali_runs")).wants(exitLeft, "1 sent", "left out 1 letter")
}

func TestADoubleClickOnRedriveTenSendsTen(t *testing.T) {
	t.Parallel()
	s := newShop(t, places[0])
	r := newBranch(s, &memory{name: "nats"}, "stock", 12)
	r.fixed.Store(true)
	v := logIn(s.caller)

	form := v.form("queue?name=stock", "Redrive 10", "")
	for range 2 {
		v.sees(form, http.StatusOK, "limit=10")
		awaitRuns(s)
	}
	s.wantRows("sekali_dead_letters WHERE state = 'waiting'", 2)
}
