package recovery

import (
	"context"
	"time"

	"github.com/sekali-mq/sekali/internal/sqldb"
)

// Receipt says what became of an event at a consumer, where the claims cannot. It is written after the fact, and may be
// lost: then the event only looks missing, and its replay is a duplicate.
type Receipt struct {
	// Key is the stored key that the consumer gave it, or "".
	Key string
	// Skipped: it was acknowledged without a claim.
	Skipped bool
	// RetryAt is when its latest delayed retry is due, or zero.
	RetryAt time.Time
}

// Receipts returns those of a consumer with these present and former names, by event ID. IDs are in the form of
// inbox.StoredKey.
func (s *Store) Receipts(ctx context.Context, names, eventIDs []string) (map[string]Receipt, error) {
	found := make(map[string]Receipt)
	if len(eventIDs) == 0 {
		return found, nil
	}

	err := s.DB.Read(ctx, func(q *sqldb.Tx) {
		q.Each(func(scan func(...any)) {
			var id string
			var r Receipt
			scan(&id, &r.Key, &r.Skipped, sqldb.Micros{Into: &r.RetryAt})
			found[id] = r
		}, "SELECT event_id, message_key, skipped, "+q.Time("retry_at")+
			" FROM sekali_receipts WHERE consumer IN ? AND event_id IN ? ORDER BY noted_at", names, eventIDs)
	})

	return found, err
}
