package console

import (
	"context"
	"net/http"
	"strings"

	"github.com/sekali-mq/sekali/internal/ops/trace"
)

// keyPage is what is known about a key, or about another text from the search box.
type keyPage struct {
	trace.Explanation

	Key  string
	Full bool // all rows were searched
}

// HistoryNote says what the history cannot have.
func (keyPage) HistoryNote() string { return trace.HistoryNote }

// key answers: what became of this message?
func (h *Handler) key(ctx context.Context, r *http.Request) (view, error) {
	p := keyPage{Key: strings.TrimSpace(r.FormValue("key"))}
	if p.Key == "" {
		const hint = "Type the key of a message, or a text in it, such as an order number or an email address."
		return view{Name: "error", Title: "Which message?", Data: hint}, nil
	}

	p.Full = wantsFull(r.URL.Query())
	p.Explanation = trace.Explain(ctx, h.system, p.Key, trace.Reach{MaxLetters: shownLetters, Full: p.Full})

	return view{Name: "key", Title: p.Key, Data: &p}, nil
}
