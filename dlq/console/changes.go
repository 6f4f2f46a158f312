package console

import (
	"context"
	"crypto/rand"
	"maps"
	"net/http"
	"net/url"
	"strings"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/shown"
	"github.com/sekali-mq/sekali/internal/ops/action"
)

// change is what a form does. It has either once and page, or steps.
type change struct {
	// once makes a change of one transaction, and returns the next page. It is not called for a repeat.
	once func(*Handler, *http.Request, dlq.Note) (next string, err error)
	// page returns the next page of a repeat.
	page func(form url.Values) string

	// steps makes a change of several transactions, and returns the next page. A repeat calls it again, with what is
	// committed already: see action.Action.
	steps func(h *Handler, r *http.Request, note dlq.Note, done action.Record) (next string, err error)

	// savesEdits says that it stores the fields that a page has filled in. Any other change refuses a form in which one
	// of them was edited, because it would act on the old content.
	savesEdits bool
}

// changes by the last part of the path that a form is sent to.
var changes = map[string]change{
	"send":   {steps: (*Handler).send},
	"resume": {steps: (*Handler).resume},
	"cancel": {once: (*Handler).cancelRun, page: sameRow("redrive")},
	"set":    {steps: (*Handler).setState},
	"edit":   {once: (*Handler).edit, page: sameRow("letter"), savesEdits: true},

	"resolve": {steps: (*Handler).resolve},
	"refused": {once: (*Handler).changeRefused, page: fixed("outbox")},

	"retry-run":    {once: (*Handler).runRetry, page: fixed("retries")},
	"timer-run":    {once: (*Handler).runTimer, page: fixed("timers")},
	"timer-cancel": {once: (*Handler).cancelTimer, page: fixed("timers")},

	"release":     {once: (*Handler).releaseGroup, page: fixed("./")},
	"release-all": {steps: (*Handler).releaseGroups},

	"consumer": {once: (*Handler).changeConsumer, page: fixed("./")},
	"collect":  {once: (*Handler).collect, page: fixed("./")},
	"replay":   {steps: (*Handler).replay},
}

// fixed is a change.page that does not depend on the form.
func fixed(page string) func(url.Values) string {
	return func(url.Values) string { return page }
}

// sameRow is a change.page that shows the row which the form names.
func sameRow(page string) func(url.Values) string {
	return func(form url.Values) string {
		query := url.Values{"id": {form.Get("id")}}
		if table := form.Get("in"); table != "" {
			query.Set("in", table)
		}
		return page + "?" + query.Encode()
	}
}

// change makes a change if the request is authorized, at most once, and leads to a page with its result.
func (h *Handler) change(w http.ResponseWriter, r *http.Request, c change) {
	r.Body = http.MaxBytesReader(w, r.Body, maxForm)
	malformed := parseForm(r) // first, so that each refusal can show what was typed
	who, err := h.operator(r)
	if err != nil {
		h.fail(w, r, http.StatusForbidden, unchanged(err))
		return
	}
	if malformed != nil {
		h.fail(w, r, http.StatusBadRequest, malformed)
		return
	}
	h, err = h.forRequest(r, route(r))
	if err != nil {
		h.fail(w, r, http.StatusServiceUnavailable, err)
		return
	}
	if !c.savesEdits && hasEdits(r.PostForm) {
		h.writeFailure(w, r, nil, unchanged(errUnsaved))
		return
	}

	// A browser abandons its first request at a double click, which must not stop the action halfway.
	ctx, cancel := context.WithCancel(context.WithoutCancel(r.Context()))
	defer cancel()
	defer context.AfterFunc(h.ctx, cancel)()
	r = r.WithContext(ctx)

	note := dlq.Note{ID: actionID(r, who), Who: who, Why: strings.TrimSpace(r.PostFormValue("why"))}
	var next string
	apply := func(done action.Record) (err error) {
		if c.steps != nil {
			next, err = c.steps(h, r, note, done)
		} else {
			next, err = c.once(h, r, note)
		}
		return err
	}
	done, err := action.Action{ID: note.ID, Continues: c.steps != nil, Apply: apply}.Run(ctx, h.system)
	if err != nil {
		h.writeFailure(w, r, done, err)
		return
	}

	if next == "" {
		next = c.page(r.PostForm)
	}
	if len(done) > 0 {
		next = withResult(next, note.ID)
	}
	w.Header().Set("Location", next) // http.Redirect would need to know the path of the page
	w.WriteHeader(http.StatusSeeOther)
}

// actionID is equal for two submissions of one rendered form with the same choices. Another button or selection is
// another action, also if the browser has kept the page. So is each request of a script that sends no ID.
func actionID(r *http.Request, operator string) string {
	choices := maps.Clone(r.PostForm)
	choices.Del("why")
	if choices.Get("action-id") == "" {
		choices.Set("action-id", rand.Text())
	}

	return shown.Version(route(r), operator, choices.Encode())
}
