package query

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/internal/delivery/letter"
)

// Query is the argument of Search.
type Query = letter.Query[Filter, Order]

// SearchPage is a part of the results of a search.
type SearchPage struct {
	// Letters that were found, without their bodies.
	Letters []*dead.Letter
	// Next is the ID up to which the table was searched, for Query.After. It is 0 if the search is complete. A page
	// that is not the last can be short or empty.
	Next int64
	// Truncated counts the letters that did not match, but whose bodies were too large to be searched in full.
	Truncated int
}

// Limits of one step of a search, between which it checks its budget.
const (
	stepIDs     = 50_000
	stepLetters = 1000
	stepBytes   = 4 << 20
)

// Search returns one page of letters. Letters that arrive or change between pages do not shift the others. To change
// what was found, put the IDs into a Filter.
func Search(ctx context.Context, l *store.Table, q Query) (p SearchPage, err error) {
	defer store.Explainf(&err, "search letters")
	if err := checkQuery(q); err != nil {
		return SearchPage{}, err
	}

	q.Filter.Limit = cmp.Or(q.Filter.Limit, 50)
	s := &search{query: q, deadline: time.Now().Add(cmp.Or(q.Budget, time.Second)), page: SearchPage{Next: q.After}}
	for {
		var found []*dead.Letter
		if err := l.Read(ctx, func(q *store.Tx) { found = s.step(q) }); err != nil {
			return SearchPage{}, err
		}
		if found, err = Matching(ctx, l, Filter{Verdicts: q.Filter.Verdicts}, found); err != nil {
			return SearchPage{}, err
		}

		s.addToPage(found)
		if s.page.Next == 0 || s.missing() == 0 || s.late() {
			break
		}
	}

	if len(q.Filter.Verdicts) > 0 && len(s.page.Letters) > 0 { // they were read only for their verdicts
		s.page.Letters, err = l.Page(ctx, store.WithoutMessage, " WHERE id IN ?"+s.orderBy(), []any{store.IDs(s.page.Letters)})
	}

	return s.page, err
}

func checkQuery(q Query) error {
	switch {
	case q.Filter.Limit < 0 || q.After < 0 || q.Budget < 0:
		return errors.New("Limit, After and Budget must not be negative")
	case !q.Until.IsZero() && !q.Since.Before(q.Until):
		return errors.New("the period is empty: since must be before until")
	}

	return q.Filter.check()
}

// search is a query in progress.
type search struct {
	query    Query
	deadline time.Time
	page     SearchPage

	// Results of the current step.
	reached   int64
	truncated []int64 // see SearchPage.Truncated
}

func (s *search) late() bool { return !time.Now().Before(s.deadline) }

func (s *search) missing() int { return s.query.Filter.Limit - len(s.page.Letters) }

// wanted returns how many letters a step should find. Their verdicts are checked afterwards, and may rule out all of
// them. Judging costs as many round trips for one letter as for hundreds.
func (s *search) wanted() int {
	if len(s.query.Filter.Verdicts) > 0 {
		return max(s.missing(), store.PageSize)
	}

	return s.missing()
}

// addToPage ends a step. If it has found more letters than the page has room for, the next page begins with the rest.
func (s *search) addToPage(found []*dead.Letter) {
	if len(found) > s.missing() {
		found = found[:s.missing()]
		s.reached = found[len(found)-1].ID
		s.truncated = slices.DeleteFunc(s.truncated, s.isUnreached)
	}

	s.page.Letters = append(s.page.Letters, found...)
	s.page.Next = s.reached
	s.page.Truncated += len(s.truncated)
}

func (s *search) isUnreached(id int64) bool {
	if s.query.Order == NewestFirst {
		return id < s.reached
	}

	return id > s.reached
}

func (s *search) readsMessages() bool { return s.query.Text != "" || len(s.query.Filter.Headers) > 0 }

func (s *search) orderBy() string {
	if s.query.Order == NewestFirst {
		return " ORDER BY id DESC"
	}

	return " ORDER BY id"
}

// step searches the next letters. It always advances.
func (s *search) step(q *store.Tx) []*dead.Letter {
	s.truncated = nil
	ids := s.candidates(q)
	if len(ids) > 0 && s.readsMessages() {
		ids = s.matchMessages(q, ids)
	}
	if len(ids) == 0 {
		return nil
	}

	part := store.WithoutMessage
	if len(s.query.Filter.Verdicts) > 0 {
		part = store.ForVerdict
	}

	return q.Letters(part, " WHERE id IN ?"+s.orderBy(), ids)
}

// window returns the range of IDs for a step. It bounds the work for a condition without an index.
func (s *search) window(q *store.Tx) (low, high int64) {
	const edges = "SELECT coalesce((SELECT MIN(id) FROM sekali_dead_letters WHERE id > ?), 0), " +
		"coalesce((SELECT MAX(id) FROM sekali_dead_letters WHERE id < ?), 0)"
	above, below := s.page.Next, int64(math.MaxInt64)
	if s.query.Order == NewestFirst {
		above, below = 0, cmp.Or(s.page.Next, below)
	}
	q.One([]any{&low, &high}, edges, above, below)

	s.reached = 0
	switch {
	case low == 0 || high == 0:
		return 0, 0
	case high-low <= stepIDs:
	case s.query.Order == NewestFirst:
		low = high - stepIDs
		s.reached = low
	default:
		high = low + stepIDs
		s.reached = high
	}

	return low, high
}

// candidates returns the next letters that meet the conditions which the database can check.
func (s *search) candidates(q *store.Tx) (ids []int64) {
	low, high := s.window(q)
	where, args := Where(s.query.Filter)
	where, args = where+" AND id BETWEEN ? AND ?", append(args, low, high)
	if !s.query.Since.IsZero() {
		where, args = where+" AND dead_since >= ?", append(args, s.query.Since)
	}
	if !s.query.Until.IsZero() {
		where, args = where+" AND dead_since < ?", append(args, s.query.Until)
	}

	limit, size := min(s.wanted(), stepLetters), "0"
	if s.readsMessages() {
		limit, size = stepLetters, "size + length(envelope)"
	}

	var total int64
	q.Each(func(scan func(...any)) {
		var id, n int64
		scan(&id, &n)
		if len(ids) == limit || total >= stepBytes {
			s.reached = ids[len(ids)-1]
			return
		}
		ids, total = append(ids, id), total+n
	}, fmt.Sprintf("SELECT id, %s FROM sekali_dead_letters%s%s LIMIT %d", size, where, s.orderBy(), limit+1), args...)

	return ids
}

// Peek is Get with at most limit bytes of the body. Letter.Size is that of the whole body.
func Peek(ctx context.Context, l *store.Table, id int64, limit int) (found *dead.Letter, err error) {
	defer store.Explainf(&err, "get letter %d", id)

	start := fmt.Sprintf("SELECT envelope, substr(body, 1, %d) FROM sekali_dead_letters WHERE id = ?", max(limit, 0))
	err = l.Read(ctx, func(q *store.Tx) {
		if rows := q.Letters(store.WithHeaders, " WHERE id = ?", id); len(rows) == 1 && q.Err == nil {
			found = rows[0]
			var envelope, body []byte
			q.One([]any{&envelope, &body}, start, id)
			if len(body) < limit {
				body = q.WholeBody(id, envelope, body)
			}
			found.Message.Body = body[:min(len(body), max(limit, 0))]
		}
	})
	if err != nil || found == nil {
		return nil, cmp.Or(err, store.ErrNoLetter)
	}

	return found, nil
}
