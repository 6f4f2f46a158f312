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
	pass.ErrorHandler = func(http.ResponseWriter, *http.Request, error) {} // the browser has abandoned the request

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
