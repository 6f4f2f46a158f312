package console

import (
	"database/sql"
	"errors"
	"maps"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/middleware/inbox/sqliteinbox"
)

func noLetters(t *testing.T) *dlq.Letters {
	t.Helper()
	db, err := sql.Open("sqlite", sqliteinbox.DSN(filepath.Join(t.TempDir(), "letters.db")))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { db.Close() })
	if err := dlq.Migrate(t.Context(), db); err != nil {
		t.Fatal(err)
	}
	letters, err := dlq.Open(t.Context(), db, dlq.Config{})
	if err != nil {
		t.Fatal(err)
	}

	return letters
}

func TestAConsoleNeedsAuthorize(t *testing.T) {
	if _, err := New(noLetters(t), Config{}); err == nil || !strings.Contains(err.Error(), "Config.Authorize") {
		t.Errorf("New returned %v", err)
	}
}

func TestAuthorizeGuardsEveryRoute(t *testing.T) {
	letters := noLetters(t)
	routes := []string{"live", "events", "metrics", "curve", "console.css", "console.js", "nowhere"}
	routes = slices.AppendSeq(routes, maps.Keys(pages))
	routes = slices.AppendSeq(routes, maps.Keys(changes))

	for _, refusal := range []struct {
		name string
		err  error
	}{{"eve", errors.New("the session has expired")}, {"", nil}, {" ", nil}, {"", ErrViewer}} {
		h, err := New(letters, Config{Authorize: func(*http.Request) (string, error) { return refusal.name, refusal.err }})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { h.Close() })

		for _, route := range routes {
			for _, method := range []string{http.MethodGet, http.MethodHead, http.MethodPost} {
				w := httptest.NewRecorder()
				h.ServeHTTP(w, httptest.NewRequest(method, "/"+route+"?id=1", http.NoBody))
				if w.Code != http.StatusForbidden || w.Body.String() != "Log in as an operator or a viewer.\n" {
					t.Errorf("%s /%s with %q, %v: status %d, %.80q", method, route, refusal.name, refusal.err, w.Code, w.Body)
				}
			}
		}
	}
}
