package queued

import (
	"cmp"
	"database/sql"
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// IsRetry is the condition for a row whose message has failed. It also fits the tables of an outbox.
const IsRetry = "instr(metadata, '" + wire.HeaderAttempt + "=') > 0 AND NOT (" + isPending + ")"

// Summary describes the rows of one queue.
type Summary struct {
	Broker, Queue string
	// Rows counts all rows, and Behind the rows that wait for their lanes.
	Rows, Behind int64
	// Ready counts the front rows that are due, or that a process holds.
	Ready int64
	// Retries counts the front rows whose messages have failed.
	Retries int64
	// Pending counts the rows whose handlers have returned service.NotYet. They are not Ready, Retries or Behind.
	Pending int64
	// Holds counts the front rows that stand for dead letters.
	Holds int64
	// Blocked is the age of the oldest row that waits for its lane.
	Blocked time.Duration
	// Overdue is how long the first due row has waited for a holder.
	Overdue time.Duration
	// Partial says that the counts are lower bounds. A queue of the same name on another broker may then be missing.
	Partial bool

	aside int64 // the Pending rows that are not in front
}

// Summarize describes all queues, by name. It reads the front rows, and counts the rows behind them in the index.
func Summarize(q *sqldb.Tx) (all []Summary) {
	for _, topic := range topics(q) {
		rows := Table + " WHERE topic = ?"
		fronts := summarizeRows(q, rows+" AND behind = 0", topic)
		if len(fronts) != 1 { // the index does not say which broker has the other rows
			all = append(all, summarizeRows(q, rows, topic)...)
			continue
		}

		s := fronts[0]
		var stored, now time.Time
		q.One([]any{&s.Behind, sqldb.Micros{Into: &stored}, sqldb.Micros{Into: &now}},
			"SELECT t.n, "+q.Time("r.created_at")+", "+q.Now()+" FROM (SELECT count(*) AS n, min(id) AS oldest FROM "+
				rows+" AND behind = 1) t LEFT JOIN "+Table+" r ON r.id = t.oldest", topic)
		s.Blocked = now.Sub(cmp.Or(stored, now))
		q.One([]any{&s.aside}, "SELECT count(*) FROM "+rows+" AND behind = 2", topic)
		s.Pending += s.aside
		s.Rows += s.Behind + s.aside
		all = append(all, s)
	}

	return all
}

// SummarizeFirst is Summarize for at most limit front rows of each name, and as many rows behind them. It takes the rows
// that are due first or have waited longest, so the limit shortens neither Overdue nor Blocked.
func SummarizeFirst(q *sqldb.Tx, limit int) (all []Summary) {
	const columns = "broker, topic, behind, due_at, holder, metadata, created_at"
	first := func(condition string) string {
		return fmt.Sprintf("SELECT %[1]s FROM (SELECT %[1]s FROM %s WHERE topic = ? AND %s LIMIT %d) AS part",
			columns, hinted(q, byDue), condition, limit)
	}
	rows := "(" + first("due_at IS NOT NULL ORDER BY due_at, id") + " UNION ALL " + first(behindByAge(q)) + ") AS found"

	q.PreferIndexes()
	for _, topic := range topics(q) {
		found := summarizeRows(q, rows, topic, topic)

		var fronts, behind int64
		for _, s := range found {
			fronts += s.Rows - s.Behind - s.aside
			behind += s.Behind + s.aside
		}
		for _, s := range found {
			s.Partial = max(fronts, behind) >= int64(limit)
			all = append(all, s)
		}
	}

	return all
}

// behindByAge ends a condition on the index byDue with the rows behind fronts, the oldest first. For an ORDER BY after
// IS NULL, MySQL would sort all rows, although the forced index has them in this order.
func behindByAge(q *sqldb.Tx) string {
	if q.MySQL() {
		return "due_at IS NULL"
	}

	return "due_at IS NULL ORDER BY due_at, id"
}

// topics jumps from each stored name to the next in an index.
func topics(q *sqldb.Tx) (all []string) {
	var topic sql.NullString
	q.One([]any{&topic}, "SELECT min(topic) FROM "+Table)
	for topic.Valid && q.Err == nil {
		all = append(all, topic.String)
		q.One([]any{&topic}, "SELECT min(topic) FROM "+Table+" WHERE topic > ?", topic.String)
	}

	return all
}

// summarizeRows reads rows of one topic. rows continues a FROM.
func summarizeRows(q *sqldb.Tx, rows string, args ...any) (all []Summary) {
	q.Each(func(scan func(...any)) {
		var s Summary
		var stored, due, now time.Time
		scan(&s.Broker, &s.Queue, &s.Rows, &s.Behind, &s.aside, &s.Ready, &s.Retries, &s.Pending, &s.Holds,
			sqldb.Micros{Into: &stored}, sqldb.Micros{Into: &due}, sqldb.Micros{Into: &now})

		s.Broker = outboxrow.Decode(s.Broker)
		s.Queue = outboxrow.Decode(s.Queue)
		s.Blocked = now.Sub(cmp.Or(stored, now))
		s.Overdue = max(0, now.Sub(cmp.Or(due, now)))
		all = append(all, s)
	}, "SELECT "+withoutMark("broker")+", topic, count(*), count(CASE WHEN behind = 1 THEN 1 END), "+
		"count(CASE WHEN behind = 2 THEN 1 END), "+
		"count(CASE WHEN behind = 0 AND (due_at <= now() OR holder <> '') AND NOT ("+isPending+") THEN 1 END), "+
		"count(CASE WHEN behind = 0 AND "+IsRetry+" THEN 1 END), "+
		"count(CASE WHEN behind <> 1 AND "+isPending+" THEN 1 END), "+
		"count(CASE WHEN "+IsHold(q.Dialect)+" THEN 1 END), "+
		q.Time("min(CASE WHEN behind = 1 THEN created_at END)")+
		", "+q.Time("min(due_at)")+", "+q.Now()+" FROM "+rows+" GROUP BY 1, 2 ORDER BY 1", args...)

	return all
}

// LastRetries visits up to limit retries of the queue, beginning with the retry that is due last. After a Partial
// summary, it looks at no more rows than that.
func (s Summary) LastRetries(q *sqldb.Tx, limit int, visit func(metadata string, stored time.Time)) {
	u := NewQueue(nil, s.Broker, s.Queue)
	wanted := u.ofBroker(q.Dialect) + " AND " + IsRetry
	rows := hinted(q, byDue) + " WHERE topic = ? AND due_at < " + Never(q.Dialect)
	if !s.Partial {
		rows += " AND " + wanted
	}

	q.PreferIndexes()
	q.Each(func(scan func(...any)) {
		var metadata string
		var stored time.Time
		scan(&metadata, sqldb.Micros{Into: &stored})
		visit(metadata, stored)
	}, "SELECT metadata, "+q.Time("created_at")+" FROM (SELECT broker, metadata, created_at FROM "+rows+
		" ORDER BY due_at DESC LIMIT ?) AS found WHERE "+wanted, u.topic, limit)
}
