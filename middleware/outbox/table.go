package outbox

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/base/backoff"
	"github.com/sekali-mq/sekali/internal/delivery/tables/environment"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

const (
	// A page has at most so many rows, and about so many bytes. The first one is small, because the target
	// may be slow.
	pageRows  = 2500
	firstRows = 50
	pageBytes = 32 << 20
	// Payloads up to this size are read together with their rows.
	smallPayload = 8 << 10
	// Pages begin this many ids or this long before the last message that was read, because an older
	// transaction may still commit. Those that take longer are found by a sweep.
	openRows = 100_000
	openTime = 2 * time.Minute
	// lateRows limits the messages that a page leaves out.
	lateRows = 1000
	// sweepEvery is how often the relay looks for everything that it missed.
	sweepEvery = time.Second
	// idleAfter is how long a relay has had nothing to send when it begins to ask more cheaply, and less often.
	idleAfter = 10 * poll
)

// table reads the outbox in the order of ids. A relay has a second one for the parked rows, see parked_table.go, which
// shares all but the method page.
//
// Ids are given out in the order of writes, but transactions commit in another order. So a page does not
// begin after the last message that was read, but well before it: what a transaction wrote after another
// one's commit never comes first. It does not begin at the first row, because the database reads deleted
// rows, too, while an old snapshot needs them.
type table struct {
	name      string
	db        *sqldb.DB
	owner     owner
	limit     int   // of rows in a page, smaller for a slow target
	from      int64 // pages have larger ids
	next      int64 // becomes from at moveAt
	last      int64 // the largest id that was read
	moveAt    time.Time
	skipped   map[string]bool // topics, until retryAt
	late      map[int64]bool  // messages that others of their topic have overtaken, likewise
	throttles throttles
	retryAt   time.Time
	sweepAt   time.Time
	dueAt     time.Time
	duePolls  backoff.Budget
	busyAt    time.Time // when there last was a reason to expect messages
	check     sqldb.IdleCheck

	state       environment.State
	notWithheld notWithheld // follows from state
}

// restart forgets everything, because another relay has sent messages.
func (t *table) restart() {
	*t = table{
		name: t.name, db: t.db, owner: t.owner, state: t.state, notWithheld: t.notWithheld, limit: cmp.Or(t.limit, firstRows),
		skipped: make(map[string]bool), late: make(map[int64]bool),
	}
	t.throttles, t.busyAt = make(throttles), time.Now()
}

// rewind makes the next page begin at the oldest row. Full queues keep their waits.
func (t *table) rewind() {
	t.retryAt = time.Time{}
	t.lookEverywhere()
}

// lookEverywhere makes the next page include due timers, and the rows of transactions that were open for long.
func (t *table) lookEverywhere() {
	t.sweepAt = time.Time{}
	t.dueAt = time.Time{}
	t.duePolls = backoff.Budget{}
	t.busyAt = time.Now()
}

// endPauses makes the next page include the messages that wait after a failure.
func (t *table) endPauses() {
	t.retryAt = time.Time{}
	for _, throttle := range t.throttles {
		throttle.retryAt = time.Time{}
	}
}

// endSkips ends the wait of the topics that have failed, if it is over.
func (t *table) endSkips(now time.Time) {
	if now.After(t.retryAt) && len(t.skipped) > 0 {
		clear(t.skipped)
		t.sweepAt = time.Time{} // after a long wait, the first rows of these topics lie before t.from
	}
}

// isPaused reports whether a topic waits after a failure, or for a full queue.
func (t *table) isPaused(topic string, now time.Time) bool {
	throttle := t.throttles[topic]
	return t.skipped[topic] || throttle != nil && now.Before(throttle.retryAt)
}

// hasFailures reports whether messages wait after a failure.
func (t *table) hasFailures() bool { return len(t.skipped)+len(t.late) > 0 }

