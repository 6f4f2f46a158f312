package console

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptrace"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
)

// latency of the network between the browser and the console.
const latency = 150 * time.Millisecond

// At the second click, a browser abandons its first request and shows the answer to the second one.
func TestADoubleClickShowsTheResultOfOneAction(t *testing.T) {
	for _, scripts := range []bool{true, false} {
		t.Run(fmt.Sprint("scripts=", scripts), func(t *testing.T) {
			b := &tab{ctx: browser(t), shop: newShop(t)}
			b.runScripts(scripts)
			d := newDoubleClicker(b, b.page("ada").URL)
			d.redrive()
			d.resolve()

			w := newWarehouse(t, "")
			newDoubleClicker(b, w.url).changeTimers(w)
		})
	}
}

func (d *doubleClicker) redrive() {
	d.die(23, "broken", "{}", nil)
	d.fixed.Store(true)
	wantRuns := func(runs int, waiting int64) {
		d.Helper()
		begun := testkit.Count(d, d.db, "SELECT count(*) FROM sekali_runs")
		if left := d.count(dlq.Waiting); begun != runs || left != waiting {
			d.Fatalf("%d redrives have left %d letters, want %d and %d", begun, left, runs, waiting)
		}
	}

	d.open("letter?id=1")
	d.pressTwice("Redrive", "redrive")
	d.seesInTheEnd("1 processed")
	wantRuns(1, 22)

	d.open("kind?id=" + d.letter(2).Kind)
	d.pressTwice("Redrive 10", "redrive")
	d.seesInTheEnd("12 letters of this selection wait")
	wantRuns(2, 12)

	d.pressTwice("Redrive the rest", "redrive")
	d.seesInTheEnd("12 processed")
	wantRuns(3, 0)
}

func (d *doubleClicker) resolve() {
	requests := d.courier(1)
	d.strand(1)
	d.open("")
	d.pressTwice("Collect", "")

	d.open("calls")
	d.check("parcel-0")
	d.check("make them again")
	d.pressTwice("Resolve selected", "calls resolve")
	d.untilAnswers(1)
	if n := requests.Load(); n != 2 {
		d.Errorf("the courier got %d requests, want the uncertain one and one more", n)
	}
}

func (d *doubleClicker) changeTimers(w *warehouse) {
	w.remind("order-1", "order-2")
	timers := links(w.page("timers", http.StatusOK), "timer?")

	d.open(timers[0])
	d.pressTwice("Cancel permanently", "cancel")
	d.open(timers[1])
	d.pressTwice("Run now", "order-2")

	w.await("effects WHERE what = 'reminded order-2'", 1)
	if n := w.rows("effects"); n != 1 {
		d.Errorf("%d timers have run, want 1", n)
	}
}

// doubleClicker is an operator whose second click always comes before the answer to the first.
type doubleClicker struct {
	*tab

	console   string
	posts     atomic.Int64
	delivered chan struct{} // the console has the first POST of a double click
}

func newDoubleClicker(b *tab, console string) *doubleClicker {
	d := &doubleClicker{tab: b, delivered: make(chan struct{}, 1)}
	d.console = gate(b.T, console, d.relay)

	return d
}

// relay delays each answer. On a busy machine, the first one takes as long as the second click needs.
func (d *doubleClicker) relay(w http.ResponseWriter, r *http.Request, pass http.Handler) {
	isFirst := d.posts.Add(1)%2 == 1
	if !isFirst {
		pass.ServeHTTP(lateAnswer{w, func() { time.Sleep(latency) }}, r)
		return
	}

	trace := &httptrace.ClientTrace{WroteRequest: func(httptrace.WroteRequestInfo) { d.delivered <- struct{}{} }}
	ctx := httptrace.WithClientTrace(r.Context(), trace)
	pass.ServeHTTP(lateAnswer{w, func() { <-ctx.Done() }}, r.WithContext(ctx))
}

// lateAnswer calls wait before it begins.
type lateAnswer struct {
	http.ResponseWriter

	wait func()
}

func (a lateAnswer) WriteHeader(status int) {
	a.wait()
	a.ResponseWriter.WriteHeader(status)
}

func (d *doubleClicker) open(page string) {
	d.Helper()
	d.do("open "+page, chromedp.Navigate(d.console+page))
}

var deniesTheAction = regexp.MustCompile(`(?i)nothing was (done|sent|changed)|someone else`)

// pressTwice fills in the reason, double-clicks a button, and wants a page whose notice of the result has a text.
func (d *doubleClicker) pressTwice(button, result string) {
	d.Helper()
	at := evaluate[[2]float64](d.tab, fmt.Sprintf(`{
		document.querySelectorAll("details").forEach((details) => details.open = true);
		const button = [...document.querySelectorAll("main button")].find((b) => b.textContent.startsWith(%q));
		if (!button) throw new Error("no such button on the page: " + document.body.innerText);
		if (button.form.elements.why) button.form.elements.why.value = "fixed in 1.4";
		button.scrollIntoView({block: "center"});
		window.isOldPage = true;
		const box = button.getBoundingClientRect();
		[box.x + box.width / 2, box.y + box.height / 2]
	}`, button))

	d.do("click "+button, chromedp.MouseClickXY(at[0], at[1]))
	select {
	case <-d.delivered:
	case <-time.After(patience):
		d.Fatalf("%s has posted nothing", button)
	}
	d.do("click again", chromedp.MouseClickXY(at[0], at[1], chromedp.ClickCount(2)))

	var page []string
	testkit.Until(d, "the answer to "+button, func() bool {
		page = d.poll(`window.isOldPage ? [] : [document.querySelector(".notice.result")?.innerText ?? "", document.body.innerText]`)
		return len(page) > 0
	})
	if d.posts.Load()%2 != 0 {
		d.Fatalf("the second click on %s has posted nothing", button)
	}
	if !strings.Contains(page[0], result) || deniesTheAction.MatchString(page[1]) {
		d.Fatalf("%s: want the result %q, but the page says:\n%s", button, result, page[1])
	}
}

// seesInTheEnd waits for a text on the page of a redrive that has ended. That page loads itself again until then.
func (d *doubleClicker) seesInTheEnd(text string) {
	d.Helper()
	testkit.Until(d, "the page says "+text, func() bool {
		page := d.poll(`document.querySelector("[data-live]") ? [] : [document.body.innerText]`)
		return len(page) > 0 && strings.Contains(page[0], text)
	})
}

// poll evaluates an expression, and returns nothing while the browser is between two pages.
func (d *doubleClicker) poll(expression string) []string {
	ctx, cancel := context.WithTimeout(d.ctx, patience)
	defer cancel()
	texts, _ := chromedp.Run(ctx, chromedp.Evaluate[[]string](`document.readyState !== "complete" ? [] : `+expression))

	return texts
}
