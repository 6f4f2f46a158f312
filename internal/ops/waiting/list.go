package waiting

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/sekali-mq/sekali/internal/ops/system"
	"github.com/sekali-mq/sekali/internal/storage/sqldb"
)

// The size of a page.
const (
	DefaultLimit = 50
	MaxLimit     = 1000
)

// fewRows is how many rows of one name are sorted in memory. The index of names has no due times.
const fewRows = 1000

// Query has what the lists of retries and timers have in common. All conditions must be true; an empty one does not
// count. No index serves Key and Text, so a search for them can be Partial.
type Query struct {
	// Key is the message's idempotency key, event ID, UUID or correlation ID, or the key of a message that has caused it.
	Key string
	// Text is searched in any case: in keys, names, the error, the values of headers, and the first SearchedBody bytes of
	// the body. Secrets in errors and headers are not searched.
	Text string

	// After is Page.Next of the previous page. Defaults to the first page.
	After string
	// Limit is the size of a page, at most MaxLimit. Defaults to DefaultLimit.
	Limit int
	// Budget is the time after which a search returns what it has found. Defaults to 1 s.
	Budget time.Duration
}

// Page is a part of a list, from all databases.
type Page[T any] struct {
	Items []T
	// Next continues the list, and is empty at its end.
	Next string
	// Partial says that the budget has ended before the page was full. The page can be empty, and Next has the rest.
	Partial bool
	// Truncated counts the messages that did not match, but whose bodies were too large to be searched in full.
	Truncated int
	// Unread lists the databases whose rows are missing.
	Unread []system.Unknown
}

// placed is an item with the position at which a list has found it.
type placed[T any] struct {
	at   position
	item T
}

// lister is what differs between the two lists.
type lister[T any] struct {
	// addStreams gives m the ranges of indexes that can have wanted rows.
	addStreams func(q *sqldb.Tx, d *database, m *merge)
	// describe reads the rows that still exist.
	describe func(q *sqldb.Tx, d *database, page []position) []placed[T]
}

// share is what one database adds to a page. It has no other wanted row up to reached.
type share[T any] struct {
	items     []placed[T]
	reached   position
	full      bool
	truncated []position
	err       error
}

// list reads all databases at the same time, and returns the rows up to the position that all of them have reached.
func list[T any](ctx context.Context, s *system.System, query Query, l lister[T]) (p Page[T], err error) {
	after, err := parsePosition(query.After)
	if err != nil {
		return p, err
	}
	if query.Limit <= 0 {
		query.Limit = DefaultLimit
	}
	query.Limit = min(query.Limit, MaxLimit)
	query.Budget = cmp.Or(query.Budget, time.Second)

	if s.Timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, s.Timeout+query.Budget)
		defer cancel()
	}

	all, unread := databases(s)
	shares := make([]share[T], len(all))
	var readers sync.WaitGroup
	for i, d := range all {
		readers.Go(func() { shares[i] = readShare(ctx, d, query, after, l) })
	}
	readers.Wait()

	var read []share[T]
	for i, sh := range shares {
		if sh.err != nil {
			unread = append(unread, all[i].Unreachable(system.PartDatabase, sh.err))
		} else {
			read = append(read, sh)
		}
	}

	p = joinShares(read, query.Limit)
	p.Unread = unread

	return p, nil
}

func readShare[T any](ctx context.Context, d *database, query Query, after position, l lister[T]) (sh share[T]) {
	sh.reached = end
	sh.err = d.open(ctx)
	if sh.err != nil || d.db == nil {
		return sh
	}

	sh.err = d.db.Read(ctx, func(q *sqldb.Tx) {
		q.PreferIndexes()
		search := newSearch(q, query)
		m := &merge{after: after, limit: query.Limit, deadline: time.Now().Add(query.Budget), confirm: search.confirm}
		l.addStreams(q, d, m)

		var page []position
		page, sh.reached = m.run()
		sh.full = len(page) == query.Limit
		sh.items = l.describe(q, d, page)
		sh.truncated = search.truncated
	})

	return sh
}

func joinShares[T any](shares []share[T], limit int) (p Page[T]) {
	var items []placed[T]
	reached := end
	for _, sh := range shares {
		items = append(items, sh.items...)
		if sh.reached.before(reached) {
			reached = sh.reached
			p.Partial = !sh.full
		}
	}

	slices.SortFunc(items, func(a, b placed[T]) int { return a.at.compare(b.at) })
	if len(items) > limit && !reached.before(items[limit].at) {
		reached = items[limit-1].at
	}
	for _, it := range items {
		if !reached.before(it.at) {
			p.Items = append(p.Items, it.item)
		}
	}
	p.Partial = p.Partial && len(p.Items) < limit
	p.Next = reached.String()

	for _, sh := range shares {
		p.Truncated += len(slices.DeleteFunc(sh.truncated, reached.before))
	}

	return p
}

// inPlace pairs the items that were read with their positions.
func inPlace[T any](page []position, t table, byID map[int64]T) (items []placed[T]) {
	for _, at := range page {
		if item, exists := byID[at.id]; exists && at.source == t.source {
			items = append(items, placed[T]{at, item})
		}
	}

	return items
}
