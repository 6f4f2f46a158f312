package order

import (
	"context"
	"database/sql"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/tables/numbering"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// A SERIALIZABLE transaction locks what it reads: InnoDB the gap of a missing row, PostgreSQL a page of the index or
// the whole table. Messages of other groups would conflict with it. So such a consumer reads its group before the run,
// and the run only writes, on the condition that the position has not moved.

// place is what the tables say of a message's group.
type place struct {
	done    sql.NullInt64 // the position, if the group has begun
	follow  bool          // the next number is held
	counter counter
}

// facts returns the expressions for place.follow and place.counter.
func (t *turn) facts() (text string, args []any) {
	name, key := sqldb.UTF8(t.Consumer), sqldb.UTF8(t.key)
	return "EXISTS (SELECT 1 FROM " + t.held + whereGroup + " AND number = ?), coalesce(" + t.selectDone() + ", 0)",
		[]any{name, key, t.n + 1, name, sqldb.UTF8(numbering.CounterKey(t.key))}
}

// read reads the place of the message with one query.
func (t *turn) read(one func(into []any, text string, args ...any) bool) (p place) {
	facts, args := t.facts()
	t.checked = time.Now()
	one([]any{&p.done, &p.follow, (*int64)(&p.counter)}, "SELECT "+t.selectDone()+", "+facts,
		append([]any{sqldb.UTF8(t.Consumer), sqldb.UTF8(t.key)}, args...)...)
	return p
}

// readAhead sets t.ahead if runs are SERIALIZABLE. After an error, the run reads by itself and meets the error again.
func (t *turn) readAhead(ctx context.Context) {
	if t.ahead = nil; !t.serializable.Load() || t.invalid != nil {
		return
	}

	var p place
	if t.db.Poll(ctx, func(q *sqldb.Tx) { p = t.read(q.One) }) == nil {
		t.ahead = &p
	}
}

// advance sets t.timing, and moves the position if the number is the next one. Unless the timing is next, the caller
// must roll back.
func (t *turn) advance(q *inboxTx) {
	t.was = t.step(q)
	switch was := t.was; {
	case q.Err != nil: // nothing was read, so it must not stop the group
		t.timing = unchecked
	case was == stopped:
		t.timing = halted
	case was.excludes(t.counter, t.timing):
		t.timing = foreign
	case t.timing == next:
		t.bind(q, was)
		if t.row != 0 {
			q.execByIndex(t.db.DeleteByID(t.held)+"id = ?", t.row)
		}
	}
}

// step compares the number with the position, moves that, and returns the counter of the group. An early message waits
// for no lock.
func (t *turn) step(q *inboxTx) (was counter) {
	switch {
	case q.serializable && t.ahead != nil:
		if t.stepFrom(q, *t.ahead) {
			return t.ahead.counter
		}
	case !t.db.MySQL(): // MySQL reads first: it has no RETURNING, and its UPDATE waits for a row that does not match
		t.timing, t.checked = next, time.Now()
		text, args := t.move(t.n != t.first)
		facts, factArgs := t.facts()
		if q.One([]any{&t.follow, (*int64)(&was)}, text+" RETURNING "+facts, append(args, factArgs...)...) {
			return was
		}
	}

	for range 2 { // another transaction can move the position between the two statements
		p := t.read(q.One)
		if was = p.counter; t.stepFrom(q, p) {
			return was
		}
	}

	t.timing = late
	return was
}

// stepFrom is step for a place that was read. It returns false if the position has moved since.
func (t *turn) stepFrom(q *inboxTx, p place) (valid bool) {
	done := p.done.Int64
	if !p.done.Valid {
		done = t.first - 1
	}

	t.follow = p.follow
	switch {
	case done < t.n-1:
		t.timing = early
		return true
	case done >= t.n:
		t.timing = late
		return true
	}

	t.timing = next
	if p.done.Valid && q.serializable && !t.db.MySQL() {
		return t.moveUnread(q)
	}
	text, args := t.move(p.done.Valid)
	return q.Affected(text, args...) > 0
}

// move returns the statement that moves the position from the previous number to the message's.
func (t *turn) move(begun bool) (text string, args []any) {
	name, key := sqldb.UTF8(t.Consumer), sqldb.UTF8(t.key)
	if !begun {
		return t.insertNew(groupsTable, "?, ?, ?, ?"), []any{name, key, t.n, followGrace}
	}
	return "UPDATE " + t.groups + " SET done = ?, sweep_at = ?" + whereGroup + " AND done = ?",
		[]any{t.n, followGrace, name, key, t.n - 1}
}

// moveUnread is move for PostgreSQL, where an UPDATE counts as a read, and an upsert does not. If the row was deleted
// meanwhile, it inserts the position of a new group.
func (t *turn) moveUnread(q *inboxTx) (moved bool) {
	var done int64
	return q.One([]any{&done}, "INSERT INTO "+t.groups+" AS g ("+groupsTable.Inserted+") VALUES (?, ?, ?, ?) "+
		"ON CONFLICT (consumer, group_key) DO UPDATE SET done = ?, sweep_at = excluded.sweep_at WHERE g.done = ? RETURNING done",
		sqldb.UTF8(t.Consumer), sqldb.UTF8(t.key), t.first-1, followGrace, t.n, t.n-1) && done == t.n
}
