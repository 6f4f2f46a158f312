package outbox

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// position orders the parked rows. Their IDs do not, because an operator's retry and older releases move rows in another
// order than they were written in.
type position struct {
	writtenAt time.Time
	id        int64
}

func (p position) compare(other position) int {
	return cmp.Or(p.writtenAt.Compare(other.writtenAt), cmp.Compare(p.id, other.id))
}

// parkNote is what a parked row tells operators.
type parkNote struct {
	reason string
	wait   time.Duration // until the row counts as set aside
}

func storedReason(reason string) string { return url.QueryEscape(secret.Mask(reason)) }

func (t *table) parkedFor(topic string) int64 { return outboxrow.ParkedFor(t.owner.name, topic) }

// byTopic returns an expression that has a value for each row, by its topic.
func byTopic(rows []*row, value func(topic string) string) string {
	ids := make(map[string][]int64)
	for _, r := range rows {
		ids[r.topic] = append(ids[r.topic], r.id)
	}

	var cases strings.Builder
	for _, topic := range slices.Sorted(maps.Keys(ids)) {
		cases.WriteString(" WHEN id IN (" + numbers(ids[topic]) + ") THEN " + value(topic))
	}

	return "CASE" + cases.String() + " END"
}

// park moves rows of sekali_outbox to the parked rows.
func (t *table) park(ctx context.Context, rows []*row, noteOf func(topic string) parkNote) error {
	parkedFor := byTopic(rows, func(topic string) string { return fmt.Sprint(t.parkedFor(topic)) })
	reason := byTopic(rows, func(topic string) string { return "'" + storedReason(noteOf(topic).reason) + "'" })
	wait := byTopic(rows, func(topic string) string { return fmt.Sprint(noteOf(topic).wait.Microseconds()) })

	from := outboxTable.Name
	if t.db.MySQL() {
		from += " FORCE INDEX (PRIMARY)" // see DeleteByID
	}
	insert := "INSERT INTO sekali_outbox_aside (" + movedColumns + ", created_at, parked_for, reason, refused_at) " +
		"SELECT " + movedColumns + ", created_at, " + parkedFor + ", " + reason + ", " + t.db.TimeOf(t.db.Now()+" + "+wait) +
		" FROM " + from + " WHERE "

	ids, others := t.matching(rows)
	return t.db.Write(ctx, func(q *sqldb.Tx) error {
		q.Exec(insert + ids + " ORDER BY id FOR UPDATE")
		for _, r := range others {
			q.Exec(insert+oneRow+" FOR UPDATE", r.id, r.eventID)
		}
		t.delete(q, rows)
		return nil
	})
}

// explain gives a note to the parked rows of a topic that had only been waiting behind others.
func (t *table) explain(ctx context.Context, topic string, note parkNote) error {
	return t.db.Write(ctx, func(q *sqldb.Tx) error {
		q.Exec("UPDATE sekali_outbox_aside SET reason = ?, refused_at = ? WHERE parked_for = ? AND reason = ?",
			storedReason(note.reason), note.wait, t.parkedFor(topic), storedReason(outboxrow.BehindReason))
		return nil
	})
}

// parkedTopics returns the topics that have parked rows, and those whose rows need adopt. It jumps through the index from
// topic to topic.
func (t *table) parkedTopics(ctx context.Context) (parked, toAdopt []string, err error) {
	const limit = 1000

	if t.db.Confirms(ctx, "NOT EXISTS (SELECT 1 FROM "+t.db.Schema+asideTable.Name+")") { // one round trip for an idle relay
		return nil, nil, nil
	}

	err = t.db.Read(ctx, func(q *sqldb.Tx) {
		q.PreferIndexes()
		parked = nil
		for after, read := int64(0), limit; read == limit && q.Err == nil; {
			read = 0
			q.Each(func(scan func(into ...any)) {
				var parkedFor int64
				var topic string
				scan(&parkedFor, &topic)
				if parkedFor != after && parkedFor == t.parkedFor(topic) { // otherwise it has another owner
					parked = append(parked, topic)
				}
				after = parkedFor
				read++
			}, "SELECT parked_for, topic FROM sekali_outbox_aside WHERE parked_for > ? ORDER BY parked_for LIMIT ?", after, limit)
		}

		if !t.notWithheld.isUndecided {
			toAdopt = sqldb.Column[string](q,
				"SELECT DISTINCT topic FROM sekali_outbox_aside WHERE "+outboxrow.NeedsParking()+t.owner.own())
		}
	})

	return parked, toAdopt, err
}

