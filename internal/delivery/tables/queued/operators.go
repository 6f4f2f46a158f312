package queued

import (
	"context"
	"net/url"
	"slices"

	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// Beside reports whether the database of another component has the tables, too. It refuses an older schema.
func Beside(ctx context.Context, db *sqldb.DB) (bool, error) { return Tables.Beside(ctx, db, Table) }

// After appends the table to a list of an outbox's tables, if the database has it. A relay moves rows into it.
func After(ctx context.Context, db *sqldb.DB, tables ...string) ([]string, error) {
	exists, err := Beside(ctx, db)
	if exists {
		tables = append(tables, Table)
	}

	return tables, err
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

	return q.Affected("UPDATE "+Table+" SET "+setBroker+", topic = ?, metadata = replace(metadata, ?, ?) "+
		"WHERE "+u.Condition(), to.broker, to.topic, header+u.topic, header+to.topic)
}

// MoveToOutbox makes all rows retries of the outbox, whose relay can send them to any broker. They are due at once, in the
// order of their lanes.
func (u Queue) MoveToOutbox(q *sqldb.Tx) {
	const columns = "event_id, topic, uuid, metadata, payload"

	u.dropHolds(q)
	ids := sqldb.Column[int64](q, "SELECT id"+u.rows(byLane)+" ORDER BY behind, id FOR UPDATE")

	for some := range slices.Chunk(ids, 1000) {
		RefuseSplit(q, some)
		q.Exec("INSERT INTO sekali_outbox ("+columns+") SELECT "+columns+" FROM "+Table+" WHERE id IN ? ORDER BY behind, id", some)
		q.Exec(q.DeleteByID(Table)+"id IN ?", some)
	}
}
