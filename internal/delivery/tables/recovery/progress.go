package recovery

import (
	"context"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/tables/outboxrow"
	"github.com/sekali-mq/sekali/internal/storage/format/relaylease"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// yieldLasts is how long a relay counts as running after it has yielded its lease. It is no longer than a lease.
const yieldLasts = 5 * time.Second

// Relaying reports whether a relay has renewed or yielded its lease within the last seconds. That in a backup has ended.
func (s *Store) Relaying(ctx context.Context) (yes bool, err error) {
	err = s.DB.Read(ctx, func(q *sqldb.Tx) {
		q.Each(func(scan func(into ...any)) {
			var holder string
			var held bool
			scan(&holder, &held)
			yes = yes || held || relaylease.ParseHolder(holder).Yielded
		}, "SELECT holder, until > now() FROM sekali_outbox_relay WHERE id > 0 AND until > ?", -yieldLasts)
	})

	return yes, err
}

// Unsent counts the rows for some topics that were written to the outbox until a time, and are still there.
func (s *Store) Unsent(ctx context.Context, topics wire.Subscribed, until time.Time) (total int64, err error) {
	err = s.DB.Read(ctx, func(q *sqldb.Tx) {
		total = 0
		q.Each(func(scan func(...any)) {
			var topic string
			var n int64
			scan(&topic, &n)
			if topics.MayRead(outboxrow.Decode(topic)) {
				total += n
			}
		}, "SELECT topic, count(*) FROM "+outboxrow.WaitingRows("", "topic, created_at")+
			" AS waiting WHERE created_at <= ? GROUP BY topic", until)
	})

	return total, err
}

// Deferred counts the messages that arrived during a recovery, and are not back in their queues.
func (s *Store) Deferred(ctx context.Context) (int64, error) {
	const deferred = " WHERE " + isDeferred + ")"

	return s.count(ctx, "SELECT (SELECT count(*) FROM sekali_outbox_later"+deferred+
		" + (SELECT count(*) FROM "+outboxrow.WaitingRows("", "metadata")+" AS waiting"+deferred)
}

// Period returns how long the latest sent message is kept, or 0 if there is none.
func (s *Store) Period(ctx context.Context) (time.Duration, error) {
	micros, err := s.count(ctx, "SELECT "+s.DB.Time("keep_until")+" - "+s.DB.Time("sent_at")+" FROM sekali_sent ORDER BY id DESC LIMIT 1")
	return time.Duration(micros) * time.Microsecond, err
}

func (s *Store) count(ctx context.Context, query string, args ...any) (n int64, err error) {
	err = s.DB.Read(ctx, func(q *sqldb.Tx) { q.One([]any{&n}, query, args...) })
	return n, err
}
