package console

import (
	"context"
	"errors"
	"fmt"
	"html"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/chromedp/chromedp"

	"github.com/sekali-mq/sekali/dlq/console"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/memorybroker"
	"github.com/sekali-mq/sekali/internal/testing/testkit/testinbox"
	"github.com/sekali-mq/sekali/middleware/broker"
	"github.com/sekali-mq/sekali/middleware/inbox/pginbox"
	"github.com/sekali-mq/sekali/middleware/order"
	"github.com/sekali-mq/sekali/router/service"
)

var (
	reservations = service.Topic[string]{Name: "reservations"}
	reminders    = service.Topic[string]{Name: "reminders"}
	orderChanges = service.Topic[orderChange]{Name: "orders.changes"}
)

type orderChange struct {
	Order   string `json:"order"`
	Version int    `json:"version"`
}

// warehouse is a running service whose retries wait in its database for an hour. Its reservations fail until it is fixed.
type warehouse struct {
	*shop

	app       *service.App
	transport broker.Broker
	url       string
	viewer    atomic.Bool // the user of its console is a viewer
}

func newWarehouse(t *testing.T, failure string) *warehouse {
	t.Helper()
	w := &warehouse{shop: &shop{T: t}, transport: memorybroker.New(memorybroker.Faults{Groups: true}).Connect("shop")}
	w.db = testkit.Pool(t, "postgres", testinbox.NewServiceSource(t, "postgres"))
	testkit.Exec(t, w.db, "CREATE TABLE effects (what text)")

	c := service.Config{Name: "shop", Migrate: true, KeepSent: service.Day, Logger: silent}
	c.Router.Stack.Delays = []time.Duration{time.Hour}
	app, err := service.OpenOn(t.Context(), pginbox.Database(w.db, pginbox.Config{}), w.transport, c)
	w.must(err)
	t.Cleanup(func() { app.Close() })
	w.app = app

	service.Handle(app, reservations, func(ctx context.Context, order string) error {
		if !w.fixed.Load() {
			return errors.New(failure)
		}
		return w.record(ctx, "reserved "+order)
	}, service.Options{})
	service.Handle(app, reminders, func(ctx context.Context, order string) error {
		return w.record(ctx, "reminded "+order)
	}, service.Options{})
	service.Handle(app, orderChanges, func(context.Context, orderChange) error { return nil },
		service.Options{Order: &order.Config{Group: "json:/order", Number: "json:/version"}})
	testkit.Serve(t, app)

	server := httptest.NewServer(app.Handler(console.For(app, func(*http.Request) (string, error) {
		if w.viewer.Load() {
			return "vic", console.ErrViewer
		}
		return "ada", nil
	})))
	t.Cleanup(server.Close)
	w.url = server.URL + prefix

	return w
}

func (w *warehouse) record(ctx context.Context, effect string) error {
	_, err := w.app.DB().ExecContext(ctx, "INSERT INTO effects VALUES ($1)", effect)
	return err
}

// reserve sends a message, and waits until it is stored. No probe runs its retry early.
func (w *warehouse) reserve(key, order string, headers message.Metadata) {
	w.Helper()
	const stored = "sekali_queued WHERE holder = ''"
	before := w.rows(stored)
	msg := message.NewMessage(key, fmt.Appendf(nil, "%q", order))
	msg.Metadata.Set("event_id", key)
	for name, value := range headers {
		msg.Metadata.Set(name, value)
	}

	w.must(w.transport.ToTopics().PublishEach(w.Context(), reservations.Name, msg)[0])
	w.await(stored, before+1)
	testkit.Exec(w, w.db, "UPDATE sekali_queued SET may_probe = 0")
}

// remind schedules a timer for each order.
func (w *warehouse) remind(orders ...string) {
	w.Helper()
	w.must(w.app.InTx(w.Context(), func(ctx context.Context) (err error) {
		for i, order := range orders {
			at := time.Now().Add(72*time.Hour + time.Duration(30+i)*time.Minute)
			err = errors.Join(err, reminders.PublishAt(ctx, w.app, at, "remind/"+order, order))
		}
		return err
	}))
}

func (w *warehouse) rows(from string) int {
	return testkit.Count(w, w.db, "SELECT count(*) FROM "+from)
}

func (w *warehouse) await(from string, n int) {
	w.Helper()
	testkit.Until(w, fmt.Sprint(n, " rows in ", from), func() bool { return w.rows(from) == n })
}

