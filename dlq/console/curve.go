package console

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/dlq"
	"github.com/sekali-mq/sekali/internal/base/private"
)

const (
	// A curve shows how many letters died in each of these periods.
	period  = 30 * time.Minute
	periods = 48
)

// curve draws when the letters of a kind died. It is a picture of its own, so that the page does not
// wait for it.
func (h *Handler) curve(w http.ResponseWriter, r *http.Request) {
	var deaths map[time.Time]int64
	err := h.read(r, func(ctx context.Context) error {
		f := dlq.Filter{Kind: r.FormValue("id"), States: open, MaxAge: period * periods}
		one, err := h.holding(ctx, r.FormValue("in"), f)
		if err == nil {
			deaths, err = private.Of(one.letters).Deaths(ctx, f, period)
		}
		return err
	})
	if err != nil {
		http.Error(w, "there is no curve now", http.StatusServiceUnavailable)
		return
	}
	w.Header().Set("Content-Type", "image/svg+xml")
	w.Header().Set("Cache-Control", "private, max-age=30")
	_, _ = fmt.Fprintf(w, `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 192 33" preserveAspectRatio="none"><path fill="#cc8763" d="%s"/><path fill="#888" fill-opacity=".35" d="M0 32h192v1H0z"/></svg>`, bars(deaths))
}

// bars returns a path with a bar for each period.
func bars(deaths map[time.Time]int64) string {
	const height = 32
	now, most := time.Now().UTC().Truncate(period), int64(1)
	for _, n := range deaths {
		most = max(most, n)
	}
	var path strings.Builder
	for i := range periods {
		if n := deaths[now.Add(time.Duration(i-periods+1)*period)]; n > 0 {
			high := max(2, n*height/most)
			fmt.Fprintf(&path, "M%d %dv-%dh3v%dz", i*4, height, high, high)
		}
	}
	return path.String()
}
