package console

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/operate/system"
	"github.com/sekali-mq/sekali/internal/operate/waiting"
	"github.com/sekali-mq/sekali/internal/secret"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// changes by the last part of the path that a form is sent to. They return the next page.
var changes = map[string]func(*Handler, *http.Request, dlq.Note) (next string, err error){
	"send": (*Handler).send, "resume": (*Handler).resume, "cancel": (*Handler).cancelRun,
	"consumer": (*Handler).changeConsumer, "set": (*Handler).setState, "edit": (*Handler).edit, "collect": (*Handler).collect,
	"refused": (*Handler).changeRefused, "resolve": (*Handler).resolve, "release": (*Handler).releaseGroup,
	"replay":      (*Handler).replay,
	"release-all": (*Handler).releaseGroups,
	"retry-run":   (*Handler).runRetry, "timer-run": (*Handler).runTimer, "timer-cancel": (*Handler).cancelTimer,
}

// change makes a change if the request is authorized and says why.
func (h *Handler) change(w http.ResponseWriter, r *http.Request, change func(*Handler, *http.Request, dlq.Note) (string, error)) {
	who, err := h.operator(r)
	if err != nil {
		h.fail(w, r, http.StatusForbidden, unchanged(err))
		return
	}
	r.Body = http.MaxBytesReader(w, r.Body, maxForm)
	if err := parseForm(r); err != nil {
		h.fail(w, r, http.StatusBadRequest, err)
		return
	}
	next, err := change(h, r, dlq.Note{Who: who, Why: strings.TrimSpace(r.PostFormValue("why"))})
	if errors.Is(err, sqldb.ErrUnconfirmed) {
		h.write(w, r, http.StatusConflict, unconfirmed(err))
		return
	}
	if _, down := errors.AsType[system.Unknown](err); down && errors.Is(err, errUnchanged) {
		h.fail(w, r, http.StatusServiceUnavailable, err)
		return
	}
	if errors.Is(err, waiting.ErrGone) {
		h.write(w, r, http.StatusConflict, gone(r, err))
		return
	}
	if err != nil {
		h.fail(w, r, http.StatusConflict, err)
		return
	}
	w.Header().Set("Location", next) // http.Redirect would need to know the path of the page
	w.WriteHeader(http.StatusSeeOther)
}

// unconfirmed returns the page for a change of which it is not known whether the database has committed it.
func unconfirmed(err error) view {
	text := err.Error() + ". Before you repeat the action, go back and load that page again, or look into the Audit log."
	return view{Name: "error", Title: "The change may have been made", Data: secret.Mask(text)}
}

// changeConsumer pauses or resumes a consumer.
func (h *Handler) changeConsumer(r *http.Request, note dlq.Note) (string, error) {
	box := h.system.Letters.Inbox(r.PostFormValue("inbox"))
	if box == nil {
		return "", errors.New("there is no such inbox, or its database is unavailable: load the page again")
	}
	pause := r.PostFormValue("do") == "pause"
	if !pause && r.PostFormValue("do") != "resume" {
		return "", errors.New("a consumer can be paused or resumed")
	}
	_, err := box.Change(r.Context(), r.PostFormValue("consumer"), inbox.Change{Paused: &pause}, note)
	return "./", err
}

// setState parks, discards or reopens letters.
func (h *Handler) setState(r *http.Request, note dlq.Note) (string, error) {
	all, page, err := h.chosen(r)
	if err != nil {
		return "", err
	}
	change := map[string]func(*dlq.Letters, context.Context, dlq.Filter, dlq.Note) (int64, error){
		"park": (*dlq.Letters).Park, "discard": (*dlq.Letters).Discard, "reopen": (*dlq.Letters).Reopen,
	}[r.PostFormValue("do")]
	if change == nil {
		return "", errors.New("letters can be parked, discarded or reopened")
	}
	if all[0].filter.Queue != "" {
		return "", errors.New("a whole queue can only be redriven: to park or discard letters, select them, or choose one error on the overview")
	}

	var changed, selected int64
	for _, c := range all {
		c.filter.UpTo, _ = strconv.ParseInt(r.PostFormValue("upto"), 10, 64) // the page did not show later ones
		n, err := change(c.letters, r.Context(), c.filter, note)
		if err != nil && changed > 0 {
			err = fmt.Errorf("changed %s, but %s%w", plural(changed, "letter"), c.system.Prefix(), err)
		}
		if err != nil {
			return "", err
		}
		changed, selected = changed+n, selected+int64(len(c.filter.IDs))
	}
	if r.PostForm.Has("pick") && changed < selected {
		return "", fmt.Errorf("changed %d of %s: the state of the others does not allow it, so check them in the list",
			changed, plural(selected, "letter"))
	}

	return page, nil
}
