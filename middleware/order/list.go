package order

import (
	"cmp"
	"context"
	"math"
	"slices"

	"github.com/sekali-mq/sekali/internal/delivery/orderview"
	"github.com/sekali-mq/sekali/internal/delivery/tables/numbering"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// whereOf returns a condition and its arguments, followed by the limit. byKey is the condition for Key.
func whereOf(f orderview.Filter, byKey string) (text string, args []any) {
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
func (s privateStore) Waiting(ctx context.Context, f orderview.Filter) ([]orderview.Gap, error) {
	where, args := whereOf(f, "(consumer, group_key) IN (SELECT consumer, group_key FROM "+s.held+" WHERE message_key IN ?)")
	return list(ctx, s.Store, func(g *orderview.Gap) []any {
		return []any{&g.Consumer, &g.Group, &g.Next, &g.FirstHeld, &g.Held, sqldb.Micros{Into: &g.Since}}
	}, "SELECT h.consumer, h.group_key, coalesce(g.done + 1, f.done, 1), lowest, n, "+s.db.Time("oldest")+
		" FROM (SELECT consumer, group_key, min(number) AS lowest, count(*) AS n, min(held_at) AS oldest FROM "+s.held+where+
		" GROUP BY consumer, group_key) h LEFT JOIN "+s.groups+" g ON g.consumer = h.consumer AND g.group_key = h.group_key"+
		" LEFT JOIN "+s.groups+" f ON f.consumer = h.consumer AND f.group_key = ?"+
		" ORDER BY oldest, h.consumer, h.group_key LIMIT ?",
		slices.Insert(args, len(args)-1, any(numbering.FirstKey))...)
}

// Progress returns where a group stands, also if it holds no message.
func (s privateStore) Progress(ctx context.Context, consumer, group string) (p orderview.Progress, err error) {
	err = s.db.Read(ctx, func(q *sqldb.Tx) {
		at := s.positions(q, consumer, wire.StoredForms(group)[:1], "")[0]
		p = orderview.Progress{Next: at.Next, Failed: at.Failed, Stopped: at.Stopped}
	})
	return p, wrap("read the progress of a group", err)
}

// Held lists held messages by consumer, group and number.
func (s privateStore) Held(ctx context.Context, f orderview.Filter) ([]orderview.Held, error) {
	where, args := whereOf(f, "message_key IN ?")
	return list(ctx, s.Store, func(h *orderview.Held) []any {
		return []any{&h.Consumer, &h.Group, &h.Key, &h.Number, sqldb.Micros{Into: &h.Since}}
	}, "SELECT consumer, group_key, message_key, number, "+s.db.Time("held_at")+" FROM "+s.held+where+
		" ORDER BY consumer, group_key, number LIMIT ?", args...)
}

// Stats lists the consumers that have held messages, by name.
func (s privateStore) Stats(ctx context.Context) ([]orderview.Stats, error) {
	return list(ctx, s.Store, func(c *orderview.Stats) []any {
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
