package recovery

import (
	"context"
	"database/sql"
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// Relative is a sent message that is related to a key, by the rules for unsent ones.
type Relative struct {
	ID      int64     `json:"id"`
	Topic   string    `json:"topic"`
	Broker  string    `json:"broker,omitempty"`
	EventID string    `json:"event_id"`
	At      time.Time `json:"sent_at"`
	// Causes and Correlated are as in letter.Unsent.
	Causes     string `json:"causes,omitempty"`
	Correlated bool   `json:"correlated,omitempty"`
}

// Related returns the sent messages with this event_id or correlation id, and those that the message with this key
// caused, the newest first. It reads the whole table in short transactions.
func (s *Store) Related(ctx context.Context, key string) iter.Seq2[Relative, error] {
	return s.RelatedAfter(ctx, key, 0)
}

// BeforeNewest returns the ID after which the newest sent messages begin, so many of them. It is 0 if there are no others.
func (s *Store) BeforeNewest(ctx context.Context, rows int) (id int64, err error) {
	err = s.DB.Poll(ctx, func(q *sqldb.Tx) { id = q.BeforeNewest(s.sent(), rows) })
	return id, err
}

// RelatedAfter is Related for the messages after an ID.
func (s *Store) RelatedAfter(ctx context.Context, key string, after int64) iter.Seq2[Relative, error] {
	mentions, args := outboxrow.Mentions(key)

	return func(yield func(Relative, error) bool) {
		for below := ""; ; {
			var last sql.NullInt64
			var found []Relative
			err := s.DB.Poll(ctx, func(q *sqldb.Tx) {
				q.One([]any{&last}, "SELECT max(id) FROM "+s.sent()+below)
				q.Each(func(scan func(...any)) {
					var r Relative
					var metadata string
					var u letter.Unsent
					scan(&r.ID, &r.EventID, &r.Topic, &metadata, &r.Broker, sqldb.Micros{Into: &r.At})
					if outboxrow.Relate(key, r.EventID, r.Topic, metadata, &u) {
						found = append(found, Relative{r.ID, u.Topic, outboxrow.Decode(r.Broker), u.EventID, r.At, u.Causes, u.Correlated})
					}
				}, fmt.Sprintf("SELECT id, event_id, topic, metadata, broker, %s FROM %s WHERE id BETWEEN %d AND %d AND %s ORDER BY id",
					q.Time("sent_at"), s.sent(), max(after, last.Int64-sentWindow)+1, last.Int64, mentions), args...)
			})
			if err != nil {
				yield(Relative{}, fmt.Errorf("search the sent messages: %w", err))
				return
			}

			for _, r := range slices.Backward(found) {
				if !yield(r, nil) {
					return
				}
			}
			if last.Int64-sentWindow <= after {
				return
			}
			below = fmt.Sprint(" WHERE id <= ", last.Int64-sentWindow)
		}
	}
}

// DeleteSent deletes sent messages, and returns how many of them were left.
func (s *Store) DeleteSent(q *sqldb.Tx, ids []int64) (deleted int64) {
	return q.Affected(q.DeleteByID(s.sent())+"id IN ?", ids)
}

// EraseReceipts deletes the receipts that have a key as their event ID or key.
func (s *Store) EraseReceipts(ctx context.Context, key string) error {
	var found [][2]string
	forms := wire.StoredForms(key)
	err := s.DB.Read(ctx, func(q *sqldb.Tx) { // a DELETE would lock what it reads
		q.Each(func(scan func(...any)) {
			var consumer, eventID string
			scan(&consumer, &eventID)
			found = append(found, [2]string{consumer, eventID})
		}, "SELECT consumer, event_id FROM sekali_receipts WHERE event_id IN ? OR message_key IN ?", forms, forms)
	})
	if err != nil || len(found) == 0 {
		return err
	}

	return s.DB.Write(ctx, func(q *sqldb.Tx) error {
		for _, r := range found {
			q.Exec("DELETE FROM sekali_receipts WHERE consumer = ? AND event_id = ?", r[0], r[1])
		}

		return nil
	})
}

// Expiry is the progress of deleting expired messages.
type Expiry struct {
	// From is the last deadline that was passed, so that a step does not read the index entries of deleted rows again.
	From time.Time
	// Wait is the time until the next message expires. It is 0 if more may have expired, and negative if there is none.
	Wait time.Duration
}

// Expire deletes at most limit messages whose time is over, beginning at the deadline from, which may be zero.
func (s *Store) Expire(ctx context.Context, from time.Time, limit int) (e Expiry, err error) {
	if from.IsZero() {
		from = time.Unix(0, 0)
	}

	var ids []int64
	e = Expiry{From: from, Wait: -1}
	// The clock is not in the condition: PostgreSQL would read the whole index to find that nothing is due.
	err = s.DB.Poll(ctx, func(q *sqldb.Tx) {
		var now time.Time
		q.One([]any{sqldb.Micros{Into: &now}}, "SELECT "+q.Now())
		q.Each(func(scan func(...any)) {
			var id int64
			var until time.Time
			switch scan(&id, sqldb.Micros{Into: &until}); {
			case !until.After(now):
				ids, e.From = append(ids, id), until
			case e.Wait < 0:
				e.Wait = until.Sub(now)
			}
		}, fmt.Sprintf("SELECT id, %s FROM %s WHERE keep_until >= ? ORDER BY keep_until LIMIT %d",
			q.Time("keep_until"), s.sent(), limit), from)
	})
	if err != nil || len(ids) == 0 {
		return e, err
	}
	if len(ids) == limit {
		e.Wait = 0
	}

	return e, s.DB.Write(ctx, func(q *sqldb.Tx) error {
		s.DeleteSent(q, ids)
		return nil
	})
}
