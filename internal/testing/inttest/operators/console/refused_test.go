package console

import (
	"fmt"
	"html"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/dlq/console"
	"github.com/sekali-mq/sekali/internal/storage/format/errortext"
	"github.com/sekali-mq/sekali/internal/testing/testkit"
	"github.com/sekali-mq/sekali/middleware/calls"
)

// Each action commits with an entry in an audit log, so a log that takes no entry refuses every button. The test fails
// for a form of the templates that it has not met: add its state to the fixtures.
func TestEachRefusedFormComesBackWithItsText(t *testing.T) {
	b := &tab{ctx: browser(t), shop: &shop{T: t}}
	shop, warehouse := troubledShop(t), troubledWarehouse(t)
	pages := shop.runsWithEachForm()
	pages = append(pages, b.pagesWithForms(shop.page("ada").URL)...)
	pages = append(pages, b.pagesWithForms(warehouse.url)...)
	shop.closeAuditLogs()
	warehouse.closeAuditLogs()

	for _, scripts := range []bool{true, false} {
		b.runScripts(scripts)
		unmet := templateForms(t)
		tried := make(map[string]bool)
		for _, page := range pages {
			b.do("open "+page, chromedp.Navigate(page))
			for i, form := range evaluate[[]string](b, changingForms+`.map((form) => form.outerHTML)`) {
				unmet = slices.DeleteFunc(unmet, func(f templateForm) bool { return f.isRenderedAs(form) })
				if sort := sortOfForm(form); !tried[sort] {
					tried[sort] = true
					b.submitInVain(page, i)
				}
			}
		}
		for _, form := range unmet {
			t.Errorf("%s: no page has shown the form of %s with %q", b.name, form.file, form.marks)
		}
	}
}

func (s *shop) closeAuditLogs() {
	for _, log := range []string{"sekali_actions", "sekali_letter_actions"} {
		testkit.Exec(s, s.db, "ALTER TABLE "+log+" ADD CONSTRAINT closed CHECK (false) NOT VALID")
	}
}

// runsWithEachForm returns the pages of redrives in states that their links do not tell apart.
func (s *shop) runsWithEachForm() (pages []string) {
	console := s.page("ada").URL
	for _, change := range []string{
		`UPDATE sekali_runs SET state = 'paused' WHERE id = $1`,
		`WITH run AS (UPDATE sekali_runs SET state = 'paused' WHERE id = $1)
			UPDATE sekali_dead_letters SET state = 'sending', run_id = $1 WHERE id = 3`,
		`WITH run AS (UPDATE sekali_runs SET state = 'running' WHERE id = $1)
			INSERT INTO sekali_run_leases (queue, run_id, owner, until) VALUES ('other', $1, 'bob', now() + interval '1 day')`,
		`UPDATE sekali_runs SET details = jsonb_set(replace(details, '"none"', '"` + s.letter(1).Key + `"')::jsonb, '{run,queues}', '["` + queue + `"]')
			WHERE id = $1`,
	} {
		run, err := s.letters.Redrive(s.Context(), s.pub.ToQueues(), dlq.RedriveConfig{Filter: dlq.Filter{Key: "none"}})
		s.must(err)
		_, err = s.db.Exec(change, run.ID)
		s.must(err)
		pages = append(pages, console+"redrive?id="+run.ID)
	}

	return pages
}

// templateForm is a changing form in the console's templates.
type templateForm struct {
	file  string
	marks []string // texts that each rendering of it has
}

var (
	postingForm = regexp.MustCompile(`(?s)<form [^>]*method="post"[^>]* (action="[^"]+").*?</form>`)
	hiddenName  = regexp.MustCompile(`type="hidden" name="[\w-]+"`)
	reasonHint  = regexp.MustCompile(`template "why" ("[^"]+")`)
	namesInForm = regexp.MustCompile(`(?:action|name|placeholder)="[a-z ,-]+"|name="do" value="\w+"`)
)

