package history

import (
	"context"
	"encoding/json"
	"slices"
	"time"
)

const (
	// unreadRow takes the place of a consumer's name. The row has its JSON in the column of errors, and no buckets, so
	// every release takes it for a consumer without history.
	unreadRow = "(sekali: unread queues)"
	// maxUnreadBytes fits a TEXT column of MySQL.
	maxUnreadBytes = 60_000
)

// UnreadQueue is a queue that a relay has sent to, and that had messages but no consumer.
type UnreadQueue struct {
	Service string `json:"service"`
	Topic   string `json:"topic"`
	// Broker is the broker's name, or the virtual host.
	Broker  string `json:"broker"`
	Queue   string `json:"queue"`
	Waiting int    `json:"waiting"`
	// Uncounted says why the broker refuses to count the queue. The queue may well have a consumer then.
	Uncounted string `json:"uncounted,omitempty"`
	// No message has left the queue from Since until Seen, by the database's clock.
	Since time.Time `json:"since"`
	Seen  time.Time `json:"seen"`
}

// decodeUnread leaves out the queues that no relay has counted for a day. A damaged row starts anew.
func decodeUnread(rows []Row, now time.Time) (all []UnreadQueue) {
	i := slices.IndexFunc(rows, func(r Row) bool { return r.Consumer == unreadRow })
	if i < 0 || json.Unmarshal(rows[i].Errors, &all) != nil {
		return nil
	}

	return slices.DeleteFunc(all, func(q UnreadQueue) bool { return now.Sub(q.Seen) > time.Duration(Day) })
}

// Unread returns what the relays of all services in the database have recorded, and the database's time.
func (r *Recorder) Unread(ctx context.Context) (all []UnreadQueue, now time.Time, err error) {
	if r.store == nil {
		return nil, now, ErrNoStore
	}
	stored, err := r.store.ReadHistory(ctx)

	return decodeUnread(stored.Rows, stored.Now), stored.Now, err
}

// EditUnread replaces the unread queues, under a lock. If they do not fit their row, the last ones are left out.
func (r *Recorder) EditUnread(ctx context.Context, edit func(all []UnreadQueue, now time.Time) []UnreadQueue) error {
	if r.store == nil {
		return ErrNoStore
	}
	select {
	case r.writing <- struct{}{}: // an earlier state of the instance must not overwrite a later one
		defer func() { <-r.writing }()
	case <-ctx.Done():
		return context.Cause(ctx)
	}

	return r.store.UpdateHistory(ctx, []string{unreadRow}, func(now time.Time, rows []Row) InstanceRow {
		for i := range rows {
			rows[i].Errors = encodeUnread(edit(decodeUnread(rows, now), now.UTC()))
		}
		return r.instanceRow(now.Sub(time.Now().Round(0)))
	})
}

func encodeUnread(all []UnreadQueue) []byte {
	for ; ; all = all[:len(all)*3/4] {
		if text, err := json.Marshal(all); err == nil && len(text) <= maxUnreadBytes {
			return text
		}
	}
}
