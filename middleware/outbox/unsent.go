package outbox

import (
	"context"
	"fmt"
	"slices"

	"github.com/sekali-mq/sekali/internal/delivery/letter"
	"github.com/sekali-mq/sekali/internal/delivery/tables/environment"
	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/delivery/tables/queued"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// Unsent is a message of an outbox that is not sent yet. Its fields are:
//
//	Topic        string
//	EventID      string
//	WrittenAt    time.Time
//	SendAt       time.Time // when it will be sent, if it is scheduled
//	Behind       bool      // it waits behind the retry of an earlier message of its group
//	Group        string    // that group
//	BlockedBy    string    // the key of that earlier message, in stored form
//	Attempts     int       // the failed attempts of a retry
//	LastError    string    // why the last attempt failed
//	FirstFailure time.Time // when the first attempt failed
//	Aside        int64     // its ID, if it was set aside
//	Withheld     bool      // it waits for an operator's decision about a copy of the database
//	Key          string    // in stored form, if it waits for a retry
//	Causes       string    // the claims that led to it, the earliest first: consumer=key&consumer=key, percent-encoded
//	Correlated   bool      // it has the correlation ID that was looked for, but another message caused it
type Unsent = letter.Unsent

// Unsent returns the messages that are not sent yet and have this event_id or correlation_id, or that the message with
// this key caused. It reads the whole outbox.
func (o *Outbox) Unsent(ctx context.Context, key string) (all []Unsent, err error) {
	all, _, err = o.unsentAmong(ctx, key, 0)
	return all, err
}

// unsentAmong implements outboxlink.Bounded.Unsent.
func (o *Outbox) unsentAmong(ctx context.Context, key string, newest int) (all []Unsent, partial bool, err error) {
	where, args := outboxrow.Mentions(key)
	tables := map[string]string{
		"sekali_outbox":       "0, NULL, 0, 0",
		"sekali_outbox_later": "0, " + o.db.Time("send_at") + ", 0, name = '" + retryName + "'",
		"sekali_outbox_aside": "CASE WHEN " + outboxrow.IsSetAside + " THEN id ELSE 0 END, NULL, 0, 0",
	}
	if exists, err := queued.Beside(ctx, o.db); err != nil {
		return nil, false, fmt.Errorf("look for messages that are not sent: %w", err)
	} else if exists {
		tables[queued.Table] = "0, " + o.db.Time("due_at") + ", behind, 0"
	}
	copied, err := environment.InspectIfAllowed(ctx, o.db)
	if err != nil {
		return nil, false, fmt.Errorf("look for messages that are not sent: %w", err)
	}

	err = o.db.Read(ctx, func(q *sqldb.Tx) {
		behind := make(map[int]int64) // row IDs by index in all
		for table, more := range tables {
			var ids string
			if before := q.BeforeNewest(table, newest); before > 0 {
				ids = sqldb.IDsAfter(before) + " AND "
				partial = true
			}
			q.Each(func(scan func(into ...any)) {
				var r row
				var u Unsent
				var hasRetryName bool
				scan(&r.id, &r.eventID, &r.topic, &r.metadata,
					sqldb.Micros{Into: &u.WrittenAt}, &u.Aside, sqldb.Micros{Into: &u.SendAt}, &u.Behind, &hasRetryName)
				u.Withheld = copied.Withholds(table, r.id)
				switch table {
				case queued.Table:
					letter.SetWaitingRow(&u, letter.WaitingRow{ID: r.id})
				case laterTable.Name:
					letter.SetWaitingRow(&u, letter.WaitingRow{ID: r.id, Timer: !hasRetryName, OutboxRetry: hasRetryName})
				}
				if outboxrow.Relate(key, r.eventID, r.topic, r.metadata, &u) {
					if u.Behind {
						behind[len(all)] = r.id
					}
					all = append(all, u)
				}
			}, "SELECT id, event_id, topic, metadata, "+q.Time("created_at")+", "+more+
				" FROM "+table+" WHERE "+ids+where, args...)
		}

		for i, id := range behind {
			b := queued.Blocker(q, id)
			all[i].Group, all[i].BlockedBy = b.Group, b.Key
		}
	})
	if err != nil {
		return nil, false, fmt.Errorf("look for messages that are not sent: %w", err)
	}
	slices.SortFunc(all, func(a, b Unsent) int { return a.WrittenAt.Compare(b.WrittenAt) })
	return all, partial, nil
}
