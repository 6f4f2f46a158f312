package queued

// A returned message is one that a process has got from its broker and has not settled, because it stopped or died. Such a
// message is stored as a row whose lease has run out, which is the table's own record of the same event. So every release
// runs it as a redelivery, and counts it as the possible cause of a crash.
//
// When such a row reaches the front of its lane, it is due since the time at which it was stored. So a holder that takes
// them one by one gets the returned messages of all lanes in the order of their queue.

import (
	"context"
	"crypto/rand"
	"errors"
	"slices"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// noOne is the holder of a row that is abandoned from its beginning, or that was released before its redelivery had ended.
const noOne = "no one"

// PutReturned adds returned messages to the ends of their lanes, in the given order. As in PutBehind, a copy of the retry in
// front counts as stored.
func (u Queue) PutReturned(ctx context.Context, rows ...Row) error {
	return u.db.Write(ctx, func(q *sqldb.Tx) error {
		added := slices.Clone(rows)
		hasFront := make(map[LaneID]bool)
		var pending []LaneID // whose front rows the new rows pass
		for _, lane := range u.occupied(q, lanesOf(rows)) {
			front := u.lockFront(q, lane)
			if front == 0 {
				continue
			}
			hasFront[lane] = true

			metadata := metadataOf(q, front)
			isCopy := u.copyTest(q, front, metadata)
			added = slices.DeleteFunc(added, func(r Row) bool { return r.LaneID() == lane && isCopy(r) })
			if readPending(front, metadata).Waits() {
				pending = append(pending, lane)
			}
		}

		places := make([]string, len(added))
		for i, r := range added {
			added[i].holder = noOne
			places[i] = inFrontNow
			if hasFront[r.LaneID()] {
				places[i] = behindFront
			}
			hasFront[r.LaneID()] = r.Lane != ""
		}
		u.insertAt(q, added, places)

		for _, lane := range pending {
			u.advanceRound(q, lane, endRound)
		}

		return nil
	})
}

// On a full disk, a small row still fits into the free space of a page. So the rows of CheckRoom need new pages: the
// short rows in the table itself, and the long row where the database keeps long values.
const (
	shortTrialRows  = 12
	shortTrialBytes = 1500
	longTrialBytes  = 16 << 10
)

var errTrialOver = errors.New("the trial rows are rolled back")

// CheckRoom fails unless the table takes rows. It leaves none behind. hasAbandoned reports whether the queue has rows that
// a Page would call Abandoned, or that a process holds.
func (u Queue) CheckRoom(ctx context.Context) (hasAbandoned bool, err error) {
	noise := make([]byte, longTrialBytes) // the database cannot compress it
	_, _ = rand.Read(noise)               // it never fails
	rows := slices.Repeat([]Row{{Message: message.NewMessage("", noise[:shortTrialBytes])}}, shortTrialRows)
	rows = append(rows, Row{Message: message.NewMessage("", noise)})

	err = u.db.Write(ctx, func(q *sqldb.Tx) error {
		hasAbandoned = q.One([]any{new(int64)}, "SELECT id"+u.rows(byDue)+" AND due_at <= "+indexBound(q, "?")+
			" AND holder <> '' ORDER BY due_at LIMIT 1", Lease)
		u.insert(q, rows, behindFront)
		if q.Err != nil {
			return q.Err
		}

		return errTrialOver
	})
	if errors.Is(err, errTrialOver) {
		return hasAbandoned, nil
	}

	return false, err
}
