//go:build long

package console

import (
	"context"
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
)

func TestAGraphFollowsABadDeployByItself(t *testing.T) {
	s := newSite(t)
	s.must(s.order(20))
	s.open("")
	s.until("it is healthy, with a graph", shows("is healthy")+" && "+drawn("processed")+" && !"+drawn("failed"))
	s.do("type", chromedp.SendKeys(`//header//input`, "order-47"), chromedp.Evaluate[chromedp.Void]("scrollTo(0, 40)"))

	s.deploy(badRelease)
	began := time.Now()
	s.must(s.order(60))
	s.until("it is failing", shows("1 consumer failing")+" && "+drawn("failed")+" && "+shows("the warehouse refuses"))
	t.Logf("the page was red after %s", time.Since(began).Round(time.Second))
	s.is("the tab is as it was", `document.activeElement.value === "order-47" && scrollY > 0`)
	if green := s.green(); len(green) > 0 {
		t.Errorf("a failing service has green: %q", green)
	}

	s.until("the letter is collected", shows("Dead letters by error"))
	s.refusesAViewer()
}

func TestAHiddenTabDoesNotAskAndAHangingRefreshIsStale(t *testing.T) {
	s := newSite(t)
	s.open("")
	s.until("it is healthy", shows("is healthy"))

	hide := func(hidden string) {
		s.do("hide", chromedp.Evaluate[chromedp.Void](`Object.defineProperty(document, "hidden", {value: `+hidden+`, configurable: true});
			document.dispatchEvent(new Event("visibilitychange"))`))
	}
	before := s.refreshes.Load()
	hide("true")
	s.until("it is too old to be believed", shows("stale"))
	if n := s.refreshes.Load() - before; n > 1 { // one may have been on its way
		t.Errorf("a hidden tab has asked %d times", n)
	}
	hide("false")
	s.until("it is live again", "!"+shows("stale"))

	ctx, release := context.WithCancel(t.Context())
	defer release()
	hang := http.HandlerFunc(func(http.ResponseWriter, *http.Request) { <-ctx.Done() })
	s.fault.Store(&hang)
	s.until("it does not wait for the timeout", shows("Waiting for the console"))
}

func TestAPageThatCannotRefreshSaysSo(t *testing.T) {
	s := newSite(t)
	s.open("")
	s.hurry("it is healthy", shows("is healthy"))
	if len(s.green()) == 0 {
		s.Fatal("a healthy page has no green")
	}

	for _, c := range []struct {
		says  string
		fault http.HandlerFunc
	}{
		{"login may have expired", func(w http.ResponseWriter, r *http.Request) { http.Redirect(w, r, "/login", http.StatusFound) }},
		{"status 502", func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusBadGateway) }},
		{"login may have expired", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "<main><h1>Sign in</h1></main>") }},
		{"does not answer", func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }},
	} {
		s.fault.Store(&c.fault)
		s.hurry("it says "+c.says, shows(c.says))
		s.is("it says since when", `/stale.* since \d+ \w+ [\d:]+ UTC/.test(document.body.innerText) && !document.title.includes("healthy")`)
		s.is("the title names the service", `document.title.startsWith("shop: ")`)
		if green := s.green(); len(green) > 0 {
			s.Errorf("a stale page has green: %q", green)
		}
	}

	s.fault.Store(nil)
	s.hurry("it is live again", "!"+shows("stale")+" && "+shows("Live"))
}

func TestARefreshKeepsAFormInUse(t *testing.T) {
	s := newSite(t)
	s.open("")
	s.follow("look closer", chromedp.Click(`//td/a[.="`+queue+`"]`))
	s.unfold("Pause")
	s.fill("why", "wrong pri")
	s.do("scroll", chromedp.Evaluate[chromedp.Void](`window.marked = true; scrollTo(0, 60); window.field = document.activeElement`))
	const kept = `field === document.activeElement && field.value === "wrong pri" && field.checkVisibility() && scrollY > 0`

	// Each rendering has another action ID, which alone makes no form out of date.
	s.do("note the ID", chromedp.Evaluate[chromedp.Void](`window.id = field.form.elements["action-id"].value;
		window.read = document.querySelector("[data-refresh]").dataset.read`))
	s.hurry("it is refreshed", `document.querySelector("[data-refresh]").dataset.read !== read`)
	s.is("the form has its ID", kept+` && field.form.elements["action-id"].value === id && !document.querySelector("[data-outdated]")`)

	// Someone else pauses it. The text must neither vanish, nor become the reason to resume.
	if status, text := s.post(s.url+"consumer", "do=pause&inbox=shop&consumer="+queue+"&why=ticket"); status != http.StatusOK {
		s.Fatal(status, text)
	}
	s.hurry("it is paused", shows("by ada: ticket"))
	s.is("the form is as it was", kept+` && field.form.querySelector("[name=do]").value === "pause"`)
	s.is("the new form is empty", `document.querySelector("[value=resume]").form.why.value === ""`)

	s.press("Resume")
	s.do("see it resumed", chromedp.WaitVisible(`//h1[contains(@class, "headline")]`))
	s.do("mark", chromedp.Evaluate[chromedp.Void]("window.marked = true"))
	s.hurry("it runs", "!"+shows("not running"))
}
