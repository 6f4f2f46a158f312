package console

// A refused form must not cost its operator the text that they typed. Back cannot restore it, because no browser may
// store these pages. So each form names its page, and the answer to a refusal is that page, read anew, with the error at
// its top and the form filled in again. Text for which the page has no field any more is shown beside the error.

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/base/shown"
	"github.com/sekali-mq/sekali/internal/ops/action"
	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/ops/waiting"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// pageField of a form has the address of the page that it is on.
const pageField = "on-page"

// refusal says why a form has come back.
type refusal struct{ Title, Why string }

// writeFailure answers an action that has not completed. done is the part of it that is committed.
func (h *Handler) writeFailure(w http.ResponseWriter, r *http.Request, done action.Record, err error) {
	status := http.StatusConflict
	title := failureTitles[status]
	_, unavailable := errors.AsType[system.Unknown](err)

	// A new form would be a new action, so it is offered only if the result of this one is known.
	unconfirmed := errors.Is(err, sqldb.ErrUnconfirmed)
	switch {
	case unconfirmed:
		title = "The change may have been made"
		err = fmt.Errorf("%w. Reload this page to submit the form again: the action takes effect only once", err)
	case len(done) > 0:
		title = "Only a part of the action was done"
	case unavailable && errors.Is(err, errUnchanged):
		status = http.StatusServiceUnavailable
		title = failureTitles[status]
	case errors.Is(err, waiting.ErrGone):
		h.write(w, r, status, gone(r, err))
		return
	case errors.Is(err, shown.ErrChanged):
		title = "Nothing was done, because the page is out of date"
	}

	why := secret.Mask(err.Error())
	v := view{Name: "error", Title: title, Data: why}
	if !unconfirmed {
		if page, ok := h.pageOfForm(r); ok {
			v = page
			v.Refusal = &refusal{Title: title, Why: why}
			v.Refresh = false // a reload would submit the form again
		}
	}
	v.Result = resultOf(done)

	h.write(w, r, status, v)
}

// pageOfForm reads the page on which a submitted form was. It returns false if that page cannot be shown, or if the
// request names none, as a script's does.
func (h *Handler) pageOfForm(r *http.Request) (v view, ok bool) {
	address := r.PostFormValue(pageField)
	name, query, isAddress := strings.Cut(address, "?")
	page := pages[name]
	if !isAddress || page == nil {
		return view{}, false
	}

	get := r.Clone(r.Context())
	get.Method = http.MethodGet
	get.URL = &url.URL{Path: strings.TrimSuffix(r.URL.Path, route(r)) + name, RawQuery: query}
	get.Form = get.URL.Query()
	get.PostForm = url.Values{}

	err := h.read(get, func(ctx context.Context) (err error) {
		if v, err = page(h, ctx, get); err == nil {
			h.warnOfCopies(ctx, &v)
		}
		return err
	})
	v.Address = address

	return v, err == nil && v.Name != "error"
}

// addressOf returns the address with which a form names the page of a request.
func addressOf(r *http.Request) string {
	name := route(r)
	if name == "live" { // the overview, for a tab that shows it already
		name = ""
	}
	query := r.URL.Query()
	query.Del(resultField)

	return name + "?" + query.Encode()
}
