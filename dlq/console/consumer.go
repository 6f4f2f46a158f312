package console

import (
	"errors"
	"net/http"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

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
