package cli

import (
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"testing"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// collectsForeign stores a letter of a service without Sekali.
func (s *shop) collectsForeign(body string, headers message.Metadata) {
	s.t.Helper()
	letters, err := dlq.Open(s.t.Context(), s.db, dlq.Config{AllowLossOnCrash: true, Logger: silent.Logger})
	testkit.Must(s.t, err)

	msg := message.NewMessage(body, []byte(body))
	msg.Metadata = headers
	testkit.Must(s.t, letters.Collector(dlq.CollectorConfig{Confirm: func(string) bool { return true }})(msg))
}

func TestTheAdviceSaysThatALetterHasNoQueue(t *testing.T) {
	t.Parallel()
	s := newShop(t, places[0])
	s.collectsForeign("one", message.Metadata{"rbs2-error-details": "boom"})
	s.collectsForeign("two", message.Metadata{"rbs2-error-details": "boom", "rbs2-source-queue": "billing"})

	const noQueue = "do not say in which queue it died"
	s.call("dlq", "show", "1").wants(exitDone, noQueue, "sekali dlq edit 1 --to QUEUE").lacks("dlq redrive")
	s.call("dlq", "show", "2").wants(exitDone, "billing", "boom", "dlq redrive").lacks(noQueue)

	v := logIn(s.caller)
	v.sees("letter?id=1", http.StatusOK, noQueue)
	v.sees("letter?id=2", http.StatusOK, "!"+noQueue, "billing")
}

func TestTheTimeFiltersTakeWhatThePagePrints(t *testing.T) {
	t.Parallel()
	s := newShop(t, places[0])
	s.collects("orders", "order-1")
	v := logIn(s.caller)
	printed := found(t, v.sees("letters", http.StatusOK), `waiting · <time[^>]*>([^<]+)</time>`)

	v.sees("letters?since="+url.QueryEscape(printed), http.StatusOK, "order-1")
	v.sees("letters?until="+url.QueryEscape(printed), http.StatusOK, "!order-1", "!is not a time")
	s.call("dlq", "list", "--since", printed+" UTC").wants(exitDone, "order-1")
}

func TestAnEditedFileChangesOnlyItsOwnLinesOfADiscardedLetter(t *testing.T) {
	t.Parallel()
	s := newShop(t, places[0])
	s.collectsForeign("first\r\nsecond\nthird\r\n", message.Metadata{"rbs2-source-queue": "billing"})
	s.call("dlq", "discard", "1", "--why", "a test").wants(exitDone)

	file := filepath.Join(t.TempDir(), "body.txt")
	testkit.Must(t, os.WriteFile(file, []byte("first\nsecond\nTHIRD\n"), 0o600)) // the editor has unified the line ends
	s.call("dlq", "edit", "1", "--body", file, "--why", "a test").wants(exitDone, "1 letter edited")

	if got := s.call("dlq", "show", "1", "--body").wants(exitDone).out; got != "first\r\nsecond\nTHIRD\r\n" {
		t.Errorf("the body is %q", got)
	}
	if state := s.rows("SELECT state FROM sekali_dead_letters"); state != "discarded" {
		t.Errorf("the letter is %s", state)
	}
}

// The letter keeps the key under which it may be in its queue, so --as-new cannot take it.
func TestTheAdviceFreesAConflictThatARedriveHasLeftSending(t *testing.T) {
	t.Parallel()
	s := newShop(t, places[0])
	s.register("orders")
	s.collects("orders", "order-1")
	s.exec("UPDATE sekali_dead_letters SET state = 'sending', sent_key = 'order-1', sent_at = changed_at")
	s.process("orders", "order-1")

	s.call("dlq", "redrive", "1", "--as-new", "--dry-run", "--why", "a test").wants(exitDone, "reopen it first")
	s.call("dlq", "show", "1").wants(exitDone, "conflict", "sekali dlq reopen 1 --state sending").lacks("--as-new")
	s.call("dlq", "reopen", "1", "--state", "sending", "--why", "a test").wants(exitDone)
	s.call("dlq", "redrive", "1", "--as-new", "--dry-run", "--why", "a test").wants(exitDone, "1 would be sent")
}
