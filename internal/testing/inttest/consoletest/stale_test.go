package consoletest

import (
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/dlq"
)

func TestAStaleFormCannotOverrideAVerdict(t *testing.T) {
	s := newShop(t)
	s.die(1, "broken", "{}", nil)
	page := s.page("ada").URL
	load := func() string {
		_, text := s.get(page + "letter?id=1")
		seen := regexp.MustCompile(`name="seen" value="(\d+)"`).FindStringSubmatch(text)
		if seen == nil {
			t.Fatalf("the form has no version: %s", text)
		}
		return "id=1&why=x&seen=" + seen[1]
	}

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
	if status, text := s.post(page+"send", load()+"&option=as-new"); status >= http.StatusBadRequest {
		t.Errorf("a fresh form: %d: %s", status, text)
	}
}
