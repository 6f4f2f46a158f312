package console

import (
	"errors"
	"net/http"
	"net/url"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/base/shown"
	"github.com/sekali-mq/sekali/internal/base/times"
	"github.com/sekali-mq/sekali/internal/core/inboxlink"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// changeConsumer pauses or resumes a consumer.
func (h *Handler) changeConsumer(r *http.Request, note dlq.Note) (string, error) {
	box := private.Of(h.system.Letters).Inbox(r.PostFormValue("inbox"))
	if box == nil {
		return "", errors.New("there is no such inbox, or its database is unavailable: load the page again")
	}
	do := r.PostFormValue("do")
	if do != "pause" && do != "resume" {
		return "", errors.New("a consumer can be paused or resumed")
	}
	pause := do == "pause"

	name := r.PostFormValue("consumer")
	row, found, err := box.Consumer(r.Context(), name)
	if err != nil {
		return "", unchanged(err)
	}
	if found { // otherwise Change names the error
		note.Version, err = versionToChange(r.PostForm, row, pause)
		if err != nil {
			return "", err
		}
	}
	_, err = box.Change(r.Context(), name, inbox.Change{Paused: &pause}, note)

	return "./", err
}

// versionToChange returns the version of a consumer that a form may pause or resume. The form for a resume names the pause
// that it ends. The form for a pause names nothing, because no other change of the consumer may prevent it.
func versionToChange(form url.Values, row inbox.Consumer, pause bool) (string, error) {
	switch {
	case pause && row.Paused():
		return "", shown.Changedf("%s is already paused, since %s by %s: %s",
			row.Name, times.Stamp(row.PausedSince), row.PausedBy, row.PausedWhy)
	case !pause && !row.Paused():
		return "", shown.Changedf("%s is not paused any more", row.Name)
	case !form.Has("version"):
		return inboxlink.ConsumerVersion(row), nil
	case form.Get("version") == "":
		return "", shown.Changedf("%s has changed while the page was loading: load it again", row.Name)
	}

	return form.Get("version"), nil
}
