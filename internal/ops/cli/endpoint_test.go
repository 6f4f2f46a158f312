package cli

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/dlq/erase"
	"github.com/sekali-mq/sekali/internal/core/identity"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/endpoint"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

func TestOperatingAnHTTPEndpoint(t *testing.T) {
	t.Parallel()
	everywhere(t, func(t *testing.T, s *shop) {
		s.create("endpoint")
		box, err := testinbox.Inbox(t, map[string]string{"SQLite": "sqlite", "MariaDB": "mysql"}[s.place.name], s.db, inbox.Config{Service: "shop"})
		testkit.Must(t, err)
		responses, err := endpoint.Open(t.Context(), s.db)
		testkit.Must(t, err)
		idempotent, err := responses.Middleware(t.Context(), box, endpoint.Config{Caller: func(*http.Request) string { return "alice" }})
		testkit.Must(t, err)

		h := idempotent(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { inbox.NoWrites(r.Context()) }))
		post := func(key string, status int) {
			t.Helper()
			r, w := httptest.NewRequest(http.MethodPost, "/orders", nil), httptest.NewRecorder()
			r.Header.Set("Idempotency-Key", key)
			if h.ServeHTTP(w, r); w.Code != status {
				t.Errorf("key %s: status %d, want %d", key, w.Code, status)
			}
		}
		for _, key := range []string{"a", "b", "c"} {
			post(key, http.StatusOK)
		}

		s.call("status").wants(exitDone)
		s.call("inbox", "check").wants(exitDone)
		s.call("explain", "alice/a").wants(exitDone, "shop.http", "processed at")

		s.asks, s.answers = true, "y\n"
		s.call("erase", "alice/a", "--why", "ticket 7").wants(exitDone, "This deletes", "1 stored response", "again at shop.http")
		s.asks = false
		s.call("actions").wants(exitDone, wire.HashKey("alice/a"), "responses: 1").lacks("alice/a")
		post("a", http.StatusGone)

		letters, err := dlq.Open(t.Context(), s.db, dlq.Config{})
		testkit.Must(t, err)
		done, err := erase.Message(t.Context(), letters, "alice/b", dlq.Note{Who: "job", Why: "ticket 8"}, erase.Service{Responses: responses})
		if done.Responses != 1 || err != nil {
			t.Errorf("erased %+v: %v", done, err)
		}
		post("b", http.StatusGone)
		post("c", http.StatusOK)

		paused := s.call("pause", "shop.http", "--why", "repair").wants(exitDone, "status 503")
		s.call("status").wants(exitLeft, "shop.http: the consumer is paused")
		resumed := s.call("resume", "shop.http", "--why", "repaired").wants(exitDone)
		if text := paused.both + resumed.both; strings.Contains(text, "queue") {
			t.Errorf("it has no queue:\n%s", text)
		}
	})
}

func TestPauseSaysWhatHappensToAJob(t *testing.T) {
	t.Parallel()
	s := newShop(t, places[0])
	testkit.Must(t, s.box.Register(t.Context(), inbox.Consumer{Name: "once:invoices", KeyRule: identity.RequestRule}))

	s.call("pause", "once:invoices", "--why", "repair").wants(exitDone, "calls of Once return an error")
}

func TestEraseDeletesTheEventsThatThePlainMiddlewareKeeps(t *testing.T) {
	t.Parallel()
	everywhere(t, func(t *testing.T, s *shop) {
		s.create("endpoint")
		testkit.Exec(t, s.db, "INSERT INTO sekali_responses (message_key, consumer, fingerprint, status, header, body, stored_at) "+
			"VALUES ('order-1', 'stock', '', 0, '', '[]', CURRENT_TIMESTAMP)")

		s.call("erase", "order-1", "--why", "ticket 7", "--yes").wants(exitDone, "1 stored response")
		if n := testkit.Count(t, s.db, "SELECT count(*) FROM sekali_responses"); n > 0 {
			t.Error("the events have stayed")
		}
	})
}
