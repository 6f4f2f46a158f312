package console

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/dlq/console"
	"github.com/sekali-mq/sekali/dlq/erase"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

func TestTheKeyPageShowsASentMessageUntilItIsErased(t *testing.T) {
	testkit.FullOnly(t)
	t.Parallel()
	s := newShop(t)
	testkit.Exec(t, s.db, "INSERT INTO sekali_sent VALUES (1, 'label-1', '%3Cb%3Eshipped', '', '', '', '', now(), now() + interval '1 day')")

	h, err := console.New(s.letters, console.Config{Authorize: asViewer, Outboxes: []console.Outbox{s.outbox}, Logger: silent})
	s.must(err)
	defer h.Close()
	page := func() string {
		w := httptest.NewRecorder()
		h.ServeHTTP(w, httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/key?key=label-1", nil))
		return w.Body.String()
	}

	for _, want := range []string{"Sent messages", "&lt;b&gt;shipped", "sent, but no consumer has a claim"} {
		if got := page(); !strings.Contains(got, want) {
			t.Errorf("the page lacks %q:\n%s", want, got)
		}
	}

	done, err := erase.Message(t.Context(), s.letters, "label-1", dlq.Note{Who: "ada", Why: "asked"}, erase.Service{Outbox: s.outbox})
	if s.must(err); done != (erase.Result{Sent: 1}) || strings.Contains(page(), "shipped") {
		t.Errorf("erased %+v, and the page is:\n%s", done, page())
	}
}
