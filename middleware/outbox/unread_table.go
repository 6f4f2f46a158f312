package outbox

import (
	"context"
	"crypto/sha256"
	"database/sql"
	"encoding/binary"
	"maps"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/core/outboxlink"
	"github.com/sekali-mq/sekali/internal/storage/format/outboxrow"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

const (
	topicsTable = "sekali_outbox_topics"
	// otherTopics is the topic of the row with the counts that are not kept by topic.
	otherTopics = ""
	// deniedRest is how long a relay does without topicsTable after the database has denied it.
	deniedRest = time.Minute
	// forgetAfter is how long the row of a topic outlasts its last routed event. Events can wait for longer than readFor.
	forgetAfter = 10 * readFor

	isUnread = "reason = '" + outboxrow.UnreadReason + "'"
)

// topicTable has the relay's statements on topicsTable. The table may not be migrated or granted yet. Then no topic
// counts as read, and dropped events are not counted.
type topicTable struct {
	outbox   *Outbox
	deniedAt time.Time
}

// use calls run, and tells it whether it may use topicsTable.
func (t *topicTable) use(ctx context.Context, run func(hasTable bool) error) error {
	o := t.outbox
	if !o.db.Catalog.Table(topicsTable) || time.Since(t.deniedAt) < deniedRest {
		return run(false)
	}

	err := run(true)
	if !sqldb.IsDenied(err) {
		return err
	}
	t.deniedAt = time.Now()
	o.noticeOnce(ctx, "the relay cannot tell a deleted queue from a topic without a reader, so it keeps only the newest "+
		"events of either: GRANT its user SELECT, INSERT, UPDATE and DELETE on "+topicsTable)

	return run(false)
}

// write runs statements on topicsTable, if it may.
func (t *topicTable) write(ctx context.Context, statements func(q *sqldb.Tx)) error {
	return t.use(ctx, func(hasTable bool) error {
		if !hasTable {
			return nil
		}

		return t.outbox.db.Write(ctx, func(q *sqldb.Tx) error {
			statements(q)
			return nil
		})
	})
}

// id returns the stored key of a topic's row. Topics are too long for a primary key on MySQL.
func (t *topicTable) id(topic string) int64 {
	sum := sha256.Sum256([]byte(t.outbox.owner.name + " " + topic))
	return int64(binary.BigEndian.Uint64(sum[:]) >> 1)
}

// update changes the row of a topic, which it creates if necessary. The assignment must change a value, or MySQL does
// not count the row.
func (t *topicTable) update(q *sqldb.Tx, topic, assignment string, args ...any) {
	statement := "UPDATE " + topicsTable + " SET " + assignment + " WHERE id = ?"
	args = append(args, t.id(topic))
	if q.Affected(statement, args...) > 0 {
		return
	}

	name := t.outbox.owner.name
	q.Exec("INSERT INTO "+topicsTable+" (id, topic, sekali_owner, dropped, allowed) VALUES (?, ?, ?, 0, 0)",
		t.id(topic), topic, sql.NullString{String: name, Valid: name != ""})
	q.Exec(statement, args...)
}

// recordRouted makes topics count as read, and deletes the rows that say nothing any more.
func (t *topicTable) recordRouted(ctx context.Context, topics []string) error {
	if len(topics) == 0 {
		return nil
	}

	return t.write(ctx, func(q *sqldb.Tx) {
		q.Exec("DELETE FROM "+topicsTable+" WHERE routed_at < ? AND dropped = 0 AND allowed = 0"+
			" AND topic NOT IN (SELECT topic FROM sekali_outbox_aside)", -forgetAfter)
		for _, topic := range topics {
			t.update(q, topic, "routed_at = now()")
		}
	})
}

// oldestByTopic returns the age of the oldest of some rows of the outbox, by stored topic.
func (t *topicTable) oldestByTopic(ctx context.Context, rowIDs []int64) (map[string]time.Duration, error) {
	ages := make(map[string]time.Duration)
	err := t.outbox.db.Read(ctx, func(q *sqldb.Tx) {
		q.Each(func(scan func(into ...any)) {
			var topic string
			var writtenAt, now time.Time
			scan(&topic, sqldb.Micros{Into: &writtenAt}, sqldb.Micros{Into: &now})
			ages[topic] = max(ages[topic], now.Sub(writtenAt))
		}, "SELECT topic, "+q.Time("created_at")+", "+q.Time("now()")+" FROM sekali_outbox WHERE id IN ("+numbers(rowIDs)+")")
	})

	return ages, err
}

// withReaders returns the IDs of the rows whose topic counted as read when they were written. So an event loses no
// protection by waiting, nor when an operator retries it days later.
func (t *topicTable) withReaders(ctx context.Context, rows []*row) (map[int64]bool, error) {
	topicIDs := make(map[int64]bool)
	rowIDs := make([]int64, len(rows))
	for i, r := range rows {
		topicIDs[t.id(r.topic)] = true
		rowIDs[i] = r.id
	}

	hadReader := make(map[int64]bool)
	read := func(q *sqldb.Tx) {
		routedAt := make(map[string]time.Time)
		q.Each(func(scan func(into ...any)) {
			var topic string
			var at time.Time
			scan(&topic, sqldb.Micros{Into: &at})
			routedAt[topic] = at
		}, "SELECT topic, "+q.Time("routed_at")+" FROM "+topicsTable+" WHERE id IN ? AND routed_at IS NOT NULL",
			slices.Sorted(maps.Keys(topicIDs)))
		if len(routedAt) == 0 {
			return
		}

		q.Each(func(scan func(into ...any)) {
			var r row
			var writtenAt time.Time
			scan(&r.id, &r.topic, sqldb.Micros{Into: &writtenAt})
			hadReader[r.id] = writtenAt.Before(routedAt[r.topic].Add(readFor))
		}, "SELECT id, topic, "+q.Time("created_at")+" FROM sekali_outbox WHERE id IN ("+numbers(rowIDs)+")")
	}

	err := t.use(ctx, func(hasTable bool) error {
		if !hasTable {
			return nil
		}
		return t.outbox.db.Read(ctx, read)
	})

	return hadReader, err
}

func (t *topicTable) countAllowed(ctx context.Context, events int) error {
	return t.write(ctx, func(q *sqldb.Tx) { t.update(q, otherTopics, "allowed = allowed + ?", events) })
}

// trim deletes and counts the unread events beyond the limits of one topic, and of all topics.
func (t *topicTable) trim(ctx context.Context) error {
	unread := isUnread + t.outbox.owner.own()

	return t.use(ctx, func(hasTable bool) error {
		return t.outbox.db.Write(ctx, func(q *sqldb.Tx) error {
			var full []string
			q.Each(func(scan func(into ...any)) {
				var topic string
				scan(&topic)
				full = append(full, topic)
			}, "SELECT topic FROM sekali_outbox_aside WHERE "+unread+" GROUP BY topic HAVING count(*) > ?", outboxlink.UnreadKept)

			count := func(topic string, dropped int64) {
				if hasTable && dropped > 0 {
					t.update(q, topic, "dropped = dropped + ?", dropped)
				}
			}
			for _, topic := range full {
				count(topic, keepNewest(q, outboxlink.UnreadKept, unread+" AND topic = ?", topic))
			}
			count(otherTopics, keepNewest(q, outboxlink.UnreadKeptInAll, unread))

			return nil
		})
	})
}

// keepNewest deletes all but the newest messages that are set aside and meet a condition.
func keepNewest(q *sqldb.Tx, keep int, condition string, args ...any) (deleted int64) {
	var last int64
	rows := " FROM sekali_outbox_aside WHERE " + condition
	if !q.One([]any{&last}, "SELECT id"+rows+" ORDER BY id DESC LIMIT 1 OFFSET ?", append(slices.Clip(args), keep)...) {
		return 0
	}

	return q.Affected("DELETE"+rows+" AND id <= ?", append(slices.Clip(args), last)...)
}

// setAsideUnread moves a page with one statement, because an unread topic can be as busy as any other.
func (t *table) setAsideUnread(ctx context.Context, rows []*row) error {
	names := t.owner.moved() + ", created_at"
	insert := "INSERT INTO sekali_outbox_aside (" + names + ", refused_at, reason) SELECT " + names + ", now(), '" +
		outboxrow.UnreadReason + "' FROM sekali_outbox WHERE "
	condition, others := t.matching(rows)

	return t.db.Write(ctx, func(q *sqldb.Tx) error {
		q.Exec(insert + condition + " ORDER BY id")
		for _, r := range others {
			q.Exec(insert+oneRow, r.id, r.eventID)
		}
		t.delete(q, rows)

		return nil
	})
}
