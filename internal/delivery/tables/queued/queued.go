// Package queued is the table sekali_queued: private queues for brokers that only deliver topics.
//
// A row is either in front, where it has a due time, or behind the other rows of its lane. A retry always goes to the
// front, because its message has run, so all earlier messages of its lane are done. When the last front row of a lane is
// deleted, the same transaction moves the oldest remaining row to the front. So a lane without a front row is empty.
// A front row can also be a hold, which makes its lane wait for a dead letter. Pending rows let others pass, see pending.go.
package queued

import (
	"context"
	"database/sql"
	"embed"
	"errors"
	"net/url"

	"github.com/sekali-mq/sekali/internal/delivery/tables/offsets"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

const (
	// Component is the name of this part in sekali_schema.
	Component = "queues"
	// Table has the columns event_id, topic, uuid, metadata and payload in the encoding of package outboxrow.
	Table = "sekali_queued"

	inserted = "broker, topic, lane, lane_name, behind, due_at, event_id, uuid, metadata, payload, created_at"
)

//go:embed schema
var schema embed.FS

// Tables are the migrations.
var Tables = sqldb.NewTables(Component, schema, nil)

// Open checks that the tables exist, and that this user can write them.
func Open(ctx context.Context, pool *sql.DB) (*sqldb.DB, error) {
	db, err := Tables.Open(ctx, pool, Table)
	if err != nil {
		return nil, err
	}

	tables := []sqldb.TableSpec{
		{Name: Table, Inserted: inserted, Nullable: "due_at", Defaulted: "id, holder, version"},
		{Name: TurnsTable, Inserted: "id, holder, ends_at"},
		offsets.Spec,
	}
	if db.MySQL() {
		tables = append(tables, sqldb.TableSpec{Name: "sekali_lane_locks", Inserted: "id"}, payloadParts.Spec())
	}
	report, err := db.Writable(ctx, tables...)

	return db.WithTimeout(sqldb.ServiceTimeout), errors.Join(err, report.Broken, report.Denied)
}

// Queue is one queue in the table.
type Queue struct {
	db            *sqldb.DB
	broker, topic string    // percent-encoded, so they are safe as SQL literals
	typeRule      inbox.Key // see WithTypeRule
}

// NewQueue returns a queue of the named broker.
func NewQueue(db *sqldb.DB, broker, name string) Queue {
	return Queue{db: db, broker: url.QueryEscape(broker), topic: url.QueryEscape(name)}
}

// The indexes of the table.
const (
	byID   = "PRIMARY"
	byDue  = "sekali_queued_due"
	byLane = "sekali_queued_lane"
)

// table names the table. Without a hint, MySQL walks the primary key for an ORDER BY.
func (u Queue) table(index string) string {
	if u.db.MySQL() {
		return u.db.Schema + Table + " FORCE INDEX (" + index + ")"
	}

	return u.db.Schema + Table
}

// hinted names the table as Queue.table does, for a statement that is not about one Queue.
func hinted(q *sqldb.Tx, index string) string {
	if q.MySQL() {
		return Table + " FORCE INDEX (" + index + ")"
	}

	return Table
}

// rows continues a SELECT, and ends inside its condition.
func (u Queue) rows(index string) string {
	return " FROM " + u.table(index) + " WHERE " + u.Condition()
}

// indexBound lets an index start or stop at a time that depends on the clock, such as now() or a duration. PostgreSQL
// reads its clock anew for each row, and so reads all rows, unless a subquery computes the time once.
func indexBound(q *sqldb.Tx, clockTime string) string {
	if q.Dialect == sqldb.Postgres {
		return "(SELECT " + clockTime + ")"
	}

	return clockTime
}

// Ready counts the rows that are due, or that a process holds.
func (u Queue) Ready(ctx context.Context) (n int, err error) {
	err = u.db.Poll(ctx, func(q *sqldb.Tx) {
		q.PreferIndexes()
		q.One([]any{&n}, "SELECT count(*)"+u.rows(byDue)+" AND due_at <= "+indexBound(q, "?")+
			" AND (due_at <= now() OR holder <> '')", Lease)
	})

	return n, err
}

// Adopt moves the rows of a renamed queue into this queue.
func (u Queue) Adopt(ctx context.Context, formerName string) error {
	return u.db.Write(ctx, func(q *sqldb.Tx) error {
		q.Exec("UPDATE "+Table+" SET "+setBroker+", topic = ? WHERE topic = ?", u.broker, u.topic, url.QueryEscape(formerName))
		return nil
	})
}
