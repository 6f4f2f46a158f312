package order

import (
	"cmp"
	"context"
	"database/sql"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/internal/delivery/tables/numbering"
	"github.com/sekali-mq/sekali/internal/storage/format/audit"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
	"github.com/sekali-mq/sekali/middleware/inbox"
)

// bulk implements numbering.Groups.
type bulk struct{ *Store }

// Groups returns the bulk operations on groups.
func (s privateStore) Groups() numbering.Groups { return bulk(s) }

// afterFacts sorts after the keys of all facts, and before all groups.
const afterFacts = "\x02"

func (b bulk) Pool() *sql.DB { return b.pool }

func (b bulk) Consumers(ctx context.Context) (all []numbering.Consumer, err error) {
	err = b.db.Read(ctx, func(q *sqldb.Tx) {
		for name := ""; q.Err == nil; { // each step is one look into an index
			var names []string
			for _, table := range []string{b.groups, b.held} {
				var next string
				if q.One([]any{&next}, "SELECT consumer FROM "+table+" WHERE consumer > ? ORDER BY consumer LIMIT 1", name) {
					names = append(names, next)
				}
			}
			if len(names) == 0 {
				return
			}

			name = slices.Min(names)
			config, _ := b.recorded(q, name)
			by, err := config.rules()
			q.Err = cmp.Or(q.Err, err)
			all = append(all, numbering.Consumer{Name: name, First: b.firstNumber(q, name), Group: by.group, Number: by.number})
		}
	})
	return all, wrap("list ordered consumers", err)
}

func (b bulk) Names(ctx context.Context, consumer, after string) (names []string, err error) {
	err = b.db.Read(ctx, func(q *sqldb.Tx) {
		if q.Dialect == sqldb.Postgres { // see eachOf
			q.Exec("SET LOCAL enable_sort = off")
		}
		q.Each(func(scan func(...any)) {
			names = append(names, "")
			scan(&names[len(names)-1])
		}, "SELECT group_key FROM "+b.groups+" WHERE consumer = ? AND group_key > ? ORDER BY group_key LIMIT ?",
			consumer, max(after, afterFacts), numbering.Page)
	})
	return names, wrap("list groups", err)
}

func (b bulk) Positions(ctx context.Context, consumer string, groups []string) (all []numbering.Position, err error) {
	for page := range slices.Chunk(groups, numbering.Page) {
		err := b.db.Read(ctx, func(q *sqldb.Tx) {
			for _, p := range b.positions(q, consumer, page, "") {
				all = append(all, p.Position)
			}
		})
		if err != nil {
			return nil, wrap("read the progress of groups", err)
		}
	}
	return all, nil
}

func (b bulk) EachHeld(ctx context.Context, consumer string, visit func(numbering.Held) error) error {
	type stored struct {
		heldRow

		digest []byte
		micros int64
	}

	ids, err := list(ctx, b.Store, func(id *int64) []any { return []any{id} }, "SELECT id FROM "+b.held+" WHERE consumer = ?", consumer)
	if err != nil {
		return err
	}

	for page := range slices.Chunk(ids, 100) { // each has a body
		rows, err := list(ctx, b.Store, func(r *stored) []any {
			return []any{&r.group, &r.number, &r.digest, &r.micros, &r.raw}
		}, "SELECT group_key, number, digest, "+b.db.Now()+" - "+b.db.Time("held_at")+", message FROM "+b.held+
			" WHERE id IN ?", page)
		if err != nil {
			return err
		}

		for _, r := range rows {
			held, err := decode(r.raw)
			if err != nil {
				return err
			}
			age := time.Duration(r.micros) * time.Microsecond
			err = visit(numbering.Held{Group: r.group, Number: r.number, Digest: string(r.digest), Age: age, Header: held.Header})
			if err != nil {
				return err
			}
		}
	}
	return nil
}

func (b bulk) Counters(ctx context.Context, consumer string) (all map[int64]string, err error) {
	all = make(map[int64]string)
	err = b.db.Read(ctx, func(q *sqldb.Tx) {
		from, to := numbering.CountersPrefix.Range()
		q.Each(func(scan func(...any)) {
			var hash int64
			scan(&hash)
			all[hash] = ""
		}, "SELECT DISTINCT done FROM "+b.groups+whereKeys+" AND done > 0", consumer, from, to)

		for _, name := range b.counterNames(q, consumer) {
			all[numbering.Hash(name)] = name
		}
	})
	return all, wrap("read the counters of groups", err)
}

func (b bulk) HasStopped(ctx context.Context, consumer string) (has bool, err error) {
	err = b.db.Read(ctx, func(q *sqldb.Tx) {
		from, to := numbering.CountersPrefix.Range()
		has = q.One([]any{new(int)}, "SELECT 1 FROM "+b.groups+whereKeys+" AND done = ? LIMIT 1", consumer, from, to, int64(stopped))
	})
	return has, wrap("look for stopped groups", err)
}

func (b bulk) Move(ctx context.Context, consumer string, moves []numbering.Move, n inbox.Note) (done []numbering.Move, err error) {
	for page := range slices.Chunk(moves, numbering.Page) {
		groups := make([]string, len(page))
		for i, m := range page {
			groups[i] = m.From.Group
		}

		var made []numbering.Move
		err := b.change(ctx, n, func(q *sqldb.Tx, registry string) error {
			var steps []step
			made = nil
			for i, at := range b.lock(q, consumer, groups) {
				m, seen := page[i], page[i].From
				unchanged := at.Next == seen.Next && at.Stopped == seen.Stopped && (seen.Failed || !at.Failed)
				if unchanged && (at.Idle >= 0 || at.Stopped) && at.check(m.To-1) == nil {
					steps, made = append(steps, step{at.position, m.To - 1, audit.ActionOrderRelease}), append(made, m)
				}
			}
			b.take(q, registry, consumer, steps, n)
			return nil
		})
		if err != nil {
			return done, wrap("release groups", err)
		}
		done = append(done, made...)
	}
	return done, nil
}
