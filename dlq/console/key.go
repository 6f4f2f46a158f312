package console

import (
	"context"
	"net/http"
	"strings"

	"github.com/sekali-mq/sekali/internal/operate/trace"
)

// keyPage is what is known about one message.
type keyPage struct {
	trace.Explanation

	Key string
}

// key answers: what became of this message?
func (h *Handler) key(ctx context.Context, r *http.Request) (view, error) {
	p := keyPage{Key: strings.TrimSpace(r.FormValue("key"))}
	if p.Key == "" {
		return view{Name: "error", Title: "Which message?", Data: "Type the key of a message, such as its event_id, or a correlation id."}, nil
	}

	explain := trace.ExplainBounded
	if wantsFull(r.URL.Query()) {
		explain = trace.Explain
	}
	p.Explanation = explain(ctx, h.system, p.Key, shownLetters)
	return view{Name: "key", Title: p.Key, Data: &p}, nil
}
