package console

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"testing"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"

	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// gate puts a proxy before a console, and returns the console's address there. The proxy hands each POST to a function,
// which can pass it on.
func gate(t *testing.T, console string, post func(w http.ResponseWriter, r *http.Request, pass http.Handler)) string {
	t.Helper()
	target, err := url.Parse(console)
	testkit.Must(t, err)
	pass := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: target.Scheme, Host: target.Host})
	transport := new(http.Transport) // each test server that closes also closes the default transport's connections
	t.Cleanup(transport.CloseIdleConnections)
	pass.Transport = transport
	pass.ErrorHandler = func(_ http.ResponseWriter, r *http.Request, err error) {
		if r.Context().Err() == nil { // or the browser has abandoned the request
			t.Logf("the browser gets an empty page for %s: %v", r.URL, err)
		}
	}

	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost {
			post(w, r, pass)
		} else {
			pass.ServeHTTP(w, r)
		}
	}))
	t.Cleanup(server.Close)

	return server.URL + target.Path
}

// runScripts switches JavaScript on or off for the pages that the tab loads next. A test can still evaluate its own.
func (b *tab) runScripts(on bool) {
	b.Helper()
	b.name = map[bool]string{true: "with JavaScript", false: "without JavaScript"}[on]
	_, err := chromedp.Call(b.ctx, emulation.SetScriptExecutionDisabled, emulation.SetScriptExecutionDisabledParams{Value: !on})
	b.must(err)
}
