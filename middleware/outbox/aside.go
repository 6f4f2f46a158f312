package outbox

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/base/secret"
	"github.com/sekali-mq/sekali/internal/base/shown"
	"github.com/sekali-mq/sekali/internal/delivery/outboxlink"
	"github.com/sekali-mq/sekali/internal/delivery/tables/environment"
	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/storage/format/audit"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Aside is a message that was set aside, because the broker refused it, or because a recovery withholds it. So is one that
// no queue has taken for Config.UnroutableWait, which still leaves by itself once a queue takes it.
type Aside struct {
	// ID for Retry and Discard.
	ID int64
	// Topic that it was published to.
	Topic string
	// Message as it would be sent. Its metadata has the event_id.
	Message *message.Message
	// WrittenAt is when the handler or producer wrote it.
	WrittenAt time.Time
	// RefusedAt is when the broker refused it, and Reason is why.
	RefusedAt time.Time
	Reason    string
}

// Aside returns messages that were set aside, the oldest first: at most limit, with larger ids than
// after.
func (o *Outbox) Aside(ctx context.Context, after int64, limit int) ([]Aside, error) {
	var all []Aside
	err := o.db.ReadAlone(ctx, func(q *sqldb.Tx) {
		q.Each(func(scan func(into ...any)) {
			var a Aside
			var r row
			scan(&a.ID, &r.eventID, &r.topic, &r.uuid, &r.metadata, &r.payload, sqldb.Micros{Into: &a.WrittenAt}, sqldb.Micros{Into: &a.RefusedAt}, &a.Reason)
			a.Topic, a.Message = r.message()
			a.Reason = secret.Mask(decode(a.Reason))
			all = append(all, a)
		}, "SELECT id, "+columns+", "+q.Time("created_at")+", "+q.Time("refused_at")+", reason FROM sekali_outbox_aside WHERE "+
			outboxrow.IsSetAside+" AND "+o.owner.visible()+fmt.Sprintf(" AND id > %d ORDER BY id LIMIT %d", after, limit))
	})
	if err != nil {
		return nil, fmt.Errorf("read the messages that were set aside: %w", err)
	}
	return all, nil
}

// CountAside returns how many messages are set aside.
func (o *Outbox) CountAside(ctx context.Context) (n int64, err error) {
	err = o.db.Read(ctx, func(q *sqldb.Tx) {
		q.One([]any{&n}, "SELECT count(*) FROM sekali_outbox_aside WHERE "+outboxrow.IsSetAside+" AND "+o.owner.visible())
	})
	return n, err
}

// ErrNotAside means that no message with this id is set aside.
var ErrNotAside = errors.New("no message with this id is set aside")

// Retry gives messages that were set aside back to the relay. If one of them does not exist, it
// returns ErrNotAside and changes nothing. n is for the list of changes beside the inbox. On a copy of a
// database, Retry fails until an operator has decided about it.
func (o *Outbox) Retry(ctx context.Context, n inbox.Note, ids ...int64) error {
	if err := environment.CheckDecided(ctx, o.db); err != nil {
		return err
	}

	err := o.change(ctx, "outbox retry", n, ids, func(q *sqldb.Tx) {
		q.Exec("INSERT INTO sekali_outbox ("+movedColumns+", created_at) SELECT "+movedColumns+", created_at FROM sekali_outbox_aside WHERE id IN ? ORDER BY id", ids)
	})
	if err == nil {
		o.Wake()
	}
	return err
}

// Discard deletes messages that were set aside. If one of them does not exist, it returns ErrNotAside
// and changes nothing. n is for the list of changes beside the inbox.
func (o *Outbox) Discard(ctx context.Context, n inbox.Note, ids ...int64) error {
	return o.change(ctx, audit.ActionOutboxDiscard, n, ids, func(*sqldb.Tx) {})
}

