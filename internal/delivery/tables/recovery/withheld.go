package recovery

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// Conditions for the rows of the outbox tables.
const (
	isWithheld = "reason = '" + outboxrow.WithheldReason + "'"
	isDeferred = "instr(metadata, '" + outboxrow.Deferred + "=') > 0"
	isEvent    = "instr(metadata, '" + wire.HeaderQueue + "=') = 0"
)

// Withheld returns a view of the events that wait for a comparison. Only SentPage and Bounds may read a view.
func (s *Store) Withheld() *Store { return s.viewOf("sekali_outbox_aside", isWithheld+" AND "+isEvent) }

// DeferredView has messages that run after the recovery.
type DeferredView struct {
	*Store

	table string
}

// DeferredViews returns the deferred messages and the retries in the outbox, and the live messages in table sekali_queued.
func (s *Store) DeferredViews(ctx context.Context) ([]DeferredView, error) {
	const live = "NOT " + IsReplayed + " AND NOT " + isEvent + " AND instr(metadata, '" + wire.HeaderReason + "=') = 0"

	views := []DeferredView{{s.viewOf("sekali_outbox_later", isDeferred+" OR "+live), "sekali_outbox_later"}}
	exists, err := queued.Beside(ctx, s.DB)
	if exists {
		views = append(views, DeferredView{s.viewOf(queued.Table, live), queued.Table})
	}

	return views, err
}

// WithheldDeferred returns a view of the messages that DeferredView.Withhold has moved.
func (s *Store) WithheldDeferred() *Store {
	return s.viewOf("sekali_outbox_aside", isWithheld+" AND NOT "+isEvent)
}

// Published returns views of all events, sent or not, in the order in which a relay moves them.
func (s *Store) Published() []*Store {
	return []*Store{s.viewOf("sekali_outbox_later", isEvent), s.Outbox(), s.viewOf("sekali_outbox_aside", isEvent), s}
}

// Outbox returns a view of the events that a relay would send now.
func (s *Store) Outbox() *Store { return s.viewOf("sekali_outbox", isEvent) }

// DueTimers returns a view of the scheduled events that may have fired before a restore.
func (s *Store) DueTimers(r Restore) *Store {
	return s.datedView("sekali_outbox_later", "send_at", isRepeatedEvent(r))
}

// isRepeatedEvent is Restore.Repeats as a condition for the rows of the outbox tables.
func isRepeatedEvent(r Restore) string {
	const name = wire.HeaderFirstTime + "="
	limit := url.QueryEscape(wire.FormatFirstTime(r.At)) // these texts sort as their times do

	return isEvent + fmt.Sprintf(" AND instr(metadata, '%s') > 0 AND substr(metadata, instr(metadata, '%[1]s') + %d, %d) <= '%s'",
		name, len(name), len(limit), limit)
}

// LatestBroker returns where the newest kept message was sent, which the rows of a view do not say. It may be empty.
func (s *Store) LatestBroker(ctx context.Context) (string, error) {
	bounds, err := s.Bounds(ctx)
	if err != nil {
		return "", err
	}
	page, err := s.SentPage(ctx, SentFilter{After: bounds.Last - 1, Limit: 1})
	if err != nil || len(page) == 0 {
		return "", err
	}

	return page[0].Broker, nil
}

func (s *Store) viewOf(table, where string) *Store { return s.datedView(table, "created_at", where) }

// datedView presents unsent rows as if they were sent at the time in a column.
func (s *Store) datedView(table, column, where string) *Store {
	return &Store{DB: s.DB, viewed: table, view: "(SELECT id, event_id, topic, uuid, metadata, payload, '' AS broker, " +
		column + " AS sent_at FROM " + s.DB.Schema + table + " WHERE " + where + ") AS unsent"}
}

