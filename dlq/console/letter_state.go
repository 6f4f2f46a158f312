package console

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
	"github.com/sekali-mq/sekali/internal/base/shown"
	"github.com/sekali-mq/sekali/internal/ops/action"
)

// setState parks, discards or reopens the letters that are still as they were shown. A repeat finds only those that the
// earlier submissions have not reached.
func (h *Handler) setState(r *http.Request, note dlq.Note, _ action.Record) (string, error) {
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
	var leftOut []string
	for _, c := range all {
		still, err := c.stillShown(r, open...)
		changeable := still.Filter
		if r.PostFormValue("do") == "reopen" && len(c.filter.IDs) > 0 {
			changeable.States = []dlq.State{dlq.Parked, dlq.Discarded, dlq.Sending}
		}
		if err == nil && still.Unchanged > 0 {
			_, err = change(c.letters, r.Context(), changeable, note)
		}
		if err != nil {
			return "", afterOtherTables(c, changed, err)
		}
		result, err := private.Of(c.letters).ResultOf(r.Context(), note.ID)
		if err != nil {
			return "", afterOtherTables(c, changed, err)
		}

		changed += result.Letters
		selected += int64(len(c.filter.IDs))
		if n := still.Overtaken(r.Context(), result.Letters); n > 0 {
			leftOut = append(leftOut, still.LeftOut(n))
		}
	}

	switch {
	case len(leftOut) > 0 && changed == 0:
		return "", shown.Changedf("%s", strings.Join(leftOut, "; "))
	case len(leftOut) > 0:
		return "", fmt.Errorf("changed %s, but %s", plural(changed, "letter"), strings.Join(leftOut, "; "))
	case changed < selected:
		return "", fmt.Errorf("changed %d of %s: the state of the others does not allow it, so check them in the list",
			changed, plural(selected, "letter"))
	}

	return page, nil
}

// afterOtherTables adds to the error of one table how many letters were changed in the tables before it.
func afterOtherTables(c choice, changed int64, err error) error {
	if changed == 0 {
		return err
	}

	return fmt.Errorf("changed %s, but %s%w", plural(changed, "letter"), c.system.Prefix(), err)
}
