package history

import (
	"encoding/json"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/format/errorkind"
)

// A row keeps mostNotices, each of at most maxNotice bytes.
const mostNotices, maxNotice = 20, 2000

// Notify shows operators a notice, within a second or two. It ignores one that it has already.
func (r *Recorder) Notify(n Notice) {
	r.mu.Lock()
	defer r.mu.Unlock()

	n.Text = errorkind.Shorten(n.Text, maxNotice)
	if len(r.notices) < mostNotices && !slices.Contains(r.notices, n) {
		r.notices, r.due = append(r.notices, n), time.Time{}
	}
}

func (r *Recorder) encodeNotices() (text []byte) {
	r.mu.Lock()
	defer r.mu.Unlock()

	if len(r.notices) > 0 {
		text, _ = json.Marshal(r.notices) //nolint:errchkjson // they have only texts
	}
	return text
}
