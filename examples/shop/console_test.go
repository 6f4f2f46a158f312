package main

import (
	"net"
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestTheConsoleNeedsALogin(t *testing.T) {
	for _, set := range []string{"", "secret"} {
		t.Run("password="+set, func(t *testing.T) {
			t.Setenv("CONSOLE_PASSWORD", set)
			s := start(t)

			for _, given := range []string{"", "wrong", "secret"} {
				req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, s.url+"/sekali/letters", nil)
				must(t, err)
				req.SetBasicAuth(operator, given)
				res, err := http.DefaultClient.Do(req)
				must(t, err)
				res.Body.Close()

				want := http.StatusUnauthorized
				if set != "" && given == set {
					want = http.StatusOK
				}
				if res.StatusCode != want {
					t.Errorf("with the password %q: %s, want %d", given, res.Status, want)
				}
			}
		})
	}
}

func TestBeyondLoopbackTheConsoleIsOffByDefault(t *testing.T) {
	t.Setenv("CONSOLE_PASSWORD", "")
	w := httptest.NewRecorder()
	guardedConsole(nil, &net.TCPAddr{IP: net.IPv4zero, Port: 8080}).ServeHTTP(w, httptest.NewRequest(http.MethodGet, "/sekali/", nil))

	if w.Code != http.StatusNotFound {
		t.Errorf("status %d, want 404", w.Code)
	}
}