// adopt parks a page of the rows that lacked a queue and are not parked: an older release has set them aside, or they have
// got another topic or owner. It returns the rows, which have larger IDs than after.
func (t *table) adopt(ctx context.Context, after int64) (rows []*row, err error) {
	err = t.db.Write(ctx, func(q *sqldb.Tx) error {
		rows = nil
		var ids []int64
		q.PreferIndexes()
		q.Each(func(scan func(into ...any)) {
			r := new(row)
			scan(&r.id, &r.topic)
			rows = append(rows, r)
			ids = append(ids, r.id)
		}, "SELECT id, topic FROM sekali_outbox_aside WHERE id > ? AND "+outboxrow.NeedsParking()+t.owner.own()+
			" ORDER BY id LIMIT ? FOR UPDATE", after, pageRows)

		if len(rows) > 0 {
			parkedFor := byTopic(rows, func(topic string) string { return fmt.Sprint(t.parkedFor(topic)) })
			q.Exec("UPDATE sekali_outbox_aside SET parked_for = " + parkedFor + " WHERE id IN (" + numbers(ids) + ")")
		}
		return nil
	})

	return rows, err
}

// positions returns, for each topic, where its first parked rows after a position are.
func (t *table) positions(ctx context.Context, topics []*parkedTopic, after position, limit int) ([][]position, error) {
	where := "parked_for = ?" + t.notWithheld.parked
	var args []any
	if after.id > 0 {
		where += " AND created_at >= ? AND (created_at > ? OR id > ?)"
		args = []any{after.writtenAt, after.writtenAt, after.id}
	}

	all := make([][]position, len(topics))
	err := t.db.Read(ctx, func(q *sqldb.Tx) {
		q.PreferIndexes()
		for i, topic := range topics {
			all[i] = nil
			q.Each(func(scan func(into ...any)) {
				var p position
				scan(&p.id, sqldb.Micros{Into: &p.writtenAt})
				all[i] = append(all[i], p)
			}, fmt.Sprintf("SELECT id, %s AS written FROM sekali_outbox_aside WHERE %s ORDER BY created_at, id LIMIT %d",
				q.Time("created_at"), where, limit), append([]any{t.parkedFor(topic.name)}, args...)...)
		}
	})

	return all, err
}

// rowsAt returns the parked rows at some positions, in their order, except for those that wait after a failure. Large
// payloads are not loaded yet.
func (t *table) rowsAt(ctx context.Context, positions []position) ([]*row, error) {
	if len(positions) == 0 {
		return nil, nil
	}

	places := make(map[int64]position, len(positions))
	for _, p := range positions {
		places[p.id] = p
	}
	where := "id IN (" + numbers(slices.Sorted(maps.Keys(places))) + ")" + t.notLate(time.Now())
	rows, err := t.read(ctx, where, len(places))
	slices.SortFunc(rows, func(a, b *row) int { return places[a.id].compare(places[b.id]) })

	return rows, err
}

// countParked implements outboxlink.Parts.CountParked.
func (o *Outbox) countParked(ctx context.Context) (n int64, err error) {
	err = o.db.Read(ctx, func(q *sqldb.Tx) {
		q.One([]any{&n}, "SELECT count(*) FROM sekali_outbox_aside WHERE "+
			outboxrow.IsParked+" AND "+outboxrow.IsSetAside+" AND "+o.owner.visible())
	})

	return n, err
}
