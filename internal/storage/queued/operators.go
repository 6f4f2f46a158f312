package queued

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"net/url"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/format/outboxrow"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// Beside reports whether the database of another component has the table, too.
func Beside(ctx context.Context, db *sqldb.DB) (bool, error) {
	_, err := db.Beside(ctx, Table)
	if errors.Is(err, sqldb.ErrNoTable) {
		return false, db.Hidden(ctx, Component, Table)
	}

	return err == nil, err
}

// After appends the table to a list of an outbox's tables, if the database has it. A relay moves rows into it.
func After(ctx context.Context, db *sqldb.DB, tables ...string) ([]string, error) {
	exists, err := Beside(ctx, db)
	if exists {
		tables = append(tables, Table)
	}

	return tables, err
}

// Summary describes the rows of one queue.
type Summary struct {
	Broker, Queue string
	// Rows counts all rows, and Behind the rows that wait for their lanes.
	Rows, Behind int64
	// Ready counts the front rows that are due, or that a process holds.
	Ready int64
	// Blocked is the age of the oldest row that waits for its lane.
	Blocked time.Duration
	// Overdue is how long the first due row has waited for a holder.
	Overdue time.Duration
}

// Summarize describes all queues, by name. It reads the front rows, and counts the rows behind them in the index.
func Summarize(q *sqldb.Tx) (all []Summary) {
	lanes := make(map[string]Summary) // by topic, with only Behind and Blocked
	q.Each(func(scan func(...any)) {
		var topic string
		var s Summary
		var stored, now time.Time
		scan(&topic, &s.Behind, sqldb.Micros{Into: &stored}, sqldb.Micros{Into: &now})

		s.Blocked = now.Sub(cmp.Or(stored, now))
		lanes[topic] = s
	}, "SELECT t.topic, t.n, "+q.Time("r.created_at")+", "+q.Now()+" FROM (SELECT topic, count(nullif(behind, 0)) AS n, "+
		"min(CASE WHEN behind = 1 THEN id END) AS oldest FROM "+Table+" GROUP BY topic) t "+
		"LEFT JOIN "+Table+" r ON r.id = t.oldest")

	for _, topic := range slices.Sorted(maps.Keys(lanes)) {
		fronts := summarizeRows(q, topic, " AND behind = 0")
		if len(fronts) != 1 { // the index does not say which broker has the other rows
			all = append(all, summarizeRows(q, topic, "")...)
			continue
		}

		s := fronts[0]
		s.Behind = lanes[topic].Behind
		s.Blocked = lanes[topic].Blocked
		s.Rows += s.Behind
		all = append(all, s)
	}

	return all
}

// summarizeRows reads the rows of one topic that meet a further condition.
func summarizeRows(q *sqldb.Tx, topic, condition string) (all []Summary) {
	q.Each(func(scan func(...any)) {
		var s Summary
		var stored, due, now time.Time
		scan(&s.Broker, &s.Queue, &s.Rows, &s.Behind, &s.Ready,
			sqldb.Micros{Into: &stored}, sqldb.Micros{Into: &due}, sqldb.Micros{Into: &now})

		s.Broker, s.Queue = outboxrow.Decode(s.Broker), outboxrow.Decode(s.Queue)
		s.Blocked, s.Overdue = now.Sub(cmp.Or(stored, now)), max(0, now.Sub(cmp.Or(due, now)))
		all = append(all, s)
	}, "SELECT broker, topic, count(*), count(*) - count(due_at), "+
		"count(CASE WHEN behind = 0 AND (due_at <= now() OR holder <> '') THEN 1 END), "+
		q.Time("min(CASE WHEN behind = 1 THEN created_at END)")+
		", "+q.Time("min(due_at)")+", "+q.Now()+" FROM "+Table+
		" WHERE topic = ?"+condition+" GROUP BY broker, topic ORDER BY broker", topic)

	return all
}

// EventIDs returns the events that the table has for the queues of one name. It is empty without the table.
func EventIDs(ctx context.Context, db *sqldb.DB, queue string) (ids map[string]bool, err error) {
	ids = make(map[string]bool)
	if exists, err := Beside(ctx, db); !exists {
		return ids, err
	}

	err = db.Read(ctx, func(q *sqldb.Tx) {
		q.Each(func(scan func(...any)) {
			var id string
			scan(&id)
			ids[outboxrow.Decode(id)] = true
		}, "SELECT event_id FROM "+Table+" WHERE topic = ? AND event_id <> ''", url.QueryEscape(queue))
	})

	return ids, err
}

// MoveTo gives all rows to another queue. They keep their lanes and times.
func (u Queue) MoveTo(q *sqldb.Tx, to Queue) int64 {
	const header = wire.HeaderQueue + "="

	return q.Affected("UPDATE "+Table+" SET broker = ?, topic = ?, metadata = replace(metadata, ?, ?) "+
		"WHERE topic = ? AND broker = ?", to.broker, to.topic, header+u.topic, header+to.topic, u.topic, u.broker)
}

// MoveToOutbox makes all rows retries of the outbox, whose relay can send them to any broker. They are due at once, in the
// order of their lanes.
func (u Queue) MoveToOutbox(q *sqldb.Tx) {
	const columns = "event_id, topic, uuid, metadata, payload"

	var ids []int64
	q.Each(func(scan func(...any)) {
		var id int64
		scan(&id)
		ids = append(ids, id)
	}, "SELECT id"+u.rows(byLane)+" ORDER BY behind, id FOR UPDATE")

	for some := range slices.Chunk(ids, 1000) {
		q.Exec("INSERT INTO sekali_outbox ("+columns+") SELECT "+columns+" FROM "+Table+" WHERE id IN ? ORDER BY behind, id", some)
		q.Exec(q.DeleteByID(Table)+"id IN ?", some)
	}
}
