package queued

import (
	"time"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// cursorLasts is how long a row can be passed over, as one is that was locked when the cursor reached it.
const cursorLasts = 2 * time.Second

// Cursor is a holder's place in a backlog of due rows. Without it, each search would begin by reading the finished rows
// that a backup's snapshot keeps. It only changes which due rows come first. Its zero value is ready.
type Cursor struct {
	last  place
	until time.Time // zero without a backlog
}

// place is a row's position in the index of due times.
type place struct {
	due time.Time
	id  int64
}

// following returns the condition for the later rows, in the form that the database turns into an index range.
func (p place) following(q *sqldb.Tx) (condition string, args []any) {
	if q.MySQL() {
		return " AND (due_at > ? OR due_at = ? AND id > ?)", []any{p.due, p.due, p.id}
	}

	return " AND (due_at, id) > (?, ?)", []any{p.due, p.id}
}

// readDue locks up to limit due rows. from continues a SELECT of them, and its only argument is the list of excluded IDs.
func (c *Cursor) readDue(q *sqldb.Tx, guard sqldb.Guard, from string, excluded []int64, limit int) []Page {
	const first = " ORDER BY due_at, id LIMIT ? FOR UPDATE SKIP LOCKED"

	if time.Now().Before(c.until) {
		condition, bounds := c.last.following(q)
		args := append([]any{excluded}, bounds...)
		pages := readFronts(q, guard, from+condition+first, append(args, limit)...)
		if len(pages) == limit {
			c.last = pages[limit-1].place
			return pages
		}
	}

	*c = Cursor{}
	pages := readFronts(q, guard, from+first, excluded, limit)
	if len(pages) == limit {
		*c = Cursor{last: pages[limit-1].place, until: time.Now().Add(cursorLasts)}
	}

	return pages
}
