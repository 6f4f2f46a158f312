package cli

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestResolveDoesNotDecideAboutARequestThatWasNotShown(t *testing.T) {
	t.Parallel()
	atEvery(t, func(t *testing.T, p place) {
		d := newEmptyDesk(t, p)
		made := d.courier()
		d.uncertain("unlucky")

		ada := d.caller
		ada.asks = true
		ada.typist = &typist{beforeFirst: func() {
			colleagueRuns("calls resolve 1 --not-made")(d.shop)
			d.until("the call is uncertain again", func() bool {
				return made("unlucky") == 2 && d.waitingLetters() == 1
			})
		}}
		ada.call("calls", "resolve", "1", "--not-made", "--why", "the courier has nothing").
			wants(exitFailed, "call 1 has changed since it was shown", "2 requests")

		if state := d.rows("SELECT state, requests FROM sekali_calls"); state != "uncertain 2" || made("unlucky") != 2 {
			t.Errorf("the call is %q, and the courier got %d requests, want 2", state, made("unlucky"))
		}
	})
}

// askedAfter returns the time that the refusal of a --not-made suggests.
func (r result) askedAfter() string {
	r.t.Helper()
	return found(r.t, r.both, `--asked-after\s+(\S+Z)`)
}

func TestRepeatOfResolveDoesNotDecideAboutTheRequestThatItHasCaused(t *testing.T) {
	t.Parallel()
	atEvery(t, func(t *testing.T, p place) {
		d := newEmptyDesk(t, p)
		made := d.courier()
		d.uncertain("unlucky")
		resolve := func(args ...string) result {
			return d.call(append([]string{"calls", "resolve", "--not-made", "--yes", "--why", "x"}, args...)...)
		}

		first := resolve("--consumer", "courier.book").wants(exitUsage).askedAfter()
		d.until("the first request has ended", func() bool { return resolve("1").exit == exitDone })
		d.until("the call is uncertain again", func() bool { return made("unlucky") == 2 && d.waitingLetters() == 1 })

		second := resolve("1").wants(exitFailed, "call 1 was made again after ada had resolved it").askedAfter()
		resolve("--consumer", "courier.book", "--asked-after", first).wants(exitFailed, "call 1 stays uncertain")
		resolve("1", "--asked-after", "now").wants(exitUsage, "a time such as")
		if state := d.rows("SELECT state, requests FROM sekali_calls"); state != "uncertain 2" || made("unlucky") != 2 {
			t.Fatalf("the call is %q, and the courier got %d requests, want 2", state, made("unlucky"))
		}

		d.until("the second request has ended", func() bool { return resolve("1", "--asked-after", second).exit == exitDone })
		d.until("the call is made again", func() bool { return d.depth("courier.answered") == 1 })
	})
}

func TestEraseNamesAnUncertainCallThatLosesItsLetter(t *testing.T) {
	t.Parallel()
	s := newShop(t, places[0])
	s.create("calls")
	s.leaveUncertain("a")

	ada := s.caller
	ada.asks = true
	ada.answers = "n\n"
	ada.call("erase", "a", "--why", "x").wants(exitFailed, "call 1 is uncertain", "sekali calls show 1", "[y/N]")
	s.call("erase", "a", "--why", "x", "--yes").wants(exitLeft, "Erased a", "call 1 is uncertain")
}

// The discard may mean that someone has booked the courier by hand, so only an operator can undo it.
func TestResolvedCallWithADiscardedLetterHasAWayOn(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	atEvery(t, func(t *testing.T, p place) {
		d := newEmptyDesk(t, p)
		made := d.courier()
		d.uncertain("a", "b")
		colleagueRuns("dlq discard 1 2")(d.shop)

		d.call("calls", "show", "1").wants(exitDone, "1 (discarded)")
		d.call("calls", "resolve", "1", "--not-made", "--why", "x").
			wants(exitLeft, "Resolved call 1", "letter 1 is discarded", "sekali dlq reopen 1", "sekali dlq redrive 1")

		v := logIn(d.caller)
		v.sees("calls", http.StatusOK, "It is discarded")
		_, _, page := v.open(v.form("calls", "Resolve selected", "pick=2&outcome=not-made"))
		if !strings.Contains(page, resultNotice) || !strings.Contains(page, `value="reopen"`) {
			t.Errorf("the page lacks the result, or the button that reopens the letter:\n%s", page)
		}
		d.wantRows("sekali_dead_letters WHERE state = 'discarded'", 2)

		colleagueRuns("dlq reopen 1", "dlq redrive 1")(d.shop)
		d.until("the call is made again", func() bool { return d.depth("courier.answered") == 1 })
		if a, b := made("a"), made("b"); a != 2 || b != 1 {
			t.Errorf("%d requests for a and %d for b, want 2 and 1", a, b)
		}
	})
}

func TestRepeatOfResolveCompletesOnlyTheSameDecision(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	everywhere(t, func(t *testing.T, s *shop) {
		s.create("calls")
		s.leaveUncertain("a")
		s.leaveUncertain("b")
		answer := func(text string) string {
			file := filepath.Join(t.TempDir(), "answer")
			testkit.Must(t, os.WriteFile(file, []byte(text), 0o600))
			return file
		}
		resolve := func(args ...string) result {
			return s.call(append([]string{"calls", "resolve", "--why", "x", "--yes"}, args...)...)
		}

		// Without a broker, the command ends between the decision and the redrive.
		resolve("1", "--made", answer("label 1")).wants(exitFailed, "Resolved call 1")
		resolve("2", "--not-made").wants(exitFailed, "Resolved call 2")
		s.serveCourierQueue()

		resolve("1", "--not-made").wants(exitFailed, "call 1 is not uncertain, but made")
		resolve("1", "--made", answer("label 2")).wants(exitFailed, "call 1 is not uncertain, but made")
		resolve("2", "--made", answer("")).wants(exitFailed, "call 2 is not uncertain, but open")
		s.wantRows("sekali_dead_letters WHERE state = 'waiting'", 2)

		resolve("--consumer", "courier", "--not-made").wants(exitDone, "Call 2 was resolved before")
		resolve("1-2", "--made", answer("label 1")).wants(exitDone, "Call 1 was resolved before")
		resolve("1", "--made", answer("label 1")).wants(exitFailed, "no letter is left to send")
		s.wantRows("sekali_dead_letters WHERE state = 'sent'", 2)
		s.wantRows("sekali_actions WHERE action = 'calls resolve'", 2)
	})
}
