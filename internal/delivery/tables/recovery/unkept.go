package recovery

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"strings"
	"time"

	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// A relay records the messages that it sends without keeping them in sekali_receipts, because a producer may have no
// audit log. These rows have the consumer "", which no release reads receipts for. There is one row for each day,
// broker and topic: message_key is the broker, and noted_at and retry_at are the ends of the period.

const (
	// UnkeptSpan is how long after its start one call of NoteUnkept covers further messages.
	UnkeptSpan = 10 * time.Second
	// unkeptDays is the age at which NoteUnkept deletes a row.
	unkeptDays = 400
	// dayLayout begins an event_id, so that old rows are a range of the primary key.
	dayLayout = "20060102"
)

// Unkept is a period in which messages were sent to a broker and not kept. Its times are by the database's clock.
type Unkept struct {
	Broker       string
	Since, Until time.Time
}

// NoteUnkept records that messages to distinct topics are being sent without being kept.
func (s *Store) NoteUnkept(q *sqldb.Tx, broker string, topics []string) {
	today := time.Now().UTC()
	var rows []string
	var args []any
	for _, topic := range topics {
		rows = append(rows, "('', ?, ?, FALSE, now(), ?)")
		args = append(args, today.Format(dayLayout)+nameDigest(broker)+nameDigest(topic), broker, UnkeptSpan)
	}

	extend := " ON CONFLICT (consumer, event_id) DO UPDATE SET retry_at = excluded.retry_at"
	if q.MySQL() {
		extend = " ON DUPLICATE KEY UPDATE retry_at = VALUES(retry_at)"
	}
	q.Exec("INSERT INTO "+s.DB.Schema+"sekali_receipts (consumer, event_id, message_key, skipped, noted_at, retry_at) "+
		"VALUES "+strings.Join(rows, ", ")+extend, args...)
	q.Exec("DELETE FROM "+s.DB.Schema+"sekali_receipts WHERE consumer = '' AND event_id < ?",
		today.AddDate(0, 0, -unkeptDays).Format(dayLayout))
}

// Unkept returns the recorded periods of a subscribed topic, oldest first. Only digests of topics are recorded, so a
// pattern has the periods of all topics.
func (s *Store) Unkept(ctx context.Context, topic string) (all []Unkept, err error) {
	route := wire.ParseRoute(topic, "")
	byKey := "%" + nameDigest(route.Key)
	if route.IsPattern() {
		byKey = "2%" // the year tells these rows from marks
	}

	err = s.DB.Read(ctx, func(q *sqldb.Tx) {
		all = nil
		q.Each(func(scan func(...any)) {
			var u Unkept
			scan(&u.Broker, sqldb.Micros{Into: &u.Since}, sqldb.Micros{Into: &u.Until})
			all = append(all, u)
		}, "SELECT message_key, "+q.Time("noted_at")+", "+q.Time("retry_at")+
			" FROM sekali_receipts WHERE consumer = '' AND (event_id LIKE ? OR event_id LIKE ?) ORDER BY noted_at",
			"%"+nameDigest(topic), byKey)
	})

	return all, err
}

func nameDigest(name string) string {
	sum := sha256.Sum256([]byte(name))
	return hex.EncodeToString(sum[:8])
}
