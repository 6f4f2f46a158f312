package query

// Time passes between the moment when an operator looks at letters and the change. Meanwhile further letters die, and a
// colleague can reopen or edit older ones. Every such write moves a letter's changed_at, so a Filter with the time of
// the look (AsOf) chooses only letters that are still as they were shown, however many there are.

import (
	"cmp"
	"context"
	"strconv"
	"time"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/internal/base/shown"
	"github.com/sekali-mq/sekali/internal/base/times"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// Selection is the letters that a Filter chose at one moment.
type Selection struct {
	// Filter chooses those of them that have not changed since.
	Filter Filter
	// Count of the letters.
	Count int64
	// Version is a digest of which letters they are. It reveals a letter that enters the Filter later, because its
	// transaction was still open or its verdict has changed.
	Version string
	// IDs of the letters in rising order, if the Filter has Verdicts. A verdict changes without its letter's row.
	IDs []int64
}

// Select counts the letters that f chooses, for a change that follows a question. It sets f.AsOf and f.UpTo, unless
// they are set. With a limit, UpTo becomes the last letter within it, so that no other moves up.
func Select(ctx context.Context, l *store.Table, f Filter) (_ Selection, err error) {
	defer store.Explainf(&err, "count letters")
	if err := f.check(); err != nil {
		return Selection{}, err
	}

	if f.AsOf.IsZero() || f.UpTo == 0 {
		var newest int64
		var at time.Time
		err := l.Read(ctx, func(q *store.Tx) {
			q.One([]any{&newest, sqldb.Micros{Into: &at}},
				"SELECT coalesce(MAX(id), 0), "+q.Time("now()")+" FROM sekali_dead_letters")
		})
		if err != nil {
			return Selection{}, err
		}
		f.UpTo = cmp.Or(f.UpTo, newest)
		if f.AsOf.IsZero() {
			f.AsOf = at
		}
	}

	t, err := tallyOf(ctx, l, f)
	if err != nil {
		return Selection{}, err
	}
	if f.Limit > 0 && t.count > 0 {
		f.UpTo = t.lastID
	}

	return Selection{Filter: f, Count: t.count, Version: shown.Version(t.count, t.idSum, t.lastChange), IDs: t.ids}, nil
}

// tally sums letters up, so that the database can compute a digest without returning them.
type tally struct {
	count, idSum, lastID int64
	lastChange           time.Time
	ids                  []int64 // see Selection.IDs
}

func (t *tally) add(l *dead.Letter, listsID bool) {
	t.count++
	t.lastID = l.ID
	t.idSum += l.ID
	t.lastChange = times.Later(t.lastChange, l.ChangedAt)
	if listsID {
		t.ids = append(t.ids, l.ID)
	}
}

func tallyOf(ctx context.Context, l *store.Table, f Filter) (t tally, err error) {
	if len(f.Headers)+len(f.Verdicts) > 0 { // the database cannot check these
		for page, err := range sifted(ctx, l, f) {
			if err != nil {
				return tally{}, err
			}
			for _, letter := range page {
				t.add(letter, len(f.Verdicts) > 0)
				if t.count == int64(f.Limit) {
					return t, nil
				}
			}
		}
		return t, nil
	}

	where, args := Where(f)
	from := "sekali_dead_letters" + where
	if f.Limit > 0 {
		from = "(SELECT id, changed_at FROM " + from + " ORDER BY id LIMIT " + strconv.Itoa(f.Limit) + ") limited"
	}
	err = l.Read(ctx, func(q *store.Tx) {
		q.One([]any{&t.count, &t.idSum, &t.lastID, sqldb.Micros{Into: &t.lastChange}},
			"SELECT count(*), coalesce(SUM(id), 0), coalesce(MAX(id), 0), "+q.Time("MAX(changed_at)")+" FROM "+from, args...)
	})

	return t, err
}

// ChangedSince returns at most limit letters that f leaves out because they have changed after f.AsOf, whatever their
// state, verdict and headers are now. It misses a letter whose change concerned another condition of f.
func ChangedSince(ctx context.Context, l *store.Table, f Filter, limit int) (_ []*dead.Letter, err error) {
	defer store.Explainf(&err, "list changed letters")
	since := f.AsOf
	f.AsOf = time.Time{}
	f.States = nil
	where, args := Where(f)

	return l.Page(ctx, store.WithoutMessage, where+" AND changed_at > ? ORDER BY id LIMIT ?", append(args, since, limit))
}