func templateForms(t *testing.T) (all []templateForm) {
	files, err := filepath.Glob("../../../../../dlq/console/files/*.html")
	testkit.Must(t, err)

	for _, file := range files {
		source, err := os.ReadFile(file)
		testkit.Must(t, err)
		forms := postingForm.FindAllStringSubmatch(string(source), -1)
		if len(forms) != strings.Count(string(source), `method="post"`) {
			t.Fatalf("%s has a form that this test cannot read", file)
		}

		for _, form := range forms {
			marks := append(hiddenName.FindAllString(form[0], -1), " "+form[1])
			if hint := reasonHint.FindStringSubmatch(form[0]); hint != nil {
				marks = append(marks, "placeholder="+hint[1])
			}
			all = append(all, templateForm{filepath.Base(file), marks})
		}
	}
	if len(all) < len(changingRoutes(t)) {
		t.Fatalf("only %d forms were found", len(all))
	}

	return all
}

func (f templateForm) isRenderedAs(form string) bool {
	return !slices.ContainsFunc(f.marks, func(mark string) bool { return !strings.Contains(form, mark) })
}

// sortOfForm is equal for two forms that differ only in their rows.
func sortOfForm(form string) string {
	names := namesInForm.FindAllString(form, -1)
	slices.Sort(names)

	return fmt.Sprint(slices.Compact(names))
}

const (
	// typedFields are the fields of the form in the variable "form".
	typedFields = `[...form.querySelectorAll("input[name]:not([type=hidden]), textarea, select")]`
	// contentOfForm leaves out the boxes that confirm a group of letters: a new page shows a new group.
	contentOfForm = typedFields + `.filter((field) => !(field.type === "checkbox" && form.querySelector("[name=kind], [name=died-in]")))
		.map((field) => field.name + "=" + (field.matches("[type=checkbox], [type=radio]") ? field.checked : field.value)).join("\n")`
	unfoldAll = `document.querySelectorAll("details").forEach((details) => details.open = true);`
)

// submitInVain fills in one form of a page, and presses each of its buttons, on the page that the last one has returned.
func (b *tab) submitInVain(page string, index int) {
	b.do("open "+page, chromedp.Navigate(page))
	if evaluate[bool](b, `document.querySelector("noscript a") !== null`) {
		b.click("stop the reloading")
	}
	what := fmt.Sprintf("%s: form %d of %s", b.name, index, page)
	fields := evaluate[int](b, fmt.Sprintf(`%s window.form = %s[%d]; %s.length`, unfoldAll, changingForms, index, typedFields))
	if fields == 0 {
		return
	}

	typed := evaluate[string](b, `for (const field of `+typedFields+`) {
			if (field.matches("[type=checkbox], [type=radio]")) field.checked = true;
			else if (field.matches("select")) field.selectedIndex = field.length - 1;
			else field.value = (field.matches("textarea") ? "\n" : "") + field.name + ' "<b>&amp;</textarea> ö';
		}`+contentOfForm)
	b.wantNoOtherButton(what)

	const buttons = `form.querySelectorAll("button:not([hidden])")`
	for i := range evaluate[int](b, buttons+".length") {
		b.follow(what, chromedp.Evaluate[chromedp.Void](fmt.Sprintf(`%s
			form.querySelectorAll("[type=checkbox]:required").forEach((box) => box.checked = true);
			%s[%d].click()`, unfoldAll, buttons, i)))
		b.do(what, chromedp.WaitVisible("//footer"))

		got := evaluate[string](b, `window.form = `+changingForms+`.find((form) => form.elements.why?.value && form.elements.why.checkVisibility());
			form && document.querySelector(".refusal")?.innerText ? `+contentOfForm+` : document.body.innerText`)
		if got != typed {
			b.Errorf("%s, button %d: want the error and\n%s\ngot\n%s", what, i, typed, got)
			return
		}
	}
}

