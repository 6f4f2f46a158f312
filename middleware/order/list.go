package order

import (
	"cmp"
	"context"
	"math"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/base/shown"
	"github.com/sekali-mq/sekali/internal/storage/format/numbering"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// Filter selects held messages, or the groups that have them. The zero value selects all.
type Filter struct {
	// Consumer defaults to all.
	Consumer string
	// Group defaults to all.
	Group string
	// Key is the idempotency key of a held message. Defaults to all.
	Key string
	// Limit of results. Defaults to none.
	Limit int
}

// Gap is a group that has held messages.
type Gap struct {
	Consumer, Group string
	// Next is the number that the group waits for, FirstHeld the lowest held one, and Held counts the held messages.
	Next, FirstHeld, Held int64
	// Since is when the oldest of them was stored.
	Since time.Time
}

// Held is a message that waits for its turn.
type Held struct {
	Consumer, Group, Key string
	Number               int64
	Since                time.Time
}

// Stats counts the waiting groups and held messages of a consumer.
type Stats struct {
	Consumer     string
	Groups, Held int64
	// Since is when the oldest message was stored.
	Since time.Time
}

// where returns a condition and its arguments, followed by the limit. byKey is the condition for Key.
func (f Filter) where(byKey string) (text string, args []any) {
	text = " WHERE 1 = 1"
	if f.Consumer != "" {
		text, args = text+" AND consumer = ?", append(args, f.Consumer)
	}
	if f.Group != "" {
		text, args = text+" AND group_key IN ?", append(args, wire.StoredForms(f.Group))
	}
	if f.Key != "" {
		text, args = text+" AND "+byKey, append(args, wire.StoredForms(f.Key))
	}
	return text, append(args, cmp.Or(max(f.Limit, 0), math.MaxInt32))
}

// Waiting lists the groups that have held messages, oldest first.
func (s *Store) Waiting(ctx context.Context, f Filter) ([]Gap, error) {
	where, args := f.where("(consumer, group_key) IN (SELECT consumer, group_key FROM " + s.held + " WHERE message_key IN ?)")
	return list(ctx, s, func(g *Gap) []any {
		return []any{&g.Consumer, &g.Group, &g.Next, &g.FirstHeld, &g.Held, sqldb.Micros{Into: &g.Since}}
	}, "SELECT h.consumer, h.group_key, coalesce(g.done + 1, f.done, 1), lowest, n, "+s.db.Time("oldest")+
		" FROM (SELECT consumer, group_key, min(number) AS lowest, count(*) AS n, min(held_at) AS oldest FROM "+s.held+where+
		" GROUP BY consumer, group_key) h LEFT JOIN "+s.groups+" g ON g.consumer = h.consumer AND g.group_key = h.group_key"+
		" LEFT JOIN "+s.groups+" f ON f.consumer = h.consumer AND f.group_key = ?"+
		" ORDER BY oldest, h.consumer, h.group_key LIMIT ?",
		slices.Insert(args, len(args)-1, any(numbering.FirstKey))...)
}

// Progress says where a group stands.
type Progress struct {
	// Next is the number that it waits for.
	Next int64
	// Failed: that message has come and its handler has failed, so it is being retried or is a dead letter.
	Failed bool
	// Stopped: the group got numbers of two counters, one number for two messages, or a 0 too late. Its messages are
	// dead letters until Start.
	Stopped bool
}

// Version identifies the progress. With it as Note.Version, Skip and Start refuse a group that has moved, failed or
// stopped since.
func (p Progress) Version() string { return shown.Version(p.Next, p.Failed, p.Stopped) }

// Progress returns where a group stands, also if it holds no message.
func (s *Store) Progress(ctx context.Context, consumer, group string) (p Progress, err error) {
	err = s.db.Read(ctx, func(q *sqldb.Tx) {
		at := s.positions(q, consumer, wire.StoredForms(group)[:1], "")[0]
		p = Progress{at.Next, at.Failed, at.Stopped}
	})
	return p, wrap("read the progress of a group", err)
}

// Held lists held messages by consumer, group and number.
func (s *Store) Held(ctx context.Context, f Filter) ([]Held, error) {
	where, args := f.where("message_key IN ?")
	return list(ctx, s, func(h *Held) []any {
		return []any{&h.Consumer, &h.Group, &h.Key, &h.Number, sqldb.Micros{Into: &h.Since}}
	}, "SELECT consumer, group_key, message_key, number, "+s.db.Time("held_at")+" FROM "+s.held+where+
		" ORDER BY consumer, group_key, number LIMIT ?", args...)
}

// Stats lists the consumers that have held messages, by name.
func (s *Store) Stats(ctx context.Context) ([]Stats, error) {
	return list(ctx, s, func(c *Stats) []any {
		return []any{&c.Consumer, &c.Groups, &c.Held, sqldb.Micros{Into: &c.Since}}
	}, "SELECT consumer, count(DISTINCT group_key), count(*), "+s.db.Time("min(held_at)")+" FROM "+s.held+
		" GROUP BY consumer ORDER BY consumer")
}

func list[T any](ctx context.Context, s *Store, fields func(*T) []any, text string, args ...any) (all []T, err error) {
	err = s.db.Read(ctx, func(q *sqldb.Tx) {
		q.Each(func(scan func(...any)) {
			var one T
			scan(fields(&one)...)
			all = append(all, one)
		}, text, args...)
	})
	return all, wrap("list held messages", err)
}
