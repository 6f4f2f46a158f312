package console

import (
	"net/http"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestNoPartOfAFormIsIgnored(t *testing.T) {
	testkit.FullOnly(t)
	s := newShop(t)
	s.die(1, "broken", "{}", nil)
	kinds, err := s.letters.Kinds(s.Context(), dlq.Filter{})
	s.must(err)
	page, discardKind := s.page("ada").URL, "do=discard&kind="+kinds[0].ID

	for _, c := range []struct{ path, form, says string }{
		{"set", "do=discard&id=1&id=2", "several values"},
		{"set", discardKind + "&id=2", "a kind and an id"},
		{"set", discardKind + "&upto=", "not the id of a letter"},
		{"set", discardKind + "&action-id=x", "does not say which letters were shown"},
		{"consumer", "do=&inbox=shop&consumer=" + queue, "paused or resumed"},
	} {
		status, text := s.post(page+c.path, c.form+"&why=x")
		if status < http.StatusBadRequest || !strings.Contains(text, c.says) {
			t.Errorf("%s: %d, want a refusal with %q", c.form, status, c.says)
		}
	}
	s.unchanged()
}
