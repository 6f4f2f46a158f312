package query

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// scanStep limits the letters of one statement of ScanIDs, which can have large bodies.
const scanStep = 50

// ScanNewest implements letter.Scan. Its statement has an argument, because lib/pq would otherwise get the bodies in hex.
func ScanNewest(ctx context.Context, l *store.Table, below int64, rows, bodyBytes int, visit func(letter.Searchable)) error {
	return scanRows(ctx, l, bodyBytes, visit, " WHERE id < ? ORDER BY id DESC LIMIT "+strconv.Itoa(rows), below)
}

// ScanIDs visits the letters with these IDs that exist, each with bodyBytes of its body.
func ScanIDs(ctx context.Context, l *store.Table, ids []int64, bodyBytes int, visit func(letter.Searchable)) error {
	for some := range slices.Chunk(ids, scanStep) {
		if err := scanRows(ctx, l, bodyBytes, visit, " WHERE id IN ?", some); err != nil {
			return err
		}
	}

	return nil
}

// scanRows reads each row once, and holds one message at a time. where is the rest of the SELECT.
func scanRows(ctx context.Context, l *store.Table, bodyBytes int, visit func(letter.Searchable), where string, args ...any) error {
	return l.Read(ctx, func(q *store.Tx) {
		q.PreferIndexes()
		statement := fmt.Sprintf("SELECT id, queue, state, message_key, error_text, %s, %s, envelope, substr(body, 1, %d) "+
			"FROM sekali_dead_letters%s", q.Time("collected_at"), q.Time("first_failure"), bodyBytes, where)

		q.Each(func(scan func(...any)) {
			var s letter.Searchable
			var key string
			var envelope []byte
			scan(&s.ID, &s.Place, &s.State, &key, &s.Error, sqldb.Micros{Into: &s.At},
				sqldb.Micros{Into: &s.FirstFailure}, &envelope, &s.Body)
			if q.Err != nil {
				return
			}

			m, err := dead.Decode(envelope)
			if err != nil {
				q.Err = fmt.Errorf("letter %d: %w", s.ID, err)
				return
			}
			s.Label = cmp.Or(key, m.Properties.MessageID, m.UUID)
			s.Names = searchedNames(key, m)
			s.Headers = m.Headers
			visit(s)
		}, statement, args...)
	})
}

// searchedNames returns the texts of a letter that every search covers, beside its error, headers and body.
func searchedNames(key string, m *dead.Message) []letter.Named {
	return []letter.Named{
		{Name: "key", Text: key},
		{Name: "message ID", Text: m.Properties.MessageID},
		{Name: "UUID", Text: m.UUID},
		{Name: "correlation ID", Text: m.Properties.CorrelationID},
		{Name: "routing key", Text: m.RoutingKey},
		{Name: "type", Text: m.Properties.Type},
	}
}
