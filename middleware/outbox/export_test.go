package outbox

import (
	"context"
	"net/url"
	"strconv"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"

	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// TakeWake reports whether Wake was called since the last time. No relay may run.
func (o *Outbox) TakeWake() bool {
	select {
	case <-o.woken:
		return true
	default:
		return false
	}
}

// TimeInSQL returns a time as a value for the outbox's database.
func (o *Outbox) TimeInSQL(t time.Time) string {
	return o.db.TimeOf(strconv.FormatInt(t.UnixMicro(), 10))
}

// StoreOldRetry writes a retry among the timers, as a hand-wired consumer of an earlier release did. It is for the queue
// in wire.HeaderQueue.
func (o *Outbox) StoreOldRetry(ctx context.Context, msg *message.Message, wait time.Duration) error {
	metadata := make(url.Values)
	for name, value := range msg.Metadata {
		if name != eventID {
			metadata.Set(name, value)
		}
	}
	r := newRow(msg.Metadata.Get(wire.HeaderQueue), msg.Metadata.Get(eventID), msg, metadata)
	names, places := o.owner.inserted()

	return o.db.Write(ctx, func(q *sqldb.Tx) error {
		q.Exec("INSERT INTO sekali_outbox_later (send_at, name, "+names+") VALUES (?, ?, "+places+")",
			append([]any{wait, outboxrow.RetryName}, r.values()...)...)
		return nil
	})
}
