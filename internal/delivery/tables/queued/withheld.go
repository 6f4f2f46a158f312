package queued

import (
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// Withheld rows are put off for withheldWait, and for withheldRowWait more for each, so that many cost no more than a few.
const (
	withheldWait    = 2 * time.Second
	withheldRowWait = time.Millisecond
)

// putOffWithheld gives the due rows up to an ID a short backoff. So they look like any retry whose time has not come: no
// reader wakes for them, and the arrivals of their lanes are stored instead of waiting in memory. When they are no longer
// withheld, they run without a further write.
func (u Queue) putOffWithheld(q *sqldb.Tx, lastID int64) {
	const isDue = " AND due_at <= now() AND id <= ?"

	var rows int64
	q.One([]any{&rows}, "SELECT count(*)"+u.rows(byDue)+isDue, lastID)
	if rows > 0 {
		q.Exec("UPDATE "+u.table(byDue)+" SET due_at = ?, holder = '' WHERE "+u.Condition()+isDue,
			withheldWait+time.Duration(rows)*withheldRowWait, lastID)
	}
}

// endBeforeWithheld shortens the pages that would reach a withheld row.
func endBeforeWithheld(pages []Page, lastID int64) {
	for i, p := range pages {
		if first := slices.IndexFunc(p.Next, func(r Row) bool { return r.ID <= lastID }); first >= 0 {
			pages[i].Next = p.Next[:first]
		}
	}
}
