package console

import (
	"context"
	"net/http"
	"strings"

	"github.com/sekali-mq/sekali/internal/ops/action"
)

const (
	// resultField of an address has the ID of the action that has led to the page.
	resultField = "done"
	// shownEntries limits the lines of a result.
	shownEntries = 10
)

// result is the notice of what an action has done. It comes from the audit log, so no address can make it untrue.
type result struct {
	Entries action.Record
	More    int64
}

func resultOf(done action.Record) result {
	n := min(len(done), shownEntries)

	return result{Entries: done[:n], More: int64(len(done) - n)}
}

// withResult returns the address of a page that begins with the result of an action.
func withResult(page, id string) string {
	separator := "?"
	if strings.Contains(page, "?") {
		separator = "&"
	}

	return page + separator + resultField + "=" + id
}

// takeResult reads the result that the address names. The returned request lacks that field, so that the page's links
// do not repeat the notice.
func (h *Handler) takeResult(ctx context.Context, r *http.Request) (result, *http.Request) {
	query := r.URL.Query()
	id := query.Get(resultField)
	if id == "" {
		return result{}, r
	}

	query.Del(resultField)
	r = r.Clone(ctx)
	r.URL.RawQuery = query.Encode()
	done, _ := action.Read(ctx, h.system, id) // the page names the databases that are unavailable

	return resultOf(done), r
}