// change deletes messages that were set aside, and adds that to the list of changes in the same transaction.
func (o *Outbox) change(ctx context.Context, action string, n inbox.Note, ids []int64, before func(q *sqldb.Tx)) error {
	if len(ids) == 0 {
		return nil
	}
	list, err := o.actions(ctx)
	if err != nil {
		return err
	}
	return o.db.Write(ctx, func(q *sqldb.Tx) error {
		type aside struct {
			event, topic, reason string
			refusedAt            time.Time
		}
		found := make(map[int64]aside)
		q.Each(func(scan func(into ...any)) {
			var id int64
			var a aside
			scan(&id, &a.event, &a.topic, &a.reason, sqldb.Micros{Into: &a.refusedAt})
			found[id] = a
		}, "SELECT id, event_id, topic, reason, "+q.Time("refused_at")+" FROM sekali_outbox_aside WHERE id IN ? AND "+
			o.owner.visible()+" FOR UPDATE", ids)
		versions := outboxrow.SplitVersions(n.Version, len(ids))
		for i, id := range ids {
			a, ok := found[id]
			if q.Err == nil && !ok {
				return fmt.Errorf("message %d: %w", id, ErrNotAside)
			}
			if ok && versions[i] != "" && versions[i] != outboxrow.AsideVersion(decode(a.topic), a.refusedAt) {
				return shown.Changedf("message %d has changed since it was shown: it goes to %q", id, decode(a.topic))
			}
			why := decode(a.reason)
			if a.reason != outboxrow.WithheldReason {
				why = "which the broker refused: " + why
			}
			list.add(q, n, action, decode(a.event), fmt.Sprintf("message %d to %s, %s", id, decode(a.topic), why))
		}
		before(q)
		q.Exec(q.DeleteByID("sekali_outbox_aside")+"id IN ?", ids)
		return nil
	})
}

// Waiting returns how many messages are neither sent nor set aside, and when the oldest one was written. A scheduled
// message counts from the time at which it is due.
func (o *Outbox) Waiting(ctx context.Context) (n int64, oldest time.Time, err error) {
	return o.waitingUpTo(ctx, 0)
}

// waitingUpTo implements outboxlink.Bounded.Waiting.
func (o *Outbox) waitingUpTo(ctx context.Context, limit int) (n int64, oldest time.Time, err error) {
	events := "SELECT created_at FROM sekali_outbox WHERE " + o.owner.visible()
	timers := "SELECT CASE WHEN send_at > created_at THEN send_at ELSE created_at END AS created_at" +
		" FROM sekali_outbox_later WHERE send_at <= now() AND " + o.owner.visible()
	parked := "SELECT created_at FROM sekali_outbox_aside WHERE " + outboxrow.IsWaiting + " AND " + o.owner.visible()
	if limit > 0 {
		parked = fmt.Sprintf("SELECT created_at FROM (%s ORDER BY refused_at LIMIT %d) AS parked", parked, limit)
		events = fmt.Sprintf("SELECT created_at FROM (%s ORDER BY id LIMIT %d) AS written", events, limit)
		timers = fmt.Sprintf("SELECT created_at FROM (%s ORDER BY send_at LIMIT %d) AS due", timers, limit)
	}

	err = o.db.Read(ctx, func(q *sqldb.Tx) {
		if limit > 0 {
			q.PreferIndexes()
		}
		q.One([]any{&n, sqldb.Micros{Into: &oldest}},
			"SELECT count(*), "+q.Time("min(created_at)")+" FROM ("+events+" UNION ALL "+timers+" UNION ALL "+parked+") AS waiting")
	})
	return n, oldest, err
}

// timersUpTo implements outboxlink.Bounded.Timers.
func (o *Outbox) timersUpTo(ctx context.Context, limit int) (timers outboxlink.Timers, err error) {
	rows := fmt.Sprintf("SELECT CASE WHEN name <> ? THEN send_at END AS due FROM sekali_outbox_later"+
		" WHERE send_at > now() AND %s ORDER BY send_at DESC LIMIT %d", o.owner.visible(), limit)

	var read int
	err = o.db.Read(ctx, func(q *sqldb.Tx) {
		q.PreferIndexes()
		q.One([]any{&read, &timers.Count, sqldb.Micros{Into: &timers.Last}},
			"SELECT count(*), count(due), "+q.Time("max(due)")+" FROM ("+rows+") AS timers", outboxrow.RetryName)
	})
	timers.Partial = read >= limit

	return timers, err
}
