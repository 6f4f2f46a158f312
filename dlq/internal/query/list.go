package query

import (
	"context"
	"fmt"
	"iter"
	"math"
	"slices"
	"strconv"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/dlq/internal/verdict"
)

// Order in which letters are listed.
type Order uint8

const (
	OldestFirst Order = iota
	NewestFirst
)

// Each implements dlq.Letters.Each.
func Each(ctx context.Context, l *store.Table, f Filter, o Order) iter.Seq2[*dead.Letter, error] {
	return func(yield func(*dead.Letter, error) bool) {
		left := f.Limit
		for page, err := range Pages(ctx, l, f, o) {
			if err != nil {
				yield(nil, fmt.Errorf("list letters: %w", err))
				return
			}
			for _, letter := range page {
				if !yield(letter, nil) {
					return
				}
				if left--; left == 0 {
					return
				}
			}
		}
	}
}

// Pages yields what f chooses in parts, without regard to its limit.
func Pages(ctx context.Context, l *store.Table, f Filter, o Order) iter.Seq2[[]*dead.Letter, error] {
	return pagesOf(ctx, l, f, o, Needs(f))
}

// sifted is Pages for a caller that only counts. The letters may lack what store.ForVerdict leaves out.
func sifted(ctx context.Context, l *store.Table, f Filter) iter.Seq2[[]*dead.Letter, error] {
	if len(f.Headers) > 0 {
		return Pages(ctx, l, f, OldestFirst)
	}

	return pagesOf(ctx, l, f, OldestFirst, store.ForVerdict)
}

func pagesOf(ctx context.Context, l *store.Table, f Filter, o Order, part store.Part) iter.Seq2[[]*dead.Letter, error] {
	return func(yield func([]*dead.Letter, error) bool) {
		if err := f.check(); err != nil {
			yield(nil, err)
			return
		}
		next, last := " AND id > ? ORDER BY id", int64(0)
		if o == NewestFirst {
			next, last = " AND id < ? ORDER BY id DESC", math.MaxInt64
		}
		where, args := Where(f)
		sieve, sieveArgs := HeaderSieve(l.DB.Dialect, f.Headers)
		statement := where + sieve + next + " LIMIT " + strconv.Itoa(store.PageSize)
		for {
			page, err := l.Page(ctx, part, statement, slices.Concat(args, sieveArgs, []any{last}))
			full := len(page) == store.PageSize
			if full {
				last = page[store.PageSize-1].ID
			}
			if err == nil {
				page, err = Matching(ctx, l, f, page)
			}
			if !yield(page, err) || err != nil || !full {
				return
			}
		}
	}
}

// Matching keeps the letters that have the headers and verdicts of f.
func Matching(ctx context.Context, l *store.Table, f Filter, page []*dead.Letter) ([]*dead.Letter, error) {
	page = slices.DeleteFunc(page, func(letter *dead.Letter) bool { return !f.match(letter) })
	if len(f.Verdicts) == 0 || len(page) == 0 {
		return page, nil
	}
	judged, err := verdict.Judgements(ctx, l, page)
	if err != nil {
		return nil, err
	}
	kept := page[:0]
	for i, letter := range page {
		isRekeyed := letter.State == dead.Sending && dead.StoredOf(letter).SentKey != ""
		if slices.Contains(f.Verdicts, judged[i].Verdict) || isRekeyed && f.keepsRekeyed {
			kept = append(kept, letter)
		}
	}
	return kept, nil
}

// Get implements dlq.Letters.Get.
func Get(ctx context.Context, l *store.Table, id int64) (_ *dead.Letter, err error) {
	defer store.Explainf(&err, "get letter %d", id)
	found, err := l.Page(ctx, store.WithBody, " WHERE id = ?", []any{id})
	switch {
	case err != nil:
		return nil, err
	case len(found) == 0:
		return nil, store.ErrNoLetter
	}
	return found[0], nil
}

// Count implements dlq.Letters.Count.
func Count(ctx context.Context, l *store.Table, f Filter) (n int64, err error) {
	defer store.Explainf(&err, "count letters")
	if len(f.Headers)+len(f.Verdicts) > 0 {
		for page, err := range sifted(ctx, l, f) {
			if err != nil {
				return 0, err
			}
			n += int64(len(page))
		}
	} else if err = f.check(); err == nil {
		where, args := Where(f)
		err = l.Read(ctx, func(q *store.Tx) { q.One([]any{&n}, "SELECT count(*) FROM sekali_dead_letters"+where, args...) })
	}
	if f.Limit > 0 {
		n = min(n, int64(f.Limit))
	}
	return n, err
}