// page returns the messages to send now, without their large payloads.
func (t *table) page(ctx context.Context, phase phaseFunc) (page []*row, err error) {
	now := time.Now()
	t.endSkips(now)
	if now.After(t.moveAt) || t.last-t.next > openRows {
		t.from, t.next, t.moveAt = t.next, t.last, now.Add(openTime)
	}
	from, sweep := t.from, now.After(t.sweepAt)
	if sweep {
		from = 0
	}
	began, where := now, t.sendable(from, now)
	idle, err := t.staysIdle(ctx, where)
	if err != nil {
		return nil, err
	}
	if !idle {
		if err := t.due(ctx, phase); err != nil {
			return nil, fmt.Errorf("move those whose time has come: %w", err)
		}
		began = time.Now()
		if page, err = t.read(ctx, where, t.limit); err != nil {
			return nil, err
		}
	}
	if sweep && (len(page) == 0 || page[len(page)-1].id > t.from) {
		t.sweepAt = now.Add(max(sweepEvery, 20*time.Since(began)))
	}
	if page = t.throttles.trim(page, len(page) < t.limit, now); len(page) == 0 {
		return nil, nil
	}
	if t.last == 0 {
		t.from = page[0].id - openRows
		t.next = t.from
	}
	t.last = max(t.last, page[len(page)-1].id)
	return page, nil
}

// loaded returns as many of the first rows as fit into memory, with their payloads.
func (t *table) loaded(ctx context.Context, page []*row) ([]*row, error) {
	var size int64
	for i, r := range page {
		if size += r.size; i > 0 && size > pageBytes {
			t.leave(r)
			page, t.limit = page[:i], i // MySQL reads whole payloads to find their lengths
			break
		}
	}
	if err := t.load(ctx, page); err != nil {
		t.leave(page[0])
		return nil, err
	}

	return slices.DeleteFunc(page, func(r *row) bool { return r.size > 0 && r.payload == nil }), nil // another relay has sent it
}

// leave notes that the rest of a page, which begins with a row, is left for the next page.
func (t *table) leave(first *row) {
	if first.id <= t.from { // the sweep is not complete
		t.sweepAt = time.Time{}
	}
}

// sendable is a condition: the rows with larger ids than from, except those that wait.
func (t *table) sendable(from int64, now time.Time) string {
	where := fmt.Sprintf("id > %d", t.throttles.rewind(from, now)) + t.owner.own() + t.notWithheld.events
	if paused := slices.AppendSeq(t.throttles.paused(now), maps.Keys(t.skipped)); len(paused) > 0 {
		where += " AND topic NOT IN ('" + strings.Join(slices.Sorted(slices.Values(paused)), "', '") + "')"
	}
	return where + t.notLate(now)
}

// notLate continues a condition: the rows that do not wait by themselves after a failure.
func (t *table) notLate(now time.Time) string {
	if len(t.late) == 0 || !now.Before(t.retryAt) {
		return ""
	}

	return " AND id NOT IN (" + numbers(slices.Sorted(maps.Keys(t.late))) + ")"
}

// staysIdle reports whether an idle relay still has neither a row to send nor a timer that is due. ORDER BY makes the
// database use the indexes.
func (t *table) staysIdle(ctx context.Context, where string) (bool, error) {
	if time.Since(t.busyAt) < idleAfter {
		return false, nil
	}

	noRow := "(SELECT id FROM " + t.db.Schema + "sekali_outbox WHERE " + where + " ORDER BY id LIMIT 1) IS NULL"
	if !t.duePolls.Allows() {
		return t.check.Confirms(ctx, t.db, noRow)
	}

	t.dueAt = time.Time{}
	began := time.Now()
	idle, err := t.check.Confirms(ctx, t.db, noRow+" AND "+t.firstDue(t.isDue())+" IS NULL")
	if idle {
		t.duePolls.Spend(began)
	}

	return idle, err
}

// read returns the first rows that meet a condition.
func (t *table) read(ctx context.Context, where string, limit int) (page []*row, err error) {
	guard := t.state.Guard(environment.Events)
	err = t.db.PollAlone(ctx, func(q *sqldb.Tx) {
		q.Each(func(scan func(into ...any)) {
			r := &row{source: t}
			scan(&r.id, &r.eventID, &r.topic, &r.uuid, &r.metadata, &r.size, &r.payload, guard.Check())
			page = append(page, r)
		}, fmt.Sprintf("SELECT id, event_id, topic, uuid, metadata, length(payload), CASE WHEN length(payload) <= %d THEN payload END, %s "+
			"FROM %s WHERE %s ORDER BY id LIMIT %d", smallPayload, guard.Column(), t.db.Schema+t.name, where, limit))
	})
	return page, err
}

