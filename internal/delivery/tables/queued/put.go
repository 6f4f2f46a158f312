package queued

import (
	"bytes"
	"context"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/broker"
)

// insertBytes limits the rows that share an INSERT, well below MySQL's max_allowed_packet.
const insertBytes = sqldb.HeadBytes

// The values of the columns behind and due_at.
const (
	inFrontNow   = "0, now()"
	inFrontLater = "0, ?"
	behindFront  = "1, NULL"
	aside        = "2, NULL"
)

// Put adds front rows that are due after wait, in one transaction. The error is broker.Refused if the database does not
// take their content.
func (u Queue) Put(ctx context.Context, wait time.Duration, rows ...Row) error {
	return u.write(ctx, rows, func(q *sqldb.Tx) { u.insert(q, rows, inFrontLater, wait) })
}

// PutLast is Put for rows that go to the end of their lanes. In an empty lane, or without a lane, a row is due at once.
// Pass one result of Batches.
func (u Queue) PutLast(ctx context.Context, rows ...Row) error {
	return u.write(ctx, rows, func(q *sqldb.Tx) {
		var fronts, behind []Row
		occupied := u.occupied(q, lanesOf(rows))
		for _, indexes := range groupBy(rows, Row.LaneID) {
			same := Pick(rows, indexes)
			lane := same[0].LaneID()

			inFront := 1
			if lane == "" || same[0].InFront {
				inFront = len(same)
			} else if slices.Contains(occupied, lane) {
				if front := u.lockFront(q, lane); front != 0 {
					inFront = passing(q, front, same)
					if inFront == 0 && u.stepAside(q, front) {
						inFront = 1
					}
				}
			}
			fronts = append(fronts, same[:inFront]...)
			behind = append(behind, same[inFront:]...)
		}

		u.insert(q, fronts, inFrontNow)
		u.insert(q, behind, behindFront)
	})
}

// Batches divides the indexes of rows for PutLast. Each lane that has rows in the table gets a batch of its own, because a
// transaction that locked several front rows would deadlock with their holder.
func (u Queue) Batches(ctx context.Context, rows []Row) [][]int {
	var occupied []LaneID
	if lanes := lanesOf(rows); len(lanes) > 1 {
		_ = u.db.Poll(ctx, func(q *sqldb.Tx) { occupied = u.occupied(q, lanes) }) // PutLast meets an error again
	}

	return groupBy(rows, func(r Row) LaneID {
		if lane := r.LaneID(); slices.Contains(occupied, lane) {
			return lane
		}
		return ""
	})
}

// groupBy returns the indexes of the rows with the same lane, in the order of the rows.
func groupBy(rows []Row, laneOf func(Row) LaneID) (groups [][]int) {
	places := make(map[LaneID]int)
	for i, r := range rows {
		lane := laneOf(r)
		if _, known := places[lane]; !known {
			places[lane] = len(groups)
			groups = append(groups, nil)
		}
		groups[places[lane]] = append(groups[places[lane]], i)
	}

	return groups
}

// Pick returns the rows at the indexes.
func Pick(rows []Row, indexes []int) []Row {
	picked := make([]Row, len(indexes))
	for n, i := range indexes {
		picked[n] = rows[i]
	}

	return picked
}

// PutBehind adds rows of one lane to its end. If the lane is empty, it adds nothing. A copy of the retry in front counts
// as stored: it would block the lane for all its attempts again.
func (u Queue) PutBehind(ctx context.Context, rows ...Row) (stored bool, err error) {
	err = u.db.Write(ctx, func(q *sqldb.Tx) error {
		front := u.lockFront(q, rows[0].LaneID())
		stored = front != 0
		if stored {
			u.putBehind(q, front, rows)
		}

		return nil
	})

	return stored && err == nil, err
}

// putBehind adds rows to the lane of a locked front row. They pass that row if it is pending.
func (u Queue) putBehind(q *sqldb.Tx, front int64, rows []Row) {
	metadata := metadataOf(q, front)
	others := slices.DeleteFunc(slices.Clone(rows), u.copyTest(q, front, metadata))
	u.insert(q, others, behindFront)

	if len(others) > 0 && readPending(front, metadata).Waits() {
		u.advanceRound(q, rows[0].LaneID(), endRound)
	}
}

