package console

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/sekali-mq/sekali/dlq/console"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/router/service"
)

const (
	prefix   = "/ops/sekali/"
	patience = 5 * time.Minute
)

var orders = service.Topic[int]{Name: queue}

// site is a service whose console is behind a proxy, which logs users in, strips the prefix, and buffers.
type site struct {
	*tab

	url    string
	app    atomic.Pointer[service.App]
	stop   func()
	orders atomic.Int64

	user      atomic.Value
	fault     atomic.Pointer[http.HandlerFunc] // answers in place of the proxy
	refreshes atomic.Int64
}

func newSite(t *testing.T) *site {
	t.Helper()
	s := &site{tab: &tab{ctx: browser(t), shop: &shop{T: t}, name: "ada"}, stop: func() {}}
	s.db, s.broker = testkit.Pool(t, "postgres", testinbox.NewServiceSource(t, "postgres")), testkit.NewVirtualHost(t)
	s.user.Store("ada")
	s.deploy(func(int) error { return nil })

	behind := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		app := s.app.Load()
		app.Handler(console.For(app, func(r *http.Request) (string, error) {
			if user := r.Header.Get("X-User"); user != "ada" {
				return user, console.ErrViewer
			}
			return "ada", nil
		})).ServeHTTP(w, r)
	}))
	t.Cleanup(behind.Close)

	front := httptest.NewServer(s.proxy(behind.URL))
	t.Cleanup(front.Close)
	s.url = front.URL + prefix

	return s
}

func (s *site) proxy(address string) http.Handler {
	target, err := url.Parse(address)
	s.must(err)
	proxy := http.StripPrefix(prefix[:len(prefix)-1], &httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) {
			r.SetURL(target)
			r.SetXForwarded()
			r.Out.Header.Set("X-User", fmt.Sprint(s.user.Load()))
		},
		ModifyResponse: func(res *http.Response) error {
			defer res.Body.Close()
			body, err := io.ReadAll(res.Body)
			res.Body = io.NopCloser(bytes.NewReader(body))
			return err
		},
	})

	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == prefix+"live" {
			s.refreshes.Add(1)
		}
		if fault := s.fault.Load(); fault != nil {
			(*fault)(w, r)
		} else {
			proxy.ServeHTTP(w, r)
		}
	})
}

// deploy replaces the running release. The old one writes its history as it ends.
func (s *site) deploy(handle func(order int) error, setups ...func(*service.App)) {
	s.Helper()
	app, err := service.Open(s.Context(), pginbox.Database(s.db, pginbox.Config{}), s.broker,
		service.Config{Name: "shop", Migrate: true, Logger: silent})
	s.must(err)
	s.Cleanup(func() { app.Close() })
	service.Handle(app, orders, func(_ context.Context, order int) error {
		defer s.handled.Add(1)
		return handle(order)
	}, service.Options{})
	for _, setup := range setups {
		setup(app)
	}

	s.app.Store(app)
	s.stop()
	s.stop = testkit.Serve(s, app)
	s.letters = app.Letters()
}

// badRelease fails for every third order, and gives one up.
func badRelease(order int) error {
	switch {
	case order == 31:
		return inbox.Permanent(errors.New("unknown currency XBT"))
	case order%3 == 0:
		return errors.New("the warehouse refuses the new field")
	}
	return nil
}

func (s *site) order(n int) error {
	app := s.app.Load()
	return app.InTx(s.Context(), func(ctx context.Context) (err error) {
		for range n {
			err = errors.Join(err, orders.Publish(ctx, app, int(s.orders.Add(1))))
		}
		return err
	})
}

// open loads a page, and marks it so that a reload shows.
func (s *site) open(path string) {
	s.Helper()
	s.do("open "+path, chromedp.EmulateViewport(1400, 500), chromedp.Navigate(s.url+path),
		chromedp.Evaluate[chromedp.Void]("window.marked = true"))
}

func (s *site) is(what, condition string) {
	s.Helper()
	if !evaluate[bool](s.tab, "window.marked === true && Boolean("+condition+")") {
		s.Fatalf("want no reload, and that %s:\n%s", what, evaluate[string](s.tab, "document.body.innerText"))
	}
}

// until waits for the page to change by itself.
func (s *site) until(what, condition string) {
	s.Helper()
	testkit.Poll(patience, func() bool { return evaluate[bool](s.tab, "Boolean("+condition+")") })
	s.is(what, condition)
}

// hurry is until without the waits. A page that is loaded renews what tabs get, and a tab that is shown asks at once.
func (s *site) hurry(what, condition string) {
	s.Helper()
	testkit.Poll(patience, func() bool {
		if s.fault.Load() == nil {
			s.get(s.url)
		}
		return evaluate[bool](s.tab, `document.dispatchEvent(new Event("visibilitychange")),
			new Promise((done) => setTimeout(() => done(Boolean(`+condition+`)), 100))`)
	})
	s.is(what, condition)
}

func shows(text string) string { return fmt.Sprintf("document.body.innerText.includes(%q)", text) }

func drawn(series string) string {
	return fmt.Sprintf(`document.querySelector(".plot .line.%s")`, series)
}

// refusesAViewer opens a redrive form as an operator, and sends it as a viewer.
func (s *site) refusesAViewer() {
	s.Helper()
	s.open("")
	s.openKind("unknown currency")
	s.sees("1 would be sent")
	s.user.Store("vic")
	s.press("Redrive all")
	s.sees("you are a viewer")

	s.click("Back to the overview")
	s.openKind("unknown currency")
	s.sees("1 would be sent")
	if !evaluate[bool](s.tab, `!document.querySelector("main form") && `+shows("vic · viewer")) {
		s.Error("the page offers a viewer a form, or does not say who it is")
	}
	if runs, err := s.letters.Runs(s.Context(), 1); err != nil || len(runs) > 0 {
		s.Errorf("the viewer has begun a redrive: %v, %v", runs, err)
	}
}
