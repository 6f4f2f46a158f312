package queued

import (
	"context"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

const (
	// idleHoldsPerSecond is about how many holds a HoldSearch reads in the long run, while no letter changes.
	idleHoldsPerSecond = 100
	// lateCommit is longer than a transaction that changes a letter. Its change appears only after its changed_at.
	lateCommit = 2 * time.Minute
	// listedHolds limits the IDs in one statement.
	listedHolds = 500
)

// HoldSearch repeatedly finds the holds of a queue whose letters no longer wait. Its zero value is ready. It is not safe
// for concurrent use.
//
// No index leads from a letter to its hold, so a full search reads all holds and their letters. That is cheap for a few
// holds, which are searched every time. With many, a full search follows each change of a letter. Until the next change,
// only the holds of the last result are read again, because they open when their redrives end. A deleted letter leaves
// no trace, so the full search is also repeated after a rest: 100 seconds for 10,000 holds.
type HoldSearch struct {
	fullAt    time.Time // when the last full search began
	restUntil time.Time
	found     []int64 // the IDs of the last result
}

// next returns the holds that are worth a look.
func (s *HoldSearch) next(ctx context.Context, u Queue, letters Letters) (holds []hold, err error) {
	began := time.Now()
	var isFull bool
	var all int64
	err = u.db.Poll(ctx, func(q *sqldb.Tx) {
		isFull = s.needsFull(q, letters)
		if isFull {
			q.One([]any{&all}, "SELECT count(*)"+u.holds())
			holds = u.holdsOfEndedLetters(q, letters, u.holds())
		} else if len(s.found) > 0 {
			q.PreferIndexes()
			holds = u.holdsOfEndedLetters(q, letters, u.rows(byID)+" AND id IN ? AND "+IsHold(q.Dialect), s.found)
		}
	})
	if err != nil {
		return nil, err
	}

	if isFull {
		s.fullAt = began
		s.restUntil = began.Add(time.Duration(all/idleHoldsPerSecond) * time.Second)
	}
	s.found = nil
	for _, h := range holds {
		s.found = append(s.found, h.id)
	}

	return holds, nil
}

func (s *HoldSearch) needsFull(q *sqldb.Tx, letters Letters) bool {
	if !time.Now().Before(s.restUntil) || len(s.found) > listedHolds {
		return true
	}

	newest := "SELECT max(changed_at) AS changed_at FROM " + letters.Schema + LettersTable
	age := time.Since(s.fullAt) + lateCommit

	return q.One([]any{new(int)}, "SELECT 1 FROM ("+newest+") AS newest WHERE changed_at > ?", -age)
}

// holdsOfEndedLetters returns the holds whose letters were sent, resolved, discarded or deleted. from continues a SELECT
// of the holds to examine.
func (u Queue) holdsOfEndedLetters(q *sqldb.Tx, letters Letters, from string, args ...any) (holds []hold) {
	q.Each(func(scan func(...any)) {
		var h hold
		var broker, queue string
		scan(&h.id, &h.lane, &h.letter, &h.mergedInto, &broker, &queue)

		h.lane = outboxrow.Decode(h.lane)
		h.sentTo = NewQueue(u.db, broker, queue)
		holds = append(holds, h)
	}, "SELECT h.id, h.lane_name, h.held_for, coalesce(l.merged_into, 0), coalesce(l.virtual_host, ''), coalesce(l.queue, '') "+
		"FROM (SELECT id, lane_name, held_for"+from+") AS h LEFT JOIN "+letters.Schema+LettersTable+" l "+
		"ON l.id = h.held_for WHERE l.id IS NULL OR l.state IN ('sent', 'resolved', 'discarded')", args...)

	return holds
}
