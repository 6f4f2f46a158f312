package console

import (
	"fmt"
	"net/http"
	"net/url"
	"strconv"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/ops"
)

// releaseGroup gives up the numbers before the held message that the operator saw.
func (h *Handler) releaseGroup(r *http.Request, note dlq.Note) (next string, err error) {
	number, err := strconv.ParseInt(r.PostFormValue("number"), 10, 64)
	if err != nil {
		return "", fmt.Errorf("read the number: %w", err)
	}
	group, err := url.QueryUnescape(r.PostFormValue("group")) // a browser would change line breaks in it
	if err != nil {
		return "", fmt.Errorf("read the group: %w", err)
	}

	gap := ops.Gap{Consumer: r.PostFormValue("consumer"), Group: group, FirstHeld: number}
	if err := h.system.CheckRelease(r.Context(), gap); err != nil {
		return "", err
	}

	name := r.PostFormValue("database")
	for _, d := range h.system.Databases {
		if d.Name == name && d.Order != nil {
			return "./", d.Order.Start(r.Context(), gap.Consumer, group, number, note)
		}
	}

	return "", fmt.Errorf("database %q is unreachable, or has no ordered consumer", name)
}
