package outbox

import (
	"context"
	"errors"
	"fmt"
	"net/url"

	"github.com/sekali-mq/sekali/internal/database"
	"github.com/sekali-mq/sekali/internal/letter"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// Erase deletes the messages with this event_id or correlation_id: the message itself, and those that came
// of it. They are not sent any more. Those that were sent already are not in the outbox. It reads the whole
// outbox. n is for the list of changes beside the inbox, which keeps the key.
func (o *Outbox) Erase(ctx context.Context, key string, n inbox.Note) (deleted int64, err error) {
	if key == "" {
		return 0, errors.New("erase messages that are not sent: the key is empty: pass an event_id or correlation_id")
	}

	list, err := o.actions(ctx)
	if err != nil {
		return 0, err
	}
	err = o.db.Write(ctx, func(q *database.Tx) error {
		deleted = 0
		// A DELETE waits for a transaction that moves a message to another table. That table is looked at later.
		for _, table := range []string{"sekali_outbox_aside", "sekali_outbox_later", "sekali_outbox", "sekali_outbox_aside"} {
			if ids := ofKey(q, table, key); len(ids) > 0 {
				res := q.Exec(q.DeleteByID(table)+"id IN ?", ids)
				if q.Err != nil {
					return q.Err
				}
				n, err := res.RowsAffected()
				if err != nil {
					return err
				}
				deleted += n
			}
		}
		list.add(q, n, "erase", key, fmt.Sprintf("unsent messages: %d", deleted))
		return nil
	})
	if err != nil {
		return 0, fmt.Errorf("erase messages that are not sent: %w", err)
	}
	return deleted, nil
}

// ofKey returns the ids of the messages with this event_id or correlation_id.
func ofKey(q *database.Tx, table, key string) (ids []int64) {
	q.Each(func(scan func(into ...any)) {
		var id int64
		var r row
		scan(&id, &r.eventID, &r.metadata)
		if _, msg := r.message(); msg.Metadata.Get(eventID) == key || msg.Metadata.Get(letter.HeaderCorrelation) == key {
			ids = append(ids, id)
		}
	}, "SELECT id, event_id, metadata FROM "+table+" WHERE event_id = ? OR instr(metadata, ?) > 0", url.QueryEscape(key), url.Values{letter.HeaderCorrelation: {key}}.Encode())
	return ids
}
