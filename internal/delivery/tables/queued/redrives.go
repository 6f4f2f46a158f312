package queued

// The redrives of one key have a lane of their own, beside the key's live lane. In the live lane, a redrive would wait
// behind a retry that may need the redriven message, and a redrive that fails again would hold up the key.

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

const (
	// redrivesOf is part of the lane's name, from which every release derives the LaneID.
	redrivesOf = "redrives of "
	// giveWay is how long a row is put off while the other lane of its key runs.
	giveWay = 250 * time.Millisecond
)

// RedriveLane names the lane for the redrives of a live lane.
func RedriveLane(live string) string { return redrivesOf + live }

// LiveLane returns the broker's group of a row, also for a redrive or replay.
func (r Row) LiveLane() string {
	if r.Message.Metadata[wire.HeaderRedrive] == "" && r.Message.Metadata[wire.HeaderReplay] == "" {
		return r.Lane
	}

	return strings.TrimPrefix(r.Lane, redrivesOf)
}

func (r Row) inRedriveLane() bool { return r.LiveLane() != r.Lane }

// OwnerPartition returns the Kafka partition whose reader must run the row. Only that process knows whether a live
// record of the key is running.
func (r Row) OwnerPartition() (partition int32, ok bool) {
	if !r.inRedriveLane() {
		return 0, false
	}
	n, err := strconv.ParseInt(r.Message.Metadata[wire.RecordPartition], 10, 32)

	return int32(n), err == nil && n >= 0
}

// inShare continues a condition. Any process may run the row of a partition that the topic does not have.
func (u Queue) inShare(s offsets.Share) string {
	if len(s.Own) == s.Partitions {
		return ""
	}

	own := []string{"-1"}
	for _, n := range s.Own {
		own = append(own, strconv.Itoa(int(n)))
	}

	return fmt.Sprintf(" AND (owner_part IS NULL OR owner_part >= %d OR owner_part IN (%s))",
		s.Partitions, strings.Join(own, ", "))
}

// otherLane returns the live lane of a redrive, and the redrive lane of any other row.
func (r Row) otherLane() LaneID {
	if r.inRedriveLane() {
		return hashLane(liveKind, r.LiveLane())
	}

	return hashLane(liveKind, RedriveLane(r.Lane))
}

// keepKeysApart puts off the pages whose key could run in another process at the same time, and returns the rest.
func (h Holder) keepKeysApart(q *sqldb.Tx, pages []Page) []Page {
	var others []LaneID
	for _, p := range pages {
		if p.Lane != "" {
			others = append(others, p.otherLane())
		}
	}
	occupied := h.occupied(q, others)
	if len(occupied) == 0 {
		return pages
	}

	for i, p := range pages {
		pages[i].wakesLive = p.inRedriveLane() && slices.Contains(occupied, p.otherLane())
	}

	return slices.DeleteFunc(pages, func(p Page) bool {
		waits := slices.Contains(occupied, p.otherLane()) && h.mustGiveWay(q, p.Row)
		if waits && p.Due.IsZero() {
			q.Exec("UPDATE "+Table+" SET due_at = ? WHERE id = ?", giveWay, p.ID)
		}

		return waits
	})
}

// mustGiveWay lets a live lane wait for the redrives that run or are due, and a redrive for the page that runs.
func (h Holder) mustGiveWay(q *sqldb.Tx, r Row) bool {
	otherFront := func(condition string, args ...any) bool {
		from := h.rows(byLane) + " AND behind = 0 AND lane = " + r.otherLane().literal()
		return q.One([]any{new(int64)}, "SELECT id"+from+" AND "+condition+" LIMIT 1", args...)
	}
	if !r.inRedriveLane() {
		return otherFront("(holder <> '' OR due_at <= ?)", giveWay)
	}

	h.lockFront(q, r.otherLane()) // waits for a holder that is taking it

	return otherFront("holder NOT IN ('', ?) AND due_at > ?", h.Name, giveWay)
}

// passing counts the leading redrives that are older than the failed redrive in front, which may fail for lack of them.
func passing(q *sqldb.Tx, frontID int64, rows []Row) (n int) {
	var metadata string
	if !q.One([]any{&metadata}, "SELECT metadata FROM "+Table+" WHERE id = ?", frontID) {
		return 0
	}

	var front Row
	front.Message, _ = outboxrow.Message("", "", metadata, nil)
	for front.isRetry() && n < len(rows) && rows[n].position() < front.position() {
		n++
	}

	return n
}

// position is the offset of a redrive's record, or else the ID of its letter.
func (r Row) position() int64 {
	n, _ := strconv.ParseInt(cmp.Or(r.Message.Metadata[wire.RecordOffset], r.Message.Metadata[wire.HeaderRedrive]), 10, 64)
	return n
}
