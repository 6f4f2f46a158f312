package recovery

import (
	"context"
	"database/sql"
	"fmt"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// Bounds says what sekali_sent has at one moment.
type Bounds struct {
	// Last is the highest id, and Oldest the earliest time of sending. Both are zero if the table is empty.
	Last   int64
	Oldest time.Time
	// Now is the database's time.
	Now time.Time
}

// Bounds reads only the ends of two indexes.
func (s *Store) Bounds(ctx context.Context) (b Bounds, err error) {
	var last sql.NullInt64
	err = s.DB.Poll(ctx, func(q *sqldb.Tx) {
		q.One([]any{&last, sqldb.Micros{Into: &b.Now}}, "SELECT max(id), "+q.Now()+" FROM "+s.sent())
		q.One([]any{sqldb.Micros{Into: &b.Oldest}}, "SELECT "+q.Time("sent_at")+" FROM "+s.sent()+" ORDER BY sent_at LIMIT 1")
	})
	if err != nil {
		return b, fmt.Errorf("read sent messages: %w", err)
	}
	b.Last = last.Int64

	return b, nil
}

// LastSent returns when the last kept message before a time was sent, or zero.
func (s *Store) LastSent(ctx context.Context, before time.Time) (at time.Time, err error) {
	err = s.DB.Poll(ctx, func(q *sqldb.Tx) {
		q.One([]any{sqldb.Micros{Into: &at}},
			"SELECT "+q.Time("sent_at")+" FROM "+s.sent()+" WHERE sent_at < ? ORDER BY sent_at DESC LIMIT 1", before)
	})
	if err != nil {
		return at, fmt.Errorf("read sent messages: %w", err)
	}

	return at, nil
}
