package console

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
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

	name := r.PostFormValue("database")
	at := slices.IndexFunc(h.system.Databases, func(d ops.Database) bool { return d.Name == name && d.Order != nil })
	if at < 0 {
		return "", fmt.Errorf("database %q is unreachable, or has no ordered consumer", name)
	}

	store := h.system.Databases[at].Order
	gap := ops.Gap{Database: name, Consumer: r.PostFormValue("consumer"), Group: group, FirstHeld: number}
	doubt, err := h.system.CheckRelease(r.Context(), store, gap)
	if err != nil {
		return "", err
	}
	if doubt != "" && r.PostFormValue("anyway") == "" {
		return "", fmt.Errorf("a missing message can still come: %s. Wait, or go back and confirm the skip", doubt)
	}

	return "./", store.Start(r.Context(), gap.Consumer, group, number, note)
}
