package console

import (
	"context"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// shownOn returns the field with which the first form of a page says what it has shown.
func (s *shop) shownOn(address string) string {
	s.Helper()
	_, text := s.get(address)
	shown := regexp.MustCompile(`name="shown" value="([\w-]+)"`).FindStringSubmatch(text)
	if shown == nil {
		s.Fatalf("the page does not say what it shows:\n%s", text)
	}

	return shown[1]
}

func TestAStaleFormCannotOverrideAVerdict(t *testing.T) {
	s := newShop(t)
	s.die(1, "broken", "{}", nil)
	page := s.page("ada").URL
	load := func() string { return "id=1&why=x&anyway=yes&shown=" + s.shownOn(page+"letter?id=1") }

	stale := load()
	edit, note := dlq.Edit{Body: []byte(`{"a":1}`)}, dlq.Note{Who: "grace", Why: "corrected"}
	_, err := s.letters.Edit(s.Context(), dlq.Filter{IDs: []int64{1}}, edit, note)
	s.must(err)

	for _, option := range []string{"as-new", "accept-unknown", "trust-key"} {
		status, text := s.post(page+"send", stale+"&option="+option)
		if status != http.StatusConflict || !strings.Contains(text, "has changed") {
			t.Errorf("%s from a stale form: %d, want a refusal", option, status)
		}
	}
	if status, text := s.post(page+"send", load()+"&option=accept-unknown"); status >= http.StatusBadRequest {
		t.Errorf("a fresh form: %d: %s", status, text)
	}
}

func TestTheConsoleAsksBeforeASecondEffect(t *testing.T) {
	testkit.FullOnly(t)
	s := newShop(t)
	s.die(1, "broken", "{}", nil)
	l, err := s.letters.Get(s.Context(), 1)
	s.must(err)
	claim := inbox.Claim{Consumer: l.Consumer, Key: l.Key, Fingerprint: inbox.Fingerprint([]byte("another order"))}
	_, err = s.box.Do(s.Context(), claim, func(context.Context) error { return nil })
	s.must(err)

	const form = "id=1&why=x&option=as-new"
	send := s.page("ada").URL + "send"
	if status, text := s.post(send, form); status != http.StatusConflict || !strings.Contains(text, "a second time") {
		t.Fatalf("%d: %s", status, text)
	}
	if waiting := s.count(dlq.Waiting); waiting != 1 {
		t.Fatalf("%d letters wait after a form whose box was not ticked, want 1", waiting)
	}

	s.fixed.Store(true)
	if status, text := s.post(send, form+"&anyway=yes"); !strings.Contains(text, "overrides deduplication") {
		t.Fatalf("%d: %s", status, text)
	}
	testkit.Until(s, "the letter has run beside the one good message", func() bool { return s.handled.Load() == 2 })
}
