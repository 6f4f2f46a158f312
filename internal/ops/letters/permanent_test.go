package letters

import (
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/delivery/settle"
	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
)

func TestOnlyAPermanentErrorBlamesTheHandlerOrTheContent(t *testing.T) {
	const claim = `handle stock/"order-1": `
	for text, want := range map[string]bool{
		claim + "no such item":                           true,
		"gave up after 5 attempts: " + claim + "timeout": false,
		claim + errortext.Uncertain:                      false,
		claim + settle.ErrUnordered.Error():              false,
		claim + "expired: discard it, or redrive it":     false,
	} {
		if got := wasGivenUpAtOnce(&dlq.Letter{Reason: dlq.Failed, Error: text, DiedAt: time.Now()}); got != want {
			t.Errorf("%s: got %t, want %t", text, got, want)
		}
	}

	if wasGivenUpAtOnce(&dlq.Letter{Reason: dlq.Failed, Error: claim + "timeout"}) {
		t.Error("a letter from a retry queue counts as a permanent failure")
	}
}
