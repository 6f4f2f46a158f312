package console

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// A browser answers Enter in a field by pressing the first button of its form, which is rarely the one that the
// operator means: "already processed, discard" would redrive the letter.
func TestEnterChangesNothing(t *testing.T) {
	ctx := browser(t)
	e := &enterer{tab: &tab{ctx: ctx, shop: &shop{T: t}}, posts: make(chan post, 100), routes: make(map[string]bool)}
	var pages []string
	for _, console := range []string{troubledShop(t).page("ada").URL, troubledWarehouse(t).url} {
		pages = append(pages, e.pagesWithForms(gate(t, console, e.intercept))...)
	}

	for _, scripts := range []bool{true, false} {
		e.runScripts(scripts)
		clear(e.routes)
		for _, page := range pages {
			e.pressEnterOn(page)
		}
		if met, all := slices.Sorted(maps.Keys(e.routes)), changingRoutes(t); !slices.Equal(met, all) {
			t.Errorf("%s: the forms post to %q, but the console has the routes %q", e.name, met, all)
		}
	}
}

// troubledShop returns a shop with letters in each state that has buttons, redrives that need an operator, uncertain
// calls, a refused message, and letters that are not collected.
func troubledShop(t *testing.T) *shop {
	s := newShop(t)
	s.die(3, "broken", "{}", nil)
	note := dlq.Note{Who: "bob", Why: "a test"}
	_, err := s.letters.Park(t.Context(), dlq.Filter{IDs: []int64{2}}, note)
	s.must(err)

	for _, state := range []dlq.RunState{dlq.Paused, dlq.Running} {
		run, err := s.letters.Redrive(t.Context(), s.pub.ToQueues(), dlq.RedriveConfig{Filter: dlq.Filter{Key: "none"}})
		s.must(err)
		_, err = s.db.Exec("UPDATE sekali_runs SET state = $1 WHERE id = $2", state, run.ID)
		s.must(err)
	}

	s.courier(1)
	s.strand(1)
	testkit.Exec(t, s.db, `INSERT INTO sekali_outbox_aside (event_id, topic, uuid, metadata, payload, created_at, refused_at, reason)
		VALUES ('label-1', 'courier.booked', 1, '', '{}', now(), now(), 'no queue is bound')`)

	return s
}

// troubledWarehouse returns a service with a retry, a timer, an ordered group that waits, a lost message, and a paused
// consumer.
func troubledWarehouse(t *testing.T) *warehouse {
	w := newWarehouse(t, "the warehouse answered with status 503")
	w.reserve("reserve-1", "order-4711", nil)
	w.remind("order-4711")

	early := message.NewMessage("change-3", []byte(`{"order":"order-4711","version":3}`))
	w.must(w.transport.ToTopics().PublishEach(t.Context(), orderChanges.Name, early)[0])
	w.await("sekali_order_held", 1)
	testkit.Exec(t, w.db, "UPDATE sekali_order_held SET held_at = held_at - interval '1 hour'")

	w.must(w.app.InTx(t.Context(), func(ctx context.Context) error { return reminders.Publish(ctx, w.app, "order-4712") }))
	w.await("effects", 1)
	w.await("sekali_sent", 1)
	testkit.Exec(t, w.db, "UPDATE sekali_sent SET event_id = 'lost'")

	consumers, err := w.app.Inbox().Consumers(t.Context())
	w.must(err)
	note := inbox.Note{Who: "bob", Why: "a test"}
	_, err = w.app.Inbox().Change(t.Context(), consumers[0].Name, inbox.Change{Paused: new(true)}, note)
	w.must(err)

	return w
}

// changingRoutes reads the keys of the console's map of changes, which no other package can see.
func changingRoutes(t *testing.T) (routes []string) {
	source, err := os.ReadFile("../../../../../dlq/console/changes.go")
	testkit.Must(t, err)
	_, entries, _ := strings.Cut(string(source), "var changes = ")
	entries, _, _ = strings.Cut(entries, "\n}\n")
	for _, m := range regexp.MustCompile(`"([^"]+)":`).FindAllStringSubmatch(entries, -1) {
		routes = append(routes, m[1])
	}
	slices.Sort(routes)

	return routes
}

// enterer presses Enter in every field of every changing form.
type enterer struct {
	*tab

	posts  chan post
	routes map[string]bool // to which the buttons of those forms post
}

