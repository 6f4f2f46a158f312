package console

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"

	"github.com/sekali-mq/sekali/dlq"
)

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