// page returns a page that must have this status and these texts.
func (w *warehouse) page(path string, status int, texts ...string) string {
	w.Helper()
	got, page := w.get(w.url + path)
	if got != status {
		w.Errorf("%s: status %d, want %d:\n%s", path, got, status, page)
	}
	testkit.Says(w, page, texts...)

	return page
}

// links returns the addresses that begin with a text.
func links(page, start string) (all []string) {
	for _, m := range regexp.MustCompile(`href="(`+regexp.QuoteMeta(start)+`[^"]*)"`).FindAllStringSubmatch(page, -1) {
		all = append(all, html.UnescapeString(m[1]))
	}

	return all
}

func TestAnOperatorRunsARetryAndCancelsATimer(t *testing.T) {
	ctx := browser(t)
	w := newWarehouse(t, "the warehouse answered with status 503")
	b := &tab{shop: w.shop, ctx: ctx, name: "ada"}
	w.reserve("reserve-1", "order-4711", nil)
	w.reserve("reserve-2", "order-4712", nil)
	w.remind("order-4711", "order-4712")

	b.do("open", chromedp.EmulateViewport(1400, 800), chromedp.Navigate(w.url))
	b.fits("waiting-overview")
	b.click("Its retries")
	b.sees("2 messages on this page")
	b.fits("retries")
	b.fill("text", "order-4711")
	b.search()
	b.sees("1 message on this page")
	b.click("reserve-1")
	b.sees("the warehouse answered with status 503")
	b.sees("until its backoff ends")
	b.sees(" from now)")
	b.fits("retry")
	retry := evaluate[string](b, "location.href")

	w.fixed.Store(true)
	b.press("Run now")
	b.sees("retry run")
	w.await("effects WHERE what = 'reserved order-4711'", 1)
	w.await("sekali_queued", 1)
	b.click("reserve-1") // the result links to its key
	b.sees("retry run")
	b.fits("waiting-key")
	b.do("open the retry again", chromedp.Navigate(retry))
	b.sees("no longer waits")
	b.fits("retry-gone")

	b.click("Timers")
	b.sees("2 messages on this page")
	b.fits("timers")
	b.fill("text", "order-4711")
	b.search()
	b.click("remind/order-4711")
	b.sees("the relay sends it at its due time")
	b.sees("(3 days from now)")
	b.unfold("Cancel the timer")
	b.fits("timer")
	b.press("Cancel permanently")
	b.sees("timer cancel")
	b.fits("timer-cancelled")
	w.page("timer?id=1", http.StatusNotFound, "ada has cancelled it", "fixed in 1.4")

	// The other timer fires while its page is open. The cancelled timer was due first, so it would have fired, too.
	b.click("remind/order-4712")
	b.unfold("Cancel the timer")
	testkit.Exec(t, w.db, "UPDATE sekali_outbox_later SET send_at = send_at - interval '4 days'")
	w.await("effects WHERE what = 'reminded order-4712'", 1)
	b.press("Cancel permanently")
	b.sees("nothing was changed")
	b.sees("already sent")
	b.fits("timer-stale")
	b.click("See what became of it")
	b.sees("shop:reminders processed")

	b.click("Audit log")
	b.sees("retry run")
	b.sees("timer cancel")
	b.fits("waiting-audit")
	const audited = "sekali_actions WHERE action IN ('retry run', 'timer cancel')"
	if w.rows("effects") != 2 || w.rows(audited) != 2 || w.rows("sekali_outbox_later") != 0 {
		t.Errorf("%d effects and %d actions, want 2 of each, and no timer", w.rows("effects"), w.rows(audited))
	}
}