// CountWithheld counts the rows of Withheld and WithheldDeferred. It needs only the tables of an outbox.
func CountWithheld(ctx context.Context, db *sqldb.DB) (int64, error) {
	return (&Store{DB: db}).count(ctx, "SELECT count(*) FROM sekali_outbox_aside WHERE "+isWithheld)
}

// SendWithheld returns withheld events to the outbox. The ids must rise.
func (s *Store) SendWithheld(ctx context.Context, ids []int64) error {
	return s.move(ctx, ids, "sekali_outbox_aside", "sekali_outbox", "", "")
}

// Withhold sets rows of the view aside.
func (v DeferredView) Withhold(ctx context.Context, ids []int64) error {
	return v.move(ctx, ids, v.table, "sekali_outbox_aside",
		", created_at, refused_at, reason", ", created_at, now(), '"+outboxrow.WithheldReason+"'")
}

// move moves rows between the outbox tables. names and values continue the list of columns.
func (s *Store) move(ctx context.Context, ids []int64, from, to, names, values string) error {
	columns := "event_id, topic, uuid, metadata, payload"
	if from != queued.Table {
		columns += ", sekali_owner"
	}

	for some := range slices.Chunk(ids, insertRows) {
		err := s.DB.Write(ctx, func(q *sqldb.Tx) error {
			if from == queued.Table {
				queued.RefuseSplit(q, some)
			}
			q.Exec("INSERT INTO "+to+" ("+columns+names+") SELECT "+columns+values+" FROM "+from+
				" WHERE id IN ? ORDER BY id FOR UPDATE", some)
			if q.Exec(q.DeleteByID(from)+"id IN ?", some); from == queued.Table {
				queued.Repair(s.DB, q)
			}
			return nil
		})
		if err != nil {
			return fmt.Errorf("move messages to %s: %w", to, err)
		}
	}

	return nil
}

// DeleteWithheld deletes withheld events.
func (*Store) DeleteWithheld(q *sqldb.Tx, ids ...int64) {
	q.Exec(q.DeleteByID("sekali_outbox_aside")+"id IN ?", ids)
}

// RepeatedTimers counts the scheduled events that may have fired before a restore, and returns the time until the last
// one is due. It reads all timers.
func (s *Store) RepeatedTimers(ctx context.Context, r Restore) (n int64, last time.Duration, err error) {
	var due, now time.Time
	err = s.DB.Read(ctx, func(q *sqldb.Tx) {
		q.One([]any{&n, sqldb.Micros{Into: &due}, sqldb.Micros{Into: &now}}, "SELECT count(*), "+q.Time("max(send_at)")+
			", "+q.Now()+" FROM sekali_outbox_later WHERE "+isRepeatedEvent(r))
	})

	return n, max(0, due.Sub(now)), err
}

// DateUnsent gives a first time to the backup's unsent events whose writer lacks KeepSent. The lost database may have
// sent them, so the work that they cause is repeated.
func (s *Store) DateUnsent(ctx context.Context, r Restore, first time.Time) error {
	const name = wire.HeaderFirstTime + "="
	set := " SET metadata = " + AppendedMetadata(s.DB, name+url.QueryEscape(wire.FormatFirstTime(first))) +
		" WHERE " + isEvent + " AND instr(metadata, '" + name + "') = 0"

	return s.DB.Write(ctx, func(q *sqldb.Tx) error {
		q.Exec("UPDATE sekali_outbox_later"+set+" AND send_at <= ?", r.At)
		q.Exec("UPDATE sekali_outbox"+set+" AND created_at <= ?", r.At)
		q.Exec("UPDATE sekali_outbox_aside"+set+" AND created_at <= ? AND "+outboxrow.IsParked, r.At)
		return nil
	})
}

// AppendedMetadata returns an expression for the column metadata with one more percent-encoded pair.
func AppendedMetadata(db *sqldb.DB, pair string) string {
	if db.MySQL() {
		return "concat(metadata, '&" + pair + "')"
	}

	return "metadata || '&" + pair + "'"
}
