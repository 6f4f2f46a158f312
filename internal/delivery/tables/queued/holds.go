package queued

// A hold is a front row that stands for a dead letter, and is never due. The later messages of its lane wait behind it
// as they do behind a retry, also in a release that knows no holds. The letter's redrive passes in its own lane.
//
// A hold has neither a message nor the headers of a retry, so no release can run it early.

import (
	"cmp"
	"context"
	"net/url"
	"slices"
	"strconv"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// holdMetadata makes a recovery leave the row alone, as it leaves dead letters.
const holdMetadata = wire.HeaderReason + "=hold"

// Never returns the due time of each hold, as an SQL expression. It tells holds from other rows through an index, and
// also in a table without their columns.
func Never(d *sqldb.Dialect) string {
	const year2200 = "7258118400000000" // in microseconds

	return d.TimeOf(year2200)
}

// IsHold is the condition for a hold. It is NULL for a row behind a front.
func IsHold(d *sqldb.Dialect) string { return "due_at = " + Never(d) }

// Hold makes a live lane wait for a letter, unless it does already. dead is the letter's message.
func (u Queue) Hold(ctx context.Context, lane string, letterID int64, dead *message.Message) error {
	label := "dead letter " + strconv.FormatInt(letterID, 10) // an older release shows it as the blocking key

	return u.write(ctx, nil, func(q *sqldb.Tx) {
		if waitsIn(q, u.topic, lane, letterID) {
			return
		}

		q.Exec("INSERT INTO "+Table+" ("+inserted+", held_for, held_key, held_print) "+
			"VALUES (?, ?, ?, ?, 0, "+Never(q.Dialect)+", '', ?, ?, ?, now(), ?, ?, ?)",
			u.broker, u.topic, LiveLaneID(lane), url.QueryEscape(lane), url.QueryEscape(label), holdMetadata,
			[]byte{}, letterID, url.QueryEscape(dead.Metadata[wire.HeaderLetterKey]), u.printOf(dead))
	})
}

// Holding reports which of some queues have holds. If none has, that takes one round trip.
func Holding(ctx context.Context, db *sqldb.DB, check *sqldb.IdleCheck, queues []Queue) ([]bool, error) {
	found := make([]bool, len(queues))
	all := make([]question, len(queues))
	for i, u := range queues {
		all[i] = question{"(SELECT id" + u.holds() + " ORDER BY due_at, id LIMIT 1) IS NOT NULL", &found[i]}
	}

	return found, ask(ctx, db, check, all)
}

// holds continues a SELECT of the queue's holds, and ends inside its condition.
func (u Queue) holds() string { return u.rows(byDue) + " AND " + IsHold(u.db.Dialect) }

// Held describes the lanes that wait for dead letters, and have messages behind them.
type Held struct {
	// Lanes counts them. Partial says that it is a lower bound.
	Lanes   int64
	Partial bool
	// Lane has waited longest, for the letter with the ID Letter.
	Lane   string
	Letter int64
}

// Held looks at the queue's oldest holds.
func (u Queue) Held(q *sqldb.Tx) (h Held) {
	const limit = 1000

	q.PreferIndexes()
	var oldest int64
	read := 0
	q.Each(func(scan func(...any)) {
		var id int64
		var blocks bool
		scan(&id, &blocks)

		read++
		if blocks {
			h.Lanes++
			oldest = cmp.Or(oldest, id)
		}
	}, "SELECT f.id, "+u.hasBehind("f.lane")+" FROM (SELECT id, lane"+u.holds()+" ORDER BY due_at, id LIMIT ?) AS f ORDER BY f.id", limit)
	h.Partial = read == limit

	if oldest != 0 {
		q.One([]any{&h.Lane, &h.Letter}, "SELECT lane_name, held_for FROM "+Table+" WHERE id = ?", oldest)
		h.Lane = outboxrow.Decode(h.Lane)
	}

	return h
}

// WaitsFor reports whether a live lane is held for a letter. After a rename, the hold is not in the letter's queue.
func WaitsFor(q *sqldb.Tx, lane string, letterID int64) bool {
	return slices.ContainsFunc(topics(q), func(topic string) bool { return waitsIn(q, topic, lane, letterID) })
}

func waitsIn(q *sqldb.Tx, topic, lane string, letterID int64) bool {
	ids := sqldb.Column[int64](q, "SELECT id FROM "+hinted(q, byLane)+" WHERE topic = ? AND behind = 0 AND lane = ? AND "+IsHold(q.Dialect),
		topic, LiveLaneID(lane))

	return slices.ContainsFunc(ids, func(id int64) bool { return LetterOf(q, id) == letterID })
}

// LetterOf returns the ID of a hold's letter.
func LetterOf(q *sqldb.Tx, holdID int64) (letterID int64) {
	q.One([]any{&letterID}, "SELECT held_for FROM "+Table+" WHERE id = ?", holdID)
	return letterID
}

// dropHolds deletes the holds of a queue whose rows move to a place without lanes.
func (u Queue) dropHolds(q *sqldb.Tx) {
	q.Exec("DELETE FROM " + Table + " WHERE " + u.Condition() + " AND " + IsHold(q.Dialect))
}

// dropCopies deletes the rows behind a hold that repeat its letter's message. Had they run, they would have become part
// of the letter. After a discard, each would be a new letter.
func (u Queue) dropCopies(q *sqldb.Tx, h hold) {
	var key, wanted string
	q.One([]any{&key, &wanted}, "SELECT held_key, held_print FROM "+Table+" WHERE id = ?", h.id)
	if key == "" {
		return
	}

	candidates := sqldb.Column[int64](q, "SELECT id"+u.rows(byLane)+" AND behind = 1 AND lane = ? AND instr(metadata, ?) > 0",
		h.laneID(), outboxrow.RetryKey+"="+key)

	var copies []int64
	for _, id := range candidates {
		var metadata string
		q.One([]any{&metadata}, "SELECT metadata FROM "+Table+" WHERE id = ?", id)
		msg, stored := outboxrow.Message("", "", metadata, nil)
		if stored.Get(outboxrow.RetryKey) != outboxrow.Decode(key) {
			continue
		}

		msg.Payload, _ = Payload(q, id)
		if u.printOf(msg) == wanted {
			copies = append(copies, id)
		}
	}

	for some := range slices.Chunk(copies, deleteRows) {
		q.Exec(q.DeleteByID(Table)+"id IN ?", some)
		payloadParts.DeleteOrphans(q)
	}
}