type post struct {
	route   string
	clicked bool // the test has pressed a button
}

// intercept keeps each POST from the console. Its answer lets the browser stay on the page.
func (e *enterer) intercept(w http.ResponseWriter, r *http.Request, _ http.Handler) {
	e.posts <- post{route: path.Base(r.URL.Path), clicked: r.PostFormValue("clicked") != ""}
	w.WriteHeader(http.StatusNoContent)
}

const changingForms = `[...document.querySelectorAll("form[method=post]")]`

// pagesWithForms follows the links of a console, and returns enough pages to show each of its changing forms.
func (b *tab) pagesWithForms(console string) (pages []string) {
	seen := make(map[string]bool)
	isNew := func(name string) bool {
		was := seen[name]
		seen[name] = true
		return !was
	}

	for todo := []string{console}; len(todo) > 0; todo = todo[1:] {
		b.do("open "+todo[0], chromedp.Navigate(todo[0]))
		for _, link := range evaluate[[]string](b, `[...document.links].map((a) => a.href)`) {
			if strings.HasPrefix(link, console) && isNew(sortOfPage(link)) {
				todo = append(todo, link)
			}
		}

		hasNewForm := false
		for _, form := range evaluate[[]string](b, changingForms+`.map((form) =>
			location.pathname + [...form.elements].map((field) => field.name + (field.matches("button") ? field.textContent : "")))`) {
			hasNewForm = isNew(form) || hasNewForm
		}
		if hasNewForm {
			pages = append(pages, todo[0])
		}
	}

	return pages
}

// sortOfPage is equal for two links that differ only in names and keys. Rows with other IDs can have other buttons.
func sortOfPage(link string) string {
	address, query, _ := strings.Cut(link, "?")
	fields, _ := url.ParseQuery(query)

	return fmt.Sprint(address, slices.Sorted(maps.Keys(fields)), fields.Get("id"), fields.Get("consumer"))
}

// pressEnterOn fills in the forms of a page, so that the browser finds them valid, and presses Enter in each field. Then
// it presses each button. That shows that Enter could have submitted the form, and its POST arrives after any of Enter.
func (e *enterer) pressEnterOn(page string) {
	testkit.Until(e, page+" is open", func() bool { // chromedp can mistake the end of the last POST for that of this load
		return chromedp.Do(e.ctx, chromedp.Navigate(page)) == nil
	})
	forms := evaluate[int](e.tab, `document.querySelectorAll("details").forEach((details) => details.open = true);
		window.forms = `+changingForms+`; forms.length`)

	for i := range forms {
		fields := evaluate[int](e.tab, fmt.Sprint(`window.form = forms[`, i, `];
			window.fields = [...form.querySelectorAll("input, textarea, select")].filter((field) => field.checkVisibility());
			for (const field of fields) {
				if (field.matches("[type=checkbox], [type=radio]")) field.checked = true;
				else if (!field.value) field.value = "typed";
			}
			fields.length`))
		for j := range fields {
			if !evaluate[bool](e.tab, fmt.Sprintf(`fields[%d].focus(), document.activeElement === fields[%[1]d]`, j)) {
				e.Fatalf("%s: %s: field %d of form %d takes no focus", e.name, page, j, i)
			}
			e.do("press Enter", chromedp.KeyEvent(kb.Enter), chromedp.KeyEvent(kb.Escape)) // a select has opened
		}

		buttons := evaluate[int](e.tab, `form.insertAdjacentHTML("beforeend", '<input type="hidden" name="clicked" value="yes">');
			window.buttons = form.querySelectorAll("button:not([hidden])"); buttons.length`)
		for j := range buttons {
			e.do("press a button", chromedp.Evaluate[chromedp.Void](fmt.Sprintf("buttons[%d].click()", j)))
			e.awaitClick(page)
		}
	}
}

func (e *enterer) awaitClick(page string) {
	for {
		select {
		case p := <-e.posts:
			if p.clicked {
				e.routes[p.route] = true
				return
			}
			e.Errorf("%s: %s: Enter has posted to %q", e.name, page, p.route)
		case <-time.After(testkit.Patience):
			e.Fatalf("%s: %s: a button has posted nothing", e.name, page)
		}
	}
}