// wantNoOtherButton checks that only the buttons of the variable "form" can be pressed.
func (b *tab) wantNoOtherButton(what string) {
	b.Helper()
	wrong := evaluate[[]string](b, `[...document.querySelectorAll("main button:not([hidden])")]
		.filter((button) => button.checkVisibility({visibilityProperty: true}) !== (button.form === form))
		.map((button) => button.textContent)`)
	if len(wrong) > 0 {
		b.Errorf("%s has text, but %q are its hidden buttons, or visible ones of other forms", what, wrong)
	}
}

func TestASearchFormKeepsItsTextAndNoOtherButtonIgnoresIt(t *testing.T) {
	b := &tab{ctx: browser(t), shop: newShop(t)}
	b.die(1, "broken", "{}", nil)
	shop, warehouse := b.page("ada").URL, troubledWarehouse(t).url

	for _, scripts := range []bool{true, false} {
		b.runScripts(scripts)
		for _, page := range []string{shop + "letters", warehouse + "missing"} {
			b.do("open "+page, chromedp.Navigate(page))
			evaluate[bool](b, unfoldAll+`window.form = document.querySelector("main form"); true`)
			b.do("type", chromedp.Focus("main [name=since]"), chromedp.KeyEvent("an hour"+kb.Tab))
			b.wantNoOtherButton(b.name + ": the search form of " + page)

			b.follow("submit", chromedp.Evaluate[chromedp.Void](`form.querySelector("button").click()`))
			b.sees("is not a time")
			b.wantField("since", "an hour")
		}
	}
}

func (b *tab) wantField(name, want string) {
	b.Helper()
	got := evaluate[string](b, fmt.Sprintf(`[document.querySelector("main [name=%s]")].map((f) => f?.checkVisibility() ? f.value : "no field")[0]`, name))
	if got != want {
		b.Errorf("%s: the field %s has %q, want %q", b.name, name, got, want)
	}
}

// retype replaces the text of a field.
func (b *tab) retype(name, text string) {
	b.Helper()
	evaluate[string](b, fmt.Sprintf(`%s document.querySelector("main [name=%s]").value = %q`, unfoldAll, name, text))
}

func TestACorrectionIsNeitherLostNorIgnored(t *testing.T) {
	b := &tab{ctx: browser(t), shop: newShop(t)}
	b.die(2, "broken", `{"price":0}`, nil)
	b.fixed.Store(true)
	console := b.page("ada").URL

	for i, scripts := range []bool{true, false} {
		b.runScripts(scripts)
		id := int64(i + 1)
		untouched := b.letter(id)
		b.do("open the letter", chromedp.Navigate(fmt.Sprint(console, "letter?id=", id)))

		b.retype("body", `{"price":5,}`)
		b.press("Save")
		b.sees("not valid JSON")
		b.wantField("body", `{"price":5,}`)

		b.retype("body", `{"price":5}`)
		for _, button := range []string{"Redrive", "Park", "Discard"} {
			b.press(button)
			b.sees("are not saved")
			b.wantField("body", `{"price":5}`)
		}
		b.fits("letter-refused")
		b.wantLetter(untouched)

		// The correction must not come back into a field from which one click would undo a colleague's edit.
		edit, note := dlq.Edit{Body: []byte(`{"price":7}`)}, dlq.Note{Who: "grace", Why: "corrected"}
		_, err := b.letters.Edit(t.Context(), dlq.Filter{IDs: []int64{id}}, edit, note)
		b.must(err)
		b.press("Save")
		b.sees("out of date")
		if beside := evaluate[string](b, `document.querySelector(".unplaced textarea").value`); beside != `{"price":5}` {
			t.Errorf("%s: the page shows %q as what was typed", b.name, beside)
		}
		b.unfold("Edit the message")
		b.wantField("body", `{"price":7}`)

		b.retype("body", `{"price":8}`)
		b.press("Save")
		b.sees("An operator has edited it")
		b.press("Redrive")
		testkit.Until(t, "the letter is processed", func() bool { return b.letter(id).State == dlq.Resolved })
		if body := string(b.letter(id).Message.Body); body != `{"price":8}` {
			t.Errorf("%s: %s was sent", b.name, body)
		}
	}
}

