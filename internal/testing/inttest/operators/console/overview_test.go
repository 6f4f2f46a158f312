package console

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/dlq/console"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/router/service"
)

// TestAGraphFollowsABadDeployByItself has the real waits.
func TestTheOverviewIsLiveBehindAProxy(t *testing.T) {
	s := newSite(t)
	s.open("")
	s.hurry("it is healthy", shows("is healthy"))
	s.is("nothing is drawn", "!"+drawn("processed")+" && !"+drawn("failed"))
	s.deploy(badRelease)
	s.must(s.order(40))
	testkit.Until(s, "a letter is collected", func() bool { return s.count() == 1 && s.handled.Load() >= 40 })
	s.deploy(badRelease)
	s.hurry("the graph has the failures", drawn("processed")+" && "+drawn("failed")+" && "+shows("the warehouse refuses"))
	s.accessible("the overview")

	s.refusesAViewer()
}

func TestAFailingEndpointAndABacklogHaveTheirPages(t *testing.T) {
	s := newSite(t)
	var api http.Handler
	s.deploy(func(int) error { return nil }, func(app *service.App) {
		config := service.EndpointConfig{Name: "checkout", Caller: func(*http.Request) string { return "ada" }}
		api = app.Idempotent(config)(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(http.StatusInternalServerError)
		}))
	})
	for i := range 20 {
		r := httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/orders", http.NoBody)
		r.Header.Set("Idempotency-Key", fmt.Sprint("order-", i))
		api.ServeHTTP(httptest.NewRecorder(), r)
	}
	inboxlink.Of(s.app.Load().Inbox()).History.Flush(t.Context())

	s.open("")
	s.hurry("the endpoint is failing", shows("20 of 20 requests failed")+` && document.querySelector("td .failing")`)
	s.is("the service is named", `document.title.startsWith("shop: ") && document.querySelector("header .system")`)
	s.is("the queue has a delay", `document.querySelector("[data-label=Delay]").textContent === "0s"`)
	s.is("the totals have the requests", drawn("failed")+` && !document.querySelector(".tiles").innerText.includes("?")`)
	s.fits("overview-endpoint")
	s.accessible("the overview")

	s.click("requests failed")
	s.sees("Requests per minute")
	testkit.Says(t, evaluate[string](s.tab, `document.querySelector(".errors").innerText`), "a server error", "500")
	s.fits("endpoint")
	s.accessible("the endpoint")

	held, release := context.WithCancel(t.Context())
	defer release()
	s.deploy(func(int) error { <-held.Done(); return nil })
	s.must(s.order(200))
	s.open("?inbox=shop&queue=" + queue + "&consumer=" + queue)
	s.hurry("the backlog is drawn", `document.querySelector(".backlog .bars")?.getBBox().height`)
	s.fits("backlog")
	s.accessible("the queue")
}

// countingBroker counts how often it is asked for the shop's queue, which is once for each reading of the health.
type countingBroker struct {
	dlq.Broker

	asked atomic.Int64
}

func (b *countingBroker) Depth(ctx context.Context, name string) (dlq.Depth, error) {
	if name == queue {
		b.asked.Add(1)
	}
	return b.Broker.Depth(ctx, name)
}

func TestManyTabsShareOneReading(t *testing.T) {
	testkit.FullOnly(t)
	s := newShop(t)
	broker := &countingBroker{Broker: s.conn}
	handler, err := console.New(s.letters, console.Config{Authorize: asViewer, Broker: broker, Logger: silent})
	s.must(err)
	defer handler.Close()
	get := func(ctx context.Context, path string) string {
		w := httptest.NewRecorder()
		handler.ServeHTTP(w, httptest.NewRequestWithContext(ctx, http.MethodGet, path, http.NoBody))
		return w.Body.String()
	}

	// A tab that is closed while it waits must not leave its errors to the others.
	closed, cancel := context.WithCancel(t.Context())
	cancel()
	began := time.Now()
	var tabs sync.WaitGroup
	for range 20 {
		tabs.Go(func() {
			get(closed, "/live")
			if page := get(t.Context(), "/live"); !strings.Contains(page, queue) || strings.Contains(page, "canceled") {
				t.Errorf("a tab gets:\n%s", page)
			}
		})
	}
	tabs.Wait()
	if n, most := broker.asked.Load(), 1+int64(time.Since(began)/(3*time.Second)); n > most {
		t.Errorf("%d readings, want at most %d", n, most)
	}

	// After a change, neither the page nor its next refresh shows the old state.
	paused := true
	_, err = s.box.Change(t.Context(), queue, inbox.Change{Paused: &paused}, inbox.Note{Who: "bob", Why: "wrong prices"})
	s.must(err)
	testkit.Says(t, get(t.Context(), "/"), "wrong prices")
	testkit.Says(t, get(t.Context(), "/live"), "wrong prices")
}
