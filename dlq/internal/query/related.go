package query

import (
	"context"
	"fmt"
	"iter"
	"net/url"
	"slices"
	"strconv"

	"github.com/sekali-mq/sekali/dlq/internal/dead"
	"github.com/sekali-mq/sekali/dlq/internal/store"
	"github.com/sekali-mq/sekali/internal/storage/format/wire"
)

// Relative is a letter that Related found. If it is neither Own nor Caused, only its correlation id matches.
type Relative struct {
	// Letter has its headers, but no body.
	Letter *dead.Letter
	// Own: it has the key, or had it before AsNew or Edit.
	Own bool
	// Caused: the message with the key led to it, through any number of outboxes.
	Caused bool
	// Causes are the claims that led to it, the earliest first: consumer=key&consumer=key, percent-encoded.
	Causes string
}

// Related yields the letters with a key, the newest first. Those follow that its message caused, or that have the key as
// their correlation id. It ends after the first error.
func Related(ctx context.Context, l *store.Table, key string) iter.Seq2[Relative, error] {
	return func(yield func(Relative, error) bool) {
		if key == "" {
			yield(Relative{}, ErrNoFilter)
			return
		}

		s := relativeSearch{letters: l, key: key, forms: append(wire.KeyForms(key), key), seen: map[int64]bool{}}
		more := s.emit(ctx, s.own, true, yield)
		for more && !s.linksDone {
			more = s.emit(ctx, s.nextLinked, false, yield)
		}
		if more {
			s.emit(ctx, s.unlinked, false, yield)
		}
	}
}

type relativeSearch struct {
	letters *store.Table
	key     string
	forms   []string
	seen    map[int64]bool

	lastLinked int64
	linksDone  bool
}

// emit yields those candidates that are related, and reports whether to go on.
func (s *relativeSearch) emit(ctx context.Context, find func(*store.Tx) []int64, own bool, yield func(Relative, error) bool) bool {
	fail := func(err error) bool {
		yield(Relative{}, fmt.Errorf("find related letters: %w", err))
		return false
	}

	var candidates []int64
	if err := s.letters.Read(ctx, func(q *store.Tx) { candidates = find(q) }); err != nil {
		return fail(err)
	}
	slices.Sort(candidates)
	slices.Reverse(candidates)

	for chunk := range slices.Chunk(candidates, 100) {
		var page []*dead.Letter
		if err := s.letters.Read(ctx, func(q *store.Tx) { page = withReadableHeaders(q, chunk) }); err != nil {
			return fail(err)
		}

		for _, l := range page {
			causes := dead.Lineage(l.Message)
			r := Relative{Letter: l, Own: own, Caused: len(causes.From(s.key)) > 0, Causes: causes.String()}
			if s.seen[l.ID] || !r.Own && !r.Caused && !slices.ContainsFunc(store.Correlations(l.Message), s.isKey) {
				continue
			}

			s.seen[l.ID] = true
			if !yield(r, nil) {
				return false
			}
		}
	}

	return true
}

func (s *relativeSearch) isKey(text string) bool { return text == s.key || wire.IsKey(text, s.key) }

// withReadableHeaders reads letters. One with a damaged envelope has no headers, and can still be erased.
func withReadableHeaders(q *store.Tx, ids []int64) []*dead.Letter {
	messages := make(map[int64]*dead.Message)
	q.Each(func(scan func(...any)) {
		var id int64
		var envelope []byte
		scan(&id, &envelope)
		messages[id], _ = dead.Decode(envelope)
	}, "SELECT id, envelope FROM sekali_dead_letters WHERE id IN ?", ids)

	page := q.Letters(store.WithoutMessage, " WHERE id IN ? ORDER BY id DESC", ids)
	for _, l := range page {
		if l.Message = messages[l.ID]; l.Message == nil {
			l.Message = &dead.Message{}
		}
	}

	return page
}

// own has one SELECT for each condition, so that they use the index.
func (s *relativeSearch) own(q *store.Tx) []int64 {
	forms := wire.StoredForms(s.key)
	redriven := wire.RedrivePrefix(forms[0]) // ASCII letters and digits follow

	return q.SelectIDs("SELECT id FROM sekali_dead_letters WHERE message_key IN ? "+
		"UNION SELECT id FROM sekali_dead_letters WHERE message_key >= ? AND message_key < ? "+
		"UNION SELECT letter_id FROM sekali_letter_originals WHERE message_key IN ?", forms, redriven, redriven+"~", forms)
}

// nextLinked returns one page, because all letters may share a correlation id.
func (s *relativeSearch) nextLinked(q *store.Tx) []int64 {
	page := q.SelectIDs("SELECT letter_id FROM sekali_letter_links WHERE link IN ? AND letter_id > ? "+
		"ORDER BY letter_id LIMIT "+strconv.Itoa(store.PageSize), store.LinksOf(s.forms), s.lastLinked)
	if s.linksDone = len(page) < store.PageSize; !s.linksDone {
		s.lastLinked = page[store.PageSize-1]
	}

	return page
}

// unlinked returns the letters without links whose envelope contains the key.
func (s *relativeSearch) unlinked(q *store.Tx) (all []int64) {
	where := "linked IS NULL AND " + q.HasBytes("envelope")

	texts := slices.Clone(s.forms)
	for _, form := range wire.KeyForms(s.key) {
		texts = append(texts, url.QueryEscape(form))
	}
	slices.Sort(texts)
	for _, text := range slices.Compact(texts) {
		all = append(all, q.SelectIDs("SELECT id FROM sekali_dead_letters WHERE "+where, []byte(text))...)
	}

	return all
}