func metadataOf(q *sqldb.Tx, id int64) (metadata string) {
	q.One([]any{&metadata}, "SELECT metadata FROM "+Table+" WHERE id = ?", id)
	return metadata
}

// copyTest returns a function that reports whether a row has the key, the type and the payload of a stored row.
func (u Queue) copyTest(q *sqldb.Tx, id int64, metadata string) func(Row) bool {
	front, stored := outboxrow.Message("", "", metadata, nil)

	return func(r Row) bool {
		sameKey := r.Key != "" && stored.Get(outboxrow.RetryKey) == wire.StoredKey(r.Key)
		front.Payload = r.Message.Payload // for a type in the body; the stored payload is compared below
		if !sameKey || !bytes.Equal(u.typesOf(front), u.typesOf(r.Message)) {
			return false
		}

		payload, found := Payload(q, id)
		return found && bytes.Equal(payload, r.Message.Payload)
	}
}

// write runs the transaction that inserts rows, and gives its error a broker.Result.
func (u Queue) write(ctx context.Context, rows []Row, insert func(q *sqldb.Tx)) error {
	committing := false
	err := u.db.Write(ctx, func(q *sqldb.Tx) error {
		insert(q)
		committing = q.Err == nil

		return nil
	})
	if err == nil || committing {
		return err
	}

	var values []any
	for _, r := range rows {
		values = append(values, url.QueryEscape(r.Lane))
		values = append(values, r.smallestContent()...)
	}
	if sqldb.Refuses(ctx, u.db, err, values) && u.takesOtherRows(ctx) {
		return broker.Refused.Errorf("table %s does not take the message: %w", Table, err)
	}

	return broker.NotSent.Errorf("write to table %s: %w", Table, err)
}

// takesOtherRows tells a refused message from a table that refuses everything, as through a trigger. That is an outage,
// which must cost the message no attempt.
func (u Queue) takesOtherRows(ctx context.Context) bool {
	_, err := u.CheckRoom(ctx)
	return err == nil
}

// insert adds rows with rising IDs. place has the values of behind and due_at, and placeArgs its arguments.
func (u Queue) insert(q *sqldb.Tx, rows []Row, place string, placeArgs ...any) {
	u.insertAt(q, rows, slices.Repeat([]string{place}, len(rows)), placeArgs...)
}

// insertAt is insert with a place for each row.
func (u Queue) insertAt(q *sqldb.Tx, rows []Row, places []string, placeArgs ...any) {
	const columns = inserted + ", may_probe, owner_part, holder"

	argsOf := func(r Row, inParts *split) []any {
		brokerName := u.broker
		if inParts != nil {
			brokerName += partsMark
		}
		where := []any{brokerName, u.topic, r.LaneID(), url.QueryEscape(r.Lane)}

		return slices.Concat(where, placeArgs, r.content(inParts), []any{r.since}, r.version3(), []any{r.holder})
	}

	for len(rows) > 0 {
		n := max(1, fitting(rows, insertBytes))
		var lists []string
		var args []any
		for i, r := range rows[:n] {
			lists = append(lists, "(?, ?, ?, ?, "+places[i]+", ?, ?, ?, ?, coalesce(?, now()), ?, ?, ?)")
			args = append(args, argsOf(r, nil)...)
		}
		statement := "INSERT INTO " + Table + " (" + columns + ") VALUES " + strings.Join(lists, ", ")

		payload := rows[0].Message.Payload // a payload that may need parts shares no INSERT
		if q.MustSplit(payload, args) {
			inParts := split{digest: sqldb.DigestOf(payload), size: len(payload)}
			id := q.Insert(statement, argsOf(rows[0], &inParts)...)
			payloadParts.Write(q, id, inParts.digest, payload)
		} else {
			q.Exec(statement, args...)
		}
		rows = rows[n:]
		places = places[n:]
	}
}

// fitting counts the leading rows that together have at most so many bytes.
func fitting(rows []Row, bytes int) int {
	for i, r := range rows {
		bytes -= SizeOf(r)
		if bytes < 0 {
			return i
		}
	}

	return len(rows)
}