func TestARefreshOfTheOverviewLeavesARefusedFormAlone(t *testing.T) {
	ctx := browser(t)
	w := troubledWarehouse(t)
	w.closeAuditLogs()
	b := &tab{ctx: ctx, shop: w.shop, name: "ada"}

	b.do("open the overview", chromedp.Navigate(w.url))
	b.press("Resume")
	b.do("load the page", chromedp.WaitVisible("//footer"))
	const readAt = `document.querySelector("[data-read]").dataset.read`
	evaluate[string](b, readAt+` = "earlier"`)
	testkit.Until(t, "the page has refreshed itself", func() bool { return evaluate[string](b, readAt) != "earlier" })

	if !evaluate[bool](b, `document.querySelector(".refusal") !== null &&
		[...document.querySelectorAll("[name=why]")].some((field) => field.value === "fixed in 1.4")`) {
		t.Error("the refresh has removed the error or the reason")
	}
}

func TestARefusalWithoutAFormStillShowsWhatWasTyped(t *testing.T) {
	w := newWarehouse(t, "broken")
	const form = "id=7&why=paid+by+hand&on-page=timer%3Fid%3D7"

	_, gone := w.post(w.url+"timer-cancel", form)
	testkit.Says(t, gone, "no longer waits", "What you typed", "paid by hand")

	w.viewer.Store(true)
	_, forbidden := w.post(w.url+"timer-cancel", form)
	testkit.Says(t, forbidden, "you are a viewer", "What you typed", "paid by hand")
}

func TestAConsoleWithoutAPublisherSaysWhyItCannotRedrive(t *testing.T) {
	testkit.FullOnly(t)
	s := troubledShop(t)
	handler, err := console.New(s.letters, console.Config{Authorize: asOperator("ada"), Calls: []*calls.Ledger{s.ledger}, Logger: silent})
	s.must(err)
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)

	pages := []string{"letters", "letter?id=1", "kind?id=" + s.letter(1).Kind, "queue?name=" + queue, "calls"}
	runs, err := s.letters.Runs(t.Context(), 10)
	s.must(err)
	for _, run := range runs {
		pages = append(pages, "redrive?id="+run.ID)
	}
	for _, page := range pages {
		if _, text := s.get(server.URL + "/" + page); !strings.Contains(text, "cannot publish to the broker") {
			t.Errorf("%s does not say why it has no button", page)
		}
	}
}

func TestTheLetterOfAResolvedCallIsNoLongerInDoubt(t *testing.T) {
	testkit.FullOnly(t)
	s := newShop(t)
	s.courier(1)
	console := s.page("ada").URL
	inDoubt := func(page string) bool {
		top, _, _ := strings.Cut(html.UnescapeString(page), "<h2>History")
		return strings.Contains(top, errortext.Uncertain) || strings.Contains(top, "may have taken effect")
	}

	_, err := s.letters.Discard(t.Context(), dlq.Filter{IDs: []int64{1}}, dlq.Note{Who: "bob", Why: "a test"})
	s.must(err)
	if _, page := s.get(console + "letter?id=1"); !inDoubt(page) {
		t.Errorf("the letter of an uncertain call:\n%s", page)
	}

	_, list := s.get(console + "calls")
	call := regexp.MustCompile(`name="seen-(\d+)" value="([^"]+)"`).FindStringSubmatch(list)
	_, page := s.post(console+"resolve", fmt.Sprintf("database=shop&outcome=not-made&why=asked&pick=%s&seen-%[1]s=%s", call[1], call[2]))
	if inDoubt(page) || !strings.Contains(page, "is resolved now") {
		t.Errorf("the letter of a resolved call:\n%s", page)
	}
}
