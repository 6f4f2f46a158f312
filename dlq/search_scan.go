package dlq

import (
	"cmp"
	"context"
	"fmt"

	"github.com/sekali-mq/sekali/internal/core/message/letter"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// scanNewest implements letter.Scan. It reads each row once, and holds one message at a time.
func (l *Letters) scanNewest(ctx context.Context, below int64, rows, bodyBytes int, visit func(letter.Searchable)) error {
	return l.read(ctx, func(q *tx) {
		q.PreferIndexes()
		statement := fmt.Sprintf("SELECT id, queue, state, message_key, error_text, %s, envelope, substr(body, 1, %d) "+
			"FROM sekali_dead_letters WHERE id < %d ORDER BY id DESC LIMIT %d", q.Time("collected_at"), bodyBytes, below, rows)

		q.Each(func(scan func(...any)) {
			var s letter.Searchable
			var key string
			var envelope []byte
			scan(&s.ID, &s.Place, &s.State, &key, &s.Error, sqldb.Micros{Into: &s.At}, &envelope, &s.Body)
			if q.Err != nil {
				return
			}

			m, err := decodeMessage(envelope)
			if err != nil {
				q.Err = fmt.Errorf("letter %d: %w", s.ID, err)
				return
			}
			s.Label = cmp.Or(key, m.Properties.MessageID, m.UUID)
			s.Names = searchedNames(key, m)
			s.Headers = m.Headers
			visit(s)
		}, statement)
	})
}

// searchedNames returns the texts of a letter that every search covers, beside its error, headers and body.
func searchedNames(key string, m *Message) []letter.Named {
	return []letter.Named{
		{Name: "key", Text: key},
		{Name: "message ID", Text: m.Properties.MessageID},
		{Name: "UUID", Text: m.UUID},
		{Name: "correlation ID", Text: m.Properties.CorrelationID},
		{Name: "routing key", Text: m.RoutingKey},
		{Name: "type", Text: m.Properties.Type},
	}
}
