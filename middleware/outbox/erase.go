package outbox

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/storage/format/erasure"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
	"github.com/sekali-mq/sekali/middleware/inbox/driver"
)

// Erase deletes the messages that Unsent returns for a key, event_id or correlation_id. They are not sent any more. It
// also deletes those that KeepSent has kept, and counts them. It reads the whole outbox, and all kept messages. n is for
// the list of changes beside the inbox, which keeps a hash of the key.
func (o *Outbox) Erase(ctx context.Context, key string, n inbox.Note) (deleted int64, err error) {
	return o.erase(ctx, key, n, true)
}

// eraseCaused is Erase, but keeps what came of another message with the same correlation_id.
func (o *Outbox) eraseCaused(ctx context.Context, key string, n inbox.Note) (deleted int64, err error) {
	return o.erase(ctx, key, n, false)
}

func (o *Outbox) erase(ctx context.Context, key string, n inbox.Note, correlated bool) (deleted int64, err error) {
	if key == "" {
		return 0, errors.New("erase messages that are not sent: the key is empty: pass an event_id or correlation_id")
	}

	list, err := o.actions(ctx)
	if err != nil {
		return 0, err
	}
	record := func(q *sqldb.Tx, detail string) {
		list.record(q, erasure.Of(key).Entry(driver.Action{
			ID: n.ID, Who: n.Who, Why: n.Why,
			Action: erasure.Action, Key: wire.StoredForms(key)[0], Detail: detail,
		}))
	}

	tables, err := queued.After(ctx, o.db, "sekali_outbox_aside", "sekali_outbox_later", "sekali_outbox", "sekali_outbox_aside")
	if err != nil {
		return 0, fmt.Errorf("erase messages that are not sent: %w", err)
	}
	err = o.db.Write(ctx, func(q *sqldb.Tx) error {
		deleted = 0
		// A DELETE waits for a transaction that moves a message to another table. That table is looked at later.
		for _, table := range tables {
			for ids := range slices.Chunk(ofKey(q, table, key, correlated), 1000) {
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
		if deleted > 0 && slices.Contains(tables, queued.Table) {
			queued.Repair(o.db, q)
		}
		record(q, fmt.Sprintf("unsent messages: %d", deleted))
		return nil
	})
	if err != nil {
		return 0, fmt.Errorf("erase messages that are not sent: %w", err)
	}

	// They come last: a row that the relay has moved since it was read above is among them now.
	sent, err := o.eraseSent(ctx, key, correlated, func(q *sqldb.Tx, count int64) {
		record(q, fmt.Sprintf("sent messages: %d", count))
	})
	if err != nil {
		err = fmt.Errorf("erase sent messages: %w", err)
	}
	return deleted + sent, err
}

// eraseSent deletes kept messages and receipts, if there are any. record runs in each transaction.
func (o *Outbox) eraseSent(ctx context.Context, key string, correlated bool, record func(*sqldb.Tx, int64)) (deleted int64, err error) {
	store, err := o.link.StoreInUse(ctx)
	if store == nil {
		return 0, err
	}

	var all []int64
	for r, err := range store.Related(ctx, key) {
		if err != nil {
			return 0, err
		}
		if correlated || !r.Correlated {
			all = append(all, r.ID)
		}
	}

	for ids := range slices.Chunk(all, 1000) {
		var count int64
		err := o.db.Write(ctx, func(q *sqldb.Tx) error {
			count = store.DeleteSent(q, ids)
			record(q, count)
			return nil
		})
		if err != nil {
			return deleted, err
		}
		deleted += count
	}
	return deleted, store.EraseReceipts(ctx, key)
}

// ofKey returns the ids of the messages to erase.
func ofKey(q *sqldb.Tx, table, key string, correlated bool) (ids []int64) {
	where, args := outboxrow.Mentions(key)
	q.Each(func(scan func(into ...any)) {
		var r row
		var u Unsent
		scan(&r.id, &r.eventID, &r.metadata)
		if outboxrow.Relate(key, r.eventID, r.topic, r.metadata, &u) && (correlated || !u.Correlated) {
			ids = append(ids, r.id)
		}
	}, "SELECT id, event_id, metadata FROM "+table+" WHERE "+where, args...)
	return ids
}
