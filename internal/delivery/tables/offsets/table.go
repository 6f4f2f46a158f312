package offsets

import (
	"database/sql"
	"net/url"
	"strings"

	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// Table is in the schema of sekali_queued.
const Table = "sekali_offsets"

const (
	stateColumns = "topic, topic_id, first_offset, next_offset, stopped, " +
		"found_topic_id, found_group, found_start, found_end, version"
	keyColumns  = "broker, queue, part"
	baseColumns = stateColumns + ", " + keyColumns
	// nullableColumns are NULL in rows of older releases.
	nullableColumns = oldGroupColumns + ", " + reachedColumns + ", own_group, " + settledColumn
)

// Spec says how a service uses the table.
var Spec = sqldb.TableSpec{
	Name: Table, Inserted: baseColumns + ", updated_at, " + handBackColumn + ", " + nullableColumns,
}

// All returns the whole table, by broker, queue and partition.
func All(q *sqldb.Tx) []Position { return read(q, "") }

// OfBroker returns the rows of one broker, by queue and partition.
func OfBroker(q *sqldb.Tx, broker string) []Position {
	return read(q, " WHERE broker = ?", url.QueryEscape(broker))
}

// OfQueue returns the rows of one queue, by partition.
func OfQueue(q *sqldb.Tx, broker, queue string) []Position {
	return read(q, " WHERE broker = ? AND queue = ?", url.QueryEscape(broker), url.QueryEscape(queue))
}

func read(q *sqldb.Tx, where string, args ...any) (all []Position) {
	q.Each(func(scan func(...any)) {
		var p Position
		var stopped string
		var settled, group, oldGroup sql.NullString
		var handBack, oldOffset sql.NullInt64
		var reached storedReached
		scan(&p.Topic, &p.TopicID, &p.First, &p.Next, &stopped,
			&p.Found.TopicID, &p.Found.Group, &p.Found.Start, &p.Found.End, &p.Version,
			&p.Broker, &p.Queue, &p.Partition, sqldb.Micros{Into: &p.Updated},
			&handBack, &oldGroup, &oldOffset, &reached.epoch, &reached.until, &reached.version, &group, &settled)

		p.Broker, p.Queue, p.Stopped = outboxrow.Decode(p.Broker), outboxrow.Decode(p.Queue), Reason(stopped)
		p.Old = OldGroup{Name: outboxrow.Decode(oldGroup.String), Offset: oldOffset.Int64}
		p.Group = outboxrow.Decode(group.String)
		p.HandBack = handBack.Int64 != 0
		p.Reached = reached.at(p.Version)
		p.Settled = parseSettled(settled.String, p.Version, p.Next)
		all = append(all, p)
	}, "SELECT "+baseColumns+", "+q.Time("updated_at")+", "+handBackColumn+", "+nullableColumns+
		" FROM "+Table+where+" ORDER BY broker, queue, part", args...)

	return all
}

// Save stores p with the next version. It reports false if the row no longer has p.Version. Version 0 inserts the row, so
// look for the row in the same transaction: DB.Write repeats both after a conflict.
func Save(q *sqldb.Tx, p Position) bool {
	columns := stateColumns + ", " + nullableColumns
	values := []any{
		p.Topic, p.TopicID, p.First, p.Next, p.Stopped,
		p.Found.TopicID, p.Found.Group, p.Found.Start, p.Found.End, p.Version + 1,
		url.QueryEscape(p.Old.Name), p.Old.Offset,
		p.Reached.Epoch, p.Reached.Until, p.Version + 1,
		url.QueryEscape(p.Group), formatSettled(p.Settled, p.Version+1, p.Next),
	}
	if p.Version == 0 {
		columns += ", " + handBackColumn
		values = append(values, flag(p.HandBack))
	}
	values = append(values, url.QueryEscape(p.Broker), url.QueryEscape(p.Queue), p.Partition)

	if p.Version == 0 {
		return q.Affected("INSERT INTO "+Table+" ("+columns+", "+keyColumns+", updated_at) "+
			"VALUES ("+strings.Repeat("?, ", len(values))+"now())", values...) == 1
	}

	return q.Affected("UPDATE "+Table+" SET "+strings.ReplaceAll(columns, ",", " = ?,")+" = ?, updated_at = now() "+
		"WHERE broker = ? AND queue = ? AND part = ? AND version = ?", append(values, p.Version)...) == 1
}

// Delete removes a row, whatever its version is.
func Delete(q *sqldb.Tx, p Position) {
	q.Exec("DELETE FROM "+Table+" WHERE broker = ? AND queue = ? AND part = ?",
		url.QueryEscape(p.Broker), url.QueryEscape(p.Queue), p.Partition)
}
