package histories

import (
	"cmp"
	"fmt"
	"html"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/dlq/console"
	"github.com/sekali-mq/sekali/internal/ops/letters"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/internal/testing/testkit/htmlform"
	"github.com/sekali-mq/sekali/middleware/calls"
)

// form is filled in, and stays in its operator's browser.
type form struct {
	htmlform.Post

	operator, name string
	shown          snapshot // nil for a form about calls
	accepted       bool
}

// request sends one request to a console of its own, which then stops. A ramp has sent its first step by then, and is
// paused. So the test decides when those messages arrive.
func (h *history) request(operator string, r *http.Request) (answer *httptest.ResponseRecorder, published int) {
	var mu sync.Mutex
	var sent []*message.Message
	handler, err := console.New(h.letters, console.Config{
		Authorize: func(*http.Request) (string, error) { return operator, nil },
		Calls:     []*calls.Ledger{h.ledger},
		Logger:    quiet,
		Publisher: publisher(func(m *message.Message) {
			mu.Lock()
			defer mu.Unlock()
			sent = append(sent, m)
		}),
	})
	h.must(err)

	answer = httptest.NewRecorder()
	handler.ServeHTTP(answer, r)
	if r.Method == http.MethodPost {
		testkit.Until(h.t, "the redrives have sent their letters", h.runsHaveSent)
	}
	h.must(handler.Close())
	if fault := testkit.FormatFault(answer.Body.String()); fault != "" {
		h.t.Fatalf("%s shows a wrong verb or argument of package fmt: %s", r.URL, fault)
	}

	slices.SortFunc(sent, func(a, b *message.Message) int { // the runs of two queues race
		return cmp.Compare(a.Metadata[wire.HeaderRedrive], b.Metadata[wire.HeaderRedrive])
	})
	for _, m := range sent {
		h.enqueue("sent by the console", m)
	}
	return answer, len(sent)
}

func (h *history) runsHaveSent() bool {
	const mostAtOnce = 10
	runs, err := h.letters.Runs(h.ctx(), mostAtOnce)
	h.must(err)
	return !slices.ContainsFunc(runs, func(run dlq.Run) bool { return run.State == dlq.Running && run.Sent == 0 })
}

// fill loads a page that shows some letters, and fills in a form. It returns nil if the page has no such button.
func (h *history) fill(page, button string, entered url.Values, shown snapshot) *form {
	answer, _ := h.request(h.note.Who, httptest.NewRequestWithContext(h.ctx(), http.MethodGet, "/"+page, nil))
	if answer.Code != http.StatusOK {
		h.t.Fatalf("%s: status %d: %s", page, answer.Code, textOf(answer))
	}
	post, found := htmlform.Press(answer.Body.String(), button, entered)
	if !found {
		return nil
	}

	f := &form{Post: post, operator: h.note.Who, name: fmt.Sprintf("%q on %s %q", button, page, entered), shown: shown}
	h.logf("%s is shown %s", f.operator, f.name)
	h.tick()
	return f
}

// click submits a form, sometimes with a double click.
func (h *history) click(f *form) {
	h.submit(f)
	if h.oneIn(4) {
		h.submit(f)
	}
}

func (h *history) submit(f *form) {
	isRepeat := f.accepted
	var changes int
	post := func() {
		h.stepf("POST "+f.Route, "%s presses %s", f.operator, f.name)
		r := httptest.NewRequestWithContext(h.ctx(), http.MethodPost, "/"+f.Route, strings.NewReader(f.Fields.Encode()))
		r.Header.Set("Content-Type", "application/x-www-form-urlencoded")

		var answer *httptest.ResponseRecorder
		answer, changes = h.request(f.operator, r)
		f.accepted = answer.Code == http.StatusSeeOther
		if !f.accepted {
			h.stepf("refused form", "%d %.300s", answer.Code, textOf(answer))
		}
	}

	if f.shown == nil {
		post()
	} else {
		taken := h.confirmed(f.shown, post)
		changes += taken
	}

	if isRepeat {
		h.stepf("repeated form", "%s", f.name)
		if changes > 0 {
			h.t.Fatalf("repeated action: %s has taken letters a second time", f.name)
		}
	}
}

var tags = regexp.MustCompile(`(?s)^.*<main>|</main>.*$|<[^>]*>`)

