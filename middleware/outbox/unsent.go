package outbox

import (
	"context"
	"fmt"
	"slices"

	"github.com/sekali-mq/sekali/internal/letter"
	"github.com/sekali-mq/sekali/internal/outrow"
	"github.com/sekali-mq/sekali/internal/sqldb"
)

// Unsent is a message that is not sent yet, with its Topic and EventID. WrittenAt is when it was written, and SendAt
// when it will be sent if that is later. If it was set aside, Aside is its id.
type Unsent = letter.Unsent

// Unsent returns the messages that are not sent yet and have this event_id or correlation_id, or that the message with
// this key caused. It reads the whole outbox.
func (o *Outbox) Unsent(ctx context.Context, key string) (all []Unsent, err error) {
	where, args := outrow.Mentions(key)
	err = o.db.Read(ctx, func(q *sqldb.Tx) {
		for table, more := range map[string]string{"sekali_outbox": "0, NULL", "sekali_outbox_later": "0, " + q.Time("send_at"), "sekali_outbox_aside": "id, NULL"} {
			q.Each(func(scan func(into ...any)) {
				var r row
				var u Unsent
				scan(&r.eventID, &r.topic, &r.metadata, sqldb.Micros{Into: &u.WrittenAt}, &u.Aside, sqldb.Micros{Into: &u.SendAt})
				if outrow.Relate(key, r.eventID, r.topic, r.metadata, &u) {
					all = append(all, u)
				}
			}, "SELECT event_id, topic, metadata, "+q.Time("created_at")+", "+more+" FROM "+table+" WHERE "+where, args...)
		}
	})
	if err != nil {
		return nil, fmt.Errorf("look for messages that are not sent: %w", err)
	}
	slices.SortFunc(all, func(a, b Unsent) int { return a.WrittenAt.Compare(b.WrittenAt) })
	return all, nil
}