// load reads the large payloads of a page.
func (t *table) load(ctx context.Context, page []*row) error {
	large := make(map[int64]*row)
	for _, r := range page {
		if r.size > smallPayload {
			large[r.id] = r
		}
	}
	if len(large) == 0 {
		return nil
	}

	ids := numbers(slices.Sorted(maps.Keys(large)))
	return t.db.Poll(ctx, func(q *sqldb.Tx) {
		q.Each(func(scan func(into ...any)) {
			var found row
			scan(&found.id, &found.eventID, &found.payload)
			if r := large[found.id]; r != nil && r.eventID == found.eventID { // an id can be used again after a TRUNCATE
				r.payload = found.payload
			}
		}, "SELECT id, event_id, payload FROM "+t.db.Schema+t.name+" WHERE id IN ("+ids+")")
	})
}

// skip lets others go first for a while. If the target took no message of a topic, the whole topic waits, which
// keeps its order. If it took a later one, only this message waits: it may be one that the target never takes.
func (t *table) skip(left []*row, taken map[string]int64, wait time.Duration) {
	for _, r := range left {
		last, some := taken[r.topic]
		switch {
		case t.late[r.id]:
		case last > r.id && len(t.late) < lateRows:
			t.late[r.id] = true
		case !some && encoded(r.topic):
			t.skipped[r.topic] = true
		}
	}
	t.retryAt = time.Now().Add(wait)
}

// passed notes the last row that was sent.
func (t *table) passed(last *row) {
	if last.id < t.from { // the ids began again, because someone truncated the table
		t.from, t.next, t.last = last.id, last.id, last.id
	}
}

// remove deletes rows that were sent.
func (t *table) remove(ctx context.Context, rows []*row) error {
	if len(rows) == 0 {
		return nil
	}
	if ids, others := t.matching(rows); len(others) == 0 {
		_, err := t.db.Autocommit(ctx, t.deletion(ids))
		return err
	}
	return t.db.Write(ctx, func(q *sqldb.Tx) error {
		t.delete(q, rows)
		return nil
	})
}

// delete deletes rows in a transaction.
func (t *table) delete(q *sqldb.Tx, rows []*row) {
	ids, others := t.matching(rows)
	q.Exec(t.deletion(ids))
	for _, r := range others {
		q.Exec(t.deletion(oneRow), r.id, r.eventID)
	}
}

// oneRow is the condition for one of the others of table.matching.
const oneRow = "id = ? AND event_id = ?"

func (t *table) deletion(condition string) string {
	return t.db.DeleteByID(t.db.Schema+t.name) + condition
}

// matching forgets rows, and returns a condition without arguments for them, except for others, which need arguments.
// It looks at the event, too, because an id can be used again after a TRUNCATE.
func (t *table) matching(rows []*row) (condition string, others []*row) {
	ids, events := []int64{0}, []string{"''"}
	for _, r := range rows {
		delete(t.late, r.id)
		if !encoded(r.eventID) {
			others = append(others, r)
			continue
		}
		ids, events = append(ids, r.id), append(events, "'"+r.eventID+"'")
	}

	return "id IN (" + numbers(ids) + ") AND event_id IN (" + strings.Join(events, ", ") + ")", others
}

// setAside moves rows to the messages that need an operator.
func (t *table) setAside(ctx context.Context, rows []*row, reasons []error) error {
	return t.db.Write(ctx, func(q *sqldb.Tx) error {
		for i, r := range rows {
			q.Exec("INSERT INTO sekali_outbox_aside ("+movedColumns+", created_at, refused_at, reason, parked_for) "+
				"SELECT "+movedColumns+", created_at, ?, ?, 0 FROM "+t.name+" WHERE "+oneRow,
				time.Duration(0), storedReason(reasons[i].Error()), r.id, r.eventID)
		}
		t.delete(q, rows)
		return nil
	})
}

// encoded reports whether a text can be a part of a statement. Only rows that someone wrote by hand have
// others.
func encoded(text string) bool { return !strings.ContainsAny(text, "'\\?") }

func numbers(ids []int64) string {
	var b strings.Builder
	for i, id := range ids {
		if i > 0 {
			b.WriteByte(',')
		}
		b.WriteString(strconv.FormatInt(id, 10))
	}
	return b.String()
}
