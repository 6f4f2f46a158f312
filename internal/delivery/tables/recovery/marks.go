package recovery

import (
	"context"
	"crypto/sha256"
	"fmt"
	"slices"

	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// Mark is a kind of fact about the latest restore. Marks are rows of sekali_receipts without a consumer.
type Mark string

const (
	// Guarded names a topic whose repeated events the relay withholds.
	Guarded Mark = "guarded"
	// SentLate names a topic whose withheld events went out behind newer events, to a consumer with lanes.
	SentLate Mark = "late"
	// LeftOut names a withheld event that the replay did not give to a restored consumer, by its ID.
	LeftOut Mark = "left-out"
	// Stable names a consumer for which an operator has declared calls.Config.StableReference.
	Stable Mark = "stable"
	// StartedEarly has the empty name. The service was running when the restore was recorded.
	StartedEarly Mark = "early"
)

// id is the event_id of a mark. Its message_key is the name.
func (m Mark) id(restore int64, name string) string {
	return fmt.Sprintf("%s %d %x", m, restore, sha256.Sum256([]byte(name)))
}

// Marked returns the names that have a mark.
func (s *Store) Marked(ctx context.Context, m Mark) (names []string, err error) {
	err = s.DB.Poll(ctx, func(q *sqldb.Tx) {
		names = nil
		q.Each(func(scan func(...any)) {
			var restore int64
			var id, name string
			if scan(&restore, &id, &name); id == m.id(restore, name) {
				names = append(names, name)
			}
		}, "SELECT (SELECT coalesce(max(id), 0) FROM "+s.DB.Schema+"sekali_restores), event_id, message_key FROM "+
			s.DB.Schema+"sekali_receipts WHERE consumer = ''")
	})
	slices.Sort(names)

	return names, err
}

// SetMark marks names for a restore.
func (s *Store) SetMark(ctx context.Context, restore int64, m Mark, names ...string) error {
	rows := make(map[receiptID]Receipt, len(names))
	for _, name := range names {
		rows[receiptID{event: m.id(restore, name)}] = Receipt{Key: name}
	}

	return s.writeReceipts(ctx, rows)
}

// ClearMark undoes SetMark.
func (s *Store) ClearMark(ctx context.Context, restore int64, m Mark, names ...string) error {
	return s.DB.Write(ctx, func(q *sqldb.Tx) error {
		for _, name := range names {
			q.Exec("DELETE FROM sekali_receipts WHERE consumer = '' AND event_id = ?", m.id(restore, name))
		}
		return nil
	})
}