func textOf(answer *httptest.ResponseRecorder) string {
	return strings.Join(strings.Fields(html.UnescapeString(tags.ReplaceAllString(answer.Body.String(), " "))), " ")
}

// work fills in a form, and submits it after a while. The operator may return to that page at any later time.
func (h *history) work(fill func() *form) {
	f := fill()
	if f == nil {
		return
	}

	h.meanwhile(func() { h.work(fill) })
	h.click(f)
	h.postponed = append(h.postponed, func() { h.click(f) })
}

// fillOffer chooses the button that the page of a letter suggests. The operator agrees to a second run only for a
// conflict of which the plan names no other risk: that is another event under the same key.
func (h *history) fillOffer(l letters.Judged) *form {
	offer, exception := letters.Offer(l)
	if offer == "" {
		return nil
	}

	entered := make(url.Values)
	if exception == "as-new" && (h.settling || !h.oneIn(4)) {
		plan, err := h.letters.Plan(h.ctx(), dlq.RedriveConfig{Filter: byID(l.ID), AsNew: true, Note: h.note})
		h.must(err)
		if len(plan.Repeats) == 0 {
			entered.Set("anyway", "*")
		}
	}
	return h.fill(fmt.Sprint("letter?id=", l.ID), offer, entered, snapshot{l.ID: l.Letter})
}

func (h *history) workOnLetter() {
	h.work(func() *form {
		l := h.anyLetter(editable...)
		if l == nil {
			return nil
		}

		button := pick(h, []string{"", "", "Park", "Discard", "Reopen", "Save"})
		entered := make(url.Values)
		switch button {
		case "":
			return h.fillOffer(h.judge(l))
		case "Save":
			entered.Set("body", string(h.eventIn(l).body(h.drawVersion())))
		}
		return h.fill(fmt.Sprint("letter?id=", l.ID), button, entered, snapshot{l.ID: l})
	})
}

// workOnGroup uses the page of the letters with one error, or of one queue.
func (h *history) workOnGroup() {
	h.work(func() *form {
		l := h.anyLetter(dlq.Waiting)
		if l == nil {
			return nil
		}

		if h.oneIn(3) {
			shown := h.snapshot(dlq.Filter{Queue: l.Queue, States: sendable})
			return h.fill("queue?name="+l.Queue, "Redrive all", nil, shown)
		}
		button := pick(h, []string{"Redrive 10", "Redrive all", "Redrive all", "Park", "Discard"})
		open := []dlq.State{dlq.Waiting, dlq.Sending, dlq.Parked}
		return h.fill("kind?id="+l.Kind, button, nil, h.snapshot(dlq.Filter{Kind: l.Kind, States: open}))
	})
}

// workOnRun uses the page of the latest redrive, which offers the letters that it has left.
func (h *history) workOnRun() {
	h.work(func() *form {
		runs, err := h.letters.Runs(h.ctx(), 1)
		h.must(err)
		if len(runs) == 0 {
			return nil
		}
		return h.fill("redrive?id="+runs[0].ID, "Redrive", nil, h.snapshot(dlq.Filter{States: sendable}))
	})
}

// workOnList ticks some letters in the list of all.
func (h *history) workOnList() {
	h.work(func() *form {
		shown := h.snapshot(dlq.Filter{States: editable})
		entered := make(url.Values)
		for _, id := range slices.Sorted(maps.Keys(shown)) {
			if h.oneIn(3) {
				delete(shown, id)
			} else {
				entered.Add("pick", fmt.Sprint(id))
			}
		}
		if len(shown) == 0 {
			return nil
		}

		button := pick(h, []string{"Redrive selected", "Redrive selected", "Park", "Reopen", "Discard"})
		return h.fill("letters?state=all", button, entered, shown)
	})
}

// workOnCall asks the provider about an uncertain call, and enters its answer.
func (h *history) workOnCall() {
	h.work(func() *form {
		uncertain := h.uncertainCalls()
		if len(uncertain) == 0 {
			return nil
		}

		call := pick(h, uncertain)
		entered := url.Values{"pick": {fmt.Sprint(call.ID)}, "outcome": {"not-made"}}
		if h.wasMade(call) {
			entered.Set("outcome", "made")
		}
		return h.fill("calls", "Resolve selected", entered, nil)
	})
}