func TestAViewerReadsRetriesAndTimersAndChangesNone(t *testing.T) {
	const token = "Bearer abcdefghijklmnop0123456789"
	w := newWarehouse(t, "the warehouse is closed")
	w.reserve("reserve-1", "order-1", message.Metadata{"Authorization": token})
	w.remind("order-1")
	retry := links(w.page("retries", http.StatusOK), "retry?")[0]
	timer := links(w.page("timers", http.StatusOK), "timer?")[0]
	w.page(retry+"&secrets=show", http.StatusOK, token, `action="retry-run"`)
	if page := w.page(retry, http.StatusOK, "Show secrets"); strings.Contains(page, token) {
		t.Errorf("the secret is shown unasked:\n%s", page)
	}

	w.viewer.Store(true)
	for _, path := range []string{retry + "&secrets=show", timer} {
		page := w.page(path, http.StatusOK, "order-1")
		if strings.Contains(page, `method="post"`) || strings.Contains(page, token) || strings.Contains(page, "Show secrets") {
			t.Errorf("a viewer gets a form or a secret:\n%s", page)
		}
	}
	w.page("retries?text=abcdefghijklmnop", http.StatusOK, "No message matches")
	for _, action := range []string{"retry-run", "timer-run", "timer-cancel"} {
		if status, _ := w.post(w.url+action, "id=1&why=x"); status != http.StatusForbidden {
			t.Errorf("%s of a viewer: status %d", action, status)
		}
	}

	w.viewer.Store(false)
	for _, action := range []string{"retry-run", "timer-run", "timer-cancel"} {
		for _, form := range []string{"id=1&why=+", "id=x&why=x", "id=1&id=2&why=x", "id=other:1&why=x", "id=99&why=x"} {
			if status, _ := w.post(w.url+action, form); status != http.StatusConflict && status != http.StatusBadRequest {
				t.Errorf("%s with %s: status %d", action, form, status)
			}
		}
	}
	if w.rows("sekali_queued WHERE due_at > now()") != 1 || w.rows("sekali_outbox_later WHERE send_at > now()") != 1 {
		t.Error("a refused form had an effect")
	}
}

func TestAMessageBehindARetryCannotPassIt(t *testing.T) {
	const markup = `"'><x-evil a=b>&id=9#?`
	w := newWarehouse(t, "refused "+markup)
	lane := message.Metadata{wire.HeaderGroup: markup, "x" + markup: markup}
	w.reserve("first"+markup, markup, lane)
	w.reserve("second"+markup, "order-2", lane)
	w.remind(markup)

	// Each link must lead to its own message, although all names have markup and parts of a URL.
	overview := w.page("", http.StatusOK, `<a href="timers">Timers</a></dt><dd>1<`)
	list := w.page(links(overview, "retries?consumer=")[0], http.StatusOK, "2 messages on this page", "1 message behind it")
	found := links(list, "retry?")
	first := w.page(found[0], http.StatusOK, `action="retry-run"`, "<dt>Behind it</dt><dd>1 message")
	second := w.page(found[1], http.StatusOK, "It waits behind", "It waits for")
	sameLane := w.page(links(first, "retries?queue=")[0], http.StatusOK, "2 messages on this page")
	key := w.page(links(first, "key?")[0], http.StatusOK, "Open the retry")
	byKey := w.page(links(key, "retries?key=")[0], http.StatusOK, "1 message on this page")
	timers := w.page("timers", http.StatusOK)
	timer := w.page(links(timers, "timer?")[0], http.StatusOK, "x-evil")
	for _, page := range []string{overview, list, first, second, sameLane, key, byKey, timers, timer} {
		if strings.Contains(page, "<x-evil") {
			t.Errorf("a name is markup:\n%s", page)
		}
	}

	for _, field := range []string{"queue", "consumer"} { // the overview and the alerts print this name
		w.page("retries?"+field+"=shop:reservations+(memory)", http.StatusOK, "2 messages on this page")
	}

	id, _, _ := strings.Cut(strings.TrimPrefix(found[1], "retry?"), "&")
	status, page := w.post(w.url+"retry-run", id+"&why=x")
	if status != http.StatusConflict || strings.Contains(second, "retry-run") {
		t.Errorf("a message may pass its lane: status %d:\n%s", status, page)
	}
	testkit.Says(t, page, "nothing was changed", "must not pass")
}

func TestTimersHavePagesAndRunEarly(t *testing.T) {
	w := newWarehouse(t, "")
	var orders []string
	for i := range 52 {
		orders = append(orders, fmt.Sprint("order-", i))
	}
	w.remind(append(orders, "other")...)

	first := w.page("timers?text=order-", http.StatusOK, "50 messages on this page")
	second := w.page(links(first, "timers?after=")[0], http.StatusOK, "2 messages on this page", "order-50", "order-51")
	if strings.Contains(second, "Next page") {
		t.Errorf("the last page has another:\n%s", second)
	}
	w.page("timers?after=nowhere", http.StatusBadRequest, "search again")
	w.page("timer?id=x", http.StatusNotFound, "open the message from its list")

	_, page := w.post(w.url+"timer-run", "id=1&why=the+customer+has+asked")
	testkit.Says(t, page, "timer run", "timer 1 named")
	w.await("effects WHERE what = 'reminded order-0'", 1)
	_, page = w.post(w.url+"timer-run", "id=1&why=a+second+click")
	testkit.Says(t, page, "nothing was changed", "no longer waits")
	w.page("actions", http.StatusOK, "timer run", "the customer has asked")
}
